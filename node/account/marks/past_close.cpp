// Searches for a product's last close up to a past time, in the venue's recorded bars (the tape) and then in the broker's
// history.
#include "node/account/marks/past_close.hpp"

#include <condition_variable>
#include <future>

#include "actors/host/live/shifted_clock.hpp"
#include "node/account/marks/broker_prices.hpp"
#include "node/venue/remote_bar_tape.hpp"
#include "node/venue/tape_search.hpp"

namespace tally {
namespace {

class PastCloseSearch {
 public:
  PastCloseSearch(const std::string& address, Symbol venue, const PastCloseQuery& query) : tape_(address, venue), query_(query) {}

  QuoteReply run() {
    for (;;) {
      try {
        if (!search_tape()) search_history();
        return newest_close_;
      } catch (const TapeUnavailable& error) {
        if (!pause_for(0)) return {QueryStatus::try_again, error.what(), 0, newest_close_.price, newest_close_.at};
      }
    }
  }

  void stop() {
    {
      const std::lock_guard lock(mutex_);
      stopping_ = true;
    }
    wake_.notify_all();
    tape_.stop();
  }

 private:
  // Returns false if the search was stopped.
  bool pause_for(std::int64_t ms) {
    std::unique_lock lock(mutex_);
    const std::chrono::milliseconds pause(std::clamp<std::int64_t>(ms, 250, 60'000));
    return !wait_on_clock(wake_, lock, pause, [this] { return stopping_; });
  }

  // Searches the venue's recorded bars. Returns true if the close found is certainly the last one up to `until`.
  bool search_tape() {
    tape_.ask_end();
    const Offset end = tape_.end().value_or(0);
    for (const std::int64_t window : {ns_per_day / 24, 4 * ns_per_day, 30 * ns_per_day}) {
      const Time from = std::max(query_.after, query_.until + -window);
      const bool is_last = scan_tape(tape_offset_at(tape_, from, end), end);
      if (newest_close_.at != Time{}) return is_last;
      if (from == query_.after) break;
    }
    return false;
  }

  bool scan_tape(Offset next, Offset end) {
    while (next <= end) {
      const BarTape::Piece piece = tape_.read(next);
      if (piece.through < next) break;
      for (const EntryPtr& entry : piece.entries)
        for (const Event& event : entry->events)
          if (const auto* bar = get_if<BarObserved>(&event.body); bar && consider_bar(*bar)) return true;
      next = piece.through + 1;
    }
    return false;
  }

  // Returns true if the product's next bar would close after `until`.
  bool consider_bar(const BarObserved& bar) {
    if (bar.product != query_.product) return false;
    if (std::max(query_.after, newest_close_.at) < bar.closed_at && bar.closed_at <= query_.until) {
      newest_close_.price = bar.close;
      newest_close_.at = bar.closed_at;
    }
    return query_.until - bar.closed_at < bar.closed_at - bar.opened_at;
  }

  // The interval of the live bars comes first, because a backtest has only those.
  void search_history() {
    const auto history = [this](const BarQuery& query) {
      HistoryReply reply = tape_.history(query);
      while (reply.status == QueryStatus::try_again && pause_for(reply.retry_after_ms)) reply = tape_.history(query);
      return reply;
    };
    const QuoteReply quote = quote_from_history(history, query_.product, std::max(query_.after, newest_close_.at), query_.until,
                                                {"", "1m", "1h", "1d"});
    if (quote.status == QueryStatus::try_again) throw TapeUnavailable(quote.error);
    if (quote.at != Time{}) newest_close_ = quote;
  }

  RemoteBarTape tape_;
  const PastCloseQuery query_;
  QuoteReply newest_close_{QueryStatus::ok, {}};
  std::mutex mutex_;
  std::condition_variable wake_;
  bool stopping_ = false;
};

}  // namespace

QuoteReply find_past_close(const std::string& address, Symbol venue, const PastCloseQuery& query,
                           std::chrono::milliseconds timeout) {
  PastCloseSearch search(address, venue, query);
  std::future<QuoteReply> reply = std::async(std::launch::async, [&search] { return search.run(); });
  if (reply.wait_for(timeout) != std::future_status::ready) search.stop();
  return reply.get();
}

}  // namespace tally
