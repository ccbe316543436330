// The process-wide wall clock: the system clock as verified and corrected by ClockCheck. Child processes read their parent's time
// from shared memory.
#include "actors/host/live/process_clock.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <ctime>
#include <mutex>
#include <string>

#include "actors/host/live/shifted_clock.hpp"
#include "persistence/wall_time.hpp"

namespace tally {
namespace {

constexpr const char* parent_clock_variable = "TALLY_PARENT_CLOCK";
constexpr std::int64_t reading_ns_max = 10 * ns_per_ms;

// The parent process's time as an offset from the boot clock, or zero if the parent uses the system clock.
using SharedOffset = std::atomic<std::int64_t>;

std::int64_t read_ns(clockid_t clock) {
  timespec spec{};
  clock_gettime(clock, &spec);
  return static_cast<std::int64_t>(spec.tv_sec) * ns_per_s + spec.tv_nsec;
}

// Retries if the thread was paused between the readings, because the pause would look like a clock jump.
ClockReadings read_system_clocks() {
  for (;;) {
    const std::int64_t boot = read_ns(CLOCK_BOOTTIME);
    const ClockReadings read{read_ns(CLOCK_REALTIME), boot, read_ns(CLOCK_MONOTONIC)};
    if (read_ns(CLOCK_BOOTTIME) - boot < reading_ns_max) return read;
  }
}

SharedOffset* map_offset(int file, int protection) {
  if (::lseek(file, 0, SEEK_END) != off_t{sizeof(SharedOffset)}) return nullptr;
  void* const mapped = ::mmap(nullptr, sizeof(SharedOffset), protection, MAP_SHARED, file, 0);
  return mapped == MAP_FAILED ? nullptr : static_cast<SharedOffset*>(mapped);
}

const SharedOffset* map_parent_offset() {
  const char* const path = std::getenv(parent_clock_variable);
  const int file = path ? ::open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK) : -1;
  if (file < 0) return nullptr;
  const SharedOffset* const offset = map_offset(file, PROT_READ);
  ::close(file);
  return offset;
}

struct ProcessClock {
  // advance() and updated_check() require the mutex. advance() updates the clock check and returns the corrected readings.
  ClockReadings advance() {
    if (!check && !parent_offset) return {read_ns(CLOCK_REALTIME), read_ns(CLOCK_BOOTTIME), read_ns(CLOCK_MONOTONIC)};
    ClockReadings read = read_system_clocks();
    if (check) {
      read.realtime_ns = check->advance(read).ns;
      const ClockStatus status = check->status();
      if (status.verdict != ClockVerdict::checking) has_verified_time = is_verified(status.verdict);
      const bool is_system_time = status.verdict == ClockVerdict::unchecked && status.ahead_ms == 0;
      if (offset_for_children) *offset_for_children = is_system_time ? 0 : read.realtime_ns - read.boottime_ns;
    }
    if (const std::int64_t offset = parent_offset && !has_verified_time ? parent_offset->load() : 0)
      read.realtime_ns = read.boottime_ns + offset;
    read.checked = true;
    return read;
  }
  ClockCheck& updated_check() {
    advance();
    return *check;
  }

  std::mutex mutex;
  std::optional<ClockCheck> check;
  bool has_verified_time = false;
  const SharedOffset* parent_offset = map_parent_offset();
  SharedOffset* offset_for_children = nullptr;
};

// It is never destroyed, because threads may read the clock while the process exits.
ProcessClock& process_clock() {
  static ProcessClock& clock = *new ProcessClock;
  return clock;
}

template <class Use>
auto with_process_clock(Use use) {
  const std::lock_guard lock(process_clock().mutex);
  return use(process_clock());
}

Time checked_time() {
  return {with_process_clock([](ProcessClock& clock) { return clock.advance().realtime_ns; })};
}

bool is_unverified() {
  return with_process_clock(
      [](ProcessClock& clock) { return clock.check && !is_verified(clock.updated_check().status().verdict); });
}

[[maybe_unused]] const bool clock_hooks_installed = [] {
  checked_time_source = checked_time;
  awaits_clock_check = is_unverified;
  return true;
}();

}  // namespace

ClockReadings read_clocks() {
  if (!clock_is_shifted()) return with_process_clock([](ProcessClock& clock) { return clock.advance(); });
  const std::int64_t now = system_time().ns;
  return {now, now, now};  // a jump of the shifted clock counts as elapsed time, not as a correction to slew towards
}

Time wall_clock() { return {read_clocks().realtime_ns}; }

Time system_time() { return shifted_time(unchecked_time()); }

std::int64_t boot_clock_ns() { return read_ns(CLOCK_BOOTTIME); }

Time latest_possible_time() {
  const bool is_checking = clock_status().verdict == ClockVerdict::checking;
  return is_checking ? std::max(wall_clock(), system_time()) : wall_clock();
}

ClockStatus clock_status() {
  return with_process_clock([](ProcessClock& clock) { return clock.check ? clock.updated_check().status() : ClockStatus{}; });
}

void enable_clock_check() {
  if (!clock_is_shifted()) with_process_clock([](ProcessClock& clock) { clock.check.emplace(read_system_clocks()); });
}

// The file lives in memory, so it needs no disk space and cannot outlast this process.
void share_clock_with_children() {
  with_process_clock([](ProcessClock& clock) {
    clock.parent_offset = nullptr;
    const int file = ::memfd_create("clock", MFD_CLOEXEC);
    if (file < 0 || ::ftruncate(file, sizeof(SharedOffset)) != 0) return;
    clock.offset_for_children = map_offset(file, PROT_READ | PROT_WRITE);
    ::setenv(parent_clock_variable, ("/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(file)).c_str(), 1);
  });
}

ClockReference::ClockReference(ClockSource source)
    : reference_id_(with_process_clock(
          [&](ProcessClock& clock) { return clock.check ? clock.updated_check().add_reference(source) : 0; })) {}

ClockReference::~ClockReference() {
  if (reference_id_ != 0) with_process_clock([&](ProcessClock& clock) { clock.check->remove_reference(reference_id_); });
}

bool ClockReference::is_due(std::int64_t requested_ns) const {
  if (reference_id_ == 0) return false;
  const std::int64_t interval =
      with_process_clock([&](ProcessClock& clock) { return clock.updated_check().sample_interval_ns(reference_id_); });
  return boot_clock_ns() - requested_ns >= interval;
}

void ClockReference::take(const ClockSample& sample) const {
  if (reference_id_ == 0) return;
  with_process_clock([&](ProcessClock& clock) {
    clock.updated_check().take(reference_id_, sample);
    clock.advance();  // publishes the new offset to child processes
  });
}

}  // namespace tally
