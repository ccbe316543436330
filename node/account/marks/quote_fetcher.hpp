// A worker thread that fetches market hours and quotes from an account's broker.
//
// Hours are fetched at each open and close. A quote becomes a mark only if a fresher price than the last bar is needed, so a
// signal that follows its bar is sized on that bar's close. Callers wait for a bounded time.
//
// A post-split price must never value a pre-split position. Quotes are therefore withheld after an outage until the missed
// corporate actions arrive. A quote that jumped is withheld until its split is booked or a reconciliation has completed.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>

#include "node/core/entry_quotes.hpp"
#include "node/core/worker.hpp"
#include "node/account/marks/mark_ports.hpp"
#include "node/venue/venue_queries.hpp"

namespace tally {

// The purpose of a quote, which determines the maximum age of the price.
enum class PriceNeed : std::uint8_t {
  entry,           // the risk limit on mark age, counting only market hours
  cross,           // a new quote, at most once a second, because an internal cross waits for it
  valuation,       // two minutes, or the last close while the market is closed
  display,         // same age as `entry`. Like `valuation`, it triggers no loss limit, because viewing must not cause a trade
  watch,           // renewed before it becomes stale, for a product without bars
  immediate,       // always fetch a new quote
  entry_size_cap,  // like `immediate`, but only caps an entry's size and does not become a mark
};

class QuoteFetcher {
 public:
  explicit QuoteFetcher(const MarkPorts& ports);  // `ports` outlives it
  ~QuoteFetcher() { stop(); }
  QuoteFetcher(const QuoteFetcher&) = delete;
  QuoteFetcher& operator=(const QuoteFetcher&) = delete;

  void start(std::map<ProductId, Commission> recorded_commissions = {});
  void stop();

  // Requests the stale prices of `products` and their exchange rates, in order. Waits up to `timeout` for them and for any due
  // update of market hours.
  void refresh(const std::vector<ProductId>& products, PriceNeed need, std::chrono::milliseconds timeout = {});
  bool is_stale(ProductId product, PriceNeed need) const;
  // Whether the mark is recent, or the broker has just confirmed it. The risk limit on mark age plays no part.
  bool has_current_price(ProductId product) const;
  // Whether the mark is too old for an entry, and the broker may have a newer price that could not be fetched.
  bool is_unpriced(ProductId product) const;
  // Whether the product's market is open and its quote requests have been failing for about two minutes.
  bool lacks_quotes(ProductId product) const;

  QuoteCaptured entry_quote(ProductId product) const;
  std::string queue_setting() const { return entry_quotes_.queue_setting(); }

  void on_corporate_action(const PositionsConverted& converted);  // notes a booked corporate action, such as a split
  void on_reconciled();  // requests the quotes again that were withheld after a price jump
  void expire_hours();   // makes the worker fetch the market hours again
  void set_mark_age_max(std::int64_t ms);
  // False once the venue has shown that it has no adapter to query.
  bool is_supported() const { return supported_; }

 private:
  struct Request {
    ProductId product{};
    PriceNeed need = PriceNeed::entry;
    bool operator==(const Request&) const = default;
  };
  struct PriceJump {
    Request request{};
    Time from{};  // time of the mark before the price jump
    bool reconciled = false;
  };
  struct Attempt {
    Time at{};
    bool failed = false;
    std::uint32_t errors = 0;  // consecutive errors
  };

  void step();
  void reset_timers_if_clock_went_back();
  bool has_work() const;
  void enqueue(const Request& request, std::int64_t pause_ns);
  bool hours_are_due() const;
  void fetch_hours();
  void record_commissions();
  QuoteReply fetch_quote(ProductId product);
  bool update_market_hours(MarketSession session);
  std::optional<Time> infer_last_close(ProductId product);
  std::optional<Time> fetch_price(const Request& request);
  bool may_precede_split(const Request& request, const MarkCaptured& last_mark, Price quoted);
  HistoryReply fetch_history(const BarQuery& query);
  MarketClosure last_closure(ProductId product) const;

  const MarkPorts& ports_;
  std::map<ProductId, const ProductDefined*> products_;
  VenueQueries queries_;
  EntryQuotes entry_quotes_;
  std::atomic<std::int64_t> mark_age_ns_max_{0};
  std::atomic<bool> supported_{true};

  mutable std::mutex mutex_;   // guards the members below, up to `idle_`
  std::deque<Request> queue_;  // without duplicates
  std::map<ProductId, Attempt> attempts_;
  std::map<ProductId, PriceJump> jumps_;
  std::map<ProductId, Time> converted_at_;
  Time clock_seen_{};
  Time hours_due_{};
  Time paused_until_{};  // end of a pause imposed by the broker's rate limit
  std::optional<std::chrono::steady_clock::time_point> busy_since_;
  std::condition_variable idle_;

  // Accessed only by the worker thread.
  std::map<ProductId, Time> announced_closes_;
  std::map<ProductId, Commission> recorded_commissions_;
  // For each unsupported bar interval, the time until which it is not requested again. An empty product id means all products.
  std::map<ProductId, std::map<std::string, Time>> unsupported_intervals_;
  int hours_failures_ = 0;
  std::string last_logged_error_;
  Worker worker_;
};

}  // namespace tally
