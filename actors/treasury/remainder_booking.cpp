// Books the remainders of a reconciliation as facts. A coin is bought or sold at its mark, with income or a fee of equal value.
#include <algorithm>

#include "actors/treasury/fact_booking.hpp"

namespace tally {
namespace {

// Each fill is rounded by about the same amount, whatever its size. None if all of these investors have left.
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
  return record;
}

}  // namespace

void book_remainder(const Remainder& remainder, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  FactRecord record = record_of_remainder(state, remainder, draft.now());
  auto refused = record.holders ? validate_holders(state, record.fact, *record.holders) : std::nullopt;
  if (!refused) refused = book_due_fact(state, {0, std::nullopt, record, {}, {}, 0, true}, draft);
  if (refused) {
    draft(FactMismatched{record.key, remainder.product, remainder.quantity, remainder.amount, {}, "remainder", draft.now()});
    return draft.alert("FACT_NOT_BOOKED", Severity::critical, remainder.product.text(),
                       "A small difference from the broker became a drift (see `tally drift list`): " + refused->reason + ".");
  }
  if (remainder.fills_from || remainder.quantity < Quantity{}) return;
  const std::string asset(remainder.product.empty() ? std::string_view(state.currency) : remainder.product.text());
  const std::string remedy = remainder.product.empty()
                                 ? " If it was a deposit, reverse fact " + std::to_string(state.facts.count + 1) +
                                       " (see `tally fact reverse`) and record the deposit."
                                 : "";
  draft.alert("REWARD_BOOKED", Severity::info, asset,
              "The broker holds " + (remainder.product.empty() ? remainder.amount.text() : remainder.quantity.text()) + ' ' +
                  asset + " more than its reports explain. This was booked to the holders as a reward." + remedy);
}

}  // namespace tally
