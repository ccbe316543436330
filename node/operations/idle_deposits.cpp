// Tracks the deposits that are still uninvested, by applying journal events in order. A plan step is one automatic investment
// under the investor's plan.
#include "node/operations/idle_deposits.hpp"

#include <algorithm>

#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/treasury/plans/plan_register.hpp"

namespace tally {
namespace {

// A plan step uses up its whole deposit, even if the plan keeps part of it in cash. Other uses take the newest deposits first.
void use_idle_deposits(std::vector<IdleDeposit>& deposits, const IdempotencyKey& cause, Money amount) {
  if (is_plan_step(cause)) return void(std::erase_if(deposits, [&](const IdleDeposit& one) { return one.step == cause; }));
  for (; !deposits.empty() && amount >= deposits.back().amount; deposits.pop_back()) amount -= deposits.back().amount;
  if (!deposits.empty() && amount > Money{}) deposits.back().amount -= amount;
}

void fold_idle_payment(IdleDeposits::Owner& owner, const InvestorLedgerUpdated& moved) {
  if (moved.amount < Money{}) return use_idle_deposits(owner.deposits, moved.key, -moved.amount);
  if (moved.reason != LedgerReason::deposit) return;
  if (owner.deposits.size() == kept_deposits_max) owner.deposits.erase(owner.deposits.begin());
  owner.deposits.push_back({moved.key, moved.amount, owner.has_subscribed});
}

// That command came before the first connection, and before any subscription or second investor.
bool is_kept_by_init(const IdleDeposits& idle, const IdleDeposits::Owner& owner) {
  return !completes_plan_trades(idle.rules) && !idle.is_real.has_value() && idle.investors.size() == 1 && !owner.has_subscribed &&
         owner.deposits.size() == 1 && !owner.deposits.front().kept_by_init;
}

}  // namespace

void IdleDeposits::fold(const Message& event) {
  if (const auto* moved = get_if<InvestorLedgerUpdated>(&event)) {
    if (moved->reason == LedgerReason::deposit || moved->reason == LedgerReason::withdrawal)
      fold_idle_payment(investors[moved->investor], *moved);
  } else if (const auto* subscribed = get_if<SubscriptionUpdated>(&event)) {
    investors[subscribed->investor].has_subscribed = true;
  } else if (const auto* allotted = get_if<CapitalAllotted>(&event)) {
    const bool is_from_pool = allotted->key.text().starts_with("slot-");
    if (!is_from_pool) use_idle_deposits(investors[allotted->investor].deposits, allotted->key, allotted->amount);
  } else if (const auto* group = get_if<GroupUpdated>(&event)) {
    use_idle_deposits(investors[group->investor].deposits, group->key, group->capital);
  } else if (const auto* kept = get_if<CashKept>(&event); kept && kept->deposit.empty()) {
    if (Owner& owner = investors[kept->investor]; is_kept_by_init(*this, owner))
      owner.deposits.front().kept_by_init = true;
    else
      owner.deposits.clear();
  } else if (const auto* started = get_if<ShardStarted>(&event)) {
    rules = started->rules;
  } else if (const auto* connected = get_if<VenueConnected>(&event)) {
    is_real = !connected->simulated;
  } else if (const auto* due = get_if<InvestmentDue>(&event)) {
    for (const InvestmentRow& row : due->rows)
      for (IdleDeposit& deposit : investors[row.investor].deposits)
        if (due->step == InvestmentStep::purchase || deposit.key == due->key) deposit.step = plan_step_key(due->number);
  }
}

}  // namespace tally
