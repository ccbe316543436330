// Follows the prices that the simulation's feed and broker have given to the account.
#include "tests/system/account_simulation/recorded_prices.hpp"

#include "tests/system/account_simulation/accounting_broker.hpp"

namespace tally::account_simulation {
namespace {

void include_price(PriceBounds& prices, ProductId product, Price price) {
  prices.try_emplace(product, Bounds<Price>{price, price}).first->second.include(price);
}

}  // namespace

void RecordedPrices::on_event(const Message& event) {
  if (const auto* started = get_if<ShardStarted>(&event)) {
    has_live_clock_ = started->live_clock;
    if (!has_live_clock_) jumps_.clear();
  }
  if (const auto* mark = get_if<MarkCaptured>(&event)) {
    on_mark(mark->product, mark->price, mark->at);
    if (mark->rate) on_mark(euro_pair, mark->rate->price, mark->rate->at);
  }
  if (const auto* closing = get_if<ClosingMarksRecorded>(&event))
    for (const ClosingMark& close : closing->marks) add(close.product, close.price);
  if (const auto* fill = get_if<OrderFilled>(&event)) add(fill->batch.product, fill->last_price);
  if (const auto* converted = get_if<PositionsConverted>(&event)) on_conversion(*converted);
}

void RecordedPrices::add(ProductId product, Price price) {
  if (price == Price{}) return;
  include_price(current_, product, price);
  const auto [low, high] = current_.at(product);
  if (!has_live_clock_ || high < fraction_of(low, default_price_jump_factor.units(), Ratio::whole(1).units())) return;
  include_price(jumps_, product, low);
  include_price(jumps_, product, high);
}

void RecordedPrices::on_mark(ProductId product, Price price, Time at) {
  add(product, price);
  if (at <= marked_at_[product]) return;
  marked_at_[product] = at;
  current_[product] = {price, price};
}

// The recorded price may be from before or after a corporate action.
void RecordedPrices::on_conversion(const PositionsConverted& converted) {
  add(converted.product, converted.mark);
  if (!converted.into.empty()) add(converted.into, converted.price);
  if (converted.kind != FactKind::split || !current_.contains(converted.product)) return;
  const auto [low, high] = current_.at(converted.product);
  add(converted.product, fraction_of(low, converted.old_shares, converted.new_shares));
  add(converted.product, fraction_of(high, converted.old_shares, converted.new_shares) + Price::from_units(1));  // rounded up
}

PriceBounds RecordedPrices::with_prices_before_jumps() const {
  PriceBounds prices = current_;
  for (const auto& [product, jump] : jumps_) {
    include_price(prices, product, jump.low);
    include_price(prices, product, jump.high);
  }
  return prices;
}

}  // namespace tally::account_simulation
