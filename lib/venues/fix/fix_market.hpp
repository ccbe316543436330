// Builds bars from FIX market data snapshots (W) and incremental refreshes (X). Pure: the time is an input.
//
// A bar aggregates the trades or mid prices of one interval, and is published when the interval ends. An interval is skipped if
// it had no updates or the connection was lost during it.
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
  static constexpr std::int64_t lateness_ns = ns_per_s;  // updates that arrive this long after a bar's close are dropped

  FixMarket(const FixSettings& settings, std::vector<FixSymbol> symbols)
      : bar_ns_(settings.bar_s * ns_per_s), bar_source_(settings.bars_from), symbols_(std::move(symbols)) {}

  // Returns the MarketDataRequests for a new connection, and discards the unfinished bars.
  std::vector<FixMessage> subscribe(std::uint64_t logon);
  // Throws DecimalError or NameError if an update cannot be parsed.
  void take(const FixMessage& message, Time now);
  std::vector<BarObserved> closed(Time now);

 private:
  struct Entry {
    char action = '0';  // MDUpdateAction (279)
    char type = '?';    // MDEntryType (269)
    std::string symbol;
    std::optional<Price> price;
    Quantity size;
    Time at;
  };
  struct Book {
    std::optional<Price> bid;
    std::optional<Price> offer;
    std::optional<Time> newest_trade;
    std::map<std::int64_t, BarObserved> bars;  // by open time. At most two are open
  };
  std::vector<Entry> entries_of(const FixMessage& message) const;
  void apply_quote(const ProductId& product, const Entry& entry, Time now);
  void add_to_bar(const ProductId& product, Price price, Quantity size, Time at, Time now);

  std::int64_t bar_ns_;
  FixBarsFrom bar_source_;
  std::vector<FixSymbol> symbols_;
  std::map<std::string, std::string> requests_;  // MDReqID (262) -> symbol
  std::map<ProductId, Book> books_;
};

}  // namespace tally
