// Bars of a broker's prices (W, X). Pure: time comes with each call.
//
// A bar is of the trades, or of the middles between bid and offer, in one stretch of the day, and is given out when that is over.
// One in which the connection was lost is left out, and so is one in which nothing happened.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "venues/fix/engine/fix_session.hpp"
#include "venues/fix/fix_settings.hpp"
#include "messages/market.hpp"

namespace tally {

class FixMarket {
 public:
  static constexpr std::int64_t lateness_ns = ns_per_s;  // what comes later belongs to no bar

  FixMarket(const FixSettings& settings, std::vector<FixSymbol> symbols)
      : bar_ns_(settings.bar_s * ns_per_s), from_(settings.bars_from), symbols_(std::move(symbols)) {}

  // Of a new connection: what it is asked for. What was being built is forgotten.
  std::vector<FixMessage> subscribe(std::uint64_t logon);
  // Throws DecimalError and NameError where a price cannot be read.
  void take(const FixMessage& message, Time now);
  std::vector<BarObserved> closed(Time now);

 private:
  struct Entry {
    char action = '0';  // 279
    char type = '?';    // 269
    std::string symbol;
    std::optional<Price> price;
    Quantity size;
    Time at;
  };
  struct Book {
    std::optional<Price> bid;
    std::optional<Price> offer;
    std::optional<Time> newest_trade;
    std::map<std::int64_t, BarObserved> bars;  // by their beginning: at most two are open
  };
  std::vector<Entry> entries_of(const FixMessage& message) const;
  void take_quote(const ProductId& product, const Entry& entry, Time now);
  void add(const ProductId& product, Price price, Quantity size, Time at, Time now);

  std::int64_t bar_ns_;
  FixBarsFrom from_;
  std::vector<FixSymbol> symbols_;
  std::map<std::string, std::string> requests_;  // 262: the symbol
  std::map<ProductId, Book> books_;
};

}  // namespace tally
