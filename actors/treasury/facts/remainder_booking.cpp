// Books remainders: small differences found by reconciliation, such as rounding or crypto rewards. A difference in coins is
// booked as a purchase or sale at the mark price, plus income or a fee of equal value.
//
// A reward may arrive while nobody holds the coin. Crediting it would give a flat subscription a position, so the next holders
// buy the coins and the previous holders get the income.
#include <algorithm>
#include <utility>

#include "actors/rules/accounting/shares.hpp"
#include "actors/treasury/books.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr std::int64_t reward_period_ns = 7 * ns_per_day;

using CoinShares = std::map<SubscriptionId, Quantity>;

// Divides `quantity` in proportion to the positive `weights`, and adds the parts to `shares`.
void add_coin_shares(CoinShares& shares, Quantity quantity, const CoinShares& weights) {
  accounting::Weights units;
  for (const auto& [subscription, weight] : weights) units.push_back(weight.units());
  const std::vector<Int128> parts = accounting::shares_of(quantity.units(), units);
  auto part = parts.begin();
  for (const auto& [subscription, weight] : weights)
    if (const Int128 share = *part++; share != 0) shares[subscription] += Quantity::from_units(share);
}

// Each subscription's peak position if it traded in the week before the product's last trade, and otherwise its current position.
CoinShares last_holdings(const HeldMarket& market) {
  Time last;
  for (const auto& [subscription, holder] : market.holders)
    if (holder.peak > Quantity{}) last = std::max(last, holder.traded_at);
  CoinShares holdings;
  for (const auto& [subscription, holder] : market.holders)
    if (const Quantity size = last - holder.traded_at <= reward_period_ns ? holder.peak : holder.position; size > Quantity{})
      holdings[subscription] = size;
  return holdings;
}

std::vector<FactHolder> reward_owners(const TreasuryState& state, const Remainder& reward) {
  const HeldMarket& market = state.markets.at(reward.product);
  CoinShares shares = market.rewards, positions;
  for (const auto& [subscription, holder] : market.holders)
    if (holder.position > Quantity{}) positions[subscription] = holder.position;
  add_coin_shares(shares, reward.quantity - reward.unheld, positions);
  std::vector<FactHolder> owners;
  owners.reserve(shares.size());
  for (const auto& [subscription, share] : shares)
    owners.push_back({state.accounts[market.holders.at(subscription).investor].investor, subscription, share});
  return owners;
}

// Weights the recent traders equally, because a fill's rounding error does not depend on its size. Empty if they have all left.
std::optional<std::vector<FactHolder>> traders_since(const TreasuryState& state, Time from) {
  std::vector<FactHolder> traders;
  for (const auto& [product, market] : state.markets)
    for (const auto& [subscription, holder] : market.holders)
      if (market.terms.currency.empty() && holder.traded_at >= from && equity_of(state, holder.investor) >= Money::whole(1))
        traders.push_back({state.accounts[holder.investor].investor, subscription, {}, Money::whole(1)});
  return traders.empty() ? std::nullopt : std::optional(std::move(traders));
}

FactRecord record_of_remainder(const TreasuryState& state, const Remainder& remainder, Time now) {
  FactRecord record{IdempotencyKey("remainder:" + std::to_string(state.facts.count + 1)), {.effective_at = now}};
  AccountFact& fact = record.fact;
  fact.reference = record.key.text();
  if (remainder.product.empty()) {
    fact.kind = remainder.fills_from ? FactKind::account_charge : FactKind::interest;
    fact.broker_amount = remainder.amount;
    if (remainder.fills_from) record.holders = traders_since(state, *remainder.fills_from);
    return record;
  }
  fact.kind = FactKind::broker_fee;
  fact.product = fact.into = remainder.product;
  fact.currency = state.markets.at(remainder.product).terms.currency;
  fact.quantity = -remainder.quantity;
  if (remainder.unheld > Quantity{}) record.holders = reward_owners(state, remainder);
  return record;
}

}  // namespace

// Records which previous holders are owed a reward that arrived while nobody held the coin.
void record_unheld_reward(TreasuryState& state, const Remainder& remainder) {
  if (remainder.product.empty()) return;
  HeldMarket& market = state.markets[remainder.product];
  if (std::exchange(market.rewards_booked, remainder.quantity != Quantity{})) market.rewards.clear();
  Quantity attributed;
  for (const auto& [subscription, share] : market.rewards) attributed += share;
  if (remainder.unheld > attributed) add_coin_shares(market.rewards, remainder.unheld - attributed, last_holdings(market));
  if (remainder.unheld < attributed) add_coin_shares(market.rewards, remainder.unheld, std::exchange(market.rewards, {}));
}

void book_remainder(const Remainder& remainder, TreasuryDraft& draft) {
  if (remainder.quantity == Quantity{} && remainder.amount == Money{}) return;
  const TreasuryState& state = draft.state();
  FactRecord record = record_of_remainder(state, remainder, draft.now());
  auto refused = record.holders ? validate_holders(state, record.fact, *record.holders) : std::nullopt;
  if (!refused) refused = book_due_fact(state, {0, std::nullopt, record, {}, {}, 0, true}, draft);
  if (refused) {
    draft(FactMismatched{record.key, remainder.product, remainder.quantity, remainder.amount, {}, "remainder", draft.now()});
    return draft.alert(Code::FACT_NOT_BOOKED, Severity::critical, remainder.product.text(),
                       "A small difference from the broker became a drift (see `tally drift list`): " + refused->reason + ".");
  }
  if (remainder.fills_from || remainder.quantity < Quantity{}) return;
  const std::string asset(remainder.product.empty() ? std::string_view(state.currency) : remainder.product.text());
  const std::string remedy = remainder.product.empty()
                                 ? " If it was a deposit, reverse fact " + std::to_string(state.facts.count + 1) +
                                       " (see `tally fact reverse`) and record the deposit."
                                 : "";
  draft.alert(Code::REWARD_BOOKED, Severity::info, asset,
              "The broker holds " + (remainder.product.empty() ? remainder.amount.text() : remainder.quantity.text()) + ' ' +
                  asset + " more than its reports explain. This was booked to the holders as a reward." + remedy);
}

}  // namespace tally
