// Downloads price history from a venue on a background thread. The queries take turns page by page, and temporary failures are
// retried with back-off.
#include "node/venue/history_download.hpp"

#include <algorithm>
#include <deque>

#include "actors/host/live/shifted_clock.hpp"
#include "market/bars/timeframe.hpp"
#include "market/market_data/step_assembler.hpp"
#include "node/venue/history_progress.hpp"

namespace tally {
namespace {

// A query without an interval is for the venue's live bars. If their length is unknown, the shortest one is assumed.
std::int64_t queried_interval_ns(const BarQuery& query, const BarTape& tape) {
  try {
    return bars::bar_length_of(query.interval.empty() ? tape.progress().interval : query.interval);
  } catch (const bars::TimeframeError&) {
    return ns_per_s;
  }
}

}  // namespace

struct HistoryDownload::QueryState {
  std::size_t index = 0;
  int pages = 0;
  int failures = 0;  // since the last page
  Time failing_since{};
  Time due{};
  HistoryProgress progress{};
  std::string data_warning{};  // the latest warning about repaired or skipped bars
};

HistoryDownload::HistoryDownload(std::shared_ptr<BarTape> tape, std::vector<BarQuery> queries, std::chrono::milliseconds timeout)
    : tape_(std::move(tape)), timeout_(timeout), queries_(std::move(queries)), replies_(queries_.size()), thread_([this] {
        run();
      }) {}

HistoryDownload::~HistoryDownload() {
  {
    std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  thread_.join();
}

void HistoryDownload::run() {
  std::deque<QueryState> pending;
  for (std::size_t index = 0; index < queries_.size(); ++index) pending.push_back({.index = index});
  while (!pending.empty()) {
    QueryState state = pending.front();
    pending.pop_front();
    {
      std::unique_lock lock(mutex_);
      const std::chrono::milliseconds pause((state.due - wall_clock()) / ns_per_ms + 1);
      if (pause.count() > 0) wait_on_clock(wake_, lock, pause, [this] { return stopping_; });
      if (stopping_) return;
    }
    if (!fetch_page(state))
      ++finished_;
    else if (replies_[state.index].retry_after_ms > 0)
      pending.push_front(state);  // a rate limit applies to all products
    else
      pending.insert(std::ranges::upper_bound(pending, state.due, {}, &QueryState::due), state);
  }
  tape_->more();  // wakes the readers of the bars
}

// Returns whether the query needs another turn.
bool HistoryDownload::fetch_page(QueryState& state) {
  constexpr int attempts_min = 3, pages_max = 100'000;
  BarQuery& query = queries_[state.index];
  HistoryReply& merged = replies_[state.index];
  const HistoryReply page = tape_->history(query);
  const Time now = wall_clock();
  merged.status = page.status;
  merged.error = page.error;
  merged.retry_after_ms = page.retry_after_ms;
  if (page.status == QueryStatus::unsupported) return false;
  if (page.status == QueryStatus::try_again) {
    if (state.failures++ == 0) state.failing_since = now;
    state.due = now + std::max(page.retry_after_ms, std::int64_t{125} << std::min(state.failures, 5)) * ns_per_ms;
    return state.failures < attempts_min || now - state.failing_since < timeout_.count() * ns_per_ms;
  }
  if (!page.error.empty()) state.data_warning = page.error;
  merged.error = state.data_warning;
  state.failures = 0;
  state.due = {};
  merged.adjusted = page.adjusted;
  merged.bars.insert(merged.bars.end(), page.bars.begin(), page.bars.end());
  if (const std::size_t share = bars_max / queries_.size(); merged.bars.size() > share)
    merged.bars.erase(merged.bars.begin(), merged.bars.end() - static_cast<std::ptrdiff_t>(share));
  if (!page.next) return false;
  const auto stall = state.progress.count_page(query.from, page.next, !page.bars.empty(), queried_interval_ns(query, *tape_));
  query.from = *page.next;
  if (!stall && ++state.pages < pages_max) return true;
  merged.status = QueryStatus::unsupported;
  merged.error = stall.value_or("the history has more than " + std::to_string(pages_max) + " pages");
  return false;
}

std::vector<std::vector<BarObserved>> HistoryDownload::steps() const {
  std::vector<BarObserved> all;
  for (const HistoryReply& reply : replies_) all.insert(all.end(), reply.bars.begin(), reply.bars.end());
  return bars::time_steps_of(std::move(all));
}

}  // namespace tally
