// Builder of the journal entries that the entities would record for one cascade (an input and all events that it causes) on the
// backtest fast path.
//
// The entries depend only on the cascade's values and the product's fixed settings. They must equal the entities' byte for byte.
#pragma once

#include "actors/host/backtest/fast_path/account.hpp"
#include "messages/entry.hpp"

namespace tally::backtest::fast_path {

// The variable values of a signal's cascade in the account's shard, up to the venue's acceptance of the order.
struct SignalValues {
  std::uint64_t offset = 0;  // journal offset of the preceding entry
  std::uint64_t of_signal = 0, of_subscription = 0, of_book = 0, of_risk = 0,
                of_session = 0;         // the preceding sequence number of each stream
  std::uint64_t intent = 0, batch = 0;  // without an order, `batch` is the number of the returned intent
  Time now;
  Price mark, bid, ask;
  std::uint64_t book_hash = 0;
  Ratio stop;
  Quantity position, closes, opens, ordered;
  Money capital;
  Time expires_at, next_day, arrives_at;
  ClientOrderId order;
};
BOOST_DESCRIBE_STRUCT(SignalValues, (),
                      (offset, of_signal, of_subscription, of_book, of_risk, of_session, intent, batch, now, mark, bid, ask,
                       book_hash, stop, position, closes, opens, ordered, capital, expires_at, next_day, arrives_at, order))

// The values that vary between orders, in the venue's shard.
struct OrderValues {
  std::uint64_t offset = 0, of_exchange = 0, batch = 0;
  Time now, arrives_at;
  Quantity ordered;
  ClientOrderId order;
};
BOOST_DESCRIBE_STRUCT(OrderValues, (), (offset, of_exchange, batch, now, arrives_at, ordered, order))

// The values of a fill: FillValues in the account's shard, BarValues in the venue's.
struct FillValues {
  std::uint64_t offset = 0, of_book = 0, of_session = 0, intent = 0, batch = 0;
  Time now, at;
  Price price;
  Quantity ordered, change;
  Money fee, cash, residual;
  ClientOrderId order;
};
BOOST_DESCRIBE_STRUCT(FillValues, (),
                      (offset, of_book, of_session, intent, batch, now, at, price, ordered, change, fee, cash, residual, order))
struct BarValues {
  std::uint64_t offset = 0, of_exchange = 0;
  Price open, high, low, close;
  Quantity volume;
  Time opened_at, now, at;
  Price price;
  Quantity ordered;
  Money fee;
  ClientOrderId order;
  std::vector<Price> quotes{};  // open, high, low and close of the bids, then of the asks; empty if the bar has none
};
BOOST_DESCRIBE_STRUCT(BarValues, (),
                      (offset, of_exchange, open, high, low, close, volume, opened_at, now, at, price, ordered, fee, order,
                       quotes))

// The values of a risk authority deadline, with all mark prices.
struct DeadlineValues {
  std::uint64_t offset = 0, of_risk = 0;
  Time at, next_day;
  std::vector<Price> marks;  // ascending by product
  std::vector<Time> marked_at;
};
BOOST_DESCRIBE_STRUCT(DeadlineValues, (), (offset, of_risk, at, next_day, marks, marked_at))

// The shape of a cascade. Cascades of one kind differ only in their values.
struct Kind {
  int direction = 0;      // of the signal
  Side side = Side::buy;  // of the order
  bool has_stop = false, sets_sweep = false, sets_day = false, two_sided = false;
  bool of_day = false;                    // the deadline starts a day
  bool quoted = false;                    // the bar has bids and asks
  bool below_lot = false, trades = true;  // as in SizedIntent
  bool operator==(const Kind&) const = default;
};

IntentReleased released_below_lot(const TradedProduct& traded_product, std::uint64_t intent);

class EntryBuilder {
 public:
  // `key` is the idempotency key of the strategy's signals, without the trailing time.
  EntryBuilder(const Rules& rules, const TradedProduct& traded_product, Symbol venue, const std::string& price_source,
               const std::string& key)
      : rules_(rules), traded_product_(traded_product), venue_(venue), price_source_(price_source), signal_key_prefix_(key) {}

  std::vector<Entry> of(const SignalValues& values, const Kind& kind) const;
  std::vector<Entry> of(const OrderValues& values, const Kind& kind) const;
  std::vector<Entry> of(const FillValues& values, const Kind& kind) const;
  std::vector<Entry> of(const BarValues& values, const Kind& kind) const;

 private:
  ExecutionReported report(const ClientOrderId& order, char execution_suffix, Side side) const;
  ExecutionReported acceptance(const ClientOrderId& order, Quantity ordered, Time at, Side side) const;
  OrderCommanded command(const ClientOrderId& order, std::uint64_t batch, Quantity ordered, Time now, Side side) const;

  const Rules& rules_;
  const TradedProduct& traded_product_;
  Symbol venue_;
  const std::string& price_source_;
  const std::string& signal_key_prefix_;
};

// Builds the journal entries for a deadline of the risk authority.
std::vector<Entry> words_of(const DeadlineValues& values, const Kind& kind, AccountId account,
                            std::span<const ProductId> products, const std::string& price_source);

}  // namespace tally::backtest::fast_path
