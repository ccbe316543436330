// The treasury's decisions on reported facts (corporate actions and non-trade payments): whether a report is new, repeats a known
// fact, or adds the broker's amounts to it.
#include <algorithm>
#include <cstdlib>
#include <utility>

#include "actors/rules/denial.hpp"
#include "actors/rules/drift_facts.hpp"
#include "actors/rules/epoch.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/facts/fact_announcements.hpp"
#include "actors/treasury/facts/fact_transfer_fees.hpp"
#include "actors/treasury/facts/lost_fill_fees.hpp"
#include "actors/treasury/facts/restatement.hpp"
#include "actors/treasury/bookings/reversal.hpp"
#include "actors/rules/venue_operator.hpp"
#include "market/boundary/possible.hpp"

namespace tally {
namespace {

constexpr std::size_t nearby_holders_max = 64;
constexpr std::int64_t tax_posting_delay_ns = 5 * ns_per_day;

// A known fact, and what a report adds to it.
struct FactAmendment {
  std::uint64_t number = 0;
  AccountFact report;
};

FactRefusal fact_conflict(std::uint64_t number, const AccountFact& recorded, const std::string& difference) {
  return {Code::FACT_CONFLICT, "the " + fact_title(recorded) + " is already booked as fact " + std::to_string(number) + " with " +
                                   difference + ". Reverse it first with `tally fact reverse " + std::to_string(number) + "`"};
}

// A statement lists the tax of a dividend on a line of its own. If the dividend was booked with a tax rate, that line is the
// broker's amount for the same tax.
std::optional<FactAmendment> match_tax_with_dividend(const TreasuryState& state, const BookFact& command,
                                                     const AccountFact& tax) {
  const std::uint64_t number = taxed_dividend(state, tax);
  if (number == 0 || *tax.broker_amount >= Money{}) return std::nullopt;
  const FactRecord& dividend = state.facts.records.at(number);
  const Time paid_at = dividend.fact.pay_at.value_or(dividend.fact.effective_at);
  if (std::abs(tax.effective_at - paid_at) > tax_posting_delay_ns) return std::nullopt;
  const accounting::AllocationTerms terms = allocation_terms(state, tax);
  Money booked;
  for (const CashRow& row : accounting::allocate_cash(dividend.fact, *dividend.holders, false, true, terms).rows)
    booked += row.tax;
  const bool replaces_estimate = !dividend.fact.broker_tax && (command.from_broker || !tax.reference.empty());
  if (booked == Money{} || (abs(booked - *tax.broker_amount) > terms.unit && !replaces_estimate)) return std::nullopt;
  FactAmendment amendment{number, dividend.fact};
  amendment.report.broker_tax = -*tax.broker_amount;
  return amendment;
}

// Matches a cash-in-lieu payment with the split, share exchange or spin-off that left the fractional share.
std::optional<FactAmendment> match_cash_in_lieu(const TreasuryState& state, const AccountFact& payment) {
  for (auto kept = state.facts.records.rbegin(); kept != state.facts.records.rend(); ++kept) {
    const auto& [number, record] = *kept;
    const AccountFact& split = record.fact;
    if (!has_share_ratio(split.kind) || !record.paid || split.effective_at > payment.effective_at + ns_per_day) continue;
    if (record.status == FactStatus::reversed) continue;
    if (split.product != payment.product && split.into != payment.product) continue;
    FactAmendment amendment{number, split};
    amendment.report.broker_amount = payment.broker_amount;
    if (payment.broker_amount) return amendment;
    const accounting::AllocationTerms terms = allocation_terms(state, split);
    const Money value =
        notional(*payment.price, accounting::allocate_ratio(split, *record.holders, terms).fraction, terms.multiplier);
    amendment.report.broker_amount = accounting::nearest_unit(Money::from_units(value.units() / split.old_shares), terms.unit);
    return amendment;
  }
  return std::nullopt;
}

// Describes how a report contradicts the terms under which the fact was booked. Empty if it does not.
std::string contradiction(const TreasuryState& state, const AccountFact& recorded, AccountFact& report) {
  if (ends_product(recorded)) {
    const bool has_no_details = report.kind == FactKind::expiry && !report.price;
    if (report.price) decide_exercise(state, report);
    const bool paid_in_cash = report.kind == FactKind::exercise && is_settlement(recorded.kind) && recorded.price != Price{};
    if (has_no_details || paid_in_cash)
      report.price.reset();
    else if (report.kind != recorded.kind && !(is_settlement(report.kind) && is_settlement(recorded.kind)))
      return "another outcome";
  }
  if (report.per_unit && recorded.per_unit && report.per_unit != recorded.per_unit) return "another amount per share";
  if (recorded.kind == FactKind::funding && report.rate && recorded.rate && report.rate != recorded.rate) return "another rate";
  if (Int128{recorded.new_shares} * report.old_shares != Int128{report.new_shares} * recorded.old_shares) return "another ratio";
  if (recorded.kind == FactKind::ticker_change && recorded.symbol != report.symbol) return "another symbol";
  // The delivered position cannot be corrected, because receiving subscriptions exist only for shares that were delivered.
  const bool delivered = !recorded.into.empty() && has_share_ratio(recorded.kind);
  if (delivered && report.broker_position && report.broker_position != recorded.broker_position) report.broker_position.reset();
  return {};
}

void add_broker_amounts(AccountFact& recorded, const AccountFact& report) {
  const auto copy_if_reported = [&](auto field) { recorded.*field = report.*field ? report.*field : recorded.*field; };
  if (!recorded.quantity || recorded.kind != FactKind::broker_fee) copy_if_reported(&AccountFact::broker_amount);
  copy_if_reported(&AccountFact::broker_tax);
  copy_if_reported(&AccountFact::broker_fee);
  copy_if_reported(&AccountFact::broker_position);
  if (is_settlement(recorded.kind) || (recorded.kind == FactKind::funding && recorded.rate))
    copy_if_reported(&AccountFact::price);
  if (recorded.kind == FactKind::dividend) copy_if_reported(&AccountFact::rate);
  if (!recorded.per_unit && !(recorded.kind == FactKind::funding && recorded.rate)) copy_if_reported(&AccountFact::per_unit);
}

// Until a scheduled fact takes effect, a later report replaces the earlier one.
std::optional<FactRefusal> amend_scheduled(const TreasuryState& state, FactChange change, AccountFact report,
                                           TreasuryDraft& draft) {
  const AccountFact& recorded = change.before->fact;
  const auto keep_if_omitted = [&](auto field) { report.*field = report.*field ? report.*field : recorded.*field; };
  if (report.kind == recorded.kind) {
    for (const auto field :
         {&AccountFact::per_unit, &AccountFact::broker_amount, &AccountFact::broker_tax, &AccountFact::broker_fee})
      keep_if_omitted(field);
    keep_if_omitted(&AccountFact::pay_at);
    keep_if_omitted(&AccountFact::rate);
    keep_if_omitted(&AccountFact::price);
  }
  if (report == recorded) return std::nullopt;
  change.after.fact = report;
  return report.effective_at > draft.now() ? book_change(state, change, draft) : book_due_fact(state, change, draft);
}

std::optional<FactRefusal> amend_fact(const TreasuryState& state, FactChange change, AccountFact report, TreasuryDraft& draft) {
  const AccountFact& recorded = change.before->fact;
  if (change.before->status == FactStatus::scheduled) return amend_scheduled(state, change, report, draft);
  if (const std::string difference = contradiction(state, recorded, report); !difference.empty()) {
    if (change.denies_mismatch || !is_cash_fact(recorded.kind)) return fact_conflict(change.number, recorded, difference);
    report.rate.reset();  // the broker's amount will not match the booked terms, and becomes a drift
  }
  FactRecord& record = change.after;
  add_broker_amounts(record.fact, report);
  if (!record.paid && report.pay_at) record.fact.pay_at = report.pay_at;
  if (record.fact == recorded) return std::nullopt;
  if (record.fact.reference.empty()) record.fact.reference = report.reference;
  record.status = FactStatus::confirmed;
  const bool has_arrived = report.broker_amount && (!change.denies_mismatch || !record.fact.pay_at);
  const bool is_due = record.fact.pay_at && *record.fact.pay_at <= draft.now() && !is_announced_dividend(record.fact);
  record.paid = record.paid || has_arrived || is_due;
  return book_change(state, change, draft);
}

// The venue may take its snapshot for funding a few seconds off the hour.
void choose_funding_holders(const TreasuryState& state, const BookFact& command, FactRecord& record) {
  if (record.fact.kind != FactKind::funding || !record.fact.broker_amount || !record.fact.price || !record.holders) return;
  const auto matches = [&](const std::vector<FactHolder>& holders) {
    return accounting::allocate_cash(record.fact, holders, false, true, allocation_terms(state, record.fact)).unexplained ==
           Money{};
  };
  if (matches(*record.holders)) return;
  for (std::size_t i = 0; i < std::min(command.nearby_holders.size(), nearby_holders_max); ++i) {
    std::vector<FactHolder> holders = command.nearby_holders[i];
    if (validate_holders(state, record.fact, holders) || !matches(holders)) continue;
    record.holders = std::move(holders);
    return;
  }
}

// A dividend known only from its payment was allocated to the holders on the pay date. A later announcement supplies the ex-date
// and the correct holders.
std::optional<FactRefusal> apply_announced_ex_date(const TreasuryState& state, const BookFact& command, FactRecord& record) {
  AccountFact& recorded = record.fact;
  const AccountFact& report = *command.fact;
  const bool is_announcement =
      report.kind == recorded.kind && report.pay_at && report.effective_at + ns_per_day <= recorded.effective_at;
  if (!is_announcement || !is_cash_fact(recorded.kind) || recorded.pay_at || !record.paid || !command.holders)
    return std::nullopt;
  recorded.pay_at = std::exchange(recorded.effective_at, report.effective_at);
  record.holders = command.holders;
  return validate_holders(state, recorded, *record.holders);
}

// Denies a fact older than the fee history, because those fees can be neither restated nor reversed. The broker's own report is
// booked with an alert instead, because a drift would not restate the fees either, and would lose the holders.
std::optional<FactRefusal> check_fees_can_be_restated(const TreasuryState& state, const BookFact& command,
                                                      const AccountFact& fact) {
  const std::optional<Time> dropped = state.fees.history.dropped;
  if (command.from_broker || !dropped || fact.effective_at >= *dropped || fact.kind == FactKind::ticker_change)
    return std::nullopt;
  const auto pays_fees = [&](InvestorId investor) {
    const auto fees = state.fees.balances.find(investor);
    return fees != state.fees.balances.end() && !fees->second.lines.empty();
  };
  if (command.holders ? std::ranges::none_of(*command.holders, pays_fees, &FactHolder::investor)
                      : fact.investor && !pays_fees(*fact.investor))
    return std::nullopt;
  return FactRefusal{Code::FACT_TOO_OLD,
                     "the " + fact_title(fact) + " would change the fees up to " + local_date_text(state, *dropped) +
                         ", which are too old to be restated or reversed. If its holders were still the same, date it after that "
                         "day. Otherwise assign it to them as a drift (see `tally drift list`)"};
}

std::optional<FactRefusal> book_new_fact(const TreasuryState& state, const BookFact& command, FactChange change,
                                         TreasuryDraft& draft) {
  FactRecord& record = change.after;
  const AccountFact& fact = record.fact;
  if (const auto number = dropped_fact(state.facts, fact))
    return FactRefusal{Code::FACT_TOO_OLD, "the " + fact_title(fact) + " was booked as fact " + std::to_string(*number) +
                                               ", which is too old to be corrected. Assign any difference as a drift"};
  if (newest_of(fact.pay_at.value_or(Time{}), fact.effective_at) > draft.now() && state.facts.open.size() >= facts_open_max)
    return FactRefusal{Code::TOO_MANY_FACTS, std::to_string(facts_open_max) +
                                                 " facts are already scheduled or unpaid. Book this one nearer to its date"};
  if (auto refused = check_fees_can_be_restated(state, command, fact)) return refused;
  record.period = command.period;
  if (fact.effective_at > draft.now()) return book_change(state, change, draft);
  record.holders = command.holders;
  if (record.holders)
    if (auto refused = validate_holders(state, fact, *record.holders)) return refused;
  const auto accrual = state.facts.accruals.find({fact.kind, fact.product, fact.currency});
  if (!state.facts.accrued.began && accrual != state.facts.accruals.end() && !fact.investor &&
      accrual->second.from < fact.effective_at)
    move_accruals_to_record(accrual->second, record);
  choose_funding_holders(state, command, record);
  const bool is_posting = record.accrued && command.period;
  auto refused = book_due_fact(state, std::move(change), draft);
  if (!refused && is_posting) restate_accruals(state.facts.count + 1, *command.period, draft);
  return refused;
}

std::optional<FactRefusal> book_report(const TreasuryState& state, const BookFact& command, std::uint64_t digest,
                                       TreasuryDraft& draft) {
  AccountFact fact = *command.fact;
  const bool announces = command.from_broker && is_announced_dividend(fact);
  const bool cancels = announces && fact.per_unit == Money{};
  if (auto refused = cancels ? std::nullopt : validate_fact(state, fact)) return refused;
  if (command.from_broker && is_transfer_fee(fact)) {
    const TransferFeeOwner owner = reported_fee_owner(state, fact);
    if (owner.has_paid) return std::nullopt;
    fact.investor = owner.investor;
  }
  if (command.from_broker && fact.kind == FactKind::account_charge && fact.symbol == selftest_cause)
    fact.investor = first_investor_with(state, state.minimum_unit);
  if (belongs_to_fill(fact) && command.period) tie_to_lost_fill(fact, command.period->to);
  FactChange change{0, std::nullopt, {command.key, fact}, command.key, command.by, digest, !command.from_broker};
  if (command.from_broker)
    change.number = announces ? dividend_of_announcement(state, fact) : announcement_of_posting(state, fact);
  if (change.number != 0) {
    change.before = change.after = state.facts.records.at(change.number);
    return revise_announcement(state, std::move(change), fact, draft);
  }
  if (announces) return cancels ? std::nullopt : book_new_fact(state, command, std::move(change), draft);

  std::optional<FactAmendment> amendment;
  if (const std::uint64_t number = same_fact(state.facts, fact); number != 0 && !state.facts.accrued.spans.contains(number))
    amendment = {number, fact};
  else if (fact.kind == FactKind::withholding_tax)
    amendment = match_tax_with_dividend(state, command, fact);
  else if (fact.kind == FactKind::cash_in_lieu)
    amendment = match_cash_in_lieu(state, fact);
  if (!amendment && fact.kind == FactKind::cash_in_lieu)
    return FactRefusal{Code::UNKNOWN_FACT, "the " + fact_title(fact) + " belongs to no booked split. Book the split first"};

  if (!amendment) return book_new_fact(state, command, std::move(change), draft);
  change.number = amendment->number;
  change.before = change.after = state.facts.records.at(amendment->number);
  if (fact.kind == FactKind::funding && fact.broker_amount && change.after.paid && !command.nearby_holders.empty()) {
    add_broker_amounts(change.after.fact, fact);
    choose_funding_holders(state, command, change.after);
  }
  if (auto refused = apply_announced_ex_date(state, command, change.after)) return refused;
  const bool is_posting = change.after.accrued && command.period;
  auto refused = amend_fact(state, std::move(change), amendment->report, draft);
  if (!refused && is_posting) restate_accruals(amendment->number, *command.period, draft);
  return refused;
}

// The broker has already moved the money, so an unbookable report raises an alert and becomes a drift instead of a denial.
void reject_broker_report(const TreasuryState& state, const BookFact& command, const FactRefusal& refusal, TreasuryDraft& draft) {
  const AccountFact& fact = *command.fact;
  const auto bounded = [](const std::optional<Money>& amount) {
    return std::clamp(amount.value_or(Money{}), -boundary::amount_max, boundary::amount_max);
  };
  const bool is_booked = refusal.rule == Code::FACT_TOO_OLD || refusal.rule == Code::FACT_CONFLICT;
  const Money amount = is_booked ? Money{} : bounded(fact.broker_amount) - bounded(fact.broker_tax) - bounded(fact.broker_fee);
  if (amount != Money{})
    draft(FactMismatched{command.key,
                         fact.product,
                         {},
                         amount,
                         fact.currency == state.currency ? "" : fact.currency,
                         fact_title(fact),
                         std::clamp(fact.effective_at, Time{}, draft.now())});
  draft.alert(Code::FACT_NOT_BOOKED, Severity::critical, fact.product.text(),
              "A report from the broker was not booked: " + refusal.reason +
                  (amount == Money{} ? "." : ". Its amount is a drift (see `tally drift list`)."));
}

}  // namespace

void Treasury::decide(const State& state, const BookFact& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  const std::uint64_t digest = command_digest(command);
  const IdempotencyStatus key_status = standing_of(state, command);
  const OperatorId by = command.from_broker ? venue_as_operator : command.by;
  if (!passes_command_checks(TreasuryCommand::fact, key_status, command.key, by, draft, "for another fact")) return;
  if (hold_large_charge(state, command, draft)) return;

  std::optional<FactRefusal> refused;
  try {
    refused = book_report(state, command, digest, draft);
  } catch (const DecimalError&) {  // from matching the report, before any event
    refused = FactRefusal{Code::FACT_INVALID, "the " + fact_title(*command.fact) + " gives amounts that are out of range"};
  }
  if (!refused) return draft.review();
  if (command.from_broker) return reject_broker_report(state, command, *refused, draft);
  out(CommandDenied{command.key, refused->rule, refused->reason});
}

void Treasury::decide(const State& state, const SelftestSettled& settled, const Moment& moment, Out<Events>& out) {
  if (settled.amount == Money{}) return;
  const IdempotencyKey key("self-test:" + std::to_string(state.facts.count + 1));
  const AccountFact charge{.kind = FactKind::account_charge,
                           .effective_at = moment.now,
                           .currency = settled.currency,
                           .symbol = selftest_cause,
                           .broker_amount = settled.amount,
                           .reference = std::string(key.text())};
  decide(state, BookFact{key, venue_as_operator, charge, {}, true}, moment, out);
}

}  // namespace tally
