// The pooling of fractional lots under rules version 10 and earlier, which only leavers took part in. It is kept so that old
// journals can be replayed.
#include <algorithm>

#include "actors/rules/rule_changes.hpp"
#include "actors/treasury/payouts/fractions.hpp"
#include "actors/treasury/payouts/leavers.hpp"

namespace tally {
namespace {

// Empty unless the buyer ends up flat or with exactly one lot.
std::vector<FractionChange> legacy_pooled_lot(const TreasuryState& state, const HeldMarket& market, const FactHolder& buyer) {
  std::vector<FractionChange> changes;
  Quantity position = buyer.position;
  for (const FactHolder& seller : present_holders(state, market.terms.product)) {
    if (seller.subscription == buyer.subscription || !is_lot_fraction(market, seller.position) ||
        !is_leaver_without_orders(state, seller.investor))
      continue;
    const Quantity transferred = std::clamp(position + seller.position, -market.terms.lot, market.terms.lot) - position;
    changes.push_back({seller, -transferred});
    position += transferred;
    if (!is_lot_fraction(market, position)) return changes;
  }
  return {};
}

}  // namespace

bool pool_fractions(const TreasuryState& state, InvestorId departing, TreasuryDraft& draft) {
  const auto leaver = state.leavers.find(departing);
  if (!pays_fractions_at_closing(draft.moment().rules) || leaver == state.leavers.end() || leaver->second) return false;
  for (const SubscriptionId subscription : state.accounts[state.account_index.at(departing)].subscriptions) {
    const SubscriptionBook& book = state.book_of(subscription);
    const FactHolder buyer{departing, subscription, stake_of(state, book).position};
    if (buyer.position == Quantity{}) continue;
    const HeldMarket& market = state.markets.at(book.product);
    if (!is_lot_fraction(market, buyer.position) || !has_crossing_price(state, market, draft.now())) continue;
    if (const auto changes = legacy_pooled_lot(state, market, buyer); !changes.empty()) {
      transfer_fractions(market, buyer, changes, draft);
      return true;
    }
  }
  pool_cash_fractions(state, departing, draft);
  return false;
}

}  // namespace tally
