// An independent model of management and performance fees for the accounting simulation. It records each investor's equity at
// every day end, transfer and charge, replays these valuations to get the expected fees, and compares them with the booked ones.
#include "tests/system/account_simulation/fee_checks.hpp"

#include <algorithm>
#include <cmath>

#include "market/calendar/civil_day.hpp"

namespace tally::account_simulation {

struct FeeChecks::ExpectedFees {
  long double high_water_mark = 0;
  long double performance = 0;  // the performance fee charged so far
  long double management = 0;   // the management fee accrued or charged so far
  long double management_charged = 0;
  long double last_day_fee = 0;          // the last day's management fee
  long double high_water_mark_days = 0;  // the sum of the period's daily high-water marks, of the money that is still invested
  long double last_day_high_water_mark = 0;  // the last day's part of `high_water_mark_days`
  bool charged_above_hurdle = false;
  int roundings = 1;

  long double net_equity(const Valuation& valuation) const { return valuation.equity - management - performance; }
  long double accrued_performance_fee(const Valuation& valuation) const {
    return valuation.terms.performance_rate *
           std::max(net_equity(valuation) - high_water_mark - high_water_mark_days * valuation.terms.hurdle_rate / 365, 0.0L);
  }

  void charge(const Valuation& valuation) {
    const long double fee = accrued_performance_fee(valuation);
    performance += fee;
    charged_above_hurdle = charged_above_hurdle || fee * high_water_mark_days * valuation.terms.hurdle_rate > 0;
    high_water_mark_days = last_day_high_water_mark = 0;
    if (valuation.occasion != Occasion::new_hurdle) management_charged = management;
    if (valuation.terms != Terms{}) high_water_mark = std::max(high_water_mark, net_equity(valuation));
    // The first terms start from the present equity, even if it is negative.
    if (valuation.occasion == Occasion::new_terms && valuation.terms == Terms{}) high_water_mark = net_equity(valuation);
    ++roundings;
  }

  void end_day(const Valuation& valuation) {
    last_day_fee = std::max(valuation.equity - performance - management_charged, 0.0L) * valuation.terms.management_rate / 365;
    management += last_day_fee;
    if (valuation.withdrawn > 0) {
      const long double own_fee = last_day_fee;
      withdraw(
          {Occasion::withdrawal, valuation.at, valuation.terms, valuation.equity + valuation.withdrawn, -valuation.withdrawn});
      last_day_fee = own_fee;
    }
    last_day_high_water_mark = std::max(high_water_mark, 0.0L);
    high_water_mark_days += last_day_high_water_mark;
    const CivilDay next = civil_day(valuation.at.ns / ns_per_day);
    if (next.day == 1 && valuation.terms.months > 0 && (next.month - 1) % valuation.terms.months == 0) charge(valuation);
  }

  // A withdrawal of a part of the net equity charges that part of the accrued fee, and shrinks the high-water mark by it.
  void withdraw(const Valuation& valuation) {
    const long double unassessed =
        valuation.awaits_closing_prices ? last_day_fee : 0;  // that day is assessed on the equity that remains
    management -= unassessed;
    if (!valuation.awaits_closing_prices) last_day_high_water_mark = 0;
    high_water_mark_days -= last_day_high_water_mark;
    const long double fee = accrued_performance_fee(valuation), remaining_equity = net_equity(valuation) - fee + valuation.amount;
    const long double withdrawn_fraction = remaining_equity < 0.01L ? 1 : -valuation.amount / (net_equity(valuation) - fee);
    const bool carries_loss_forward = valuation.is_full_withdrawal && high_water_mark > net_equity(valuation);
    performance += withdrawn_fraction * fee;
    high_water_mark = carries_loss_forward      ? high_water_mark + valuation.amount
                      : withdrawn_fraction == 1 ? remaining_equity
                                                : high_water_mark * (1 - withdrawn_fraction);
    last_day_high_water_mark = carries_loss_forward && valuation.awaits_closing_prices
                                   ? high_water_mark
                                   : last_day_high_water_mark * (1 - withdrawn_fraction);
    high_water_mark_days =
        (carries_loss_forward ? 0 : high_water_mark_days * (1 - withdrawn_fraction)) + last_day_high_water_mark;
    last_day_fee = unassessed * (1 - withdrawn_fraction);
    management += last_day_fee;
    ++roundings;
  }

  void apply(const Valuation& valuation) {
    if (valuation.occasion == Occasion::day_end) return end_day(valuation);
    if (valuation.occasion == Occasion::withdrawal) return withdraw(valuation);
    if (valuation.occasion != Occasion::deposit) return charge(valuation);
    high_water_mark += valuation.amount;
  }
};

FeeChecks::Terms FeeChecks::terms_of(InvestorId investor) const {
  const auto found = terms_.find(terms_.contains(investor) ? investor : InvestorId{});
  return found == terms_.end() ? Terms{} : found->second;
}

// Records the investor's equity before the manager's fees.
void FeeChecks::record_valuation(InvestorId investor, Occasion occasion, Time at, Money amount) {
  Payer& payer = payers_[investor];
  const Money equity = oracle_.investors().contains(investor) ? oracle_.equity(investor) : Money{};
  Valuation valuation{occasion,
                      at,
                      terms_of(investor),
                      as_long_double(equity) + payer.performance_booked + payer.management_booked,
                      as_long_double(amount),
                      awaited_day_end_ == day_end_,
                      as_long_double(oracle_.in_dollars(Money::whole(1)))};
  for (const ProductDefined& product : accounting_universe().products)
    valuation.unit_values[product.product] =
        as_long_double(oracle_.equity(AccountingOracle::Holding{investor, product.product, {}, Quantity::whole(1)}));
  if (accruals_) valuation.equity -= accruals_->booked(investor, valuation.euro_rate);
  payer.valuations.push_back(std::move(valuation));
}

void FeeChecks::on_event(const Message& event) {
  if (const auto* set = get_if<FeeTermsSet>(&event)) on_terms(*set);
  if (const auto* awaited = get_if<ClosingMarksAwaited>(&event)) awaited_day_end_ = awaited->day_end;
  if (std::holds_alternative<DayAccrued>(event)) awaited_day_end_ = {};
  if (const auto* shortfall = get_if<ShortfallUpdated>(&event); shortfall && shortfall->amount > Money{})
    insolvent_since_[shortfall->investor] = shortfall->at;
  if (const auto* written = get_if<ShortfallWrittenOff>(&event)) written_off_ = *written;
  track_leavers(event);
  if (!has_terms()) return;
  if (const auto* basis = get_if<FeeBasisRecorded>(&event)) on_fee_basis(*basis);
  if (std::holds_alternative<FeesAssessed>(event)) restated_ = {};
  if (const auto* flow = get_if<InvestorLedgerUpdated>(&event); flow && flow->value_at) return on_backdated_transfer(*flow);
  if (const auto* flow = get_if<InvestorLedgerUpdated>(&event); flow && flow->investor != recipient())
    return record_valuation(flow->investor, flow->reason == LedgerReason::deposit ? Occasion::deposit : Occasion::withdrawal,
                            flow->at, flow->amount);
  for_each_ledger_change(event, [this](const LedgerChange& change) { on_change(change); });
  const auto* closed = get_if<InvestorClosed>(&event);
  if (closed && closed->paid > Money{} && payers_.contains(closed->investor))
    check_charge(closed->investor, Occasion::charge, assessed_at_);
}

// An investor returns with an active subscription, or with a deposit that does more than cover a debt.
void FeeChecks::track_leavers(const Message& event) {
  if (const auto* started = get_if<InvestorClosingStarted>(&event)) leavers_.insert(started->investor);
  if (const auto* closed = get_if<InvestorClosed>(&event)) closed_.insert(closed->investor);
  if (const auto* updated = get_if<SubscriptionUpdated>(&event); updated && updated->terms.active)
    leavers_.erase(updated->investor);
  const auto* flow = get_if<InvestorLedgerUpdated>(&event);
  if (flow && flow->reason == LedgerReason::deposit && flow->amount > Money{} && leavers_.contains(flow->investor) &&
      oracle_.equity(flow->investor) + flow->amount >= Money::whole(1))
    leavers_.erase(flow->investor);
  std::erase_if(closed_, [this](InvestorId investor) { return !leavers_.contains(investor); });
}

// Interest or a borrow fee that is posted within 45 days of a leaver's payout was their cost before it.
bool FeeChecks::count_before_payout(const LedgerChange& posting) {
  if (!AccrualOracle::is_accrual(posting) || posting.fact == 0 || !leavers_.contains(posting.investor) ||
      !payers_.contains(posting.investor))
    return false;
  std::vector<Valuation>& all = payers_.at(posting.investor).valuations;
  const auto payout = std::ranges::find_if(all, [&](const Valuation& one) {
    return one.is_full_withdrawal && one.at <= posting.effective_at && posting.effective_at - one.at <= 45 * ns_per_day;
  });
  if (payout == all.end()) return false;
  for (Valuation& later : all) {
    if (later.at < payout->at) continue;
    later.posted_until = std::max(later.posted_until, posting.effective_at);
    if (!accruals_)
      later.equity += as_long_double(posting.cash + posting.unpaid) * (posting.currency.empty() ? 1 : later.euro_rate);
  }
  return true;
}

void FeeChecks::on_backdated_transfer(const InvestorLedgerUpdated& flow) {
  std::vector<Valuation>& all = payers_[flow.investor].valuations;
  const auto next = std::ranges::find_if(all, [&](const Valuation& valuation) { return valuation.at > *flow.value_at; });
  for (auto later = next; later != all.end(); ++later) later->equity += as_long_double(flow.amount);
  if (flow.amount < Money{}) {
    if (next != all.end()) next->withdrawn -= as_long_double(flow.amount);
    return;
  }
  Valuation dated{Occasion::deposit, *flow.value_at, {}, 0, as_long_double(flow.amount)};
  for (const ProductDefined& product : accounting_universe().products) dated.unit_values[product.product] = 0;
  all.insert(next, dated);
}

// A change of terms ends the fee period, but keeps any loss carryforward.
void FeeChecks::on_terms(const FeeTermsSet& set) {
  const InvestorId payer_id = set.terms.front().investor;
  const Terms terms{as_long_double(set.terms.at(1).rate), as_long_double(set.terms.front().rate), set.terms.front().period_months,
                    as_long_double(set.terms.at(1).hurdle.value_or(Ratio{}))};
  for (const auto& [investor, holding] : oracle_.investors()) {
    const bool applies = payer_id.empty() ? !terms_.contains(investor) : investor == payer_id;
    Terms earlier = terms_of(investor);
    if (!applies || investor == recipient() || terms == earlier) continue;
    earlier.hurdle_rate = terms.hurdle_rate;
    check_charge(investor, terms == earlier ? Occasion::new_hurdle : Occasion::new_terms, set.at);
  }
  terms_[payer_id] = terms;
}

// A day's accruals count towards that same day's equity.
void FeeChecks::on_change(const LedgerChange& change) {
  if (count_before_payout(change)) return;
  if (change.investor == recipient() || change.effective_at == Time{} || (accruals_ && AccrualOracle::is_accrual(change))) return;
  Payer& payer = payers_[change.investor];
  const long double amount = as_long_double(change.cash + change.unpaid);
  if (change.kind == FactKind::management_fee) return void(payer.management_booked -= amount);
  if (change.kind == FactKind::performance_fee) return void(payer.performance_booked -= amount);
  if (change.kind == FactKind::write_off) {  // no gain for the debtor, and a loss for the others since the shortfall began
    if (change.investor == written_off_.investor)
      return record_valuation(change.investor, Occasion::deposit, change.at, change.cash);
    for (Valuation& later : payer.valuations)
      if (later.at > insolvent_since_.at(written_off_.investor)) later.equity += amount;
    return;
  }
  for (Valuation& later : payer.valuations) {
    const bool is_accrual = change.row && change.fact == 0;
    // A day that waits for its marks books only the difference from a provider's share that was accrued meanwhile.
    const Time day_end = change.kind == FactKind::provider_share && awaited_day_end_ == day_end_
                             ? std::min(change.effective_at, day_end_)
                             : change.effective_at;
    if (is_accrual ? later.occasion != Occasion::day_end || later.at != day_end : later.at <= change.effective_at) continue;
    later.equity += amount * (change.currency.empty() ? 1 : later.euro_rate);
    if (change.quantity != Quantity{})
      later.equity += as_long_double(change.quantity) *
                      (change.base_currency.empty() ? later.unit_values.at(change.product) : later.euro_rate);
  }
}

void FeeChecks::on_fee_basis(const FeeBasisRecorded& basis) {
  assessed_at_ = basis.at;
  // Copy from the journal whether a withdrawal took all payable funds. That depends on the investor's reserve, which
  // tests/actors/treasury/accounting checks.
  for (const FeeBasis& row : basis.rows)
    for (Valuation& flow :
         payers_.contains(row.investor) ? std::span(payers_.at(row.investor).valuations) : std::span<Valuation>())
      if (row.kind == FactKind::performance_fee && row.terms == FeeTermsChange::leaves && flow.at == basis.effective_at)
        flow.is_full_withdrawal = true;
  for (const FeeBasis& row : basis.rows)
    if (row.kind == FactKind::management_fee && row.rate == Ratio{} && closed_.contains(row.investor) &&
        basis.occasion == FeeOccasion::day_end)
      payers_[row.investor].days_without_fee.insert(basis.effective_at);
  restated_.take(basis, one_cent, [&](const FeeBasis& row, Money cost) {
    if (row.kind != FactKind::provider_share || row.investor == recipient()) return;
    for (Valuation& later : payers_[row.investor].valuations)
      if (later.at >= basis.effective_at) later.equity -= as_long_double(cost);
  });
}

void FeeChecks::end_day(Time midnight) {
  day_end_ = midnight;
  for (const auto& [investor, payer] : payers_) record_valuation(investor, Occasion::day_end, midnight);
}

void FeeChecks::check_charges() {
  for (const auto& [investor, payer] : payers_) check_charge(investor, Occasion::charge, assessed_at_);
}

FeeChecks::ExpectedFees FeeChecks::expected_of(InvestorId investor) const {
  ExpectedFees expected;
  for (Valuation valuation : payers_.at(investor).valuations) {
    const Time accrued_until =
        valuation.at + (valuation.awaits_closing_prices && valuation.occasion != Occasion::day_end ? -ns_per_day : 0);
    if (accruals_)
      valuation.equity += accruals_->expected(investor, std::max(accrued_until, valuation.posted_until), valuation.euro_rate);
    if (valuation.occasion == Occasion::day_end && payers_.at(investor).days_without_fee.contains(valuation.at))
      valuation.terms.management_rate = 0;
    expected.apply(valuation);
  }
  return expected;
}

long double FeeChecks::accrued_performance_fee(InvestorId investor) const {
  if (!payers_.contains(investor)) return 0;
  const Payer& payer = payers_.at(investor);
  const long double equity = as_long_double(oracle_.equity(investor)) + payer.performance_booked + payer.management_booked;
  return expected_of(investor).accrued_performance_fee({.terms = terms_of(investor), .equity = equity});
}

void FeeChecks::check_charge(InvestorId investor, Occasion occasion, Time at) {
  record_valuation(investor, occasion, at);
  const Payer& payer = payers_.at(investor);
  const ExpectedFees expected = expected_of(investor);
  charged_above_hurdle_ = charged_above_hurdle_ || expected.charged_above_hurdle;
  const long double tolerance = 0.02L * expected.roundings;
  if (std::abs(payer.performance_booked - expected.performance) > tolerance)
    violate("the performance fee is the rate times the gain above the high-water mark", investor, "has paid",
            std::to_string(payer.performance_booked), "instead of", std::to_string(expected.performance));
  if (std::abs(payer.management_booked - expected.management) > tolerance)
    violate("the management fee is the sum of its daily accruals", investor, "has paid", std::to_string(payer.management_booked),
            "instead of", std::to_string(expected.management));
}

}  // namespace tally::account_simulation
