// Simulation checks of the margin close-out (forced liquidation), against the independent ledger in `oracle_`.
#include "tests/system/account_simulation/close_out_checks.hpp"

#include <algorithm>

namespace tally::account_simulation {

void CloseOutChecks::on_event(const Message& event) {
  if (const auto* updated = get_if<SubscriptionUpdated>(&event);
      updated && oracle_.owns(updated->investor, updated->subscription)) {
    Holding& holding = holdings_[updated->subscription];
    holding.leverage_max = std::max(updated->terms.leverage_max, Ratio::whole(1));
    holding.is_being_closed = holding.is_being_closed && !updated->terms.active;
  }
  if (const auto* moved = get_if<LotsMoved>(&event)) {
    Holding& receiver = holdings_.at(moved->move->to);
    receiver.moved_leverage =
        std::max(holdings_.at(moved->move->from).entry_leverage, receiver.side != 0 ? receiver.entry_leverage : Ratio{});
    return;
  }
  for (auto& [subscription, holding] : holdings_) {
    const Ratio moved_leverage = std::exchange(holding.moved_leverage, {});
    const Oracle::SubscriptionBook& book = oracle_.subscriptions().at(subscription);
    const int side = sign(book.balances.position(book.product));
    if (side != holding.side) holding = {holding.leverage_max, holding.leverage_max, side};
    if (moved_leverage > holding.leverage_max) holding.entry_leverage = moved_leverage;
  }
  const auto* margin = get_if<MarginUpdated>(&event);
  if (!margin || oracle_.entity_has_stopped()) return;
  statuses_[margin->investor] = margin->status;
  if (margin->status != MarginStatus::closed_out) return;
  if (const MarginCover cover = cover_of(margin->investor); cover.excess > cover.tolerance)
    violate("a close-out acts only below its level", margin->investor, "is above it by", cover.excess);
  for (const SubscriptionId subscription : margin->subscriptions) {
    if (!oracle_.owns(margin->investor, subscription)) violate("a close-out concerns one investor", subscription);
    holdings_.at(subscription).is_being_closed = true;
  }
}

// Computes the investor's equity in excess of the close-out level, which is `level_percent` of the margin at the entry's
// leverage.
CloseOutChecks::MarginCover CloseOutChecks::cover_of(InvestorId investor) const {
  Money cash = oracle_.investors().at(investor).cash;
  for (const auto& [subscription, book] : oracle_.subscriptions())
    if (book.investor == investor) cash += book.balances.cash;
  MarginCover cover{oracle_.equity(investor), one_cent};
  for (const auto& [subscription, holding] : holdings_) {
    const Oracle::SubscriptionBook& book = oracle_.subscriptions().at(subscription);
    if (book.investor != investor || holding.side == 0) continue;
    const Quantity size = abs(book.balances.position(book.product));
    const Price slippage = fraction_of(universe().definition(book.product).tick, ModelBroker::slippage_ticks_max, 1);
    cover.tolerance += market_value(book.product, slippage + slippage, size);
    const bool borrows = book.balances.cash < Money{} && (holding.entry_leverage > Ratio::whole(1) || cash < Money{});
    if (holding.side > 0 && !borrows) continue;
    cover.excess -= fraction_of(market_value(book.product, broker_.price(book.product), size),
                                Ratio::whole(level_percent).units() / 100, holding.entry_leverage.units());
    cover.has_position_to_close = cover.has_position_to_close || !holding.is_being_closed;
  }
  return cover;
}

void CloseOutChecks::check_between_inputs() const {
  if (oracle_.entity_has_stopped()) return;
  for (const auto& [investor, book] : oracle_.investors()) {
    if (statuses_.contains(investor) && statuses_.at(investor) == MarginStatus::awaits_price) continue;
    if (const MarginCover cover = cover_of(investor); cover.has_position_to_close && cover.excess < -cover.tolerance)
      violate("a close-out acts at once, or reports that it waits", investor, "is below the level by", -cover.excess);
  }
}

bool CloseOutChecks::has_open_exit() const {
  return std::ranges::any_of(holdings_, [&](const auto& holding) {
    const Oracle::SubscriptionBook& book = oracle_.subscriptions().at(holding.first);
    return holding.second.is_being_closed && !dust_.is_dust(holding.first, book.product, book.balances.position(book.product));
  });
}

}  // namespace tally::account_simulation
