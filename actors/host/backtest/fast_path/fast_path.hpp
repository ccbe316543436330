// The backtest fast path: handles common inputs instead of the account's entities (actors), and reports the results to the run.
//
// Every accepted input is buffered, so that the entities can replay it when they take over. A `place` is the index of a product
// in the Account.
#pragma once

#include <boost/container/deque.hpp>
#include <functional>

#include "actors/host/backtest/newest_bars.hpp"
#include "actors/host/backtest/fast_path/account.hpp"
#include "actors/host/backtest/fast_path/entry_writer.hpp"
#include "actors/host/shard/shard_core.hpp"

namespace tally::backtest::fast_path {

// An accepted input, buffered for the entities to replay.
struct BufferedInput {
  enum class What : std::uint8_t { signal, bar, deadline, prices };
  What what = What::signal;
  bool is_day = false;  // deadline: the start of a day, not a sweep
  bool known = false;   // prices: the recipients already had them
  Direction direction;
  std::uint32_t place = 0;
  Time now;
  std::optional<Ratio> stop;
  Reached whom;            // prices: the recipients
  BarObserved bar;         // the product's latest bar, or the bar to trade in
  bool quoted = false;     // bar: it came with bids and asks, which are in FastPath::quotes()
  std::uint32_t days = 1;  // deadline: the number of consecutive day starts, from `now` on
};

// A product's latest price when a deadline was reached.
struct PriceAtDeadline {
  Price price;
  Time at;  // zero if there is no price yet
};

// A buffer that grows in large blocks and never moves its elements.
template <class T>
using Kept = boost::container::deque<T, void, boost::container::deque_options_t<boost::container::block_bytes<1 << 16>>>;

// Counts of the events that the fast path did not emit.
struct SkippedCounts {
  std::uint64_t events = 0, signals = 0, orders = 0, alerts = 0;

  SkippedCounts& operator+=(const SkippedCounts& more) {
    events += more.events;
    signals += more.signals;
    orders += more.orders;
    alerts += more.alerts;
    return *this;
  }
};

class FastPath {
 public:
  // Receives a journal entry with a single event: a FillSplit for each fill, or an IntentReleased for each position that is
  // refused as less than one lot. The journal entry is reused after the call.
  using OnFill = std::function<void(const Entry&)>;

  static constexpr std::size_t kept_bytes_max = 150'000'000;  // buffer size at which the entities catch up

  FastPath(Account account, OnFill on_fill, const NewestBars& newest, std::string price_source);
  FastPath(const FastPath&) = delete;

  // Starts writing journal entries as well.
  void write(DeterministicHost& account, DeterministicHost& venue, const Keeper& keeper);

  const Account& account() const { return account_; }

  Deadline deadline_of(bool is_day, Time at) const;

  // These return false if the fast path cannot handle the input. The input is then not consumed.
  bool signal(std::size_t place, const StrategyIntent& intent);
  bool trade(std::size_t place, const BarObserved& bar);
  bool deadline(bool defer_price_check = false);
  // See Account::pass_quiet_days(). Consumes no bars if journal entries are being written.
  std::size_t pass_quiet_days(std::span<const BarObserved> bars, Time before);
  // Whether no liquidation is possible within the bars that close at `now`, even with all products at their worst prices.
  bool stays_solvent(Time now) const;
  // Delivers the latest prices to all price watchers or, right after an input for `place`, to those it affects.
  bool tell(Time now, bool all, std::size_t place = Reached::nobody);

  // The replay buffers, in input order. taken() holds the inputs, and found() one price per product for each deadline.
  const Kept<BufferedInput>& taken() const { return buffered_; }
  const Kept<PriceAtDeadline>& found() const { return deadline_prices_; }
  const Kept<BarQuoted>& quotes() const { return quotes_; }
  std::size_t inputs() const { return inputs_; }  // counts each day of a BufferedInput
  // The strategy intent of a buffered signal, without its evidence.
  StrategyIntent word_of(const BufferedInput& signal) const;

  // Counts of the events that the full engine would have emitted.
  SkippedCounts& untold() { return skipped_; }
  const SkippedCounts& untold() const { return skipped_; }

 private:
  void read_newest_bars();
  void buffer_deadline(bool is_day, Time at);
  void write_deadline(bool is_day, Time at, bool sets_next_day);
  void write_prices(const BufferedInput& buffered);
  MarkCaptured mark_of(std::size_t place) const;
  BufferedInput& buffer_input(BufferedInput::What what, std::size_t place, Time now);

  Account account_;
  OnFill on_fill_;
  const NewestBars& newest_;                       // by place
  std::uint64_t bars_version_ = ~std::uint64_t{};  // the version of newest_ last read
  std::string price_source_;
  std::optional<EntryWriter> writer_;
  std::vector<OrderNames> order_ids_;                         // by place
  std::vector<std::size_t> indexes_by_product_id_;            // places, ascending by product
  std::vector<std::optional<StrategyIntent>> first_intents_;  // by place: fields common to a version's intents
  Kept<BufferedInput> buffered_;
  Kept<PriceAtDeadline> deadline_prices_;
  std::vector<ProductId> marked_products_;  // products marked by the current deadline
  DeadlineValues deadline_values_;
  SkippedCounts skipped_;
  Entry fill_;
  Kept<BarQuoted> quotes_;
  std::size_t inputs_ = 0;
};

}  // namespace tally::backtest::fast_path
