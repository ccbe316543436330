#include "tests/system/account_simulation/market_record.hpp"

#include <ranges>

namespace tally::account_simulation {

bool MarketRecord::is_open(ProductId product, Time at) const {
  const auto market = markets_.find(product);
  return market == markets_.end() || at < market->second.closure.closed_at || market->second.closure.opens_at <= at;
}

bool MarketRecord::has_offered(ProductId product, Price price, Time since) const {
  const Market& market = markets_.at(product);
  for (const Offer& offer : market.offers | std::views::reverse) {
    if (offer.price == price) return true;
    if (offer.from <= std::max(since, market.closure.opens_at)) break;
  }
  return false;
}

// Moved lots stay with their investor, so their price moves no value.
void MarketRecord::check(const Message& event, Time at, HistoryLog& log) const {
  constexpr std::string_view invariant = "investors trade with each other only at a price that the market offers at that time";
  constexpr std::int64_t feed_delay_ns_max = 5 * ns_per_s;
  if (const auto* fractions = get_if<PositionsConverted>(&event);
      fractions && fractions->kind == FactKind::cash_in_lieu && !fractions->reversal && !is_open(fractions->product, at))
    violate(invariant, "fractions of", fractions->product, "moved in a closed market");
  const auto* cross = get_if<InternalNettingSettled>(&event);
  if (!cross || cross->batch.kind == BatchKind::move) return;
  const ProductId product = cross->batch.product;
  if (!is_open(product, at)) violate(invariant, product, "was crossed in a closed market");
  if (!has_offered(product, cross->mid, at + -feed_delay_ns_max)) violate(invariant, product, "was crossed at", cross->mid);
  if (at - markets_.at(product).closure.opens_at <= feed_delay_ns_max) log.coverage.count("cross after an overnight gap");
}

}  // namespace tally::account_simulation
