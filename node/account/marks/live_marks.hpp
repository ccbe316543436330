// The market data that a live account needs in addition to its bars: quotes, market hours and closing marks.
//
// This class decides which prices to fetch for each input. The entities still decide whether a price is fresh enough. A flat
// signal never waits for a quote.
#pragma once

#include "node/account/marks/closing_recorder.hpp"
#include "node/account/marks/quote_fetcher.hpp"

namespace tally {

class LiveMarks {
 public:
  // Construct it before the account's shard starts, and start it afterwards.
  explicit LiveMarks(MarkPorts ports);
  // Its threads run until the returned handle is destroyed.
  [[nodiscard]] std::shared_ptr<void> start();

  // These two run on the shard's thread, and do not wait. capture() appends the market data to journal with `input`.
  // on_committed() reacts to a committed journal entry.
  void capture(const Message& input, std::vector<Message>& captured);
  void on_committed(const Entry& entry);

  // Fetches the prices that a command, a signal, a deadline or a broker's report will need. Waits for a few seconds at most.
  void prepare(const Message& input);
  // Fetches the prices for a statement. Without `wait`, it is cheap enough to call on every poll.
  void prepare_valuation(bool wait);
  // The held products whose price is stale, although the broker may have a newer one.
  std::set<ProductId> unpriced();

  // Waits briefly if the market has opened or closed since the hours were fetched.
  std::vector<MarketClosure> closures(ProductId product);
  QuoteFetcher& quotes() { return quotes_; }

 private:
  std::vector<ProductId> held_products(ProductId first = {});
  void capture_quotes(const Message& input, std::vector<Message>& captured) const;
  void update_watches(const Message& input);
  void prepare_entry(ProductId product);
  void prepare_fill(ProductId product);
  void on_event(const Message& event);

  const MarkPorts ports_;
  std::atomic<bool> trades_at_broker_{false};
  std::atomic<bool> balance_reported_{false};
  std::atomic<bool> cash_check_queued_{false};  // ensures that an import with many bookings requests only one reconciliation

  std::mutex mutex_;                        // guards the next four members
  std::set<ProductId> held_;                // may include products that were sold since the state was read
  std::uint64_t position_changes_ = 0;      // counted since the state was read
  std::set<SubscriptionId> awaiting_slot_;  // group members whose entry is waiting for a position slot
  Time polled_at_{};

  QuoteFetcher quotes_;
  ClosingRecorder closing_recorder_;
};

}  // namespace tally
