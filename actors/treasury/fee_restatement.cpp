// Corrects fees and high-water marks after a backdated booking or a reversal. It collects the late information (FeeNews), replays
// the past fee assessments with it, and books the differences.
#include "actors/treasury/fee_restatement.hpp"

#include <algorithm>

#include "actors/rule_changes.hpp"
#include "actors/treasury/booking_folds.hpp"
#include "actors/treasury/calendar.hpp"
#include "actors/treasury/fee_assessment.hpp"
#include "actors/treasury/fee_revisions.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

// A late split or spin-off adjusts the earlier prices that were still in use after its effective time.
void add_converted_prices(const TreasuryState& state, const PositionsConverted& event, FeeNews& news) {
  const auto record = state.facts.records.find(event.fact);
  if (event.reversal || record == state.facts.records.end() || !record->second.holders) return;
  const auto convert = [&event](const FeeBasisRecorded& basis, PeriodMark& mark) {
    if (basis.effective_at <= event.effective_at || mark.at > event.effective_at) return;
    if (event.kind == FactKind::split) mark.price = price_after_split(mark.price, event.new_shares, event.old_shares);
    if (event.kind != FactKind::spin_off) return;
    const Price remaining_price = mark.price - price_after_split(event.price, event.old_shares, event.new_shares);
    if (remaining_price > Price{}) mark.price = remaining_price;
  };
  news.prices.push_back({event.product, convert, *record->second.holders});
}

// Restores the prices that a reversed corporate action had set or adjusted.
void add_restored_prices(const TreasuryState& state, const Booking& booking, FeeNews& news) {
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
    Repricing& repricing = news.prices.emplace_back(Repricing{product, restore});
    for (const auto& [place, row] : booking.rows)
      if (row.product == product) repricing.holders.push_back({place.first, place.second, row.position_after});
  }
}

// The payment of a receivable changes no equity. A new deposit or withdrawal has an assessment of its own.
bool changes_fee_basis(const accounting::DatedChange& change, const FeeNews& news) {
  if (change.cause == ChangeCause::transfer) return news.reversed != nullptr || news.dated;
  return change.quantity != Quantity{} || change.cash + change.unpaid != Money{};
}

// The cash that each subscription, or the unallotted cash, has paid for the restated assessments.
std::map<CashPlace, Money> refundable_payments(const TreasuryState& state, std::uint64_t first, const Booking* reversed) {
  if (reversed && reversed->assessment != 0) return reversed->fees_paid;
  std::map<CashPlace, Money> paid;
  for (const auto& [serial, booking] : state.bookings.kept)
    if (booking.assessment >= first && !booking.reversed_by)
      for (const auto& [place, amount] : booking.fees_paid) paid[place] += amount;
  return paid;
}

// Reversing an opening balance clears the investor's accrued fees and high-water marks, because they all derive from it.
RestatedFees without_opening(const TreasuryState& state, InvestorId investor) {
  RestatedFees restated;
  if (const auto fees = state.fees.balances.find(investor); fees != state.fees.balances.end())
    for (const FeeLine& line : fees->second.lines)
      restated.corrections[{investor, line.balance.kind, line.balance.source}] = {
          -line.balance.high_water_mark, -line.balance.accrued, {}, -line.balance.accrued_hurdle()};
  return restated;
}

void add_reversal_revision(const TreasuryState& state, const Booking& booking, FeeNews& news) {
  news.dated = booking.value_at.has_value();
  if (booking.id.kind == BookingKind::fee && dates_flows_for_fees(state.rules))
    news.revision = reversed_fee_revision(state, booking);
  if (booking.id.kind != BookingKind::withdrawal || !booking.value_at) return;
  const BookedRow& row = booking.rows.begin()->second;
  news.revision = dated_withdrawal_revision(state, row.investor, *booking.value_at, row.amount);
}

}  // namespace

std::vector<Repricing> changed_prices(const TreasuryState& state, std::span<const PositionsConverted> conversions,
                                      const Booking* reversed) {
  FeeNews news;
  for (const PositionsConverted& event : conversions) add_converted_prices(state, event, news);
  if (reversed) add_restored_prices(state, *reversed, news);
  return std::move(news.prices);
}

void restate_fees(FeeNews news, const std::optional<InvestorLedgerUpdated>& flow, TreasuryDraft& draft) {
  const Booking* reversed = news.reversed;
  if (draft.base().fees.balances.empty()) return;
  const TreasuryState& state = draft.state();
  if (reversed && reversed->id.kind == BookingKind::opening)
    return book_restated_fees(without_opening(state, reversed->rows.begin()->second.investor), reversed, draft);
  news.through = draft.base().fees.history.count;
  if (reversed) {
    add_reversal_revision(state, *reversed, news);
  } else if (flow) {
    news.dated = true;
    news.revision = flow->amount > Money{} ? dated_deposit_revision(state, flow->investor, *flow->value_at)
                                           : dated_withdrawal_revision(state, flow->investor, *flow->value_at, -flow->amount);
  }
  std::erase_if(news.changes, [&](const accounting::DatedChange& change) { return !changes_fee_basis(change, news); });
  if (news.changes.empty() && !reversed && news.revision.payers.empty()) return;
  const std::optional<Time> dropped = state.fees.history.dropped;
  if (dropped && std::ranges::any_of(news.changes, [&](const auto& change) { return change.at < *dropped; }))
    draft.alert(Code::FEES_NOT_RESTATED, Severity::warning, "fees",
                "A booking is older than the fee history, so the fees up to " + local_date_text(state, *dropped) +
                    " stay as they were charged. It counts as a gain or a loss of the fee period after that date.");
  book_restated_fees(replay_fees(state, news), reversed, draft);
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
  FeeNews news{{}, booking.at, {}, &booking};
  const bool is_fact = booking.id.kind == BookingKind::fact;
  const Time at = is_fact         ? state.facts.records.at(booking.id.number).fact.effective_at
                  : booking.drift ? booking.drift->origin.first_at
                                  : booking.value_at.value_or(booking.at);
  const ChangeCause cause = is_fact ? ChangeCause::cash_fact : booking.drift ? ChangeCause::drift : ChangeCause::transfer;
  for (const auto& [place, row] : booking.rows)
    news.changes.push_back({at, place.first, place.second, row.product, booking.currency, -row.quantity, -row.amount, {}, cause});
  add_restored_prices(state, booking, news);
  add_reversal_revision(state, booking, news);
  return replay_fees(state, news);
}

RestatedFees fees_with_withdrawal(const TreasuryState& state, InvestorId investor, Time value_at, Money amount) {
  return replay_fees(state, {.changes = {{.at = value_at, .investor = investor, .cash = -amount, .cause = ChangeCause::transfer}},
                             .dated = true,
                             .revision = dated_withdrawal_revision(state, investor, value_at, amount)});
}

}  // namespace tally
