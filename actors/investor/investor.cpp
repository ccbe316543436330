#include "actors/investor/investor.hpp"

#include <algorithm>
#include <cstdlib>

#include "actors/investor/legacy_wording.hpp"
#include "actors/investor/payout.hpp"
#include "actors/investor/plan.hpp"
#include "actors/investor/settings.hpp"

namespace tally {
namespace {

using State = Investor::State;
using Content = Investor::Content;
using Outlet = Out<Investor::Events>;

struct Denial {
  const char* rule = nullptr;
  std::string reason{};
  explicit operator bool() const { return rule != nullptr; }
};

void deny(const IdempotencyKey& key, Denial denial, Outlet& out) {
  out(CommandDenied{key, RuleId(denial.rule), std::move(denial.reason)});
}

// Whether the key was answered before: a retry changes nothing, other content under the same key is denied.
bool repeats(const State& state, const IdempotencyKey& key, const Content& content, const Moment& moment, Outlet& out) {
  const ScopedKey scoped{content.subscription.symbol(), key};
  KeyMatch known = state.answered.look(scoped, content);
  if (const auto& open = state.withdrawal; known == KeyMatch::no && open && scoped == ScopedKey{{}, open->key}) {
    const bool same =
        content.what == Investor::Asked::withdrawal && content.amount == open->asked && content.immediate == open->immediate;
    known = same ? KeyMatch::same : KeyMatch::other;
  }
  if (known == KeyMatch::no && moment.rules >= 5 && state.released.find(fingerprint_of(scoped))) known = KeyMatch::other;
  if (known == KeyMatch::other)
    deny(key,
         {"KEY_REUSED",
          worded(moment.rules, legacy::investor_key_reused, "this idempotency key was already used for a different command")},
         out);
  return known != KeyMatch::no;
}

bool is_whole(Money amount, Money unit) { return unit > Money{} && whole_units(amount, unit).residual == Money{}; }

Denial judge_amount(Money amount, Money unit, const Moment& moment) {
  if (amount <= Money{}) return {"AMOUNT_NOT_POSITIVE", "the amount must be above zero"};
  if (amount > Investor::amount_max)
    return {"AMOUNT_TOO_LARGE",
            worded(moment.rules, legacy::amount_too_large, "the amount must not exceed 1,000,000,000,000,000")};
  if (!is_whole(amount, unit))
    return {"AMOUNT_NOT_WHOLE_UNITS", "the amount is not a whole number of the currency's minimum units"};
  return {};
}

Denial judge_terms(const SubscriptionTerms& terms, const Moment& moment) {
  const auto refuse = [](const char* reason) { return Denial{"TERMS_OUT_OF_RANGE", reason}; };
  if (terms.risk_fraction <= Ratio{} || terms.risk_fraction > Ratio::whole(1))
    return refuse(worded(moment.rules, legacy::risk_fraction_range, "risk_fraction must be above 0 and at most 1"));
  if (terms.leverage_max <= Ratio{} || terms.leverage_max > Investor::leverage_max)
    return refuse(worded(moment.rules, legacy::leverage_range, "leverage_max must be above 0 and at most 10000"));
  if (terms.loss_max && *terms.loss_max <= Money{})
    return refuse(worded(moment.rules, legacy::loss_max_range, "loss_max must be above 0"));
  if (terms.notional_max && *terms.notional_max <= Money{})
    return refuse(worded(moment.rules, legacy::notional_max_range, "notional_max must be above 0"));
  return {};
}

Denial judge_entry(const std::optional<EntryTerms>& entry, const Moment& moment) {
  const auto refuse = [](const char* reason) { return Denial{"ENTRY_OUT_OF_RANGE", reason}; };
  if (!entry) return {};
  const auto far = [](std::int64_t ticks) { return std::abs(ticks) > Investor::entry_ticks_max; };
  if (far(entry->ticks) || far(entry->limit_ticks))
    return refuse(worded(moment.rules, legacy::entry_ticks_range,
                         "an entry order's price must be within 1,000,000 ticks of the mark price"));
  if (entry->patience_ms < 0 || entry->patience_ms > Investor::patience_ms_max)
    return refuse(worded(moment.rules, legacy::entry_timeout_range, "an entry order's timeout must be between zero and one day"));
  const bool ends_by_itself = entry->type == OrderType::market || entry->time_in_force != TimeInForce::until_cancelled;
  if (!ends_by_itself && entry->patience_ms == 0)
    return refuse(
        worded(moment.rules, legacy::entry_timeout_missing, "a GTC limit or stop entry order requires a timeout (patience_ms)"));
  return {};
}

// An investor who has nothing at all is most likely a mistyped name, so that case has a text of its own.
Denial investor_cash_short(const State& state, const Moment& moment, LegacyText legacy_text, const char* pattern, Money requested,
                           Money available) {
  if (state.holdings.empty() && state.unallotted == Money{})
    pattern = "the account holds no money for investor '{0}'. Check the name, or deposit first with `tally investor deposit`";
  return {"INSUFFICIENT_CASH", worded(moment.rules, legacy_text, pattern, moment.self, requested, std::max(available, Money{}))};
}

Price mark_of_holding(const State& state, const Investor::Holding& holding) {
  const auto mark = state.marks.find(holding.product);
  return mark == state.marks.end() ? Price{} : mark->second;
}

// Free cash that covers a debt is not the investor's to trade with. It may go into the subscription that has the debt.
Denial judge_debts(const State& state, SubscriptionId target, Money amount) {
  Money debts, repaid;
  for (const auto& [subscription, holding] : state.holdings) {
    const bool valued = state.insolvent || holding.stake.position == Quantity{};  // otherwise the mark may be old
    const Money debt = valued ? -equity(holding.stake, mark_of_holding(state, holding)) - holding.buffer : Money{};
    if (debt <= Money{}) continue;
    debts += debt;
    if (subscription == target) repaid = std::min(amount, debt);
  }
  if (amount == repaid) return {};
  if (state.insolvent)
    return {"SHORTFALL_OPEN", "the investor's equity is negative. Deposit enough to cover the shortfall first"};
  if (amount - repaid <= state.unallotted - debts) return {};
  return {"INSUFFICIENT_CASH", recorded_money_text(debts) +
                                   " of the free cash covers subscriptions with negative equity, and cannot be used for another. "
                                   "Allot less, or deposit more"};
}

// Cash that a withdrawal collects is not allotted away meanwhile.
Denial judge_allotment(const State& state, SubscriptionId target, Money amount, const Moment& moment) {
  if (amount > Money{} && state.withdrawal)
    return {"WITHDRAWAL_IN_PROGRESS",
            worded(moment.rules, legacy::cash_reserved, "the free cash is reserved for a withdrawal. Retry after it is paid")};
  if (amount > state.unallotted)
    return investor_cash_short(state, moment, legacy::unallotted_cash_short,
                               "{1} was requested, but {0} has only {2} in free cash. Deposit more, or move cash out of a "
                               "subscription with `tally subscription release`",
                               amount, state.unallotted);
  return moment.rules >= 6 ? judge_debts(state, target, amount) : Denial{};
}

// A level above the equity would close the subscription at once, which is more likely a typing error.
Denial judge_loss_limit(const std::optional<Money>& level, Money equity) {
  if (!level || (*level > Money{} && *level <= equity)) return {};
  return {"LOSS_LIMIT_OUT_OF_RANGE",
          "the loss limit must be above zero and at most the subscription's equity of " + recorded_money_text(equity) +
              ". It is the equity at which the subscription is closed, not the size of the loss"};
}

Denial judge_by_ceiling(const SubscriptionTerms& terms, const SubscriptionTerms& ceiling) {
  auto breach = ceiling_breach(terms, ceiling);
  return breach ? Denial{breach->rule, std::move(breach->reason)} : Denial{};
}

// For a subscription that the investor adds. Without an operator's consent, it borrows nothing.
SubscriptionTerms ceiling_of_new(const State& state) {
  return {state.risk_ceiling.value_or(Ratio::whole(1)), state.leverage_ceiling.value_or(Ratio::whole(1)), {}, {}, true, true};
}

// The next version of a subscription, with these terms and its other settings unchanged.
SubscriptionUpdated next_version(const IdempotencyKey& key, SubscriptionId subscription, const Investor::Holding& held,
                                 const SubscriptionTerms& terms, const SubscriptionTerms& ceiling, const Moment& moment) {
  const InvestorId self(moment.self);
  SubscriptionUpdated updated{key, subscription, held.version + 1, self, held.source, held.product, terms, moment.now};
  updated.entry = held.entry;
  if (ceiling != terms) updated.ceiling = ceiling;
  updated.loss_limit = held.loss_limit;
  return updated;
}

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
          digest_of_loss_limit(ask.loss_limit)};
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
  if (repeats(state, ask.key, content_of(ask), moment, out)) return;
  if (const Denial denial = judge_amount(ask.amount, ask.minimum_unit, moment)) return deny(ask.key, denial, out);
  if (state.unallotted > amount_max - ask.amount)
    return deny(ask.key,
                {"AMOUNT_TOO_LARGE", worded(moment.rules, legacy::unallotted_cash_too_large,
                                            "the investor's free cash would exceed 1,000,000,000,000,000")},
                out);

  out(InvestorLedgerUpdated{ask.key, ask.investor, {}, LedgerReason::deposit, ask.amount, moment.now});
}

void Investor::decide(const State& state, const WithdrawFunds& ask, const Moment& moment, Out<Events>& out) {
  if (repeats(state, ask.key, content_of(ask), moment, out)) return;
  if (const Denial denial = judge_amount(ask.amount, ask.minimum_unit, moment)) return deny(ask.key, denial, out);
  if (state.withdrawal) return deny(ask.key, {"WITHDRAWAL_IN_PROGRESS", "another withdrawal is under way"}, out);
  const Money payable = withdrawable(state, ask.minimum_unit);
  if (ask.amount > payable && !ask.immediate)
    return deny(ask.key,
                investor_cash_short(state, moment, legacy::withdrawable_cash_short,
                                    state.holdings.empty()
                                        ? "{1} was requested, but {0} can withdraw only {2}"
                                        : "{1} was requested, but {0} can withdraw only {2} from free cash. Move cash out of a "
                                          "subscription with `tally subscription release`, or pass --immediate to take the rest "
                                          "from the subscriptions, which may reduce positions",
                                    ask.amount, payable),
                out);
  std::vector<WithdrawalRow> rows;
  if (ask.amount > payable) rows = plan_withdrawal(state, ask.amount - payable, ask.minimum_unit);
  if (rows.empty() && payable <= Money{}) return deny(ask.key, {"INSUFFICIENT_CASH", "nothing is left to withdraw"}, out);

  if (moment.rules >= 6) return out(PayoutRequested{ask.key, ask.investor, ask.amount, ask.minimum_unit, ask.immediate, true});
  if (rows.empty()) return payout::pay(state, ask.key, ask.amount, std::min(ask.amount, payable), ask.immediate, moment, out);
  out(WithdrawalRequested{ask.key, ask.investor, ask.amount, std::move(rows), ask.minimum_unit, moment.now});
}

void Investor::decide(const State& state, const AddSubscription& ask, const Moment& moment, Out<Events>& out) {
  if (repeats(state, ask.key, content_of(ask), moment, out)) return;
  if (ask.subscription.empty() || ask.source.empty() || ask.product.empty())
    return deny(ask.key,
                {"NAME_MISSING", worded(moment.rules, legacy::subscription_incomplete,
                                        "a subscription requires a name, a signal source and a product")},
                out);
  if (state.holdings.contains(ask.subscription))
    return deny(ask.key,
                {"SUBSCRIPTION_EXISTS",
                 worded(moment.rules, legacy::subscription_exists, "a subscription with this name already exists")},
                out);
  if (ask.name_taken)
    return deny(ask.key, {"SUBSCRIPTION_TAKEN", "a subscription of this name belongs to another investor"}, out);
  if (const Denial denial = judge_terms(ask.terms, moment)) return deny(ask.key, denial, out);
  const SubscriptionTerms ceiling = ask.by_investor ? ceiling_of_new(state) : ask.terms;
  if (const Denial denial = judge_by_ceiling(ask.terms, ceiling)) return deny(ask.key, denial, out);
  if (const Denial denial = judge_entry(ask.entry, moment)) return deny(ask.key, denial, out);
  if (ask.capital != Money{})
    if (const Denial denial = judge_amount(ask.capital, ask.minimum_unit, moment)) return deny(ask.key, denial, out);
  if (const Denial denial = judge_loss_limit(ask.loss_limit, ask.capital)) return deny(ask.key, denial, out);
  if (const Denial denial = judge_allotment(state, ask.subscription, ask.capital, moment)) return deny(ask.key, denial, out);

  SubscriptionUpdated added{ask.key, ask.subscription, 1, ask.investor, ask.source, ask.product, ask.terms, moment.now};
  added.entry = ask.entry;
  if (ceiling != ask.terms) added.ceiling = ceiling;
  if (ask.loss_limit) added.loss_limit = LossLimit{*ask.loss_limit, ask.minimum_unit};
  out(added);
  if (ask.capital > Money{}) out(CapitalAllotted{ask.key, ask.investor, ask.subscription, ask.capital, moment.now});
}

void Investor::decide(const State& state, const ChangeSubscription& ask, const Moment& moment, Out<Events>& out) {
  if (repeats(state, ask.key, content_of(ask), moment, out)) return;
  const auto holding = state.holdings.find(ask.subscription);
  if (holding == state.holdings.end())
    return deny(ask.key, {"UNKNOWN_SUBSCRIPTION", "this investor has no subscription of this name"}, out);
  const Holding& held = holding->second;
  const SubscriptionTerms terms = merged_terms(held.terms, ask);
  const SubscriptionTerms ceiling = ask.by_investor ? held.ceiling : merged_terms(held.ceiling, ask);
  const std::optional<EntryTerms> entry = merged_entry(held.entry, ask);
  if (const Denial denial = judge_terms(terms, moment)) return deny(ask.key, denial, out);
  if (const Denial denial = judge_by_ceiling(terms, ceiling)) return deny(ask.key, denial, out);
  if (const Denial denial = judge_entry(entry, moment)) return deny(ask.key, denial, out);
  if (ask.loss_limit && changes_field(ask, SubscriptionField::loss_limit))
    if (const Denial denial = judge_loss_limit(ask.loss_limit, equity(held.stake, mark_of_holding(state, held)) + held.buffer))
      return deny(ask.key, denial, out);
  if (ask.product && ask.by_investor)
    return deny(ask.key, {"OPERATOR_REQUIRED", "only an operator can change a subscription's product"}, out);
  if (ask.product == held.product)
    return deny(ask.key,
                {"PRODUCT_SAME", worded(moment.rules, legacy::product_unchanged, "the subscription already trades this product")},
                out);
  if (ask.product && moment.rules >= 6 && moment.since < moment.now)
    return deny(ask.key, {"STALE", "the command was delayed, and a position may have been opened since. Send it again"}, out);
  if (ask.product && held.stake.position != Quantity{})
    return deny(
        ask.key,
        {"POSITION_OPEN", worded(moment.rules, legacy::position_still_open,
                                 "the subscription has an open position, which must be closed before its product can change")},
        out);

  SubscriptionUpdated updated = next_version(ask.key, ask.subscription, held, terms, ceiling, moment);
  updated.product = ask.product.value_or(held.product);
  if (moment.rules >= 6 && ask.product) updated.previous_product = held.product;
  updated.entry = entry;
  updated.loss_limit = merged_loss_limit(held.loss_limit, ask);
  updated.change_digest = change_digest(ask);
  out(updated);
}

void Investor::decide(const State& state, const SetInvestorCeiling& ask, const Moment& moment, Out<Events>& out) {
  if (repeats(state, ask.key, content_of(ask), moment, out)) return;
  if (ask.by.empty()) return deny(ask.key, {"OPERATOR_MISSING", "the command names no operator"}, out);
  if (!ask.leverage_max && !ask.risk_fraction)
    return deny(ask.key, {"TERMS_OUT_OF_RANGE", "specify a ceiling for leverage_max, risk_fraction or both"}, out);
  const auto with_ceiling = [&](SubscriptionTerms terms) {
    terms.leverage_max = ask.leverage_max.value_or(terms.leverage_max);
    terms.risk_fraction = ask.risk_fraction.value_or(terms.risk_fraction);
    return terms;
  };
  if (const Denial denial = judge_terms(with_ceiling(ceiling_of_new(state)), moment)) return deny(ask.key, denial, out);
  if (state.holdings.empty() && state.unallotted == Money{})
    return deny(ask.key,
                {"UNKNOWN_INVESTOR", "the account holds no money for investor '" + std::string(ask.investor.text()) +
                                         "'. Check the name, or deposit first with `tally investor deposit`"},
                out);

  out(InvestorCeilingSet{ask.key, ask.by, ask.investor, ask.leverage_max, ask.risk_fraction, moment.now});
  for (const auto& [subscription, held] : state.holdings) {
    const SubscriptionTerms ceiling = with_ceiling(held.ceiling);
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

void Investor::decide(const State& state, const CancelWithdrawal& ask, const Moment& moment, Out<Events>& out) {
  if (repeats(state, ask.key, content_of(ask), moment, out)) return;
  if (!state.withdrawal) return deny(ask.key, {"NO_WITHDRAWAL", "the investor has no open withdrawal"}, out);
  if (!state.withdrawal->clearing)
    return deny(ask.key,
                {"WITHDRAWAL_IN_PROGRESS", "the withdrawal is reducing positions. Only a payout that waits can be cancelled"},
                out);

  out(WithdrawalCancelled{ask.key, ask.investor, state.withdrawal->key, moment.now});
  payout::settle(state, *state.withdrawal, {}, moment, out);
}

void Investor::decide(const State& state, const AllotCapital& ask, const Moment& moment, Out<Events>& out) {
  if (repeats(state, ask.key, content_of(ask), moment, out)) return;
  if (!state.holdings.contains(ask.subscription))
    return deny(ask.key, {"UNKNOWN_SUBSCRIPTION", "this investor has no subscription of this name"}, out);
  if (const Denial denial = judge_amount(ask.amount, ask.minimum_unit, moment)) return deny(ask.key, denial, out);
  if (const Denial denial = judge_allotment(state, ask.subscription, ask.amount, moment)) return deny(ask.key, denial, out);

  out(CapitalAllotted{ask.key, ask.investor, ask.subscription, ask.amount, moment.now});
}

void Investor::watches(const State& state, PriceWatch& out) {
  Money cash = state.unallotted + state.buffer;
  bool is_short = false;
  for (const auto& [subscription, holding] : state.holdings) {
    cash += holding.stake.cash;
    is_short = is_short || holding.stake.position < Quantity{};
  }
  if (cash >= Money{} && !is_short && !state.insolvent) return;
  for (const auto& [subscription, holding] : state.holdings) {
    if (holding.stake.position == Quantity{}) continue;
    auto place = std::ranges::lower_bound(out.held, holding.product, {}, &Watched::product);
    if (place == out.held.end() || place->product != holding.product)
      place = out.held.insert(place, {holding.product, {}, holding.stake.multiplier, mark_of_holding(state, holding)});
    place->quantity += holding.stake.position;
  }
  if (out.held.empty()) return;
  if (state.insolvent) out.worth_most = -cash - Money::from_units(1);
  else out.worth_least = -cash;
}

Money withdrawable(const Investor::State& state, Money minimum_unit, Money virtual_capital) {
  const Money there = state.unallotted + whole_units(state.buffer, minimum_unit).whole;
  return std::min(there, whole_units(std::max(virtual_capital, Money{}), minimum_unit).whole);
}

Money virtual_capital(const Investor::State& state) {
  Money sum = state.unallotted + state.buffer;
  for (const auto& [subscription, holding] : state.holdings) sum += equity(holding.stake, mark_of_holding(state, holding));
  return sum;
}

}  // namespace tally
