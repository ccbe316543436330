// The simulated clock of a rehearsal (a trial run). Its offset and slowdown are read from a memory-mapped file.
#include "actors/host/live/shifted_clock.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <atomic>
#include <cstdlib>
#include <stdexcept>
#include <string>

namespace tally {
namespace {

struct ClockFile {
  std::atomic<std::int64_t> offset_ns;
  std::int64_t slowdown;
};

const ClockFile* map_clock_file() {
  const char* const path = std::getenv(clock_file_variable);
  if (!path || *path == '\0') return nullptr;
  void* mapped = MAP_FAILED;
  if (const int file = ::open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK); file >= 0) {
    if (::lseek(file, 0, SEEK_END) == off_t{sizeof(ClockFile)})
      mapped = ::mmap(nullptr, sizeof(ClockFile), PROT_READ, MAP_SHARED, file, 0);
    ::close(file);
  }
  if (mapped == MAP_FAILED || static_cast<const ClockFile*>(mapped)->slowdown < 1)
    throw std::runtime_error(std::string(clock_file_variable) + " is set, but " + path +
                             " is not the clock file of a rehearsal. Unset the variable");
  return static_cast<const ClockFile*>(mapped);
}

const ClockFile* clock_file() {
  static const ClockFile* const mapped = map_clock_file();
  return mapped;
}

}  // namespace

bool clock_is_shifted() { return clock_file() != nullptr; }

Time shifted_time(Time system) {
  const ClockFile* const file = clock_file();
  return file ? Time{file->offset_ns.load() + system.ns / file->slowdown} : system;
}

std::chrono::nanoseconds clock_check_interval() { return std::chrono::milliseconds(clock_is_shifted() ? 10 : 1'000); }

}  // namespace tally
