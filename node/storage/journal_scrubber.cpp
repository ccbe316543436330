// Rereads the whole journal in the background at low priority, to find corruption in entries that are rarely read.
#include "node/storage/journal_scrubber.hpp"

#include <spdlog/spdlog.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>

#include "persistence/checked_row.hpp"
#include "persistence/wire.hpp"

namespace tally {
namespace {

using CheckClock = std::chrono::steady_clock;

constexpr Offset scrub_save_interval = 65'536;  // progress is saved at this interval

// Gives the calling thread the lowest CPU and I/O priority.
void lower_scrubber_priority() {
  constexpr int ioprio_who_process = 1, idle_class = 3 << 13;
  const auto self = static_cast<id_t>(::syscall(SYS_gettid));
  ::setpriority(PRIO_PROCESS, self, 19);
  ::syscall(SYS_ioprio_set, ioprio_who_process, self, idle_class);
}

std::string scrub_progress_key(Symbol shard) { return "log-check/" + std::string(shard.text()); }

Offset load_scrub_progress(const Journal& journal, Symbol shard) {
  const std::string key = scrub_progress_key(shard);
  const auto row = journal.cache().read(key);
  const auto body = row ? checked_body(key, *row) : std::nullopt;
  return body ? wire::Reader(*body).be<std::uint64_t>() : 0;
}

void save_scrub_progress(const Journal& journal, Symbol shard, Offset checked) {
  const std::string key = scrub_progress_key(shard);
  std::string body;
  wire::append_be(body, std::uint64_t{checked});
  const CacheRow row{key, checked_value(key, body)};
  journal.cache().write({&row, 1}, {});
}

}  // namespace

JournalScrubber::JournalScrubber(std::shared_ptr<const Journal> journal, DamageCallback on_damage, Pace settings)
    : journal_(std::move(journal)),
      on_damage_(std::move(on_damage)),
      settings_(settings),
      due_(CheckClock::now() + settings.before_first) {
  worker_.start({.name = "journal-scrubber",
                 .step = [this] { step(); },
                 .silence_limit = std::chrono::hours(1),  // it runs only while the machine is otherwise idle
                 .consequence = "damage to the journal may go unnoticed"});
}

JournalScrubber::~JournalScrubber() = default;

std::vector<MetricFamilyOf> JournalScrubber::metrics() const {
  using Kind = MetricFamilyOf::Kind;
  std::vector<MetricFamilyOf> all{
      {"tally_log_checked_entries", "Journal entries verified in the current scrub pass", Kind::gauge, {}},
      {"tally_log_damaged", "1 if the scrubber found corrupt journal entries", Kind::gauge, {}}};
  std::lock_guard lock(mutex_);
  for (const auto& [shard, progress] : progress_) {
    const std::vector<std::pair<std::string, std::string>> labels{{"shard", std::string(shard.text())}};
    all[0].samples.push_back({labels, static_cast<double>(progress.checked)});
    all[1].samples.push_back({labels, progress.damaged_at > 0 ? 1.0 : 0.0});
  }
  return all;
}

void JournalScrubber::step() {
  if (CheckClock::now() >= due_) {
    lower_scrubber_priority();
    pass(worker_.stop_token());
    due_ = CheckClock::now() + settings_.between;
  }
  worker_.wake_after(due_ - CheckClock::now());
}

void JournalScrubber::pass(const std::stop_token& stop) {
  for (const Symbol shard : journal_->shards()) {
    const Offset end = journal_->committed(shard);
    Offset from = load_scrub_progress(*journal_, shard) + 1;
    if (from > end) from = 1;
    for (Offset unsaved = 0; from <= end;) {
      const Offset to = std::min(end, from + settings_.piece - 1);
      const auto began = CheckClock::now();
      if (!read_piece(shard, from, to)) break;
      unsaved += to - from + 1;
      from = to + 1;
      if (unsaved >= scrub_save_interval || from > end) {
        save_scrub_progress(*journal_, shard, from > end ? 0 : to);
        unsaved = 0;
      }
      if (!pause(stop, (CheckClock::now() - began) * settings_.rest)) return;
    }
  }
}

// Returns false on corruption. The entries after it are checked by a later pass, once it has been repaired.
bool JournalScrubber::read_piece(Symbol shard, Offset from, Offset to) {
  try {
    for_each_entry(*journal_, shard, from, to, [](const Entry&) {});
  } catch (const JournalDamaged& damage) {
    report_damage(damage);
    return false;
  }
  std::lock_guard lock(mutex_);
  ShardProgress& progress = progress_[shard];
  progress.checked = to;
  if (from <= progress.damaged_at && progress.damaged_at <= to) progress.damaged_at = 0;
  return true;
}

void JournalScrubber::report_damage(const JournalDamaged& damage) {
  {
    std::lock_guard lock(mutex_);
    if (std::exchange(progress_[damage.shard].damaged_at, damage.offset) == damage.offset) return;
  }
  spdlog::error("{}. Run tally journal verify and see docs/operations.md#recovery", damage.what());
  if (on_damage_) on_damage_(damage);
}

bool JournalScrubber::pause(const std::stop_token& stop, std::chrono::nanoseconds time) {
  worker_.beat();
  std::unique_lock lock(mutex_);
  wake_.wait_for(lock, stop, time, [&] { return stop.stop_requested(); });
  return !stop.stop_requested();
}

}  // namespace tally
