// Round trips: what a strategy did in a product from flat to flat, over however many orders, fills and lots. Exact.
//
// Laws
//   pieces        a trip does not depend on how many fills an order took at one price
//   through zero  a trade that turns a position ends one trip and begins the next; its fee is split by quantity, to the last unit
//   conservation  the trips' net results, open ones included, are all that the trades took in less their fees, plus their income
//   chunks        how bars are cut into chunks changes nothing
// Memory is that of the open trips, and of the trades within one chunk.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "market/lots/trade_book.hpp"
#include "strategy/engine/closes.hpp"

namespace tally::backtest {

// What a trip had made by then, before fees.
struct TripMoment {
  Time at;
  Money result;
};

struct RoundTrip {
  BookKey key;
  std::size_t book = 0;  // its number, in the order in which books had their first trade
  bool bought = false;   // began with a purchase: long
  Quantity quantity;     // the largest position, > 0
  std::uint64_t fills = 0;
  Time opened_at;
  Time closed_at;
  Money gross;
  Money fees;
  TripMoment best;          // at a price of its own trades, or of a bar: high and low of one over which the position was held
  TripMoment worst;         // unchanged, else the close
  double stop_ratio = 0;    // the entry signal's stop_loss_ratio; 0 if it had none
  double entry_price = 0;   // average
  double adverse_move = 0;  // the largest move against the position, as a fraction of the entry price
  double exit_loss = 0;     // the same at the price of its last trade

  Money income{};                  // dividends, funding and borrow fees while it was open; a cost is negative
  std::string currency{};          // of its amounts; empty: the account's
  double rate = 1;                 // of that currency, at its last trade
  std::string_view exit_reason{};  // of its last trade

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
  Price mark{};             // afterwards; zero if the position is unchanged
  double price_factor = 1;  // old / new shares of a split
};

class RoundTrips {
 public:
  using OnClosed = std::function<void(const RoundTrip&)>;

  explicit RoundTrips(std::size_t series) : held_in_(series), open_in_(series), seen_(series) {}

  // What is held of a book, which trades in that series. It stays where it is.
  struct Held;
  Held& of(const BookKey& key, Multiplier multiplier, std::size_t series, const std::string& currency = {});
  // A trade, in the order in which they became known. It counts from the next pass() on.
  void add(Held& held, const Trade& trade, double stop_ratio = 0, double rate = 1);
  // Ignored unless a trip is open then, or the adjustment opens one.
  void adjust(Held& held, const TripAdjustment& adjustment, double rate = 1);
  void add(const Trade& trade, std::size_t series) { add(of(trade.key, trade.multiplier, series), trade); }
  // The bars that have closed by `until`, and all trades since the last pass. `closes`: of these bars.
  void pass(std::span<const BarObserved> bars, const strategy::Closes& closes, Time until, const OnClosed& closed);

  // For how long any strategy held something, up to `now`.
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

  void book(const Pending& trade, const OnClosed& closed);
  void apply(const Pending& pending, const OnClosed& closed);
  void change(Held& held, const Pending& trade);
  void end(Held& held, const Pending& last, const OnClosed& closed);
  void see(std::span<const BarObserved> bars, const strategy::Closes& closes, std::size_t series, Time until);
  static void judge(Held& held, const Extreme& seen);

  std::map<BookKey, Held> held_;
  std::vector<std::vector<Held*>> held_in_;  // by series
  std::vector<std::uint32_t> open_in_;       // how many of them hold something
  std::vector<std::size_t> seen_;            // by series: how many of its bars in the chunk were looked at
  std::vector<Pending> pending_;
  std::vector<TripAdjustment> adjustments_;
  std::size_t open_ = 0;
  Time open_since_;  // while open_ > 0
  Time open_until_;  // the last time that nothing was held any more
  std::int64_t held_ns_ = 0;
};

struct RoundTrips::Held {
  RoundTrip trip;
  Quantity position;  // signed
  Money flow;         // what its trades took in, before fees
  Multiplier multiplier;
  std::size_t series = 0;
  Time changed_at;
  Extreme highest, lowest;  // since then
};

}  // namespace tally::backtest
