// Amendments of the books (AmendBooks): backdating a deposit or withdrawal, moving one to another investor or date, and
// correcting opening balances and fee terms. Each plan_ function validates a command and prepares its booking.
#include "actors/treasury/bookings/amendments.hpp"

#include <algorithm>

#include "actors/rules/payments/recent_deposits.hpp"
#include "actors/treasury/interest/accrued_days.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/payouts/cash_doubt.hpp"
#include "actors/treasury/payouts/cash_proof.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/fees/fee_restatement.hpp"
#include "actors/treasury/legacy/legacy_cash_holds.hpp"
#include "actors/treasury/bookings/reversal.hpp"
#include "actors/treasury/payouts/solvency.hpp"
#include "actors/rules/wording.hpp"
#include "market/boundary/possible.hpp"
#include "market/calendar/zone.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr std::int64_t value_day_max = 100'000;  // days since 1970; keeps the date within the range of Time

std::optional<FactRefusal> check_value_date(const TreasuryState& state, const BooksAmended& event) {
  if (!event.value_at) return invalid_amendment("the value date is missing or invalid. Give a date such as 2026-03-01");
  if (*event.value_at > event.at)
    return invalid_amendment("the value date is in the future. The account's date is " + local_date_text(state, event.at));
  Time earliest = start_of_day(state, event.at + -booking_age_max_ns);
  if (const auto dropped = state.fees.history.dropped) earliest = std::max(earliest, end_of_day(state, *dropped));
  if (event.kind != BookingKind::fee) earliest = std::max(earliest, accruals_fixed_until(state, event.at).value_or(earliest));
  if (*event.value_at >= earliest) return std::nullopt;
  return FactRefusal{Code::BOOKING_TOO_OLD, "interest and fees from before " + local_date_text(state, earliest) +
                                                " cannot be computed again. Give that date or a later one"};
}

// Applies the payout checks, except that missing cash does not block: the withdrawal may explain it. Income that remains
// unconfirmed is held back.
std::optional<FactRefusal> check_as_payout(const TreasuryState& state, InvestorIndex investor, Time now) {
  if (awaited_cash_check(state, 0))
    return FactRefusal{payout_rule::reconciliation_pending,
                       "the broker must first confirm the account's cash. Reconcile, and repeat the command"};
  const std::optional<PayoutHold> hold = payout_hold(state, investor, now);
  if (!hold || hold->rule == payout_rule::cash_missing || hold->rule == payout_rule::reconciliation_pending) return std::nullopt;
  return FactRefusal{hold->rule, hold->reason};
}

// The sales for a lost withdrawal are assigned after it, so it may overdraw the free cash until the restore ends. A payout
// that has left the broker is a fact, so it may also exceed the equity. A typing error exceeds it by more than the broker lacks.
std::optional<FactRefusal> check_lost_withdrawal(const TreasuryState& state, InvestorIndex investor, Money amount, Money refund) {
  const Money equity = -whole_units(-equity_of(state, investor) - refund, state.minimum_unit).whole;
  if (amount <= equity) return std::nullopt;
  const Money absent = std::max(missing_cash(state), state.proof.doubt ? state.proof.doubt->range.absent : Money{});
  if (!state.balance_reported || amount - equity <= absent) return std::nullopt;
  return FactRefusal{Code::INSUFFICIENT_CASH, "the investor's equity is only " + recorded_money_text(equity) +
                                                  ", and the broker's balance does not show a larger payout. Check the amount, "
                                                  "or record all deposits and reconcile first"};
}

// The investor must have owned the money on the value date. If a withdrawal is moved to another date, `moved_amount` is its
// amount.
std::optional<FactRefusal> check_withdrawal_is_covered(const TreasuryState& state, const BooksAmended& event,
                                                       Money moved_amount) {
  const std::string name(event.investor.text());
  const auto index = state.account_index.find(event.investor);
  if (index == state.account_index.end())
    return FactRefusal{Code::UNKNOWN_INVESTOR, "there is no investor '" + name + "'. Check the name"};
  if (auto refused = event.rebooked || state.restore.active ? std::nullopt : check_as_payout(state, index->second, event.at))
    return refused;
  Money refund = moved_amount, later_flows;
  const RestatedFees fees = fees_with_withdrawal(state, event.investor, *event.value_at, -event.amount - moved_amount);
  for (const auto& [scope, fee] : fees.corrections)
    if (scope.investor == event.investor) refund -= fee.accrued + fee.total_charged();
  if (state.restore.active) return check_lost_withdrawal(state, index->second, -event.amount, refund);
  for (const auto& [serial, booking] : state.bookings.kept)
    if (is_flow(booking.id.kind) && !booking.reversed_by && booking.rows.contains({event.investor, {}}) &&
        booking.value_at.value_or(booking.at) >= end_of_day(state, *event.value_at))
      later_flows += booking.rows.begin()->second.amount;
  // Until it is booked, the withdrawal may look like a deposit that has not arrived, or like another withdrawal.
  const InvestorSolvency solvency = solvency_of(state, event.at)[index->second];
  const Money unverified_cash = std::max({awaited_deposits(state), hidden_deficit(state), suspense_of(state)});
  const Money held = state.proof.doubt ? solvency.suspense + solvency.pending_deposits : unverified_cash;
  const Money explained =
      !event.rebooked && state.cash_check.missing + unverified_cash >= -event.amount ? std::min(held, -event.amount) : Money{};
  const Money equity = std::min(solvency.available + explained, solvency.equity - std::max(later_flows, Money{}));
  const bool may_overdraw = event.rebooked && state.plans.followers.contains(event.investor);
  const Money available_cash =
      (may_overdraw ? equity : std::min(unallotted_cash(state, state.accounts[index->second]), equity)) + refund;
  const Money covered = -whole_units(-available_cash, state.minimum_unit).whole;  // the fees' fractions are not booked
  if (-event.amount <= (fees.corrections.empty() ? available_cash : covered)) return std::nullopt;
  if (solvency.held_back() > explained && -event.amount > equity + refund)
    return FactRefusal{payout_rule::funds_held_back,
                       recorded_money_text(solvency.held_back()) + " of " + name +
                           "'s equity is held back. See `tally statement` for the cause, and `tally investor release-reserve`"};
  return FactRefusal{
      Code::INSUFFICIENT_CASH,
      name + " can cover only " + recorded_money_text(std::max(available_cash, Money{})) + " of the " +
          recorded_money_text(-event.amount) +
          (may_overdraw ? " from the equity that they owned on that date. Check the investor and the date"
                        : " from free cash that they owned on that date. Check the date, or release the rest with `tally "
                          "subscription release`")};
}

bool completes_waiting_payout(const TreasuryState& state, const BooksAmended& event) {
  const auto payout = state.payouts.find(event.investor);
  return !event.rebooked && payout != state.payouts.end() && payout->second.due && payout->second.request.amount == -event.amount;
}

std::optional<FactRefusal> check_backdated_transfer(const TreasuryState& state, const BooksAmended& event,
                                                    Money moved_amount = {}) {
  if (event.investor.empty()) return invalid_amendment("the command names no investor");
  if (auto refused = check_value_date(state, event)) return refused;
  if (state.payouts.contains(event.investor) && !completes_waiting_payout(state, event))
    return FactRefusal{Code::WITHDRAWAL_IN_PROGRESS,
                       std::string(event.investor.text()) +
                           " has a withdrawal under way. Wait for it, or cancel it with `tally investor cancel-withdrawal`"};
  if (event.kind == BookingKind::withdrawal) return check_withdrawal_is_covered(state, event, moved_amount);
  const auto index = state.account_index.find(event.investor);
  if (index == state.account_index.end() || state.accounts[index->second].cash + event.amount <= boundary::amount_max)
    return std::nullopt;
  return invalid_amendment("the investor's cash would be out of range. Check the amount");
}

// Books a backdated deposit or withdrawal. The extra fee assessment extends the investor's fee history to the present, so that
// the fee replay covers the whole period.
void book_backdated_transfer(BooksAmended event, TreasuryDraft& draft) {
  if (event.value_at == event.at && !draft.base().restore.active) event.value_at.reset();
  draft(event);
  if (!event.value_at || draft.base().fees.terms.empty()) return;
  if (event.kind == BookingKind::deposit) add_missing_fee_days(end_of_day(draft.base(), *event.value_at), {}, draft);
  if (event.kind == BookingKind::withdrawal && draft.base().restore.active && !event.rebooked)
    add_lost_payout_assessment(event.investor, *event.value_at, draft);
  if (event.kind == BookingKind::withdrawal) add_assessment_before_later_deposits(event.investor, *event.value_at, draft);
  assess_fees_now(event.investor, draft);
}

std::optional<FactRefusal> plan_backdated_transfer(const TreasuryState& state, const AmendBooks& command, AmendmentPlan& plan) {
  const Money amount = command.amount;
  if (amount <= Money{} || amount > boundary::amount_max || whole_units(amount, state.minimum_unit).residual != Money{})
    return invalid_amendment("the amount must be above zero, and a whole number of the currency's minimum units");
  for (const auto& [serial, booking] : state.bookings.kept)
    if (booking.key == command.key && is_flow(booking.id.kind) && booking.rows.contains({command.investor, {}}))
      return FactRefusal{Code::KEY_REUSED, "this idempotency key has already booked " + booking_name(booking.id)};
  const bool is_deposit = command.kind == BookingKind::deposit;
  plan.event.amount = is_deposit ? amount : -amount;
  plan.event.title = (is_deposit ? "the deposit of " : "the paid withdrawal of ") + recorded_money_text(amount) + " by " +
                     std::string(command.investor.text()) + value_date_text(state, plan.event.value_at);
  plan.book = book_backdated_transfer;
  return check_backdated_transfer(state, plan.event);
}

std::optional<FactRefusal> plan_rebooking(const TreasuryState& state, const AmendBooks& command, AmendmentPlan& plan) {
  const BookingId id{command.kind, command.number};
  if (command.amount != Money{}) return invalid_amendment("a booking is moved with its own amount. Leave the amount out");
  const Booking* booking = find_booking(state.bookings, id);
  BooksAmended& event = plan.event;
  if (booking && event.investor.empty()) event.investor = booking->rows.begin()->second.investor;
  if (auto refused = check_booking_reversal(state, id, event.investor); refused || !booking) return refused;
  const BookedRow& row = booking->rows.begin()->second;
  if (row.investor == event.investor && command.date.empty())
    return invalid_amendment(booking_name(id) + " belongs to " + std::string(row.investor.text()) +
                             " already. Give another investor or date");
  if (id.kind == BookingKind::withdrawal && booking->transfer != 0 && booking->transfer < first_automatic_transfer &&
      !booking->sent)
    return invalid_amendment(booking_name(id) +
                             " has not been sent. Reverse it and request the right one, or record its payment first");
  if (command.date.empty()) event.value_at = std::min(booking->value_at.value_or(booking->at), event.at);
  // A bar-driven clock reads zero until the first bar.
  if (event.value_at == Time{} && event.at.ns > booking_age_max_ns)
    event.value_at = start_of_day(state, event.at + -booking_age_max_ns);
  event.amount = row.amount;
  event.rebooked = true;
  event.title = "the move of " + booking_name(id) + " (" + booking_title(state, id) + ") to " +
                std::string(event.investor.text()) + value_date_text(state, event.value_at);
  BookingReversed reversed =
      reversal_of(state, {rebooking_key(command.key), command.by, id.kind, id.number, command.reason}, *booking, event.at);
  reversed.rebooked_to = event.investor;
  // The credit comes first, so that nobody is overdrawn in between.
  plan.book = [reversed](const BooksAmended& amended, TreasuryDraft& draft) {
    if (amended.kind == BookingKind::withdrawal) draft(reversed);
    book_backdated_transfer(amended, draft);
    if (amended.kind == BookingKind::deposit) draft(reversed);
  };
  return check_backdated_transfer(state, event, row.investor == event.investor ? -row.amount : Money{});
}

}  // namespace

FactRefusal invalid_amendment(std::string reason) { return {Code::AMENDMENT_INVALID, std::move(reason)}; }

std::optional<Time> value_time_of(const TreasuryState& state, const AmendBooks& command) try {
  const std::int64_t day = day_of(command.date);
  return day < 0 || day > value_day_max ? std::nullopt : std::optional(start_of_date(state, day));
} catch (const ZoneError&) {
  return std::nullopt;
}

std::uint32_t amendment_digest(const AmendBooks& command) {
  std::string text = "amend " + booking_name({command.kind, command.number});
  for (const std::string& part :
       {std::string(command.investor.text()), command.amount.text(), command.date,
        std::to_string(fee_terms_digest(command.terms)), command.high_water_mark ? command.high_water_mark->text() : "",
        std::string(command.product.text()), command.cost ? command.cost->text() : "", std::to_string(command.lot)})
    text.append(" ").append(part);
  return static_cast<std::uint32_t>(fingerprint_of(text));
}

IdempotencyKey rebooking_key(const IdempotencyKey& key) {
  return IdempotencyKey(std::string(rebooking_key_prefix) + std::to_string(fingerprint_of(key.text())));
}

std::optional<FactRefusal> plan_amendment(const TreasuryState& state, const AmendBooks& command, Time now, AmendmentPlan& plan) {
  plan.event = {command.key,
                command.by,
                command.kind,
                command.investor,
                {},
                command.reason,
                amendment_digest(command),
                now,
                {},
                value_time_of(state, command)};
  if (command.reason.empty() && (command.number != 0 || command.kind == BookingKind::opening))
    return FactRefusal{Code::REASON_MISSING, "a correction needs a reason"};
  if (command.kind == BookingKind::deposit || command.kind == BookingKind::withdrawal)
    return (command.number == 0 ? plan_backdated_transfer : plan_rebooking)(state, command, plan);
  if (command.number != 0 || command.kind == BookingKind::fact || command.kind == BookingKind::drift)
    return invalid_amendment("only a deposit or a withdrawal can be moved. Reverse any other booking, and book it again");
  if (command.kind == BookingKind::opening) return plan_opening_correction(state, command, plan);
  if (auto refused = check_value_date(state, plan.event)) return refused;
  return plan_dated_terms(state, command, plan);
}

std::optional<FactRefusal> amend_books(const AmendBooks& command, TreasuryDraft& draft) {
  AmendmentPlan plan;
  if (auto refused = plan_amendment(draft.base(), command, draft.now(), plan)) return refused;
  plan.book(plan.event, draft);
  draft.review();
  return std::nullopt;
}

void Treasury::decide(const State& state, const AmendBooks& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  IdempotencyStatus standing = standing_in(state.bookings.keys, command.key, amendment_digest(command));
  if (standing == IdempotencyStatus::fresh)  // it may have been accepted as another payment
    standing = standing_in(state.bookings.keys, another_payment_key(command.key), amendment_digest(command));
  if (state.bookings.keys.find(fingerprint_of(unescaped_key(command.key).text())) == amendment_digest(command))
    return;  // a retry, which may have been booked before its key was escaped
  if (!passes_command_checks(TreasuryCommand::other, standing, command.key, command.by, draft)) return;
  AmendmentPlan plan;
  if (const auto refused = state.second_approval ? plan_amendment(state, command, moment.now, plan) : amend_books(command, draft))
    return out(CommandDenied{command.key, refused->rule, refused->reason});
  if (!state.second_approval) return;

  BookingHeld held{command.key,
                   command.by,
                   plan.event.title + (command.reason.empty() ? "" : " (reason: " + command.reason + ')'),
                   {},
                   moment.now};
  held.amendment = command;
  hold_booking(state, std::move(held), draft);
}

}  // namespace tally
