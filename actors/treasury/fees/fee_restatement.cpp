// Corrects fees and high-water marks after a backdated booking or a reversal. It replays the past fee assessments with the
// changes, and books the differences.
#include "actors/treasury/fees/fee_restatement.hpp"

#include <algorithm>

#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/fees/fee_revisions.hpp"
#include "actors/treasury/payouts/reserves.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

// A late split or spin-off adjusts the earlier prices that were still in use after its effective time.
void add_converted_prices(const TreasuryState& state, const PositionsConverted& event, FeeReplayInputs& late_info) {
  const auto record = state.facts.records.find(event.fact);
  if (event.reversal || record == state.facts.records.end() || !record->second.holders) return;
  const auto convert = [&event](const FeeBasisRecorded& basis, PeriodMark& mark) {
    if (basis.effective_at <= event.effective_at || mark.at > event.effective_at) return;
    if (event.kind == FactKind::split) mark.price = price_after_split(mark.price, event.new_shares, event.old_shares);
    if (event.kind != FactKind::spin_off) return;
    const Price remaining_price = mark.price - price_after_split(event.price, event.old_shares, event.new_shares);
    if (remaining_price > Price{}) mark.price = remaining_price;
  };
  late_info.prices.push_back({event.product, convert, *record->second.holders});
}

// Restores the prices that a reversed corporate action had set or adjusted.
void add_restored_prices(const TreasuryState& state, const Booking& booking, FeeReplayInputs& late_info) {
  if (booking.marks.empty() || !state.facts.records.contains(booking.id.number)) return;
  const AccountFact& fact = state.facts.records.at(booking.id.number).fact;
  const std::uint64_t serial = state.bookings.serials.at(booking.id);
  for (const auto& [product, booked] : booking.marks) {
    const auto restore = [fact, serial, set = booked](const FeeBasisRecorded& basis, PeriodMark& mark) {
      if (set.price && basis.bookings >= serial && mark.at == set.priced_after && mark.price == set.price_after) {
        mark.price = *set.price;
        mark.at = set.priced_at;
      } else if (mark.product == fact.product && basis.effective_at > fact.effective_at && mark.at <= fact.effective_at) {
        if (fact.kind == FactKind::split) mark.price = price_after_split(mark.price, fact.old_shares, fact.new_shares);
        if (fact.kind == FactKind::spin_off && basis.bookings < serial)
          mark.price += price_after_split(fact.price.value_or(Price{}), fact.old_shares, fact.new_shares);
      }
    };
    Repricing& repricing = late_info.prices.emplace_back(Repricing{product, restore});
    for (const auto& [place, row] : booking.rows)
      if (row.product == product) repricing.holders.push_back({place.first, place.second, row.position_after});
  }
}

// The payment of a receivable changes no equity. A new deposit or withdrawal has an assessment of its own.
bool changes_fee_basis(const accounting::DatedChange& change, const FeeReplayInputs& late_info) {
  if (change.cause == ChangeCause::transfer) return late_info.reversed != nullptr || late_info.dated;
  return change.quantity != Quantity{} || change.cash + change.unpaid != Money{};
}

// The time of the investor's first final payout for which a reserve can have lasted until `at`.
std::optional<Time> payout_before(const TreasuryState& state, InvestorId investor, Time at) {
  for (const auto& [number, basis] : state.fees.history.kept) {
    if (basis.effective_at > at || at - basis.effective_at > reserve_days * ns_per_day) continue;
    for (const FeeBasis& row : std::ranges::equal_range(basis.rows, investor, {}, &FeeBasis::investor))
      if (row.kind == FactKind::performance_fee && row.terms == FeeTermsChange::leaves) return basis.effective_at;
  }
  return std::nullopt;
}

// A change of the open accruals is dated `now`. It stays there, because other changes give its amounts their days.
void date_before_payouts(const TreasuryState& state, Time now, std::vector<accounting::DatedChange>& changes) {
  for (accounting::DatedChange& change : changes) {
    const bool may_be_accrual = change.at == now && !state.facts.accrued.days.empty();
    if (may_be_accrual || !is_cost_of_leaver(state, change.investor, change.kind)) continue;
    if (const auto paid_at = payout_before(state, change.investor, change.at)) change.at = *paid_at + -1;
  }
}

// The cash that each subscription, or the unallotted cash, has paid for the restated assessments.
std::map<CashOwnerKey, Money> refundable_payments(const TreasuryState& state, std::uint64_t first, const Booking* reversed) {
  if (reversed && reversed->assessment != 0) return reversed->fees_paid;
  std::map<CashOwnerKey, Money> paid;
  for (const auto& [serial, booking] : state.bookings.kept)
    if (booking.assessment >= first && !booking.reversed_by)
      for (const auto& [place, amount] : booking.fees_paid) paid[place] += amount;
  return paid;
}

// Reversing an opening balance clears the investor's accrued fees and high-water marks, because they all derive from it.
RestatedFees fees_without_opening_balance(const TreasuryState& state, InvestorId investor) {
  RestatedFees restated;
  if (const auto fees = state.fees.balances.find(investor); fees != state.fees.balances.end())
    for (const FeeLine& line : fees->second.lines)
      restated.corrections[{investor, line.balance.kind, line.balance.source}] = {
          -line.balance.high_water_mark, -line.balance.accrued, {}, -line.balance.accrued_hurdle()};
  return restated;
}

void add_reversal_revision(const TreasuryState& state, const Booking& booking, FeeReplayInputs& late_info) {
  late_info.dated = booking.value_at.has_value();
  if (booking.id.kind == BookingKind::fee) late_info.revision = reversed_fee_revision(state, booking);
  if (booking.id.kind != BookingKind::withdrawal || !booking.value_at) return;
  const BookedRow& row = booking.rows.begin()->second;
  late_info.revision = dated_withdrawal_revision(state, row.investor, *booking.value_at, row.amount);
}

}  // namespace

bool is_cost_of_leaver(const TreasuryState& state, InvestorId investor, FactKind kind) {
  return (kind == FactKind::interest || kind == FactKind::borrow_fee) && state.leavers.contains(investor);
}

std::vector<Repricing> changed_prices(const TreasuryState& state, std::span<const PositionsConverted> conversions,
                                      const Booking* reversed) {
  FeeReplayInputs late_info;
  for (const PositionsConverted& event : conversions) add_converted_prices(state, event, late_info);
  if (reversed) add_restored_prices(state, *reversed, late_info);
  return std::move(late_info.prices);
}

void restate_fees(FeeReplayInputs late_info, const std::optional<InvestorLedgerUpdated>& flow, TreasuryDraft& draft) {
  const Booking* reversed = late_info.reversed;
  if (draft.base().fees.balances.empty()) return;
  const TreasuryState& state = draft.state();
  if (reversed && reversed->id.kind == BookingKind::opening)
    return book_restated_fees(fees_without_opening_balance(state, reversed->rows.begin()->second.investor), reversed, draft);
  late_info.through = draft.base().fees.history.count;
  if (reversed) {
    add_reversal_revision(state, *reversed, late_info);
  } else if (flow) {
    late_info.dated = true;
    late_info.revision = flow->amount > Money{}
                             ? dated_deposit_revision(state, flow->investor, *flow->value_at)
                             : dated_withdrawal_revision(state, flow->investor, *flow->value_at, -flow->amount);
  }
  std::erase_if(late_info.changes, [&](const accounting::DatedChange& change) { return !changes_fee_basis(change, late_info); });
  date_before_payouts(state, draft.now(), late_info.changes);
  if (late_info.changes.empty() && !reversed && late_info.revision.payers.empty()) return;
  const std::optional<Time> dropped = state.fees.history.dropped;
  if (dropped && std::ranges::any_of(late_info.changes, [&](const auto& change) { return change.at < *dropped; }))
    draft.alert(Code::FEES_NOT_RESTATED, Severity::warning, "fees",
                "A booking is older than the fee history, so the fees up to " + local_date_text(state, *dropped) +
                    " stay as they were charged. It counts as a gain or a loss of the fee period after that date.");
  book_restated_fees(replay_fees(state, late_info), reversed, draft);
}

void book_restated_fees(RestatedFees restated, const Booking* reversed, TreasuryDraft& draft) {
  const std::uint64_t first = restated.bases.empty() ? 0 : restated.bases.front().assessment;
  for (FeeBasisRecorded& basis : restated.bases) {
    basis.at = draft.now();
    draft(std::move(basis));
  }
  std::set<InvestorId> payers;
  for (const auto& [scope, correction] : restated.corrections) payers.insert(scope.investor);
  if (reversed && is_flow(reversed->id.kind)) payers.insert(reversed->rows.begin()->second.investor);
  if (payers.empty()) return;
  const TreasuryState& state = draft.state();
  FeeRequest request{FeeOccasion::reversal, draft.now()};
  request.corrections = std::move(restated.corrections);
  request.paid = refundable_payments(state, first, reversed);
  request.reverses_deposit = reversed && reversed->id.kind == BookingKind::deposit;
  FeeAssessment assessment(state, std::move(request));
  for (const InvestorId investor : payers) assessment.add(investor);
  assessment.emit(draft);
  draft.may_cause_shortfall = true;
}

RestatedFees fees_without(const TreasuryState& state, const Booking& booking) {
  FeeReplayInputs late_info{{}, booking.at, {}, &booking};
  const bool is_fact = booking.id.kind == BookingKind::fact;
  const Time at = is_fact         ? state.facts.records.at(booking.id.number).fact.effective_at
                  : booking.drift ? booking.drift->origin.first_at
                                  : booking.value_at.value_or(booking.at);
  const ChangeCause cause = is_fact ? ChangeCause::cash_fact : booking.drift ? ChangeCause::drift : ChangeCause::transfer;
  for (const auto& [place, row] : booking.rows)
    late_info.changes.push_back(
        {at, place.first, place.second, row.product, booking.currency, -row.quantity, -row.amount, {}, cause});
  add_restored_prices(state, booking, late_info);
  add_reversal_revision(state, booking, late_info);
  return replay_fees(state, late_info);
}

RestatedFees fees_with_withdrawal(const TreasuryState& state, InvestorId investor, Time value_at, Money amount) {
  return replay_fees(state, {.changes = {{.at = value_at, .investor = investor, .cash = -amount, .cause = ChangeCause::transfer}},
                             .dated = true,
                             .revision = dated_withdrawal_revision(state, investor, value_at, amount)});
}

}  // namespace tally
