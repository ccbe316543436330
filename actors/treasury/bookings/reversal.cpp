// Reverses a booking, such as a deposit, a fee or a fact (a corporate action or non-trade payment), and corrects the interest and
// fees that accrued on it since.
#include "actors/treasury/bookings/reversal.hpp"

#include <algorithm>
#include <ranges>

#include "actors/rules/denial.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/facts/position_reversal.hpp"
#include "actors/treasury/interest/postings.hpp"
#include "actors/treasury/facts/restatement.hpp"
#include "actors/rules/wording.hpp"

namespace tally {
namespace {

// "ann", or "3 investors"
std::string investors_text(const std::set<InvestorId>& investors) {
  return investors.size() == 1 ? std::string(investors.begin()->text()) : std::to_string(investors.size()) + " investors";
}

// Corrects interest accrued under rules version 7 or earlier. The correction is added to the latest accruals, in whole currency
// units.
void correct_interest(InvestorId investor, Money accrued, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  const Money amount = accounting::nearest_unit(accrued, state.minimum_unit);
  if (amount == Money{}) return;
  const std::vector<FactHolder> correction{{investor, {}, {}, -amount}};
  const auto& days = state.facts.accrued.days;
  if (days.empty()) return add_open_accruals(state, {}, draft.now(), correction, draft);
  draft(AccrualsRecorded{draft.now(), {{.end = days.rbegin()->first, .carried = correction}}});
  rebook_accruals(days.rbegin()->first + -1, draft);
}

// The interest on a reversed deposit was counted as a gain, so the fees are restated without it. It is spread evenly over its
// days.
void redate_interest(InvestorId investor, const Booking& booking, TreasuryDraft& draft) {
  if (booking.interest == Money{}) return;
  std::vector<Time> day_ends;
  for (const auto& [number, basis] : draft.state().fees.history.kept)
    if (basis.occasion == FeeOccasion::day_end && basis.effective_at > booking.at) day_ends.push_back(basis.effective_at);
  const auto days_until = [&](Time end) { return (end - booking.at + ns_per_day - 1) / ns_per_day; };
  const Money total = accounting::nearest_unit(booking.interest, draft.state().minimum_unit);
  Money taken;
  for (const Time end : day_ends) {
    const Money accrued = Money::from_units(total.units() * days_until(end) / days_until(day_ends.back()));
    draft.redated.push_back({end + -1, investor, {}, {}, {}, {}, {}, taken - accrued, ChangeCause::cash_fact});
    taken = accrued;
  }
}

std::uint64_t fact_reversal_digest(std::uint64_t number) { return fingerprint_of("reverse " + std::to_string(number)) | 1U; }

std::optional<FactRefusal> reverse_fact(const ReverseBooking& command, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  const FactRecord record = state.facts.records.at(command.number);
  FactChange change{command.number, record, record, command.key, command.by, fact_reversal_digest(command.number)};
  change.after.status = FactStatus::reversed;
  return book_change(state, change, draft);
}

// Returns false if the command is a retry or was denied.
bool accepts_reversal(const TreasuryState& state, const ReverseBooking& command, TreasuryDraft& draft) {
  const Booking* booking = find_booking(state.bookings, {command.kind, command.number});
  const BookingId id = booking ? booking->id : BookingId{command.kind, command.number};
  IdempotencyStatus standing = standing_in(state.bookings.keys, command.key, reversal_digest(id));
  const bool of_fact = standing == IdempotencyStatus::fresh && command.kind == BookingKind::fact;
  if (of_fact) standing = standing_in(state.facts.keys, command.key, fact_reversal_digest(command.number));
  const char* earlier_use = of_fact ? "for another fact" : "for another booking";
  if (!passes_command_checks(TreasuryCommand::other, standing, command.key, command.by, draft, earlier_use)) return false;
  if (command.reason.empty()) deny(command.key, Code::REASON_MISSING, "a reversal needs a reason", draft);
  return !command.reason.empty();
}

}  // namespace

BookingReversed reversal_of(const TreasuryState& state, const ReverseBooking& command, const Booking& booking, Time now) {
  BookingReversed reversed{command.key,    command.by, booking.id, booking_title(state, booking.id),
                           command.reason, booking.at, now};
  reversed.transfer = booking.transfer;
  reversed.value_at = booking.value_at;
  reversed.drift = booking.drift;
  if (!is_flow(booking.id.kind)) return reversed;
  reversed.investor = booking.rows.begin()->second.investor;
  reversed.amount = -booking.rows.begin()->second.amount;
  return reversed;
}

std::set<InvestorId> investors_in(const Booking& booking) {
  std::set<InvestorId> investors;
  for (const auto& [place, row] : booking.rows) investors.insert(row.investor);
  for (const auto& [scope, fee] : booking.fees) investors.insert(scope.investor);
  return investors;
}

std::string value_date_text(const TreasuryState& state, std::optional<Time> value_at) {
  return value_at ? ", value date " + local_date_text(state, *value_at) : "";
}

std::string booking_title(const TreasuryState& state, BookingId id) {
  if (id.kind == BookingKind::fact) {
    const auto record = state.facts.records.find(id.number);
    return record == state.facts.records.end() ? "an old fact" : fact_title(record->second.fact);
  }
  const Booking& booking = *find_booking(state.bookings, id);
  const std::string investors = investors_text(investors_in(booking));
  Money amount;
  Quantity quantity;
  for (const auto& [place, row] : booking.rows) {
    amount += row.amount;
    quantity += row.quantity;
  }
  if (is_flow(id.kind))
    return recorded_money_text(abs(booking.rows.begin()->second.amount)) + " by " + investors +
           value_date_text(state, booking.value_at);
  if (booking.drift && booking.drift->kind == DriftKind::position)
    return quantity.text() + ' ' + std::string(booking.drift->product.text()) + " at " + booking.drift->price.text() + " to " +
           investors;
  if (booking.drift)
    return recorded_money_text(amount) + (booking.currency.empty() ? "" : ' ' + booking.currency) + " to " + investors;
  for (const auto& [scope, fee] : booking.fees) amount += fee.charged;
  return recorded_money_text(amount) + " from " + investors;
}

Money accrued_interest(const TreasuryState& state, InvestorId investor) {
  const auto accrual = state.facts.accruals.find({FactKind::interest, {}, {}});
  if (accrual == state.facts.accruals.end()) return {};
  const auto amount = accrual->second.amounts.find({investor, {}});
  return amount == accrual->second.amounts.end() ? Money{} : amount->second;
}

void correct_after_reversal(const InvestorLedgerUpdated& reversal, TreasuryDraft& draft) {
  const auto& kept = draft.state().bookings.kept;
  const auto found = std::ranges::find_if(kept, [&](const auto& entry) { return entry.second.reversed_by == reversal.key; });
  if (found == kept.end()) {
    restate_dependents(draft);
    return assess_fees_after_flow(reversal.investor, false, draft);
  }
  const Booking booking = found->second;
  redate_interest(reversal.investor, booking, draft);
  restate_dependents(draft, &booking);
  // If an opening balance is reversed, all of the investor's accrued interest came from it.
  const bool is_opening = booking.id.kind == BookingKind::opening && !draft.base().facts.accrued.began;
  correct_interest(reversal.investor, is_opening ? accrued_interest(draft.state(), reversal.investor) : booking.interest, draft);
  draft.may_cause_shortfall = true;
  draft.review();
}

// A drift's shares are reversed one event at a time. Payouts are reviewed after the fees of the last share have been restated.
void correct_after_reversal(const DriftResolved& reversal, TreasuryDraft& draft) {
  const Booking* booking = find_booking(draft.base().bookings, {BookingKind::drift, reversal.reverses});
  restate_dependents(draft, booking);
  if (!booking || booking->drift->first_share + booking->drift->shares.size() != reversal.reverses + 1) return;
  draft.may_cause_shortfall = true;
  draft.review();
}

std::optional<FactRefusal> reverse_booking(const ReverseBooking& command, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  const BookingId id{command.kind, command.number};
  if (auto refused = check_booking_reversal(state, id)) return refused;
  const Booking* kept = find_booking(state.bookings, id);
  const Booking booking = kept ? *kept : Booking{id};
  BookingReversed reversed = reversal_of(state, command, booking, draft.now());
  if (id.kind == BookingKind::fact)
    if (auto refused = reverse_fact(command, draft)) return refused;
  draft(std::move(reversed));  // emitted first, because statements use it to date the following rows
  if (!booking.marks.empty()) emit_position_reversal(state, id.number, draft);
  if (id.kind == BookingKind::opening) emit_opening_reversal(state, booking, draft);
  if (is_flow(id.kind) || booking.drift) return std::nullopt;
  restate_dependents(draft, kept ? &booking : nullptr);
  draft.review();
  return std::nullopt;
}

void Treasury::decide(const State& state, const ReverseBooking& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  if (!accepts_reversal(state, command, draft)) return;
  const Booking* booking = find_booking(state.bookings, {command.kind, command.number});
  const BookingId id = booking ? booking->id : BookingId{command.kind, command.number};
  const bool needs_approval = state.bookings.approval_above.has_value();
  if (const auto refused = needs_approval ? check_booking_reversal(state, id) : reverse_booking(command, draft))
    return out(CommandDenied{command.key, refused->rule, refused->reason});
  if (!needs_approval) return;
  const std::string title =
      "the reversal of " + booking_name(id) + " (" + booking_title(state, id) + "; reason: " + command.reason + ')';
  hold_booking(state, {command.key, command.by, title, {}, moment.now, id, command.reason}, draft);
}

// For backward compatibility, this command reverses a cash fact regardless of later bookings.
void Treasury::decide(const State& state, const ReverseFact& command, const Moment& moment, Out<Events>& out) {
  const ReverseBooking reversal{command.key, command.by, BookingKind::fact, command.fact, command.reason};
  std::optional<FactRefusal> refused = check_fact_record(state, command.fact);
  const bool moved_positions = !refused && has_moved_positions(state.facts.records.at(command.fact));
  const BookingId id{BookingKind::fact, command.fact};
  if (moved_positions || state.bookings.approval_above || !check_booking_reversal(state, id))
    return decide(state, reversal, moment, out);

  TreasuryDraft draft(state, moment, out);
  if (!accepts_reversal(state, reversal, draft)) return;
  if (!refused) refused = reverse_fact(reversal, draft);
  if (refused) return out(CommandDenied{command.key, refused->rule, refused->reason});
  draft.review();
}

}  // namespace tally
