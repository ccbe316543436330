// A worker that records each day's closing prices (marks) in the account's journal. The treasury needs them to accrue the day's
// fees. Bars come from the venue's recording (the tape), or else from the broker's history.
#include "node/account/marks/closing_recorder.hpp"

#include <future>
#include <utility>

#include "actors/host/live/process_clock.hpp"
#include "market/boundary/possible.hpp"
#include "node/storage/closing_marks.hpp"
#include "node/venue/tape_search.hpp"

namespace tally {
namespace {

constexpr std::int64_t late_close_wait_ns = 600 * ns_per_s;
constexpr std::int64_t venue_wait_ns = ns_per_day;
constexpr std::int64_t pass_gap_ns_max = 60 * ns_per_s;   // a longer pause means that the machine was suspended
constexpr std::int64_t history_delay_ns = 10 * ns_per_s;  // time until a broker serves the bar that has just closed
constexpr std::int64_t fine_history_ns_max = 10 * ns_per_day;

}  // namespace

void ClosingRecorder::start(Time last_period_end, const std::set<Time>& pending_days) {
  for (const Time day_end : pending_days) add_pending_day(day_end);
  started_ = true;
  worker_.start({.name = "closing-marks",
                 .account = std::string(ports_.account().text()),
                 .step = [this, last_period_end] { step(last_period_end); },
                 .interval = std::chrono::seconds(10),
                 .consequence = "closing prices are not recorded, and daily fees wait"});
}

void ClosingRecorder::stop() {
  worker_.request_stop();
  if (std::exchange(started_, false)) ports_.tape->stop();
  worker_.stop();
  download_.reset();
}

void ClosingRecorder::add_pending_day(Time day_end) {
  const std::lock_guard lock(mutex_);
  pending_days_.insert(day_end);
  worker_.wake();
}

void ClosingRecorder::set_reconciling(bool reconciling) {
  reconciling_ = reconciling;
  worker_.wake();
}

void ClosingRecorder::flush(std::chrono::milliseconds timeout) {
  if (const std::lock_guard lock(mutex_); pending_days_.empty()) return;
  worker_.flush(timeout);
}

void ClosingRecorder::step(Time last_period_end) {
  if (const Time now = ports_.now(); last_pass_ - now > ns_per_s) {  // the clock was set back
    start_over();
    last_pass_ = now;
    const std::lock_guard lock(mutex_);
    pending_days_.erase(pending_days_.upper_bound(now), pending_days_.end());
  }
  if (clock_status().verdict == ClockVerdict::checking) return worker_.wake_after(std::chrono::seconds(1));
  if (!closes_) load(last_period_end);
  record_due_days();
  const std::int64_t until_due = next_day_end() - ports_.now();
  worker_.wake_after(std::chrono::nanoseconds(download_ ? 50 * ns_per_ms : until_due > 0 ? until_due : ns_per_s));
}

void ClosingRecorder::start_over() {
  closes_.reset();
  next_tape_offset_ = 0;
  first_bars_.clear();
  download_.reset();
  downloaded_ = false;
  waited_ns_ = waited_caught_up_ns_ = 0;
}

void ClosingRecorder::load(Time last_period_end) {
  const std::string& zone = ports_.profile.account.time_zone;
  const Time created = std::min(ports_.journal.read(ports_.account(), 1, 1).at(0)->recorded_at, ports_.now());
  DailyCloses closes(Zone(zone.empty() ? "UTC" : zone), std::max(created, last_period_end), ports_.profile.products);
  for_each_current_closing_marks(ports_.journal, ports_.account(), ports_.now(),
                                 [&](const ClosingMarksRecorded& recorded) { closes.take(recorded); });
  closes_ = std::move(closes);
}

Time ClosingRecorder::next_day_end() {
  const std::lock_guard lock(mutex_);
  return pending_days_.empty() ? closes_->next_day_end() : std::min(*pending_days_.begin(), closes_->next_day_end());
}

void ClosingRecorder::record_due_days() {
  const Time now = ports_.now();
  const std::int64_t elapsed = std::min(now - std::exchange(last_pass_, now), pass_gap_ns_max);
  const bool tape_caught_up = read_bars();
  if (download_) download_missing_days();  // a download may still be running after its day timed out
  if (next_day_end() > now) return;
  waited_ns_ += elapsed;
  if (tape_caught_up) waited_caught_up_ns_ += elapsed;
  const bool has_bars = tape_caught_up && download_missing_days();
  const bool timed_out = waited_ns_ > venue_wait_ns || (tape_caught_up && waited_caught_up_ns_ > late_close_wait_ns);
  for (Time day_end = next_day_end(); day_end <= now; day_end = next_day_end()) {
    const bool complete = has_bars && !reconciling_ && has_all_bars(day_end);
    if ((!complete && !timed_out) || !record(day_end)) return;
  }
  waited_ns_ = waited_caught_up_ns_ = 0;
  if (ports_.tape->progress().interval.empty()) {  // the venue fetches no bars itself, so each day may need a download
    downloaded_ = false;
    first_bars_.clear();
  }
}

// Returns whether the tape has caught up, and was read to its end.
bool ClosingRecorder::read_bars() {
  BarTape& tape = *ports_.tape;
  if (const std::uint64_t generation = tape.generation(); std::exchange(generation_, generation) != generation) {
    next_tape_offset_ = 0;
    downloaded_ = false;
    first_bars_.clear();
  }
  const std::optional<Offset> end = tape.end();
  if (!end || !ports_.connected()) return false;
  try {
    if (next_tape_offset_ == 0) next_tape_offset_ = tape_offset_at(tape, closes_->recorded_through() + -ns_per_day, *end);
    while (next_tape_offset_ <= *end && !worker_.stopping()) {
      const BarTape::Piece piece = tape.read(next_tape_offset_);
      if (tape.generation() != generation_ || piece.through < next_tape_offset_) return false;
      for (const EntryPtr& entry : piece.entries)
        for (const Event& event : entry->events) {
          const auto* bar = get_if<BarObserved>(&event.body);
          if (!bar || boundary::is_future(bar->closed_at, entry->recorded_at)) continue;
          first_bars_.try_emplace(bar->product, bar->closed_at);
          closes_->take(*bar);
        }
      next_tape_offset_ = piece.through + 1;
      worker_.beat();
    }
  } catch (const TapeUnavailable&) {
    return false;  // the status reports an unreachable venue
  }
  return tape.is_caught_up(next_tape_offset_ - 1);
}

// Returns false until the download has ended.
bool ClosingRecorder::download_missing_days() {
  if (!download_) {
    if (downloaded_ || !ports_.venue_is_remote()) return true;
    const Time from = closes_->recorded_through() + -ns_per_day, day_end = closes_->next_day_end(), now = ports_.now();
    const bool coarse = ports_.tape->progress().interval.empty() || now - from > fine_history_ns_max;
    const char* interval = !coarse ? "" : day_end.ns % ns_per_day == 0 ? "1d" : "1h";
    std::vector<BarQuery> queries;
    for (const ProductDefined& product : ports_.profile.products) {
      const auto first = first_bars_.find(product.product);
      if (first == first_bars_.end() || first->second > day_end)
        queries.push_back({product.product, interval, from, first == first_bars_.end() ? now : first->second});
    }
    if (queries.empty()) return downloaded_ = true;
    if (now - day_end < history_delay_ns) return false;
    download_.emplace(ports_.tape, std::move(queries));
  }
  if (!download_->done()) return false;
  downloaded_ = true;
  for (const HistoryReply& reply : download_->replies()) {
    if (reply.status == QueryStatus::try_again) downloaded_ = false;
    for (const BarObserved& bar : reply.bars)
      if (!boundary::refusal(bar, {ports_.profile.products, ports_.now()})) closes_->take(bar);
  }
  download_.reset();
  return downloaded_;
}

bool ClosingRecorder::has_all_bars(Time day_end) const {
  return std::ranges::none_of(closes_->last_bars(), [&](const auto& last) {
    return is_bar_due(last.second, day_end, ports_.market.closures(last.first)) &&
           ports_.tape->closed_through(last.first, next_tape_offset_ - 1) < day_end;
  });
}

bool ClosingRecorder::record(Time day_end) {
  const ClosingMarksRecorded close = closes_->marks_at(day_end);
  std::unique_lock lock(mutex_);
  if (!close.marks.empty() || pending_days_.contains(day_end)) {
    lock.unlock();
    const auto outcome = std::make_shared<std::promise<bool>>();
    std::future<bool> committed = outcome->get_future();
    ports_.record(close, [outcome](bool accepted) { outcome->set_value(accepted); });
    while (committed.wait_for(std::chrono::milliseconds(50)) != std::future_status::ready)
      if (worker_.stopping()) return false;
    if (!committed.get()) return false;
    lock.lock();
    pending_days_.erase(day_end);
  }
  closes_->take(close);
  worker_.beat();
  return !worker_.stopping();
}

}  // namespace tally
