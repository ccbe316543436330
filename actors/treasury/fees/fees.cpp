// The treasury's decisions on fees: their terms, and when they are assessed and charged. The amounts are in fee_assessment.cpp.
#include <algorithm>

#include "actors/rules/denial.hpp"
#include "actors/rules/epoch.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/fees/delayed_fees.hpp"
#include "actors/rules/wording.hpp"

namespace tally {
namespace {

// 20 % a year. A higher rate is probably a percentage that was typed instead of a fraction.
constexpr Ratio management_rate_max = Ratio::from_units(200'000'000);

FactRefusal invalid_terms(std::string reason) { return {Code::FEE_TERMS_INVALID, std::move(reason)}; }

FactRefusal unknown_fee_payer(InvestorId investor) {
  return {Code::UNKNOWN_INVESTOR, "the account has no investor '" + std::string(investor.text()) + "'. Book their deposit first"};
}

// Returns a refusal if the payer's equity cannot be valued reliably now. An empty `payer` checks all investors.
std::optional<FactRefusal> check_payer_valuation(const TreasuryState& state, InvestorId payer, Time now) {
  if (!payer.empty()) return check_valuation(state, state.account_index.at(payer), now);
  for (const auto& [investor, index] : state.account_index)
    if (auto problem = check_valuation(state, index, now)) return problem;
  return std::nullopt;
}

std::optional<FactRefusal> check_terms(const TreasuryState& state, const FeeTerms& terms) {
  if (!is_fee(terms.kind)) return invalid_terms("the kind must be management_fee, performance_fee or provider_share");
  const bool is_management = terms.kind == FactKind::management_fee;
  if (terms.rate < Ratio{} || terms.rate >= Ratio::whole(1) || (is_management && terms.rate > management_rate_max))
    return invalid_terms("the rate " + terms.rate.text() + " is out of range. Give a fraction, such as " +
                         (is_management ? "0.02 for 2 % a year, up to 0.2" : "0.2 for 20 %, below 1"));
  if (terms.hurdle && terms.kind != FactKind::performance_fee) return invalid_terms("only a performance fee can have a hurdle");
  if (terms.hurdle && (*terms.hurdle < Ratio{} || *terms.hurdle >= Ratio::whole(1)))
    return invalid_terms("the hurdle " + terms.hurdle->text() +
                         " is out of range. Give a fraction, such as 0.05 for 5 % a year, below 1");
  if (terms.recipient.empty()) return invalid_terms("the fee needs a recipient");
  if (terms.recipient == terms.investor) return invalid_terms("an investor cannot pay a fee to themselves");
  if (terms.source.empty() == (terms.kind == FactKind::provider_share))
    return invalid_terms("a provider's share needs a signal source, and no other fee can have one");
  const std::int64_t months = terms.period_months;
  if (months != 0 && months != 1 && months != 3 && months != 6 && months != 12)
    return invalid_terms("the period must be 1, 3, 6 or 12 months, or 0 for fees that are charged by command");
  if (!terms.investor.empty() && !state.account_index.contains(terms.investor)) return unknown_fee_payer(terms.investor);
  return std::nullopt;
}

// The terms that will replace a balance's current terms, or null if they are unchanged.
const FeeTerms* replacement_for(const TreasuryState& state, const SetFeeTerms& command, const FeeBalance& balance) {
  const FeeScope scope{balance.investor, balance.kind, balance.source};
  const FeeTerms* next = nullptr;
  for (const FeeTerms& terms : command.terms) {
    if (terms.kind != scope.kind || terms.source != scope.source) continue;
    if (terms.investor == scope.investor || (terms.investor.empty() && !next && !state.fees.terms.contains(scope))) next = &terms;
  }
  const FeeTerms* current = fee_terms_of(state.fees, scope);
  const bool same = next && current && next->rate == current->rate && next->recipient == current->recipient &&
                    next->period_months == current->period_months && next->hurdle_rate() == current->hurdle_rate();
  return same ? nullptr : next;
}

bool raises_a_fee(const TreasuryState& state, const SetFeeTerms& command) {
  return std::ranges::any_of(command.terms, [&](const FeeTerms& terms) {
    const FeeTerms* current = fee_terms_of(state.fees, {terms.investor, terms.kind, terms.source});
    if (current && terms.rate > Ratio{} && terms.hurdle_rate() < current->hurdle_rate()) return true;
    return current ? terms.rate > current->rate || terms.recipient != current->recipient : terms.rate > Ratio{};
  });
}

// Adds the investors to whom the terms apply. Terms without an investor apply to everybody.
void add_fee_payers(const TreasuryState& state, const std::vector<FeeTerms>& terms, FeeAssessment& assessment) {
  std::set<InvestorId> payers;
  for (const FeeTerms& fee : terms) payers.insert(fee.investor);
  if (!payers.contains({})) return void(std::ranges::for_each(payers, [&](InvestorId investor) { assessment.add(investor); }));
  for (const auto& [investor, index] : state.account_index) assessment.add(investor);
}

// The recipient cannot change while a fee is due. The fee is owed to whoever earned it, and a balance stores only one recipient.
std::optional<FactRefusal> check_recipients(const TreasuryState& state, const SetFeeTerms& command,
                                            const FeeAssessment& under_old_terms) {
  std::map<FeeScope, FeeBalance> balances;
  for (const auto& [investor, fees] : state.fees.balances)
    for (const FeeLine& line : fees.lines)
      if (line.balance.due > Money{}) balances[{investor, line.balance.kind, line.balance.source}] = line.balance;
  for (const FeeBalance& balance : under_old_terms.balances())
    balances[{balance.investor, balance.kind, balance.source}] = balance;
  for (const auto& [scope, balance] : balances) {
    const FeeTerms* next = replacement_for(state, command, balance);
    if (balance.due == Money{} || !next || next->recipient == balance.recipient) continue;
    return FactRefusal{Code::FEES_OUTSTANDING, std::string(scope.investor.text()) + " owes " + recorded_money_text(balance.due) +
                                                   " to " + std::string(balance.recipient.text()) +
                                                   " and has no free cash. The recipient can change once that is paid"};
  }
  return std::nullopt;
}

void set_fee_terms(const TreasuryState& state, const SetFeeTerms& command, bool approved, TreasuryDraft& draft) {
  const IdempotencyStatus key_status = standing_in(state.fees.keys, command.key, fee_terms_digest(command.terms));
  if (!passes_command_checks(TreasuryCommand::setting, key_status, command.key, command.by, draft, "for another fee command"))
    return;
  if (const auto refused = check_fee_command(state, command, draft.now()))
    return draft(CommandDenied{command.key, refused->rule, refused->reason});
  accrue_waiting_days(draft.now(), draft);
  FeeAssessment under_old_terms(draft.state(), {FeeOccasion::terms, draft.now(), true, [&](const FeeBalance& balance) {
                                                  return replacement_for(state, command, balance) != nullptr;
                                                }});
  add_fee_payers(state, command.terms, under_old_terms);
  if (const auto refused = check_recipients(draft.state(), command, under_old_terms))
    return draft(CommandDenied{command.key, refused->rule, refused->reason});
  if (state.second_approval && !approved && raises_a_fee(state, command))
    return draft(ApprovalRequested{command.key, command.by, {.fees = command}, draft.now()});

  under_old_terms.emit(draft);
  begin_fee_terms({command.key, command.by, command.terms, draft.now()}, draft);
}

// Updates the signal provider's profit share after capital moves into or out of a subscription. Subscriptions in a group share a
// capital pool and move capital on every trade, so only the group's first move is assessed.
void assess_capital_move(const TreasuryState& state, InvestorId investor, SubscriptionId subscription, TreasuryDraft& draft) {
  if (state.fees.terms.empty() || !state.subscription_index.contains(subscription)) return;
  const SubscriptionBook& book = state.book_of(subscription);
  if (!fee_terms_of(state.fees, {investor, FactKind::provider_share, book.source})) return;
  const auto fees = state.fees.balances.find(investor);
  const auto follows_source = [&](const FeeLine& line) { return line.balance.source == book.source; };
  if (book.in_group && fees != state.fees.balances.end() && std::ranges::any_of(fees->second.lines, follows_source)) return;
  assess_fees_after_flow(investor, false, draft);
}

// Whether a leaver has had their first payout. A later one may be starting while the days without a node are assessed.
bool has_left(const TreasuryState& state, InvestorId leaver) {
  if (const auto payout = state.payouts.find(leaver); payout != state.payouts.end())
    return is_supplementary_payout(payout->second.request.key);
  return state.supplements.awaited.contains(leaver) || state.accounts[state.account_index.at(leaver)].positions.empty();
}

// The investors whose fees cannot be charged at a day's end, each with the reason.
std::map<InvestorId, FactRefusal> unreliable_valuations(const TreasuryState& valued_state, Time day_end, bool ends_month,
                                                        bool lacks_marks) {
  std::map<InvestorId, FactRefusal> problems;
  for (const auto& [investor, index] : valued_state.account_index) {
    if (!ends_month && !valued_state.fees.delayed.contains(investor)) continue;
    if (lacks_marks && !(valued_state.accounts[index].positions.empty() && valued_state.accounts[index].foreign.empty()))
      problems[investor] = {Code::MARK_STALE, "the day's closing marks are missing"};
    else if (auto problem = check_valuation(valued_state, index, day_end))
      problems[investor] = *std::move(problem);
  }
  return problems;
}

}  // namespace

std::optional<FactRefusal> check_fee_command(const TreasuryState& state, const SetFeeTerms& command, Time now) {
  if (command.terms.empty() || command.terms.size() > fee_terms_per_command_max)
    return invalid_terms("a command sets between 1 and " + std::to_string(fee_terms_per_command_max) + " fees");
  if (state.fees.terms.size() + command.terms.size() > fee_terms_max)
    return invalid_terms("the account has reached its limit of " + std::to_string(fee_terms_max) + " fee terms");
  std::set<FeeScope> scopes;
  for (const FeeTerms& terms : command.terms) {
    if (auto refused = check_terms(state, terms)) return refused;
    if (!scopes.insert({terms.investor, terms.kind, terms.source}).second) return invalid_terms("the command sets one fee twice");
  }
  for (const FeeTerms& terms : command.terms)
    if (terms.kind != FactKind::management_fee)
      if (auto problem = check_payer_valuation(state, terms.investor, now); problem && problem->rule != Code::RESTORE_INCOMPLETE)
        return problem;  // a profile sets its terms at the start, and the lost fills restate the fees
  return std::nullopt;
}

void begin_fee_terms(const FeeTermsSet& set, TreasuryDraft& draft) {
  draft(set);
  start_daily_accruals(draft.base(), draft);
  const TreasuryState& with_terms = draft.state();
  FeeAssessment under_new_terms(with_terms, {FeeOccasion::terms, draft.now()});
  add_fee_payers(with_terms, set.terms, under_new_terms);
  under_new_terms.emit(draft);
}

// Accrues the investor's fees at unvalidated prices. Listing the investor in `doubted` prevents deferred fees from being charged.
void assess_fees_now(InvestorId investor, TreasuryDraft& draft) {
  FeeAssessment assessment(draft.state(), {.effective_at = draft.now(), .doubted = {investor}});
  assessment.add(investor);
  assessment.emit(draft);
}

// Accrues all fees at the end of a day, and charges those whose billing period has ended. A charge is deferred if the valuation
// is unreliable. `close` holds the day's closing prices, and may be null.
void assess_fees_at_day_end(const TreasuryState& state, Time day_end, TreasuryDraft& draft, const ClosingMarksRecorded* close) {
  // On a bar-driven clock, the terms may have been set before the first bar, while the clock read zero.
  const bool is_first_day = state.fees.charged_until.ns < ns_per_day && day_end > Time{};
  const std::int64_t month = month_number(state, day_end);
  const std::int64_t charged_month = month_number(state, is_first_day ? day_end + -1 : state.fees.charged_until);
  const bool ends_month = month > charged_month, lacks_marks = !close && state.waiting.ends.contains(day_end);
  std::optional<TreasuryState> at_close;
  if (close || (lacks_marks && ends_month && !state.waiting.overflowed()))
    at_close = books_at_close(state, close ? *close : ClosingMarksRecorded{day_end, {}});
  const TreasuryState& valued_state = at_close ? *at_close : state;
  const auto period_ends = [&](const FeeBalance& balance) {
    const FeeTerms* terms = fee_terms_of(state.fees, {balance.investor, balance.kind, balance.source});
    const std::int64_t months = terms ? terms->period_months : 0;
    return months > 0 && month / months > charged_month / months;
  };
  FeeRequest request{FeeOccasion::day_end, day_end, true, period_ends, at_close ? &*at_close : nullptr};
  const auto problems = unreliable_valuations(valued_state, day_end, ends_month, lacks_marks);
  for (const auto& [investor, reason] : problems) request.doubted.insert(investor);
  for (const auto& [investor, has_ended] : state.leavers)
    if (has_left(state, investor)) request.closed.insert(investor);
  FeeAssessment assessment(state, std::move(request));
  for (const auto& [investor, index] : state.account_index) assessment.add(investor);
  FeesAssessed assessed;
  assessed.deferred = !problems.empty() && (!ends_month || assessment.delays());
  assessment.emit(draft, assessed, ends_month || is_first_day);
  if (assessed.deferred)
    draft.alert(Code::FEES_DEFERRED, Severity::warning, "fees",
                "Fees are not charged yet, because " + problems.begin()->second.reason + ".");
}

// Updates an investor's fees after a deposit, a withdrawal or a move of capital.
void assess_fees_after_flow(InvestorId investor, bool collects, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  if (state.fees.terms.empty() && !state.fees.balances.contains(investor)) return;
  FeeAssessment assessment(state, {FeeOccasion::flow, draft.now(), collects});
  assessment.add(investor);
  assessment.emit(draft);
}

void Treasury::decide(const State& state, const SetFeeTerms& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  set_fee_terms(state, command, false, draft);
}

void Treasury::decide(const State& state, const CommandApproved& approved, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  if (approved.command.fees) set_fee_terms(state, *approved.command.fees, true, draft);
}

void Treasury::decide(const State& state, const ChargeFees& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  const IdempotencyStatus key_status = standing_in(state.fees.keys, command.key, fee_charge_digest(command.investor));
  if (!passes_command_checks(TreasuryCommand::other, key_status, command.key, command.by, draft, "for another fee command"))
    return;
  if (state.fees.terms.empty())
    return deny(command.key, Code::NO_FEE_TERMS, "the account has no fees. Set them with `tally fee set`", out);
  const bool is_unknown = !command.investor.empty() && !state.account_index.contains(command.investor);
  if (const auto refused =
          is_unknown ? unknown_fee_payer(command.investor) : check_payer_valuation(state, command.investor, moment.now))
    return out(CommandDenied{command.key, refused->rule, refused->reason});

  accrue_waiting_days(moment.now, draft);
  FeeAssessment assessment(draft.state(), {FeeOccasion::command, moment.now, true, [](const FeeBalance&) { return true; }});
  for (const auto& [investor, index] : state.account_index)
    if (command.investor.empty() || command.investor == investor) assessment.add(investor);
  FeesAssessed assessed;
  assessed.key = command.key;
  assessed.named = command.investor;
  assessment.emit(draft, assessed, true);
}

void Treasury::decide(const State& state, const CapitalAllotted& allotted, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  assess_capital_move(state, allotted.investor, allotted.subscription, draft);
}

void Treasury::decide(const State& state, const CapitalReleased& released, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  if (released.amount > Money{}) assess_capital_move(state, released.investor, released.subscription, draft);
}

}  // namespace tally
