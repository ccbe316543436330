#include "node/marks/closing_recorder.hpp"

#include <spdlog/spdlog.h>

#include <future>
#include <utility>

#include "actors/host/live/shifted_clock.hpp"
#include "market/boundary/possible.hpp"
#include "node/storage/closing_marks.hpp"
#include "node/venue/tape_search.hpp"

namespace tally {
namespace {

constexpr std::int64_t late_close_wait_ns = 600 * ns_per_s;
constexpr std::int64_t venue_wait_ns = ns_per_day;
constexpr std::int64_t pass_gap_ns_max = 60 * ns_per_s;   // a longer pause was a sleep
constexpr std::int64_t history_delay_ns = 10 * ns_per_s;  // until a broker serves the bar that has just closed
constexpr std::int64_t fine_history_ns_max = 10 * ns_per_day;

}  // namespace

void ClosingRecorder::start(Time sealed_until, const std::set<Time>& awaited) {
  for (const Time day_end : awaited) await(day_end);
  thread_ = std::thread([this, sealed_until] { run(sealed_until); });
}

void ClosingRecorder::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  if (!thread_.joinable()) return;
  ports_.tape->stop();
  thread_.join();
  download_.reset();
}

void ClosingRecorder::await(Time day_end) {
  const std::lock_guard lock(mutex_);
  awaited_.insert(day_end);
  ++passes_requested_;
  wake_.notify_all();
}

void ClosingRecorder::set_reconciling(bool reconciling) {
  const std::lock_guard lock(mutex_);
  reconciling_ = reconciling;
  ++passes_requested_;
  wake_.notify_all();
}

void ClosingRecorder::flush(std::chrono::milliseconds timeout) {
  std::unique_lock lock(mutex_);
  if (awaited_.empty()) return;
  const std::uint64_t pass = ++passes_requested_;
  wake_.notify_all();
  wake_.wait_for(lock, timeout, [&] { return stopping_ || passes_done_ >= pass; });
}

void ClosingRecorder::run(Time sealed_until) {
  std::string logged;
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    const std::uint64_t pass = passes_requested_;
    lock.unlock();
    try {
      if (!closes_) load(sealed_until);
      if (ports_.can_record(ClosingMarksRecorded{})) record_due_days();
    } catch (const std::exception& error) {
      if (std::exchange(logged, error.what()) != error.what()) spdlog::warn("cannot record the closing marks: {}", logged);
    }
    lock.lock();
    passes_done_ = pass;
    wake_.notify_all();
    wait_on_clock(wake_, lock, std::chrono::milliseconds(download_ ? 50 : 1'000),
                  [&] { return stopping_ || passes_requested_ > pass; });
  }
}

void ClosingRecorder::load(Time sealed_until) {
  const std::string& zone = ports_.profile.account.time_zone;
  const Time created = ports_.journal.read(ports_.account(), 1, 1).at(0)->recorded_at;
  DailyCloses closes(Zone(zone.empty() ? "UTC" : zone), std::max(created, sealed_until), ports_.profile.products);
  for_each_closing(ports_.journal, ports_.account(), 0, [&](const ClosingMarksRecorded& recorded) {
    if (!boundary::is_future(recorded.day_end, ports_.now())) closes.take(recorded);
  });
  closes_ = std::move(closes);
}

Time ClosingRecorder::next_day_end() {
  const std::lock_guard lock(mutex_);
  return awaited_.empty() ? closes_->next_day_end() : std::min(*awaited_.begin(), closes_->next_day_end());
}

void ClosingRecorder::record_due_days() {
  const Time now = ports_.now();
  const std::int64_t elapsed = std::min(now - std::exchange(last_pass_, now), pass_gap_ns_max);
  const bool is_live = read_bars();
  if (download_) download_missing_days();  // it may have outlasted the wait for it
  if (next_day_end() > now) return;
  waited_ns_ += elapsed;
  if (is_live) waited_live_ns_ += elapsed;
  const bool has_bars = is_live && download_missing_days();
  const bool timed_out = waited_ns_ > venue_wait_ns || (is_live && waited_live_ns_ > late_close_wait_ns);
  for (Time day_end = next_day_end(); day_end <= now; day_end = next_day_end()) {
    const bool complete = has_bars && !reconciling_ && has_all_bars(day_end);
    if ((!complete && !timed_out) || !record(day_end)) return;
  }
  waited_ns_ = waited_live_ns_ = 0;
  if (ports_.tape->progress().interval.empty()) {  // the venue fetches no bars itself, so each day may need a download
    downloaded_ = false;
    first_bars_.clear();
  }
}

// Returns whether the tape has caught up, and was read to its end.
bool ClosingRecorder::read_bars() {
  BarTape& tape = *ports_.tape;
  if (const std::uint64_t generation = tape.generation(); std::exchange(generation_, generation) != generation) {
    next_ = 0;
    downloaded_ = false;
    first_bars_.clear();
  }
  const std::optional<Offset> end = tape.end();
  if (!end || !ports_.connected()) return false;
  try {
    if (next_ == 0) next_ = tape_offset_at(tape, closes_->recorded_through() + -ns_per_day, *end);
    while (next_ <= *end && !stopping_) {
      const BarTape::Piece piece = tape.read(next_);
      if (tape.generation() != generation_ || piece.through < next_) return false;
      for (const EntryPtr& entry : piece.entries)
        for (const Event& event : entry->events) {
          const auto* bar = std::get_if<BarObserved>(&event.body);
          if (!bar || boundary::is_future(bar->closed_at, entry->recorded_at)) continue;
          first_bars_.try_emplace(bar->product, bar->closed_at);
          closes_->take(*bar);
        }
      next_ = piece.through + 1;
    }
  } catch (const TapeUnavailable&) {
    return false;  // the status reports an unreachable venue
  }
  return tape.is_caught_up(next_ - 1);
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
           ports_.tape->closed_through(last.first, next_ - 1) < day_end;
  });
}

bool ClosingRecorder::record(Time day_end) {
  const ClosingMarksRecorded close = closes_->marks_at(day_end);
  std::unique_lock lock(mutex_);
  if (!close.marks.empty() || awaited_.contains(day_end)) {
    lock.unlock();
    const auto outcome = std::make_shared<std::promise<bool>>();
    std::future<bool> committed = outcome->get_future();
    ports_.record(close, [outcome](bool accepted) { outcome->set_value(accepted); });
    while (committed.wait_for(std::chrono::milliseconds(50)) != std::future_status::ready)
      if (stopping_) return false;
    if (!committed.get()) return false;
    lock.lock();
    awaited_.erase(day_end);
  }
  closes_->take(close);
  return !stopping_;
}

}  // namespace tally
