// Parses a symbol's assets and order constraints from Binance's exchangeInfo response.
#include "venues/binance_spot/instrument.hpp"

#include <algorithm>

namespace tally::binance_spot {
namespace {

template <class D>
D filter_value(const boost::json::object& filter, const char* name) {
  return D::parse(filter.at(name).as_string());
}

// A step size or bound of zero means that there is no constraint.
void apply_symbol_filter(const boost::json::object& filter, Instrument& out) {
  const std::string_view kind = filter.at("filterType").as_string();
  if (kind == "PRICE_FILTER") {
    out.tick = filter_value<Price>(filter, "tickSize");
  } else if (kind == "LOT_SIZE" || kind == "MARKET_LOT_SIZE") {
    out.lot = std::max(out.lot, filter_value<Quantity>(filter, "stepSize"));
    out.quantity_min = std::max(out.quantity_min, filter_value<Quantity>(filter, "minQty"));
    const auto maximum = filter_value<Quantity>(filter, "maxQty");
    if (maximum > Quantity{}) out.quantity_max = out.quantity_max == Quantity{} ? maximum : std::min(out.quantity_max, maximum);
  } else if (kind == "NOTIONAL" || kind == "MIN_NOTIONAL") {
    out.notional_min = std::max(out.notional_min, filter_value<Money>(filter, "minNotional"));
    const boost::json::value* applies = filter.if_contains("applyMaxToMarket");
    if (filter.contains("maxNotional") && (!applies || applies->as_bool()))
      out.notional_max = filter_value<Money>(filter, "maxNotional");
  }
}

}  // namespace

Instrument read_instrument(const boost::json::value& from, const std::string& symbol) {
  for (const boost::json::value& value : from.as_object().at("symbols").as_array()) {
    const boost::json::object& row = value.as_object();
    if (row.at("symbol").as_string() != symbol) continue;
    Instrument out;
    out.symbol = symbol;
    out.base = row.at("baseAsset").as_string();
    out.quote = row.at("quoteAsset").as_string();
    out.status = row.at("status").as_string();
    for (const boost::json::value& filter : row.at("filters").as_array()) apply_symbol_filter(filter.as_object(), out);
    return out;
  }
  throw std::runtime_error("the venue returned no instrument definition for " + symbol +
                           ". Check the symbol in the broker's configuration");
}

InstrumentReported report_of(const Instrument& instrument, ProductId product, AccountId account, Time now) {
  InstrumentReported report;
  report.product = product;
  report.account = account;
  report.lot = instrument.lot;
  report.tick = instrument.tick;
  report.quantity_min = instrument.quantity_min;
  report.quantity_max = instrument.quantity_max;
  report.notional_min = instrument.notional_min;
  report.notional_max = instrument.notional_max;
  report.trades = instrument.trades();
  report.status = instrument.status;
  report.at = now;
  return report;
}

}  // namespace tally::binance_spot
