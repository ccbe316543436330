// The conditions under which a booking can be reversed.
#include <algorithm>
#include <ranges>

#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/facts/fact_validation.hpp"
#include "actors/treasury/fees/fee_restatement.hpp"
#include "actors/treasury/facts/position_reversal.hpp"
#include "actors/treasury/bookings/reversal.hpp"
#include "actors/rules/unknown_result.hpp"
#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

// The later bookings that have not been reversed, newest first.
std::vector<const Booking*> bookings_after(const TreasuryState& state, const Booking& booking) {
  std::vector<const Booking*> later;
  for (const auto& [serial, other] : std::views::reverse(state.bookings.kept)) {
    if (other.id == booking.id) break;
    if (!other.reversed_by) later.push_back(&other);
  }
  return later;
}

const InvestorAccount& account_of_investor(const TreasuryState& state, InvestorId investor) {
  return state.accounts[state.account_index.at(investor)];
}

// Without the transfer workflow, only the broker's balance shows whether the withdrawal was paid.
bool was_paid_out(const TreasuryState& state, const Booking& withdrawal) {
  if (withdrawal.transfer != 0 || withdrawal.sent) return withdrawal.sent;
  return state.bookings.serials.at(withdrawal.id) <= state.bookings.compared &&
         state.cash_check.withdrawals + state.cash_check.surplus < -withdrawal.rows.begin()->second.amount;
}

FactRefusal blocked_by(const TreasuryState& state, const Booking& later, const std::string& why) {
  if (later.id.kind != BookingKind::withdrawal || !was_paid_out(state, later)) return reverse_first(later.id, why);
  return {Code::PAID_OUT, booking_name(later.id) + ' ' + why +
                              ", and has been paid out. Settle the difference with the investor, "
                              "and book it as a deposit, a withdrawal or a charge"};
}

// A reversed fee accrues again under the present terms, so no change of the terms may have charged it since.
std::optional<FactRefusal> check_later_fees(const TreasuryState& state, const Booking& booking) {
  if (booking.id.kind != BookingKind::fee) return std::nullopt;
  for (const Booking* later : bookings_after(state, booking)) {
    const auto basis = state.fees.history.kept.find(later->assessment);
    if (basis == state.fees.history.kept.end() || basis->second.occasion != FeeOccasion::terms) continue;
    for (const auto& [scope, fee] : later->fees)
      if (scope.kind != FactKind::management_fee && fee.charged > Money{} && booking.fees.contains(scope))
        return reverse_first(later->id,
                             "has set the high-water mark of " + std::string(scope.investor.text()) + " for new terms");
  }
  return std::nullopt;
}

// Refuses if an affected investor is withdrawing, or has already withdrawn money that the reversal would take back.
std::optional<FactRefusal> check_payouts(const TreasuryState& state, const Booking& booking) {
  std::map<InvestorId, Money> equities = equity_effect_of(state, booking), cash;
  for (const auto& [holder_key, row] : booking.rows) {
    if (booking.currency.empty()) cash[row.investor] += row.amount;
    const auto payout = state.payouts.find(row.investor);
    if (payout != state.payouts.end() && (is_flow(booking.id.kind) || !payout->second.due))
      return FactRefusal{Code::WITHDRAWAL_IN_PROGRESS,
                         std::string(row.investor.text()) +
                             " has a withdrawal under way. Wait for it, or cancel it with `tally investor cancel-withdrawal`"};
  }
  for (const Booking* later : bookings_after(state, booking)) {
    if (later->id.kind != BookingKind::withdrawal) continue;
    const InvestorId investor = later->rows.begin()->second.investor;
    const InvestorAccount& account = account_of_investor(state, investor);
    const bool lacks_equity = equities[investor] > std::max(equity_of(state, state.account_index.at(investor)), Money{});
    const bool may_overdraw = booking.id.kind == BookingKind::deposit && state.plans.followers.contains(investor);
    const bool lacks_cash =
        !may_overdraw && account.cash >= Money{} && cash[investor] > account.cash + std::max(account.unpaid, Money{});
    if (lacks_equity || lacks_cash)
      return blocked_by(state, *later,
                        "has taken money that " + std::string(investor.text()) + " got from " + booking_name(booking.id));
  }
  return std::nullopt;
}

// Whether the fee recipient may have withdrawn or invested the fee. A lack of cash for other reasons does not block a reversal.
bool may_have_spent(const TreasuryState& state, InvestorId recipient, const Booking& booking) {
  const auto is_own_withdrawal = [&](const Booking* later) {
    return later->id.kind == BookingKind::withdrawal && later->rows.contains({recipient, {}});
  };
  return state.payouts.contains(recipient) || !account_of_investor(state, recipient).subscriptions.empty() ||
         std::ranges::any_of(bookings_after(state, booking), is_own_withdrawal);
}

Money fee_due_to(const TreasuryState& state, const FeeScope& scope, InvestorId recipient) {
  const FeeBalance* balance = fee_balance_of(state.fees, scope);
  return balance && balance->recipient == recipient ? balance->due : Money{};
}

// Refuses if the fee terms have changed in a way that prevents a refund, or if a fee recipient cannot repay it.
std::optional<FactRefusal> check_refunds(const TreasuryState& state, const Booking& booking) {
  std::map<InvestorId, Money> repayments;
  for (const auto& [scope, fee] : booking.fees)
    for (const FeeLine& line : state.fees.balances.at(scope.investor).lines) {
      const FeeBalance& balance = line.balance;
      if (balance.kind != scope.kind || balance.source != scope.source) continue;
      if (balance.recipient != fee.recipient || (fee.charged > Money{} && balance.rate > fee.rate))
        return FactRefusal{Code::FEE_TERMS_CHANGED,
                           "a fee of " + std::string(scope.investor.text()) +
                               " has another recipient or a higher rate by now. Restore its terms with `tally fee set` first"};
      if (fee.charged > Money{} && balance.rate > Ratio{} && balance.hurdle_rate() < fee.hurdle_rate)
        return FactRefusal{Code::FEE_TERMS_CHANGED, "a fee of " + std::string(scope.investor.text()) +
                                                        " has a lower hurdle by now. Restore it with `tally fee set` first"};
    }
  const RestatedFees restated = fees_without(state, booking);
  for (const auto& [scope, correction] : restated.corrections)
    for (const auto& [recipient, charged] : correction.charged)
      repayments[recipient] += std::max(-charged - fee_due_to(state, scope, recipient), Money{});
  for (const auto& [recipient, amount] : repayments) {
    if (amount == Money{} || !may_have_spent(state, recipient, booking)) continue;
    const Money free_cash =
        state.payouts.contains(recipient) ? Money{} : unallotted_cash(state, account_of_investor(state, recipient));
    if (amount > free_cash)
      return FactRefusal{Code::PAID_OUT, std::string(recipient.text()) + " must repay fees of " + recorded_money_text(amount) +
                                             ", but has only " + recorded_money_text(std::max(free_cash, Money{})) +
                                             " of free cash. Deposit or release the rest first"};
  }
  return std::nullopt;
}

// Refuses if the deposit is no longer available as free cash. Amounts that paid fees, charges or an overdraft count as available.
std::optional<FactRefusal> check_deposit_is_free(const TreasuryState& state, const Booking& deposit) {
  const auto& [holder_key, row] = *deposit.rows.begin();
  if (state.plans.followers.contains(row.investor))
    return std::nullopt;  // the investment plan returns uninvested cash, and the operator is told what to sell
  const InvestorAccount& account = account_of_investor(state, row.investor);
  Money free_cash = unallotted_cash(state, account) + account.payable + deposit.overdraft;
  for (const Booking* later : bookings_after(state, deposit)) {
    if (const auto cost = later->rows.find(holder_key); cost != later->rows.end() && later->id.kind == BookingKind::fact)
      free_cash -= std::min(cost->second.amount, Money{});
    if (const auto paid = later->fees_paid.find(holder_key); paid != later->fees_paid.end()) free_cash += paid->second;
  }
  if (free_cash >= row.amount) return std::nullopt;
  return FactRefusal{Code::INSUFFICIENT_CASH, std::string(row.investor.text()) + " has only " +
                                                  recorded_money_text(std::max(free_cash, Money{})) + " of the " +
                                                  recorded_money_text(row.amount) +
                                                  " as free cash. Release the rest with `tally subscription release` first"};
}

FactRefusal unknown_booking(const TreasuryState& state, BookingId id) {
  const auto newest = state.bookings.newest.find(id.kind);
  if (id.kind == BookingKind::drift)
    return {Code::UNKNOWN_BOOKING, booking_name(id) + " is not among the recent assignments. `tally undo` lists them"};
  if (id.number == 0 || newest == state.bookings.newest.end() || id.number > newest->second)
    return {Code::UNKNOWN_BOOKING, "there is no " + booking_name(id) + ". `tally undo` lists the bookings"};
  return {Code::BOOKING_TOO_OLD,
          booking_name(id) + " is too old to be reversed. Book the difference as a deposit, a withdrawal or a charge"};
}

}  // namespace

bool has_moved_positions(const FactRecord& record) {
  const AccountFact& fact = record.fact;
  return record.status != FactStatus::scheduled &&
         ((!is_cash_fact(fact.kind) && fact.kind != FactKind::ticker_change) || fact.quantity);
}

std::optional<FactRefusal> check_fact_record(const TreasuryState& state, std::uint64_t number) {
  const std::string name = "fact " + std::to_string(number);
  if (number == 0 || number > state.facts.count)
    return FactRefusal{Code::UNKNOWN_FACT, "there is no " + name + " (see `tally fact list`)"};
  if (state.facts.reversed.find(number)) return FactRefusal{Code::FACT_REVERSED, name + " is already reversed"};
  const auto record = state.facts.records.find(number);
  if (record == state.facts.records.end())
    return FactRefusal{Code::FACT_TOO_OLD, name + " is too old to be reversed. Assign any difference as a drift"};
  const std::uint64_t tax = find_fact(state.facts, record->second.fact.product, [&](const FactRecord& other) {
    return other.fact.kind == FactKind::withholding_tax && taxed_dividend(state, other.fact) == number;
  });
  if (tax == 0) return std::nullopt;
  return FactRefusal{Code::FACT_CONFLICT, name + " has a tax correction. Reverse fact " + std::to_string(tax) + " first"};
}

std::optional<FactRefusal> check_booking_reversal(const TreasuryState& state, BookingId id, InvestorId rebooked_to) {
  const Booking* booking = find_booking(state.bookings, id);
  if (id.kind == BookingKind::fact) {
    if (auto refused = check_fact_record(state, id.number)) return refused;
    if (has_moved_positions(state.facts.records.at(id.number)))
      if (auto refused = check_position_reversal(state, id.number)) return refused;
    if (!booking) return std::nullopt;
  }
  if (!booking) return unknown_booking(state, id);
  if (booking->reversed_by) return FactRefusal{Code::BOOKING_REVERSED, booking_name(id) + " is already reversed"};
  if (booking->assessment != 0 && state.fees.history.dropped &&
      (state.fees.history.kept.empty() || booking->assessment < state.fees.history.kept.begin()->first))
    return unknown_booking(state, id);
  if (!rebooked_to.empty() && booking->rows.contains({rebooked_to, {}})) return std::nullopt;  // only its date changes
  if (id.kind == BookingKind::withdrawal && rebooked_to.empty() && was_paid_out(state, *booking))
    return FactRefusal{Code::PAID_OUT,
                       booking_name(id) +
                           " has been sent. If the money comes back, book it as a deposit. If it went to another investor, "
                           "add --to with their name"};
  if (id.kind == BookingKind::opening) {
    if (auto refused = check_opening_reversal(state, *booking)) return refused;
    return check_payouts(state, *booking);
  }
  if (const auto& drift = booking->drift;
      drift && drift->kind == DriftKind::cash && is_unknown_pnl_drift(drift->origin, drift->currency))
    return FactRefusal{Code::AMENDMENT_INVALID,
                       booking_name(id) +
                           " ended the hold on an unknown P&L, which cannot be restored. Correct the amounts with `tally fact "
                           "charge AMOUNT --investor INVESTOR` (a refund is negative)"};
  if (booking->drift)
    if (auto refused = check_positions_unchanged(state, *booking)) return refused;
  for (const auto check : {check_payouts, check_later_fees, check_refunds})
    if (auto refused = check(state, *booking)) return refused;
  return id.kind == BookingKind::deposit ? check_deposit_is_free(state, *booking) : std::nullopt;
}

}  // namespace tally
