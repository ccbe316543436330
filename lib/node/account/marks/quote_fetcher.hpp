// Fetches market hours and quotes from an account's broker, in a worker.
//
// Hours are fetched at each open and close. A quote becomes a mark only if something needs a fresher price than the bars give, so
// a signal that follows its bar is sized on that bar's close. Callers wait for a bounded time.
//
// A price in new shares must not meet a position in old ones. A quote is therefore withheld while the facts of a gap are
// outstanding, and one that jumped is withheld until its split is booked or a reconciliation has completed.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>

#include "node/core/entry_quotes.hpp"
#include "node/core/worker.hpp"
#include "node/account/marks/mark_ports.hpp"
#include "node/venue/venue_queries.hpp"

namespace tally {

// The reason for a quote, which decides how old a price may be.
enum class PriceNeed : std::uint8_t {
  entry,      // the risk limit, in open hours
  cross,      // the netting book's limit for the mid price
  valuation,  // two minutes, or the last close while the market is closed
  display,    // as for an entry. Like a valuation, it triggers no loss limit, because looking must not trade
  watch,      // renewed before it becomes stale, for a product without bars
  now,        // no known price is good enough
  cap,        // as `now`, but it only caps an entry and does not become a mark
};

class QuoteFetcher {
 public:
  explicit QuoteFetcher(const MarkPorts& ports);  // `ports` outlives it
  ~QuoteFetcher() { stop(); }
  QuoteFetcher(const QuoteFetcher&) = delete;
  QuoteFetcher& operator=(const QuoteFetcher&) = delete;

  void start();
  void stop();

  // Requests the stale ones among these prices and their exchange rates, in order. Waits for them and for due market hours.
  void refresh(const std::vector<ProductId>& products, PriceNeed need, std::chrono::milliseconds timeout = {});
  bool is_stale(ProductId product, PriceNeed need) const;
  // Whether the broker may have a newer price that could not be fetched.
  bool is_unpriced(ProductId product) const;
  // Whether its market is open, and the requests for its quote have failed for about two minutes.
  bool lacks_quotes(ProductId product) const;

  QuoteCaptured entry_quote(ProductId product) const;

  void take_conversion(const PositionsConverted& converted);
  void take_reconciliation();
  void expire_hours();
  void set_mark_age_max(std::int64_t ms);
  // False once the venue has shown that it has no adapter to query.
  bool is_supported() const { return supported_; }

 private:
  struct Request {
    ProductId product{};
    PriceNeed need = PriceNeed::entry;
    bool operator==(const Request&) const = default;
  };
  struct Jump {
    Request request{};
    Time from{};  // of the mark before it
    bool reconciled = false;
  };
  struct Attempt {
    Time at{};
    bool failed = false;
    std::uint32_t errors = 0;  // in a row
  };

  void step();
  void follow_clock();
  bool has_work() const;
  void enqueue(const Request& request, std::int64_t pause_ns);
  bool hours_are_due() const;
  void fetch_hours();
  QuoteReply fetch_quote(ProductId product);
  bool take_session(MarketSession session);
  std::optional<Time> infer_last_close(ProductId product);
  std::optional<Time> fetch_price(const Request& request);
  bool may_precede_split(const Request& request, const MarkCaptured& known, Price quoted);
  HistoryReply fetch_history(const BarQuery& query);
  MarketClosure last_closure(ProductId product) const;

  const MarkPorts& ports_;
  std::map<ProductId, const ProductDefined*> products_;
  VenueQueries queries_;
  EntryQuotes entry_quotes_;
  std::atomic<std::int64_t> mark_age_ns_max_{0};
  std::atomic<bool> supported_{true};

  mutable std::mutex mutex_;   // of the members below, up to `idle_`
  std::deque<Request> queue_;  // without duplicates
  std::map<ProductId, Attempt> attempts_;
  std::map<ProductId, Jump> jumps_;
  std::map<ProductId, Time> converted_at_;
  Time clock_seen_{};
  Time hours_due_{};
  Time paused_until_{};  // by the broker's rate limit
  std::optional<std::chrono::steady_clock::time_point> busy_since_;
  std::condition_variable idle_;

  // These belong to the worker.
  std::map<ProductId, Time> announced_closes_;
  std::set<ProductId> unrecorded_;  // whose closure waits for the cluster's upgrade
  // Until when an interval is not requested again. The empty product stands for all.
  std::map<ProductId, std::map<std::string, Time>> refused_intervals_;
  int hours_failures_ = 0;
  std::string logged_;
  Worker worker_;
};

}  // namespace tally
