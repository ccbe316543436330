// Validation shared by the investor entity's commands. A function that returns a Denial gives the first reason to deny the
// command, or an empty Denial if it is valid. A ceiling is the operator's upper limit on a subscription's settings.
#include "actors/investor/checks.hpp"

#include <algorithm>

#include "actors/investor/settings.hpp"
#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally::investor_checks {

void deny(const IdempotencyKey& key, Denial denial, Outlet& out) {
  out(CommandDenied{key, *denial.rule, std::move(denial.reason)});
}

// Whether the idempotency key was used before. Denies the command if the key was used with other content.
bool repeats(const State& state, const IdempotencyKey& key, const Content& content, Outlet& out) {
  const ScopedKey scoped{content.subscription.symbol(), key};
  KeyMatch match = state.answered.look(scoped, content);
  if (const IdempotencyKey typed = unescaped_key(key);
      match == KeyMatch::no && typed != key &&
      state.answered.look({content.subscription.symbol(), typed}, content) == KeyMatch::same)
    return true;  // it was booked before the upgrade
  if (const auto& open = state.withdrawal; match == KeyMatch::no && open && scoped == ScopedKey{{}, open->key}) {
    const bool same =
        content.what == Investor::Asked::withdrawal && content.amount == open->asked && content.immediate == open->immediate;
    match = same ? KeyMatch::same : KeyMatch::other;
  }
  if (match == KeyMatch::no && state.released.find(fingerprint_of(scoped))) match = KeyMatch::other;
  if (match == KeyMatch::other)
    deny(key, {Code::KEY_REUSED, "this idempotency key was already used for a different command"}, out);
  return match != KeyMatch::no;
}

// Builds the denial for insufficient cash. If the investor owns nothing, the name is probably mistyped, and the text says so.
Denial investor_cash_short(const State& state, const Moment& moment, const char* pattern, Money requested, Money available) {
  if (state.holdings.empty() && state.unallotted == Money{})
    pattern = "the account holds no money for investor '{0}'. Check the name, or deposit first with `tally investor deposit`";
  return {Code::INSUFFICIENT_CASH, worded(pattern, moment.self, requested, std::max(available, Money{}))};
}

Money debt_of(const State& state, const Investor::Holding& holding) {
  const bool flat = holding.stake.position == Quantity{};
  if (!flat && !state.insolvent) return {};  // the mark may be old
  return std::max(-equity(holding.stake, flat ? Price{} : mark_of(state, holding.product)) - holding.buffer, Money{});
}

Money total_debt(const State& state) {
  Money debts;
  for (const auto& [subscription, holding] : state.holdings) debts += debt_of(state, holding);
  return debts;
}

// The equity that a subscription lacks to hold delivered shares, such as the unpaid strike of exercised calls.
Money unfunded_delivery(const State& state, const Investor::Holding& holding) {
  const Stake& stake = holding.stake;
  if (stake.position == Quantity{} || holding.source != delivery_source()) return {};
  const Price mark = mark_of(state, holding.product);
  const Money required = required_equity(stake, stake.position, mark, holding.terms.leverage_max);
  return std::max(required - equity(stake, mark) - holding.buffer, Money{});
}

Money unfunded_deliveries(const State& state) {
  Money sum;
  for (const auto& [subscription, holding] : state.holdings) sum += unfunded_delivery(state, holding);
  return sum;
}

Money allottable(const State& state) {
  return state.unallotted - pooled_cash(state) - state.payable - unfunded_deliveries(state);
}

// Free cash that covers a subscription's debt cannot be used for trading. It may be allotted only to that subscription.
Denial check_debt_coverage(const State& state, SubscriptionId target, Money amount) {
  const Money debts = total_debt(state);
  const auto funded = state.holdings.find(target);
  const Money repaid = funded == state.holdings.end() ? Money{} : std::min(amount, debt_of(state, funded->second));
  if (amount == repaid) return {};
  if (state.insolvent)
    return {Code::SHORTFALL_OPEN, "the investor's equity is negative. Deposit enough to cover the shortfall first"};
  if (amount - repaid <= allottable(state) - debts) return {};
  return {Code::INSUFFICIENT_CASH,
          recorded_money_text(debts) +
              " of the free cash covers subscriptions with negative equity, and cannot be used for another. "
              "Allot less, or deposit more"};
}

// No cash is allotted while a withdrawal is collecting it.
Denial judge_allotment(const State& state, SubscriptionId target, Money amount, const Moment& moment) {
  if (amount > Money{} && (state.withdrawal || state.closing))
    return {Code::WITHDRAWAL_IN_PROGRESS, "the free cash is reserved for a withdrawal. Retry after it is paid"};
  const Money unfunded = amount > Money{} ? unfunded_deliveries(state) : Money{};
  if (unfunded > Money{} && amount <= allottable(state) + unfunded) {
    const auto holding = state.holdings.find(target);
    if (holding != state.holdings.end() && amount <= unfunded_delivery(state, holding->second)) return {};
    if (amount > allottable(state))
      return {Code::INSUFFICIENT_CASH,
              "delivered shares still need " + recorded_money_text(unfunded) +
                  " of the free cash. Allot it to their subscription, or close them with `tally flatten`"};
  }
  if (amount > (amount > Money{} ? allottable(state) : state.unallotted))
    return investor_cash_short(state, moment,
                               "{1} was requested, but {0} has only {2} in free cash. Deposit more, or move cash out of a "
                               "subscription with `tally subscription release`",
                               amount, allottable(state));
  return check_debt_coverage(state, target, amount);
}

// A loss limit above the current equity would close the subscription at once, so it is denied as a probable typing error.
Denial judge_loss_limit(const std::optional<Money>& level, Money equity) {
  if (!level || (*level > Money{} && *level <= equity)) return {};
  return {Code::LOSS_LIMIT_OUT_OF_RANGE, "the loss limit must be above zero and at most the subscription's equity of " +
                                             recorded_money_text(equity) +
                                             ". It is the equity at which the subscription is closed, not the size of the loss"};
}

Denial judge_by_ceiling(const SubscriptionTerms& terms, const SubscriptionTerms& ceiling) {
  auto breach = ceiling_breach(terms, ceiling);
  return breach ? Denial{breach->rule, std::move(breach->reason)} : Denial{};
}

SubscriptionTerms ceiling_of_new(const State& state) {
  return {state.risk_ceiling.value_or(Ratio::whole(1)), state.leverage_ceiling.value_or(Ratio::whole(1)), {}, {}, true, true};
}

SubscriptionUpdated next_version(const IdempotencyKey& key, SubscriptionId subscription, const Investor::Holding& held,
                                 const SubscriptionTerms& terms, const SubscriptionTerms& ceiling, const Moment& moment) {
  const InvestorId self(moment.self);
  SubscriptionUpdated updated{key, subscription, held.version + 1, self, held.source, held.product, terms, moment.now};
  updated.entry = held.entry;
  if (ceiling != terms) updated.ceiling = ceiling;
  updated.loss_limit = held.loss_limit;
  updated.auto_convert = held.auto_convert;
  updated.group = held.group;
  return updated;
}

}  // namespace tally::investor_checks
