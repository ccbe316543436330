#include "node/statements/late_amounts.hpp"

#include <algorithm>
#include <utility>

#include "actors/capital.hpp"

namespace tally {
namespace {

// The share accrues at the next assessment, together with that on any other gain.
void restate_provider_share(Money accrued, PeriodBook& investor, const ValuationPrices& prices) {
  EarnedAmount share = std::exchange(investor.unassessed, {});
  if (sign(accrued) * sign(share.amount) >= 0) return;
  Ratio rate;
  for (const FeeBalance& fee : investor.fees)
    if (fee.kind == FactKind::provider_share) rate = std::max(rate, fee.rate);
  const Money most = scaled(abs(share.amount), rate, Ratio::whole(1), Rounding::up);
  share.amount = std::clamp(accrued, -most, most);
  investor.restate(share, prices);
}

bool has_withdrawn_since(const PeriodBook& investor, Time at) {
  return !investor.flows.empty() && investor.flows.back().at >= at && investor.flows.back().invested() < Money{};
}

// Until a late split is booked, the treasury values old shares at new prices, and may record a shortfall that never existed.
void drop_false_shortfalls(PeriodBook& investor, Time split_at, Money correction) {
  for (auto flow = investor.flows.rbegin(); flow != investor.flows.rend() && flow->at >= split_at; ++flow)
    if (flow->amount == Money{} && flow->equity + correction >= Money{}) flow->role = FlowRole::mistake;
}

}  // namespace

void LateAmounts::begin(const Message& event) {
  if (const auto* reversed = std::get_if<BookingReversed>(&event)) mistake_at_ = reversed->booked_at;
  if (const auto* corrected = std::get_if<FillCorrected>(&event)) filled_at_ = corrected->filled_at;
}

std::optional<EarnedAmount> LateAmounts::earned_by_fact(const LedgerChange& change) const {
  const auto recorded = books_.facts.find(change.fact);
  if (recorded == books_.facts.end()) return std::nullopt;  // a daily accrual or a fee
  const Time from = std::min(recorded->second.fact->period_from.value_or(change.at), change.at);
  return EarnedAmount{change.row->amount(), from, change.kind == FactKind::withholding_tax ? from : change.at};
}

// In the change's currency.
std::optional<EarnedAmount> LateAmounts::earned_by(const LedgerChange& change, Multiplier multiplier,
                                                   const PeriodBook& investor) const {
  if (change.row) return earned_by_fact(change);
  if (change.cause == ChangeCause::cash_drift) {
    Time at = change.reversal ? mistake_at_ : change.at;
    if (const auto& flat = investor.flat_since; flat && has_withdrawn_since(investor, *flat)) at = std::min(at, *flat);
    return EarnedAmount{change.cash, at, at};
  }
  // The closed period has valued the old shares at the new price.
  const bool is_missed_split =
      change.kind == FactKind::split && !books_.periods.empty() && change.at < books_.periods.back().closed.seal.to;
  if (!change.reversal && !is_missed_split && !(change.reprices && filled_at_ != Time{})) return std::nullopt;
  const Time at = change.reprices ? filled_at_ : change.reversal ? mistake_at_ : change.at;
  const DatedPrice mark = prices_.price_at_bound_after(change.product, at);
  EarnedAmount undone{change.cash + notional(mark.price, change.quantity, multiplier), at, at};
  if (change.kind != FactKind::split) return undone;
  if (mark.at <= change.at) return std::nullopt;  // the price was converted with the shares
  // ValuationPrices already converts the prices for a split that is reversed later, except in closed periods.
  if (prices_.expects_splits()) undone.until = books_.periods.empty() ? Time{INT64_MIN} : books_.periods.back().closed.seal.to;
  return undone;
}

void LateAmounts::take(const LedgerChange& change, Multiplier multiplier, PeriodBook& investor) {
  if (change.row && change.kind == FactKind::provider_share && !change.row->earned)
    return restate_provider_share(change.row->amount(), investor, prices_);
  if (change.kind == FactKind::split && change.quantity > Quantity{}) {
    const Money value = notional(prices_.price(change.product).price, change.quantity, multiplier);
    drop_false_shortfalls(investor, change.at, in_account_currency(value, prices_.rate(std::string(change.currency))));
  }
  auto earned = earned_by(change, multiplier, investor);
  if (!earned || earned->amount == Money{}) return;
  earned->amount = in_account_currency(earned->amount, prices_.rate(std::string(change.currency)));
  sums_[{earned->from, earned->to, earned->until}] += earned->amount;
  if (!investor.restate(*earned, prices_) || change.subscription.empty()) return;
  earned->amount += investor.unassessed.amount;
  investor.unassessed = *earned;
}

// PeriodBook::restate has moved only the accrued fee with the reversed amount. This moves the fee that was charged on it.
void LateAmounts::take_corrected_fee(const FeeBalance& row, PeriodBook& investor) const {
  if (row.kind != FactKind::performance_fee || row.charged == Money{}) return;
  const FeeBalance known = investor.performance_fee;
  Money refund;
  if (investor.end.at == PeriodBound{}.at) {
    const Money before = investor.net_equity(prices_);
    investor.performance_fee = row;
    investor.performance_fee.accrued = known.accrued - row.charged;
    refund = investor.net_equity(prices_) - before;
  } else if (known.charged > Money{}) {  // the report has ended with a charge
    const Money on_late = scaled(std::max(-investor.end.late, Money{}), known.rate, Ratio::whole(1), Rounding::up);
    refund = std::clamp(-row.charged, Money{}, std::min(known.charged, on_late));
  }
  investor.performance_fee.rate = {};  // a refund bears no fee
  investor.restate({refund, mistake_at_, mistake_at_}, prices_);
  investor.performance_fee = known;
}

void LateAmounts::finish(PeriodBook& account) {
  for (const auto& [times, amount] : sums_)
    account.restate({amount, std::get<0>(times), std::get<1>(times), std::get<2>(times)}, prices_);
  sums_.clear();
}

}  // namespace tally
