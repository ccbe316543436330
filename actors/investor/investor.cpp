#include "actors/investor/investor.hpp"

#include <algorithm>
#include <cstdlib>

#include "actors/investor/legacy_wording.hpp"
#include "actors/investor/plan.hpp"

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

// Cash that a withdrawal collects is not allotted away meanwhile.
Denial judge_allotment(const State& state, Money amount, const Moment& moment) {
  if (amount > Money{} && state.withdrawal)
    return {"WITHDRAWAL_IN_PROGRESS",
            worded(moment.rules, legacy::cash_reserved, "the free cash is reserved for a withdrawal. Retry after it is paid")};
  if (amount > state.unallotted)
    return investor_cash_short(state, moment, legacy::unallotted_cash_short,
                               "{1} was requested, but {0} has only {2} in free cash. Deposit more, or move cash out of a "
                               "subscription with `tally subscription release`",
                               amount, state.unallotted);
  return {};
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
  return {Investor::Asked::subscription, ask.subscription, ask.source, ask.product, ask.capital, false, ask.terms, ask.entry};
}

Content content_of(const ChangeSubscription& ask) {
  return {Investor::Asked::terms, ask.subscription, {}, ask.product.value_or(ProductId{}), {}, false, ask.terms, ask.entry};
}

Content content_of(const AllotCapital& ask) {
  return {Investor::Asked::allotment, ask.subscription, {}, {}, ask.amount, false, {}};
}

// The whole units that leave the buffer, share by share in order of name.
BufferAdjusted from_buffer(const State& state, const IdempotencyKey& key, const Moment& moment, Money amount) {
  BufferAdjusted adjusted{key, InvestorId(moment.self), {}};
  for (const auto& [subscription, holding] : state.holdings) {
    const Money part = std::min(holding.buffer, amount);
    if (part == Money{}) continue;
    adjusted.shares.push_back({subscription, -part});
    amount -= part;
  }
  return adjusted;
}

// `paid` is at most what is withdrawable.
void pay(const State& state, const IdempotencyKey& key, Money asked, Money paid, bool immediate, const Moment& moment,
         Outlet& out) {
  const InvestorId self(moment.self);
  if (paid > Money{} && paid > state.unallotted) out(from_buffer(state, key, moment, paid - state.unallotted));
  if (paid > Money{}) out(InvestorLedgerUpdated{key, self, {}, LedgerReason::withdrawal, -paid, moment.now});
  out(WithdrawalSettled{key, self, asked, paid, immediate, moment.now});
}

// What a withdrawal still lacks of what is theirs, of those who can free more. Without prices: each knows a newer one by now.
std::vector<WithdrawalRow> ask_for_the_rest(const State& state, Money payable) {
  const Investor::Withdrawal& due = *state.withdrawal;
  const Money theirs = whole_units(std::max(virtual_capital(state), Money{}), due.minimum_unit).whole;
  const Money missing = std::min(due.asked, theirs) - payable;
  if (missing <= Money{} || due.requests >= Investor::withdrawal_requests_max) return {};
  std::vector<WithdrawalRow> rows = plan_withdrawal(state, missing, due.minimum_unit);
  for (WithdrawalRow& row : rows) row.mark = {};
  return rows;
}

}  // namespace

std::string Investor::Content::text() const {
  std::string text = std::to_string(static_cast<int>(what)) + (immediate ? " at-once " : " ") + amount.text();
  for (const Symbol name : {subscription.symbol(), source.symbol(), product.symbol()}) text += ' ' + std::string(name.text());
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
  if (ask.amount <= payable) return pay(state, ask.key, ask.amount, ask.amount, ask.immediate, moment, out);
  if (!ask.immediate)
    return deny(ask.key,
                investor_cash_short(state, moment, legacy::withdrawable_cash_short,
                                    state.holdings.empty()
                                        ? "{1} was requested, but {0} can withdraw only {2}"
                                        : "{1} was requested, but {0} can withdraw only {2} from free cash. Move cash out of a "
                                          "subscription with `tally subscription release`, or pass --immediate to take the rest "
                                          "from the subscriptions, which may reduce positions",
                                    ask.amount, payable),
                out);
  std::vector<WithdrawalRow> rows = plan_withdrawal(state, ask.amount - payable, ask.minimum_unit);
  if (rows.empty() && payable <= Money{}) return deny(ask.key, {"INSUFFICIENT_CASH", "nothing is left to withdraw"}, out);
  if (rows.empty()) return pay(state, ask.key, ask.amount, payable, true, moment, out);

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
  if (const Denial denial = judge_terms(ask.terms, moment)) return deny(ask.key, denial, out);
  if (const Denial denial = judge_entry(ask.entry, moment)) return deny(ask.key, denial, out);
  if (ask.capital != Money{})
    if (const Denial denial = judge_amount(ask.capital, ask.minimum_unit, moment)) return deny(ask.key, denial, out);
  if (const Denial denial = judge_allotment(state, ask.capital, moment)) return deny(ask.key, denial, out);

  out(SubscriptionUpdated{ask.key, ask.subscription, 1, ask.investor, ask.source, ask.product, ask.terms, moment.now,
                          ask.entry});
  if (ask.capital > Money{}) out(CapitalAllotted{ask.key, ask.investor, ask.subscription, ask.capital, moment.now});
}

void Investor::decide(const State& state, const ChangeSubscription& ask, const Moment& moment, Out<Events>& out) {
  if (repeats(state, ask.key, content_of(ask), moment, out)) return;
  const auto holding = state.holdings.find(ask.subscription);
  if (holding == state.holdings.end())
    return deny(ask.key, {"UNKNOWN_SUBSCRIPTION", "this investor has no subscription of this name"}, out);
  if (const Denial denial = judge_terms(ask.terms, moment)) return deny(ask.key, denial, out);
  if (const Denial denial = judge_entry(ask.entry, moment)) return deny(ask.key, denial, out);

  const Holding& held = holding->second;
  if (ask.product == held.product)
    return deny(ask.key,
                {"PRODUCT_SAME", worded(moment.rules, legacy::product_unchanged, "the subscription already trades this product")},
                out);
  if (ask.product && held.stake.position != Quantity{})
    return deny(
        ask.key,
        {"POSITION_OPEN", worded(moment.rules, legacy::position_still_open,
                                 "the subscription has an open position, which must be closed before its product can change")},
        out);
  out(SubscriptionUpdated{ask.key, ask.subscription, held.version + 1, ask.investor, held.source,
                          ask.product.value_or(held.product), ask.terms, moment.now, ask.entry});
}

void Investor::decide(const State& state, const AllotCapital& ask, const Moment& moment, Out<Events>& out) {
  if (repeats(state, ask.key, content_of(ask), moment, out)) return;
  if (!state.holdings.contains(ask.subscription))
    return deny(ask.key, {"UNKNOWN_SUBSCRIPTION", "this investor has no subscription of this name"}, out);
  if (const Denial denial = judge_amount(ask.amount, ask.minimum_unit, moment)) return deny(ask.key, denial, out);
  if (const Denial denial = judge_allotment(state, ask.amount, moment)) return deny(ask.key, denial, out);

  out(CapitalAllotted{ask.key, ask.investor, ask.subscription, ask.amount, moment.now});
}

void Investor::decide(const State& state, const CapitalReleased&, const Moment& moment, Out<Events>& out) {
  if (!state.withdrawal || !state.withdrawal->awaited.empty()) return;
  const Withdrawal& due = *state.withdrawal;
  const Money payable = std::max(Money{}, withdrawable(state, due.minimum_unit));
  if (moment.rules >= 5)
    if (auto rows = ask_for_the_rest(state, payable); !rows.empty())
      return out(WithdrawalRequested{due.key, InvestorId(moment.self), due.asked, std::move(rows), due.minimum_unit, {}});
  pay(state, due.key, due.asked, std::min(due.asked, payable), true, moment, out);
}

Money withdrawable(const Investor::State& state, Money minimum_unit, Money virtual_capital) {
  const Money there = state.unallotted + whole_units(state.buffer, minimum_unit).whole;
  return std::min(there, whole_units(std::max(virtual_capital, Money{}), minimum_unit).whole);
}

Money virtual_capital(const Investor::State& state) {
  Money sum = state.unallotted + state.buffer;
  for (const auto& [subscription, holding] : state.holdings) {
    const auto mark = state.marks.find(holding.product);
    sum += equity(holding.stake, mark == state.marks.end() ? Price{} : mark->second);
  }
  return sum;
}

}  // namespace tally
