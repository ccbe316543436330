// Round trips: a strategy's trades in one product from flat to flat, across any number of orders, fills and lots. Amounts are
// exact.
//
// Invariants:
// - A trip does not depend on how many partial fills an order had at one price.
// - A trade that reverses a position ends one trip and begins the next. Its fee is divided by quantity, without a remainder.
// - The net P&L of all trips, open ones included, equals the trades' proceeds, less their fees, plus income.
// - The results do not depend on how the bars are divided into chunks.
//
// Memory use is bounded by the open trips and the trades within one chunk.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "market/lots/trade_book.hpp"
#include "strategy/engine/closes.hpp"

namespace tally::backtest {

// A trip's P&L before fees at a point in time.
struct TripMoment {
  Time at;
  Money result;
};

struct RoundTrip {
  BookKey key;
  std::size_t book = 0;  // the index of `key`, in the order of each key's first trade
  bool bought = false;   // true for a long trip
  Quantity quantity;     // the largest position, > 0
  std::uint64_t fills = 0;
  Time opened_at;
  Time closed_at;
  Money gross;
  Money fees;
  // Maximum favourable and adverse excursion (MFE, MAE), measured at the trip's own trade prices and on the bars. A bar counts
  // with its high and low if the position was unchanged throughout it, and otherwise only with its close.
  TripMoment best;
  TripMoment worst;
  double stop_ratio = 0;    // the entry signal's stop_loss_ratio; 0 if it had none
  double entry_price = 0;   // average
  double adverse_move = 0;  // the largest move against the position, as a fraction of the entry price
  double exit_loss = 0;     // the adverse move at the price of the last trade

  Money income{};                  // dividends, funding and borrow fees while it was open; a cost is negative
  std::string currency{};          // the currency of the amounts; empty for the account's currency
  double rate = 1;                 // the FX rate of that currency at the last trade
  std::string_view exit_reason{};  // the exit reason of the last trade

  Money net() const { return gross - fees + income; }
};

// A round trip that has not ended.
struct OpenTrip {
  RoundTrip trip;
  Quantity position;  // signed
  Money flow;         // proceeds of its trades so far, before fees
};

// A change of a position that is not a trade. Amounts are in the product's currency.
struct TripAdjustment {
  Time at;
  Money income{};
  Quantity quantity{};  // signed change of the position
  Money proceeds{};     // cash, and the market value of delivered shares, before fees
  Money fee{};
  Price mark{};             // the price after the adjustment; zero if the position is unchanged
  double price_factor = 1;  // old / new shares of a split
};

class RoundTrips {
 public:
  using OnClosed = std::function<void(const RoundTrip&)>;

  explicit RoundTrips(std::size_t series)
      : positions_by_series_(series), open_count_by_series_(series), bars_processed_(series) {}

  // The position of one strategy in one product. of() creates it on first use, and its address is stable.
  struct Held;
  Held& of(const BookKey& key, Multiplier multiplier, std::size_t series, const std::string& currency = {});
  // Queues a trade for the next pass(). Add trades in the order in which they were reported.
  void add(Held& held, const Trade& trade, double stop_ratio = 0, double rate = 1);
  // Queues an adjustment. It is ignored unless a trip is open at its time, or it opens a trip.
  void adjust(Held& held, const TripAdjustment& adjustment, double rate = 1);
  void add(const Trade& trade, std::size_t series) { add(of(trade.key, trade.multiplier, series), trade); }
  // Processes the queued trades, and the bars that have closed by `until`. `closes` is the close-time index of `bars`.
  void pass(std::span<const BarObserved> bars, const strategy::Closes& closes, Time until, const OnClosed& on_closed);

  // Returns the total time up to `now` during which any strategy had a position.
  std::int64_t held_ns(Time now) const;
  std::vector<OpenTrip> open_trips() const;  // as of the last pass()

 private:
  struct Extreme {
    Price price;
    Time at;
  };
  struct Pending {
    Held* held;
    Quantity quantity;  // signed
    Price price;
    Money fee;
    Time at;
    double stop_ratio;
    double rate = 1;
    std::int64_t adjustment = -1;  // its index in adjustments_; negative for a trade
    std::string_view exit_reason = "corporate_action";
  };

  void apply_trade(const Pending& trade, const OnClosed& on_closed);
  void apply_adjustment(const Pending& pending, const OnClosed& on_closed);
  void update_position(Held& held, const Pending& trade);
  void close_trip(Held& held, const Pending& last, const OnClosed& on_closed);
  void update_extremes(std::span<const BarObserved> bars, const strategy::Closes& closes, std::size_t series, Time until);
  static void update_excursions(Held& held, const Extreme& extreme);

  std::map<BookKey, Held> held_;
  std::vector<std::vector<Held*>> positions_by_series_;  // by series
  std::vector<std::uint32_t> open_count_by_series_;      // by series: the number of open positions
  std::vector<std::size_t> bars_processed_;              // by series: the number of bars processed in the current chunk
  std::vector<Pending> pending_;
  std::vector<TripAdjustment> adjustments_;
  std::size_t open_count_ = 0;
  Time open_since_;  // the start of the current period with a position; valid while open_count_ > 0
  Time open_until_;  // the end of the previous such period
  std::int64_t held_ns_ = 0;
};

struct RoundTrips::Held {
  RoundTrip trip;
  Quantity position;   // signed
  Money net_proceeds;  // before fees
  Multiplier multiplier;
  std::size_t series = 0;
  Time changed_at;
  Extreme highest, lowest;  // the price extremes since changed_at
};

}  // namespace tally::backtest
