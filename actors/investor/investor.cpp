#include "actors/investor/investor.hpp"

#include <algorithm>

#include "actors/rules/payments/currency_debt.hpp"
#include "actors/investor/approvals.hpp"
#include "actors/investor/checks.hpp"
#include "actors/investor/first_deposit.hpp"
#include "actors/rules/payments/paper_funding.hpp"
#include "actors/investor/payout.hpp"
#include "actors/investor/plan.hpp"
#include "actors/investor/settings.hpp"
#include "actors/rules/payments/small_balance.hpp"
#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally {

using namespace investor_checks;

namespace {

Content content_of(const DepositFunds& ask) {
  Content content;
  content.what = Investor::Asked::deposit;
  content.amount = ask.amount;
  return content;
}

Content content_of(const WithdrawFunds& ask) {
  Content content;
  content.what = Investor::Asked::withdrawal;
  content.amount = ask.amount;
  content.immediate = ask.immediate;
  return content;
}

Content content_of(const AddSubscription& ask) {
  return {Investor::Asked::subscription, ask.subscription, ask.source, ask.product, ask.capital, false, ask.terms, ask.entry,
          digest_of_addition(ask.loss_limit, ask.auto_convert)};
}

Content content_of(const ChangeSubscription& ask) {
  if (const std::uint64_t digest = change_digest(ask); digest != 0)
    return {Investor::Asked::terms, ask.subscription, {}, {}, {}, false, {}, {}, digest};
  return {Investor::Asked::terms, ask.subscription, {}, ask.product.value_or(ProductId{}), {}, false, ask.terms, ask.entry};
}

Content content_of(const AllotCapital& ask) {
  return {Investor::Asked::allotment, ask.subscription, {}, {}, ask.amount, false, {}};
}

Content content_of(const SetInvestorCeiling& ask) {
  return {Investor::Asked::ceiling, {}, {}, {}, {}, false, {}, {}, digest_of_ceiling(ask.leverage_max, ask.risk_fraction)};
}

Content content_of(const CancelWithdrawal&) { return {Investor::Asked::cancellation, {}, {}, {}, {}, false, {}}; }

}  // namespace

std::uint64_t digest_of_loss_limit(const std::optional<Money>& level) { return level ? fingerprint_of(level->text()) | 1U : 0; }

std::uint64_t digest_of_addition(const std::optional<Money>& loss_limit, bool auto_convert) {
  return digest_of_loss_limit(loss_limit) ^ (auto_convert ? 2U : 0U);
}

std::uint64_t digest_of_ceiling(const std::optional<Ratio>& leverage_max, const std::optional<Ratio>& risk_fraction) {
  return fingerprint_of((leverage_max ? leverage_max->text() : "-") + ' ' + (risk_fraction ? risk_fraction->text() : "-"));
}

std::string Investor::Content::text() const {
  std::string text = std::to_string(static_cast<int>(what)) + (immediate ? " at-once " : " ") + amount.text();
  for (const Symbol name : {subscription.symbol(), source.symbol(), product.symbol()}) text += ' ' + std::string(name.text());
  if (digest != 0) text += " #" + std::to_string(digest);
  if (!terms) return text;
  const auto cap = [](const std::optional<Money>& most) { return most ? most->text() : "-"; };
  text += ' ' + terms->risk_fraction.text() + ' ' + terms->leverage_max.text() + ' ' + cap(terms->loss_max) + ' ' +
          cap(terms->notional_max) + (terms->stop_required ? " stop" : " -") + (terms->active ? " active" : " -");
  if (!entry) return text;
  for (const std::int64_t number : {std::int64_t{static_cast<std::uint8_t>(entry->type)}, entry->ticks, entry->limit_ticks,
                                    entry->patience_ms, std::int64_t{entry->gives_up},
                                    std::int64_t{static_cast<std::uint8_t>(entry->time_in_force)}})
    text += ' ' + std::to_string(number);
  return text;
}

Investor::State Investor::shown(State state) {
  state.answered = state.answered.shown();
  state.released = state.released.counted();
  return state;
}

void Investor::decide(const State& state, const DepositFunds& ask, const Moment& moment, Out<Events>& out) {
  if (repeats(state, ask.key, content_of(ask), out)) return;
  if (const Denial denial = judge_amount(ask.amount, ask.minimum_unit)) return deny(ask.key, denial, out);
  if (state.answered.look({{}, another_payment_key(ask.key)}, content_of(ask)) == KeyMatch::same)
    return;  // a retry of a deposit that was accepted as another payment
  if (credits_existing_investor(state, ask))
    return deny(ask.key, {Code::INVESTOR_EXISTS, investor_exists_text(ask.investor)}, out);
  if (state.unallotted > amount_max - ask.amount)
    return deny(ask.key, {Code::AMOUNT_TOO_LARGE, "the investor's free cash would exceed 1,000,000,000,000,000"}, out);

  out(InvestorLedgerUpdated{ask.key, ask.investor, {}, LedgerReason::deposit, ask.amount, moment.now});
}

void Investor::decide(const State& state, const WithdrawFunds& ask, const Moment& moment, Out<Events>& out) {
  if (is_left_unattended(ask)) {
    if (state.withdrawal && state.withdrawal->key == ask.key && state.withdrawal->asked == ask.amount)
      out(ApprovalRequested{ask.key, ask.by, {.withdrawal = ask}, moment.now});
    return;
  }
  if (repeats(state, ask.key, content_of(ask), out)) return;
  if (const Denial denial = judge_amount(ask.amount, ask.minimum_unit)) return deny(ask.key, denial, out);
  if (state.withdrawal) return deny(ask.key, {Code::WITHDRAWAL_IN_PROGRESS, "another withdrawal is under way"}, out);
  const bool funds_deposit = is_paper_funding(ask);
  if (funds_deposit && ask.amount > virtual_capital(state))
    return deny(ask.key, {Code::INSUFFICIENT_CASH, "the deposit exceeds this investor's equity. Take it from another one"}, out);
  const Money payable = withdrawable(state, ask.minimum_unit, virtual_capital(state), ask.immediate);
  if (const Money unfunded = unfunded_deliveries(state); ask.amount > payable && !ask.immediate && unfunded > Money{})
    return deny(ask.key,
                {Code::INSUFFICIENT_CASH, "delivered shares still need " + recorded_money_text(unfunded) +
                                              " of the free cash, so only " + recorded_money_text(std::max(payable, Money{})) +
                                              " can be withdrawn. Close them with `tally flatten`, or pass --immediate"},
                out);
  if (ask.amount > payable && !ask.immediate)
    return deny(ask.key,
                investor_cash_short(state, moment,
                                    pooled_cash(state) > Money{}
                                        ? "{1} was requested, but {0} can withdraw only {2} from free cash. Reduce a group's "
                                          "capital, or pass --immediate to take the rest from the groups and subscriptions"
                                    : state.holdings.empty()
                                        ? "{1} was requested, but {0} can withdraw only {2}"
                                        : "{1} was requested, but {0} can withdraw only {2} from free cash. Move cash out of a "
                                          "subscription with `tally subscription release`, or pass --immediate to take the rest "
                                          "from the subscriptions, which may reduce positions",
                                    ask.amount, payable),
                out);
  if (const Money covered = withdrawable(state, ask.minimum_unit, virtual_capital(state) - currency_reserve(state));
      !ask.immediate && ask.amount > covered)
    return deny(ask.key,
                {Code::CURRENCY_DEBT, "the remaining equity must cover a debt in another currency, so only " +
                                      recorded_money_text(covered) +
                                      " can be withdrawn. Repay it with `tally subscription convert`, or pass --immediate"},
                out);
  if (payable <= Money{} && plan_withdrawal(state, ask.amount - payable, ask.minimum_unit).empty())
    return deny(ask.key, {Code::INSUFFICIENT_CASH, "nothing is left to withdraw"}, out);

  if (funds_deposit || state.transfer_control != TransferControl::off || is_own_withdrawal(ask))
    return out(ApprovalRequested{ask.key, ask.by, {.withdrawal = ask}, moment.now});
  const bool partial = ask.immediate && virtual_capital(state) - ask.amount >= small_balance_limit(ask.minimum_unit);
  out(PayoutRequested{ask.key, ask.investor, ask.amount, ask.minimum_unit, ask.immediate, true, false, partial});
}

void Investor::decide(const State& state, const AddSubscription& ask, const Moment& moment, Out<Events>& out) {
  if (repeats(state, ask.key, content_of(ask), out)) return;
  if (ask.subscription.empty() || ask.source.empty() || ask.product.empty())
    return deny(ask.key, {Code::NAME_MISSING, "a subscription requires a name, a signal source and a product"}, out);
  if (state.holdings.contains(ask.subscription))
    return deny(ask.key, {Code::SUBSCRIPTION_EXISTS, "a subscription with this name already exists"}, out);
  if (ask.name_taken)
    return deny(ask.key, {Code::SUBSCRIPTION_TAKEN, "a subscription of this name belongs to another investor"}, out);
  if (const Denial denial = judge_terms(ask.terms)) return deny(ask.key, denial, out);
  if (deny_unapproved_leverage(state, ask.key, ask.terms.leverage_max, {}, out)) return;
  const SubscriptionTerms ceiling = ask.by_investor ? ceiling_of_new(state) : ask.terms;
  if (const Denial denial = judge_by_ceiling(ask.terms, ceiling)) return deny(ask.key, denial, out);
  if (const Denial denial = judge_entry(ask.entry)) return deny(ask.key, denial, out);
  if (ask.capital != Money{})
    if (const Denial denial = judge_amount(ask.capital, ask.minimum_unit)) return deny(ask.key, denial, out);
  if (const Denial denial = judge_loss_limit(ask.loss_limit, ask.capital)) return deny(ask.key, denial, out);
  if (const Denial denial = judge_allotment(state, ask.subscription, ask.capital, moment)) return deny(ask.key, denial, out);

  SubscriptionUpdated added{ask.key, ask.subscription, 1, ask.investor, ask.source, ask.product, ask.terms, moment.now};
  added.entry = ask.entry;
  added.auto_convert = ask.auto_convert;
  if (ceiling != ask.terms) added.ceiling = ceiling;
  if (ask.loss_limit) added.loss_limit = LossLimit{*ask.loss_limit, ask.minimum_unit};
  out(added);
  if (ask.capital > Money{}) out(CapitalAllotted{ask.key, ask.investor, ask.subscription, ask.capital, moment.now});
}

void Investor::decide(const State& state, const ChangeSubscription& ask, const Moment& moment, Out<Events>& out) {
  if (repeats(state, ask.key, content_of(ask), out)) return;
  const auto holding = state.holdings.find(ask.subscription);
  if (holding == state.holdings.end())
    return deny(ask.key, {Code::UNKNOWN_SUBSCRIPTION, "this investor has no subscription of this name"}, out);
  const Holding& held = holding->second;
  const SubscriptionTerms terms = merged_terms(held.terms, ask);
  const SubscriptionTerms ceiling = ask.by_investor ? held.ceiling : merged_terms(held.ceiling, ask);
  const std::optional<EntryTerms> entry = merged_entry(held.entry, ask);
  if (const Denial denial = judge_terms(terms)) return deny(ask.key, denial, out);
  if (deny_unapproved_leverage(state, ask.key, terms.leverage_max, held.ceiling.leverage_max, out)) return;
  if (const Denial denial = judge_by_ceiling(terms, ceiling)) return deny(ask.key, denial, out);
  if (held.group && ask.loss_limit)
    return deny(ask.key, {Code::GROUP_MEMBER, "a group's member has no capital of its own, so it cannot have a loss limit"}, out);
  if (const Denial denial = judge_entry(entry)) return deny(ask.key, denial, out);
  if (ask.loss_limit && changes_field(ask, SubscriptionField::loss_limit))
    if (const Denial denial = judge_loss_limit(ask.loss_limit, equity(held.stake, mark_of(state, held.product)) + held.buffer))
      return deny(ask.key, denial, out);
  if (ask.product && ask.by_investor)
    return deny(ask.key, {Code::OPERATOR_REQUIRED, "only an operator can change a subscription's product"}, out);
  if (ask.product == held.product)
    return deny(ask.key, {Code::PRODUCT_SAME, "the subscription already trades this product"}, out);
  if (ask.product && moment.since < moment.now)
    return deny(ask.key, {Code::STALE, "the command was delayed, and a position may have been opened since. Send it again"}, out);
  if (ask.product && held.stake.position != Quantity{})
    return deny(
        ask.key,
        {Code::POSITION_OPEN, "the subscription has an open position, which must be closed before its product can change"},
        out);

  SubscriptionUpdated updated = next_version(ask.key, ask.subscription, held, terms, ceiling, moment);
  updated.product = ask.product.value_or(held.product);
  if (ask.product) updated.previous_product = held.product;
  updated.entry = entry;
  updated.loss_limit = merged_loss_limit(held.loss_limit, ask);
  updated.auto_convert = ask.auto_convert.value_or(held.auto_convert);
  updated.change_digest = change_digest(ask);
  out(updated);
}

void Investor::decide(const State& state, const SetInvestorCeiling& ask, const Moment& moment, Out<Events>& out) {
  if (repeats(state, ask.key, content_of(ask), out)) return;
  if (ask.by.empty()) return deny(ask.key, {Code::OPERATOR_MISSING, "the command names no operator"}, out);
  if (!ask.leverage_max && !ask.risk_fraction)
    return deny(ask.key, {Code::TERMS_OUT_OF_RANGE, "specify a ceiling for leverage_max, risk_fraction or both"}, out);
  const auto with_ceiling = [&](SubscriptionTerms terms) {
    terms.leverage_max = ask.leverage_max.value_or(terms.leverage_max);
    terms.risk_fraction = ask.risk_fraction.value_or(terms.risk_fraction);
    return terms;
  };
  if (const Denial denial = judge_terms(with_ceiling(ceiling_of_new(state)))) return deny(ask.key, denial, out);
  if (state.holdings.empty() && state.unallotted == Money{})
    return deny(ask.key,
                {Code::UNKNOWN_INVESTOR, "the account holds no money for investor '" + std::string(ask.investor.text()) +
                                         "'. Check the name, or deposit first with `tally investor deposit`"},
                out);

  if (ceiling_needs_approval(state, ask)) return out(ApprovalRequested{ask.key, ask.by, {.ceiling = ask}, moment.now});
  out(InvestorCeilingSet{ask.key, ask.by, ask.investor, ask.leverage_max, ask.risk_fraction, moment.now});
  for (const auto& [subscription, held] : state.holdings) {
    SubscriptionTerms ceiling = with_ceiling(held.ceiling);
    if (held.source == holding_source()) ceiling.risk_fraction = held.ceiling.risk_fraction;
    if (ceiling == held.ceiling) continue;
    SubscriptionTerms terms = held.terms;
    terms.leverage_max = std::min(terms.leverage_max, ceiling.leverage_max);
    terms.risk_fraction = std::min(terms.risk_fraction, ceiling.risk_fraction);
    out(next_version(ask.key, subscription, held, terms, ceiling, moment));
  }
}

// The ceiling stays, so the investor may activate the subscription again.
void Investor::decide(const State& state, const LossLimitReached& reached, const Moment& moment, Out<Events>& out) {
  const Holding& held = state.holdings.at(reached.subscription);
  SubscriptionTerms terms = held.terms;
  terms.active = false;
  SubscriptionUpdated updated = next_version(reached.key, reached.subscription, held, terms, held.ceiling, moment);
  updated.loss_limit.reset();
  out(updated);
}

// A group is deactivated as a whole, because its other members would enter again with the freed slots.
void Investor::decide(const State& state, const MarginUpdated& margin, const Moment& moment, Out<Events>& out) {
  boost::container::flat_set<GroupId> groups;
  for (const SubscriptionId subscription : margin.subscriptions)
    if (const auto& group = state.holdings.at(subscription).group) groups.insert(*group);
  for (const auto& [subscription, held] : state.holdings) {
    const bool is_member = held.group && groups.contains(*held.group) && held.is_member_of(*held.group);
    const bool closes = std::ranges::binary_search(margin.subscriptions, subscription);
    if (!closes && !(is_member && held.terms.active)) continue;
    SubscriptionTerms terms = held.terms;
    terms.active = false;
    out(next_version(margin.key, subscription, held, terms, held.ceiling, moment));
  }
}

void Investor::decide(const State& state, const CancelWithdrawal& ask, const Moment& moment, Out<Events>& out) {
  if (repeats(state, ask.key, content_of(ask), out)) return;
  if (!state.withdrawal) return deny(ask.key, {Code::NO_WITHDRAWAL, "the investor has no open withdrawal"}, out);
  if (!state.withdrawal->clearing && !state.withdrawal->awaits_open)
    return deny(ask.key,
                {Code::WITHDRAWAL_IN_PROGRESS, "the withdrawal is reducing positions. Only a payout that waits can be cancelled"},
                out);

  WithdrawalCancelled cancelled{ask.key, ask.investor, state.withdrawal->key, moment.now};
  for (const auto& [subscription, amount] : state.withdrawal->awaited) cancelled.subscriptions.push_back(subscription);
  out(std::move(cancelled));
  payout::settle(state, {}, moment, out);
}

void Investor::decide(const State& state, const AllotCapital& ask, const Moment& moment, Out<Events>& out) {
  if (repeats(state, ask.key, content_of(ask), out)) return;
  if (!state.holdings.contains(ask.subscription))
    return deny(ask.key, {Code::UNKNOWN_SUBSCRIPTION, "this investor has no subscription of this name"}, out);
  if (state.holdings.at(ask.subscription).group)
    return deny(ask.key, {Code::GROUP_MEMBER, "the subscription's capital comes from its group. Change the group's capital"},
                out);
  if (const Denial denial = judge_amount(ask.amount, ask.minimum_unit)) return deny(ask.key, denial, out);
  if (const Denial denial = judge_allotment(state, ask.subscription, ask.amount, moment)) return deny(ask.key, denial, out);

  out(CapitalAllotted{ask.key, ask.investor, ask.subscription, ask.amount, moment.now});
}

}  // namespace tally
