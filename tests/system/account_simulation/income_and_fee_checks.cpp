// The checks of PlanChecks for reinvested income and for the sales that collect fees.
#include <algorithm>

#include "actors/rules/keys/plan_keys.hpp"
#include "tests/system/account_simulation/plan_checks.hpp"

namespace tally::account_simulation {

// A plan with the setting invests whatever is paid. Otherwise each command allows one investment for each follower.
void PlanChecks::track_income(const Message& event) {
  if (const auto* set = get_if<PlanSet>(&event); set && set->action == PlanAction::remove) reinvesting_.erase(set->plan.name);
  if (const auto* chosen = get_if<ReinvestmentChosen>(&event)) {
    if (chosen->when == Reinvestment::always) reinvesting_.insert(chosen->plan);
    if (chosen->when == Reinvestment::never) reinvesting_.erase(chosen->plan);
    for (const auto& [investor, plan] : followers_) {
      if (plan == chosen->plan && chosen->when == Reinvestment::never) income_to_invest_.erase(investor);
      if (plan == chosen->plan && chosen->when != Reinvestment::never) income_to_invest_.insert(investor);
    }
  }
  if (const auto* cash = get_if<CashAttributed>(&event))
    for (const CashRow& row : cash->rows) {
      if (row.cash <= Money{} || row.earned || !followers_.contains(row.investor)) continue;
      if (reinvesting_.contains(followers_.at(row.investor))) income_to_invest_.insert(row.investor);
    }
  if (const auto* due = get_if<InvestmentDue>(&event); due && due->step == InvestmentStep::income)
    if (income_to_invest_.erase(due->rows.front().investor) == 0 && !entity_has_stopped_)
      violate("income is invested only by the plan's setting or by a command", due->rows.front().investor, due->key);
  if (const auto* intent = get_if<IntentCreated>(&event))
    if (intent->open != Quantity{} && intent->signal.text().starts_with(income_key_prefix))
      log_.coverage.count("income reinvested");
}

// A part may sell one order more than its share. A tenth is added for costs.
void PlanChecks::track_fee_sales(const Message& event) {
  constexpr std::string_view invariant = "a collection of fees sells little more than the fees, for the investors that it names";
  if (const auto* command = get_if<CollectFees>(&event)) collections_.try_emplace(command->key, *command);
  if (const auto* due = get_if<InvestmentDue>(&event); due && due->step == InvestmentStep::fee_sale) {
    const CollectFees& command = collections_.at(due->key);
    for (const InvestmentRow& row : due->rows)
      if ((!command.investor.empty() && command.investor != row.investor) ||
          (!command.plan.empty() && command.plan != due->plan.name))
        violate(invariant, due->key, "includes", row.investor);
    fee_steps_[due->number] = *due;
  }
  const auto* request = get_if<ResizeRequested>(&event);
  if (!request || request->step != InvestmentStep::fee_sale) return;
  fee_sales_.insert({request->investor, request->key});
  const InvestmentDue& due = fee_steps_.at(request->number);
  Money beyond_one_order;
  for (const KeptPosition& kept : request->kept) {
    const SubscriptionUpdated& held = holdings_.at(kept.subscription).terms;
    const LotTerms& lot = *std::ranges::find(due.lots, held.product, &LotTerms::product);
    const Quantity position = ledger_.position(kept.subscription);
    const Int128 lots = std::max<Int128>((abs(position) - kept.size).units() / lot.lot.units() - lot.lots_min, 0);
    const Money value = fraction_of(lot.value, static_cast<std::int64_t>(abs(position).units() / lot.lot.units()), 1);
    const Ratio leverage = held.terms.leverage_max;
    const auto capital_of = [&](Money amount) { return fraction_of(amount, Ratio::whole(1).units(), leverage.units()); };
    // Announced foreign income cannot repay a loan in the account's currency, from which the fees are paid.
    const Money equity = ledger_.equity(kept.subscription) - ledger_.foreign_receivables(kept.subscription);
    const Money above_limit = std::max(capital_of(value) - equity, Money{});  // this is sold first
    beyond_one_order += capital_of(fraction_of(lot.value, static_cast<std::int64_t>(lots), 1)) - above_limit;
  }
  const Money fees = std::ranges::find(due.rows, request->investor, &InvestmentRow::investor)->amount;
  if (beyond_one_order > fraction_of(fees, 11, 10) && !entity_has_stopped_)
    violate(invariant, request->investor, "sells", beyond_one_order, "and one order for", fees);
}

}  // namespace tally::account_simulation
