// The investor's handling of shares delivered by an exercise, a spin-off, a share exchange or an opening balance. They go to an
// inactive subscription that follows no signal source. If a merger ends a group's position, the receiving subscription belongs to
// the group, and sells the shares to refill the group's cash pool.
#include <algorithm>

#include "actors/investor/checks.hpp"
#include "actors/investor/closing.hpp"
#include "actors/rules/keys/plan_keys.hpp"

namespace tally {
namespace {

SubscriptionUpdated new_receiver(const IdempotencyKey& key, SubscriptionId name, ProductId product, const Moment& moment) {
  const SubscriptionTerms terms{Ratio::whole(1), Ratio::whole(1), {}, {}, true, false};
  return {key, name, 1, InvestorId(moment.self), delivery_source(), product, terms, moment.now};
}

// If a subscription has bought a seller's fraction of a lot, the free cash pays what it lacks. A seller gets it from their sale.
void pay_for_fraction(const Investor::State& state, const PositionsConverted& event, const ConvertedRow& row,
                      const Moment& moment, Out<Investor::Events>& out) {
  const Investor::Holding& holding = state.holdings.at(row.subscription);
  if (!event.currency.empty() || holding.group || state.withdrawal || state.closing || (holding.plan && holding.plan->retired))
    return;
  const Money amount = std::min({holding.stake.payable - holding.stake.cash, -row.cash, investor_checks::allottable(state)});
  if (amount > Money{})
    out(CapitalAllotted{plan_step_key(fingerprint_of("fraction-" + std::to_string(event.sequence))), row.investor,
                        row.subscription, amount, moment.now});
}

}  // namespace

void Investor::decide(const State& state, const BalancesImported& imported, Row row, const Moment& moment, Out<Events>& out) {
  const OpeningBalance& balance = imported.rows.at(row.index);
  out(InvestorLedgerUpdated{imported.key, balance.investor, {}, LedgerReason::deposit, balance.equity, moment.now});
  Money free = state.unallotted - pooled_cash(state) + balance.equity;
  for (const OpeningHolding& holding : balance.holdings) {
    if (!state.holdings.contains(holding.subscription))
      out(new_receiver(imported.key, holding.subscription, holding.product, moment));
    const Money capital = std::min(holding.capital, free);
    if (capital <= Money{}) continue;
    out(CapitalAllotted{imported.key, balance.investor, holding.subscription, capital, moment.now});
    free -= capital;
  }
  out(InvestorOpened{imported.key, balance.investor, balance});
}

void Investor::decide(const State& state, const PositionsConverted& event, Row row, const Moment& moment, Out<Events>& out) {
  const ConvertedRow& converted_row = event.rows.at(row.index);
  if (event.kind == FactKind::cash_in_lieu) {
    pay_for_fraction(state, event, converted_row, moment, out);
    return exit_pooled_fractions(state, moment, out);
  }
  if (converted_row.receiver.empty() || state.holdings.at(converted_row.receiver).version != 0) return;
  const IdempotencyKey key("delivery-" + std::to_string(event.sequence));
  SubscriptionUpdated receiver = new_receiver(key, converted_row.receiver, event.into, moment);
  const Holding& origin = state.holdings.at(converted_row.subscription);
  if (origin.group && event.kind == FactKind::share_exchange) {
    receiver.group = origin.group;
    receiver.auto_convert = origin.auto_convert;
  }
  out(std::move(receiver));
}

void Investor::decide(const State&, const LotsTransferred& transferred, const Moment&, Out<Events>& out) {
  out(LotsReceived{transferred.delivery.receiver, transferred.sequence, transferred.delivery});
}

}  // namespace tally
