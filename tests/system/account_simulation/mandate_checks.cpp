// Account simulation checks that each subscription stays within its mandate: its terms, the operator's ceilings, its loss limit
// and the venue's permissions. Expected balances come from the oracle, an independent ledger.
#include "tests/system/account_simulation/mandate_checks.hpp"

#include <algorithm>

#include "actors/rules/keys/plan_keys.hpp"

namespace tally::account_simulation {

void MandateChecks::on_event(const Message& event) {
  if (const auto* request = get_if<WithdrawalRequested>(&event))
    for (const WithdrawalRow& row : request->rows) {
      const Oracle::SubscriptionBook& book = oracle_.subscriptions().at(row.subscription);
      withdrawals_[{row.subscription, request->key}] = {row.amount, book.balances.position(book.product)};
    }
  if (const auto* released = get_if<CapitalReleased>(&event))
    if (const auto open = withdrawals_.find({released->subscription, released->key}); open != withdrawals_.end())
      open->second.released += released->amount;

  if (const auto* signal = get_if<SignalReceived>(&event)) return on_signal(*signal);
  if (const auto* intent = get_if<IntentCreated>(&event)) return check_entry(*intent);
  if (const auto* released = get_if<CapitalReleased>(&event)) return check_release(*released);
  if (const auto* ceiling = get_if<InvestorCeilingSet>(&event)) return on_ceiling(*ceiling);
  if (const auto* updated = get_if<SubscriptionUpdated>(&event)) return on_update(*updated);

  if (const auto* late = get_if<LateEntryGranted>(&event)) mandates_.at(late->subscription).flattened = false;
  if (const auto* add = get_if<AddSubscription>(&event)) commands_.try_emplace(add->key, event);
  if (const auto* change = get_if<ChangeSubscription>(&event)) commands_.try_emplace(change->key, event);
  if (const auto* due = get_if<InvestmentDue>(&event)) commands_.try_emplace(plan_step_key(due->number), event);
  if (const auto* permissions = get_if<VenuePermissionsReported>(&event)) permissions_ = *permissions;
  if (const auto* account = get_if<AccountConfigured>(&event)) account_ = *account;
  if (const auto* applied = get_if<VenuePermissionsApplied>(&event)) is_leverage_denied_ = applied->uncovered.leverage;
  if (const auto* flatten = get_if<FlattenPositions>(&event); flatten && commands_.try_emplace(flatten->key, event).second)
    for (const SubscriptionId subscription : flatten->subscriptions) mandates_.at(subscription).flattened = true;
  if (const auto* reached = get_if<LossLimitReached>(&event)) {
    Mandate& mandate = mandates_.at(reached->subscription);
    const Money equity = oracle_.equity(oracle_.subscriptions().at(reached->subscription));
    if (!oracle_.entity_has_stopped() && (!mandate.loss_limit || equity >= *mandate.loss_limit))
      violate("a loss limit acts only below its level", reached->subscription, "was closed at an equity of", equity);
    mandate.loss_limit.reset();
    mandate.terms.active = false;
    mandate.exiting = true;
  }
  if (const auto* closed = get_if<LossLimitClosed>(&event)) mandates_.at(closed->subscription).exiting = false;
  if (const auto* exited = get_if<SubscriptionExited>(&event)) mandates_.at(exited->subscription).exiting = false;
  if (const auto* margin = get_if<MarginUpdated>(&event); margin && margin->status == MarginStatus::closed_out)
    for (const SubscriptionId subscription : margin->subscriptions) mandates_.at(subscription).exiting = true;
}

// ---- terms

void MandateChecks::on_ceiling(const InvestorCeilingSet& ceiling) {
  const auto apply = [&](Mandate& mandate) {
    mandate.leverage_ceiling = ceiling.leverage_max.value_or(mandate.leverage_ceiling);
    mandate.risk_ceiling = ceiling.risk_fraction.value_or(mandate.risk_ceiling);
  };
  apply(investor_ceilings_[ceiling.investor]);
  if (ceiling.leverage_max) explicit_ceilings_[ceiling.investor].leverage_max = ceiling.leverage_max;
  if (ceiling.risk_fraction) explicit_ceilings_[ceiling.investor].risk_fraction = ceiling.risk_fraction;
  for (auto& [subscription, mandate] : mandates_)
    if (oracle_.owns(ceiling.investor, subscription)) apply(mandate);
}

void MandateChecks::on_update(const SubscriptionUpdated& updated) {
  if (!oracle_.owns(updated.investor, updated.subscription)) return;
  Mandate& mandate = mandates_[updated.subscription];
  const auto found = commands_.find(updated.key);
  const Message* command = found == commands_.end() ? nullptr : &found->second;
  if (const auto* add = command ? get_if<AddSubscription>(command) : nullptr) {
    mandate = investor_ceilings_[add->investor];
    mandate.loss_limit = add->loss_limit;
    if (!add->by_investor) {
      mandate.leverage_ceiling = add->terms.leverage_max;
      mandate.risk_ceiling = add->terms.risk_fraction;
      mandate.switched_off = !add->terms.active;
    }
  }
  if (const auto* change = command ? get_if<ChangeSubscription>(command) : nullptr) on_change(*change, updated, mandate);
  if (const auto* due = command ? get_if<InvestmentDue>(command) : nullptr) on_plan_terms(due->plan, updated, mandate);
  mandate.terms = updated.terms;

  if (updated.terms.leverage_max > mandate.leverage_ceiling ||
      (updated.terms.risk_fraction > mandate.risk_ceiling && updated.source != holding_source()))
    violate("an investor stays below the operator's ceiling", updated.subscription, "has leverage", updated.terms.leverage_max,
            "and risk", updated.terms.risk_fraction, "with ceilings of", mandate.leverage_ceiling, "and", mandate.risk_ceiling);
  if (updated.terms.active && mandate.switched_off)
    violate("an investor cannot undo what an operator switched off", updated.subscription, "is active again");
}

void MandateChecks::on_change(const ChangeSubscription& change, const SubscriptionUpdated& updated, Mandate& mandate) const {
  const auto lists_field = [&](SubscriptionField field) { return change.only && std::ranges::count(*change.only, field) > 0; };
  // Whether an operator sets the field. Also checks that a partial change leaves the other fields alone.
  const auto operator_sets = [&](SubscriptionField field, auto member) {
    const auto expected = !change.only || lists_field(field) ? change.terms.*member : mandate.terms.*member;
    if (updated.terms.*member != expected && !oracle_.entity_has_stopped())
      violate("a change sets exactly the fields that it names", boost::describe::enum_to_string(field, ""), "of",
              change.subscription);
    return !change.by_investor && (!change.only || lists_field(field));
  };
  if (operator_sets(SubscriptionField::leverage_max, &SubscriptionTerms::leverage_max))
    mandate.leverage_ceiling = change.terms.leverage_max;
  if (operator_sets(SubscriptionField::risk_fraction, &SubscriptionTerms::risk_fraction))
    mandate.risk_ceiling = change.terms.risk_fraction;
  if (operator_sets(SubscriptionField::active, &SubscriptionTerms::active)) mandate.switched_off = !change.terms.active;
  if (lists_field(SubscriptionField::loss_limit) || (!change.only && change.loss_limit)) mandate.loss_limit = change.loss_limit;
}

// A part of a plan may name a different contract than its subscription, so all parts with the same source count.
void MandateChecks::on_plan_terms(const InvestmentPlan& plan, const SubscriptionUpdated& updated, Mandate& mandate) {
  if (!updated.terms.active) return mandate.loss_limit.reset();
  if (!mandate.terms.active) mandate.flattened = false;  // it joins a plan again, like a new subscription
  Ratio leverage, risk;
  for (const PlanPart& part : plan.parts) {
    if (part.source != updated.source) continue;
    leverage = std::max(leverage, part.terms.leverage_max);
    risk = std::max(risk, part.terms.risk_fraction);
  }
  mandate.leverage_ceiling = explicit_ceilings_[updated.investor].leverage_max.value_or(leverage);
  mandate.risk_ceiling = explicit_ceilings_[updated.investor].risk_fraction.value_or(risk);
}

// ---- entries

void MandateChecks::on_signal(const SignalReceived& signal) {
  if (signal.roll) rolls_.insert(signal.key);
  for (const SubscriptionId subscription : signal.subscriptions) {
    const Oracle::SubscriptionBook& book = oracle_.subscriptions().at(subscription);
    Mandate& mandate = mandates_.at(subscription);
    if (book.product != signal.product || book.source != signal.source) continue;
    if (!signal.roll)
      mandate.flattened = false;
    else if (mandate.flattened)
      forbidden_rolls_.emplace(subscription, signal.key);
  }
}

Money MandateChecks::notional_allowed(const Mandate& mandate, Money equity) const {
  const Ratio leverage = permissions_.allows_credit ? mandate.terms.leverage_max : Ratio::whole(1);
  return fraction_of(std::max(equity, Money{}), leverage.units(), Ratio::whole(1).units());
}

// The margin leaves out investors whose last cents are on their way out.
bool MandateChecks::lends_unasked() const {
  const auto has_money = [&](const auto& investor) { return oracle_.equity(investor.first) > Money::whole(10); };
  return account_.needs_cover.any() && !account_.guarantor && std::ranges::count_if(oracle_.investors(), has_money) > 1;
}

void MandateChecks::check_entry(const IntentCreated& intent) {
  const SubscriptionId subscription = intent.intent.subscription;

  if (intent.open == Quantity{}) return check_sale(intent);
  if (forbidden_rolls_.contains({subscription, intent.signal}))
    violate("a roll never reopens what flatten closed", subscription, "opens", intent.open, intent.product);
  if (oracle_.entity_has_stopped()) return;  // a stopped entity may have decided on an older state

  const Mandate& mandate = mandates_.at(subscription);
  const Oracle::SubscriptionBook& book = oracle_.subscriptions().at(subscription);
  if (!mandate.terms.active) violate("an inactive subscription opens nothing", subscription, "opens", intent.open);
  if (intent.open < Quantity{} && !permissions_.allows_short)
    violate("nobody opens a short at a venue that allows none", subscription, "opens", intent.open);

  const Money equity = book.balances.cash + market_value(intent.product, intent.price, book.balances.position(intent.product));

  Money needed = abs(market_value(intent.product, intent.price, intent.target));
  if ((intent.open < Quantity{} || needed > equity + Money::whole(1)) && !rolls_.contains(intent.signal) && lends_unasked())
    violate("nobody lends without being asked", subscription, "opens", intent.open, "on an equity of", equity);
  if (!permissions_.allows_credit) needed += fraction_of(needed, 1, 1'000);  // the fee
  if (needed > notional_allowed(mandate, equity + Money::whole(1)))
    violate("an entry stays within the subscription's own capital and leverage", subscription, "opens", needed, "on an equity of",
            equity);
}

// A sale may exceed the need by its costs, and by the smallest order twice: once for itself, and once for a rest below that.
void MandateChecks::check_sale(const IntentCreated& intent) const {
  const SubscriptionId subscription = intent.intent.subscription;
  const auto open = withdrawals_.find({subscription, intent.signal});
  if (intent.reason != IntentReason::withdrawal || open == withdrawals_.end() || oracle_.entity_has_stopped()) return;
  const Oracle::SubscriptionBook& book = oracle_.subscriptions().at(subscription);
  const auto value_of = [&](Quantity quantity) { return market_value(intent.product, intent.price, quantity); };
  const Money held = value_of(book.balances.position(intent.product));
  Mandate mandate = mandates_.at(subscription);
  const Money capital = book.balances.cash + held + open->second.released;
  if (is_leverage_denied_) {  // an open position keeps its leverage, but the payout may not raise it
    const Int128 one = Ratio::whole(1).units(), present = capital > Money{} ? abs(held).units() * one / capital.units() : one;
    const Int128 kept = std::min<Int128>(mandate.terms.leverage_max.units(), std::max(present, one));
    mandate.terms.leverage_max = Ratio::from_units(static_cast<std::int64_t>(kept));
  }
  const Money needed = abs(held) - notional_allowed(mandate, capital - open->second.amount - abs(book.fees));
  const Money smallest_order = Money::whole(150) + value_of(universe().definition(intent.product).lot);
  if (abs(value_of(intent.close)) > fraction_of(std::max(needed, Money{}) + smallest_order + smallest_order, 106, 100))
    violate("a payout sells little more than it pays", subscription, "sells", value_of(intent.close), "instead of", needed);
}

void MandateChecks::check_release(const CapitalReleased& released) const {
  if (released.amount == Money{} || !oracle_.owns(released.investor, released.subscription) || oracle_.entity_has_stopped())
    return;
  const Oracle::SubscriptionBook& book = oracle_.subscriptions().at(released.subscription);
  const Quantity position = book.balances.position(book.product);
  const auto has_margin = [&](Price price) {
    const Money value = market_value(book.product, price, position);
    const Money equity = book.balances.cash + value + fraction_of(abs(value), 1, 100) + one_cent;  // with slippage
    // A withdrawal need not restore the leverage limit, but must not raise the leverage above it.
    if (const auto open = withdrawals_.find({released.subscription, released.key});
        open != withdrawals_.end() && equity > Money{} &&
        static_cast<long double>(abs(position).units()) * static_cast<long double>((equity + open->second.released).units()) <=
            static_cast<long double>(abs(open->second.position).units()) * static_cast<long double>(equity.units()))
      return true;
    return equity >= Money{} && abs(value) <= notional_allowed(mandates_.at(released.subscription), equity);
  };
  // A subscription values its position at the last price that it has received, which may be that of a trade.
  if (!has_margin(broker_.price(book.product)) && !has_margin(book.last_trade_price))
    violate("a release leaves the margin for the position", released.subscription, "holds", position, "on an equity of",
            oracle_.equity(book));
}

void MandateChecks::check_loss_limits() const {
  if (oracle_.input_was_quarantined()) return;
  for (const auto& [subscription, mandate] : mandates_) {
    if (!mandate.loss_limit || mandate.exiting) continue;
    const Oracle::SubscriptionBook& book = oracle_.subscriptions().at(subscription);
    if (book.balances.position(book.product) != Quantity{} && oracle_.equity(book) < *mandate.loss_limit)
      violate("a loss limit acts at once", subscription, "has an equity of", oracle_.equity(book), "and a limit of",
              *mandate.loss_limit);
  }
}

}  // namespace tally::account_simulation
