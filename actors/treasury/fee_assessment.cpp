#include "actors/treasury/fee_assessment.hpp"

#include <algorithm>
#include <utility>

#include "actors/accounting/shares.hpp"
#include "actors/proportion.hpp"
#include "actors/treasury/delayed_fees.hpp"
#include "actors/treasury/reversal.hpp"

namespace tally {
namespace {

constexpr Ratio fee_days_per_year = Ratio::whole(365);
constexpr FactKind fee_order[] = {FactKind::provider_share, FactKind::management_fee, FactKind::performance_fee};

// The unallotted cash or a subscription, before any fee that is not paid yet.
struct FeeSource {
  SubscriptionId subscription;
  SignalSourceId source;
  Money equity;
  Money free_cash;
};

Money at_least_zero(Money amount) { return std::max(amount, Money{}); }

// One investor's assessment.
class InvestorAssessment {
 public:
  InvestorAssessment(const TreasuryState& state, const FeeRequest& request, InvestorId investor, FeeAssessment::Rows& rows)
      : state_(state),
        valued_(request.at_close && !state.waiting.revalued.contains(investor) ? *request.at_close : state),
        request_(request),
        investor_(investor),
        rows_(rows),
        unit_(state.minimum_unit) {
    if (const auto known = state.fees.balances.find(investor); known != state.fees.balances.end()) fees_ = known->second;
    if (&valued_ != &state) later_deposits_ = deposits_since(state.waiting, investor, request.effective_at);
    if (const auto known = state.fees.delayed.find(investor); known != state.fees.delayed.end()) delayed_ = known->second;
    before_ = fees_.lines;
    list_sources();
  }

  std::vector<FeeBalance> run() {
    open_lines();
    Money equity = equity_of(valued_, state_.account_index.at(investor_)) + later_deposits_;
    for (FeeLine& line : fees_.lines) {
      equity += payable_of(line.balance);
      line.balance.charged = {};
    }
    const std::vector<Money> refunds = take_back(equity);
    const bool leaves = has_left(equity);
    for (const FactKind kind : fee_order)
      for (std::size_t i = 0; i < fees_.lines.size(); ++i)
        if (fees_.lines[i].balance.kind == kind) equity -= assess(i, equity, leaves);
    for (const FactKind kind : fee_order) book(kind);
    for (std::size_t i = 0; i < refunds.size(); ++i) fees_.lines[i].balance.charged -= refunds[i];
    return changed_balances();
  }

  // After run(). None if they are unchanged.
  std::optional<std::vector<DelayedPeriod>> delayed_periods() {
    std::erase_if(delayed_, [](const DelayedPeriod& period) { return period.fees.empty(); });
    return delays_changed_ ? std::optional(delayed_) : std::nullopt;
  }

 private:
  Money whole(Money amount) const { return whole_units(amount, unit_).whole; }
  Money payable_of(const FeeBalance& balance) const { return balance.due + whole(balance.accrued); }

  Money placed_on(SubscriptionId subscription) const {
    Money sum;
    for (const FactKind kind : fee_order)
      if (const auto placed = fees_.payables.find({kind, subscription}); placed != fees_.payables.end()) sum += placed->second;
    return sum;
  }

  void list_sources() {
    const InvestorAccount& account = state_.accounts[state_.account_index.at(investor_)];
    const Money unallotted = unallotted_cash(state_, account) + placed_on({});
    sources_.push_back({{}, {}, unallotted, whole(at_least_zero(unallotted))});
    for (const SubscriptionId subscription : account.subscriptions) {
      const SubscriptionBook& book = state_.book_of(subscription);
      Stake stake = stake_of(state_, book);
      stake.payable -= placed_on(subscription);
      const Price mark = mark_of(state_, book);
      const Money free = std::min(book.cash, free_cash(stake, abs(stake.position), mark, book.leverage_max));
      Stake measured = &valued_ == &state_ ? stake : stake_of(valued_, valued_.book_of(subscription));
      measured.payable = stake.payable;
      sources_.push_back({subscription, book.source, equity(measured, mark_of(valued_, book)), whole(at_least_zero(free))});
    }
  }

  void open_line(FactKind kind, SignalSourceId source) {
    const FeeTerms* terms = fee_terms_of(state_.fees, {investor_, kind, source});
    if (!terms || terms->rate == Ratio{} || terms->recipient == investor_) return;
    const auto is_same = [&](const FeeLine& line) { return line.balance.kind == kind && line.balance.source == source; };
    if (std::ranges::none_of(fees_.lines, is_same)) fees_.lines.push_back({{investor_, kind, source, terms->recipient, {}}});
  }

  void open_lines() {
    open_line(FactKind::management_fee, {});
    open_line(FactKind::performance_fee, {});
    for (const FeeSource& source : sources_)
      if (!source.subscription.empty()) open_line(FactKind::provider_share, source.source);
  }

  // Whether a withdrawal has left nothing but the fees. Their payables were brought up to date before it.
  bool has_left(Money equity) const {
    for (const FeeLine& line : fees_.lines) equity -= payable_of(line.balance);
    return request_.occasion == FeeOccasion::flow && request_.collects && equity < unit_;
  }

  Money equity_following(SignalSourceId source) const {
    Money sum;
    for (const FeeSource& candidate : sources_)
      if (!candidate.subscription.empty() && candidate.source == source) sum += candidate.equity;
    return sum;
  }

  void charge(FeeBalance& balance, Money amount) const {
    balance.charged += whole(amount);
    balance.due += whole(amount);
  }

  static Money share_of_gain(const FeeBalance& balance, Money equity) {
    return scaled(at_least_zero(equity - balance.high_water_mark), balance.rate, Ratio::whole(1), Rounding::down);
  }

  // An outflow of a fraction of net equity charges that fraction of the accrued fee, and shrinks the mark by it. `equity` is
  // what remains, before this fee.
  void take_outflow(FeeBalance& balance, Money outflow, Money equity) const {
    const Money accrued = share_of_gain(balance, equity + outflow);
    const Money net = equity + outflow - accrued;
    if (net - outflow < unit_) {
      charge(balance, accrued);
      balance.high_water_mark = equity - balance.charged;
      return;
    }
    charge(balance, proportion_of(accrued, outflow.units(), net.units()));
    const Money shrink = proportion_of(abs(balance.high_water_mark), outflow.units(), net.units());
    balance.high_water_mark -= balance.high_water_mark < Money{} ? -shrink : shrink;
  }

  // A provider's share measures subscriptions, whose equity falls only when a fee is paid from them. Its mark therefore includes
  // what was charged, and pay() lowers it.
  void assess_gain(FeeLine& line, Money equity, bool period_ends) const {
    FeeBalance& balance = line.balance;
    if (line.outflow > Money{}) take_outflow(balance, line.outflow, equity);
    balance.accrued = share_of_gain(balance, equity - balance.charged);
    if (period_ends && whole(balance.accrued) > Money{}) {
      charge(balance, std::exchange(balance.accrued, {}));
      balance.high_water_mark = equity - balance.charged;
    }
    if (balance.kind == FactKind::provider_share) balance.high_water_mark += balance.charged;
  }

  // Rounding the daily amount up to 1e-18 keeps a sum that is a whole number of units from being rounded down to one less.
  void assess_management(FeeBalance& balance, Money equity, bool period_ends) const {
    for (const FeeLine& line : fees_.lines)
      if (line.balance.kind != FactKind::provider_share) equity -= line.balance.due;
    if (request_.occasion == FeeOccasion::day_end)
      balance.accrued += scaled(at_least_zero(equity), balance.rate, fee_days_per_year, Rounding::up);
    if (!period_ends) return;
    charge(balance, balance.accrued);
    balance.accrued -= balance.charged;
  }

  // New terms start from the present equity, but a loss that is carried forward stays.
  void adopt_terms(FeeBalance& balance, Money equity, bool is_new) const {
    const FeeTerms* terms = fee_terms_of(state_.fees, {investor_, balance.kind, balance.source});
    if (!terms) return;  // an imported high-water mark waits for them
    const Ratio rate = terms->recipient == investor_ ? Ratio{} : terms->rate;
    if (rate == balance.rate && terms->recipient == balance.recipient) return;
    balance.rate = rate;
    balance.recipient = terms->recipient;
    if (balance.kind != FactKind::management_fee)
      balance.high_water_mark = is_new ? equity : std::max(balance.high_water_mark, equity);
  }

  void delay(const FeeBalance& balance, Money measured) {
    if (delayed_.empty() || delayed_.back().end != request_.effective_at) {
      if (delayed_.size() == delayed_periods_max) delayed_.erase(delayed_.begin());
      delayed_.push_back({request_.effective_at, {}, positions_to_delay(valued_, investor_)});
    }
    const Money basis = balance.kind == FactKind::management_fee ? balance.accrued : measured - balance.high_water_mark;
    delayed_.back().fees.push_back({balance.kind, balance.source, basis});
    delays_changed_ = true;
  }

  // Makes the fee due as at the ends of its delayed periods, and returns the amount. Each basis includes the earlier ones.
  Money charge_delayed(FeeBalance& balance) {
    Money charged, used;
    for (DelayedPeriod& period : delayed_) {
      const auto fee = std::ranges::find_if(
          period.fees, [&](const DelayedFee& one) { return one.kind == balance.kind && one.source == balance.source; });
      if (fee == period.fees.end()) continue;
      const Money basis = at_least_zero(fee->basis - used);
      period.fees.erase(fee);
      delays_changed_ = true;
      const bool is_management = balance.kind == FactKind::management_fee;
      const Money amount =
          whole(is_management ? std::min(basis, balance.accrued) : scaled(basis, balance.rate, Ratio::whole(1), Rounding::down));
      if (amount <= Money{}) continue;
      charged += amount;
      used += is_management ? amount : basis;
      if (is_management)
        balance.accrued -= amount;
      else
        balance.high_water_mark += balance.kind == FactKind::provider_share ? basis : basis - amount;
    }
    balance.due += charged;
    return charged;
  }

  // `equity` is before this fee and the later ones. Returns the fee's payable.
  Money assess(std::size_t index, Money equity, bool leaves) {
    FeeLine& line = fees_.lines[index];
    FeeBalance& balance = line.balance;
    const bool is_doubted = request_.doubted.contains(investor_);
    const bool is_due = leaves || (request_.charges && request_.charges(balance));
    const bool period_ends = is_due && !is_doubted;
    const bool is_valued = request_.occasion == FeeOccasion::day_end || request_.occasion == FeeOccasion::valuation;
    const Money overdue = !is_doubted && (is_valued || is_due || line.outflow > Money{}) ? charge_delayed(balance) : Money{};
    const Money measured = balance.kind == FactKind::provider_share ? equity_following(balance.source) : equity - balance.due;
    adopt_terms(balance, measured, index >= before_.size());
    if (balance.kind == FactKind::management_fee)
      assess_management(balance, equity - later_deposits_, period_ends);
    else
      assess_gain(line, measured, period_ends);
    if (is_due && is_doubted && balance.rate > Ratio{}) delay(balance, measured);
    balance.charged += overdue;
    return payable_of(balance);
  }

  CashRow& row_of(FactKind kind, InvestorId investor, SubscriptionId subscription, bool earned) {
    CashRow& row = rows_.try_emplace({kind, investor, subscription, earned}, CashRow{investor, subscription}).first->second;
    row.earned = earned;
    return row;
  }

  void move_payable(FactKind kind, SubscriptionId subscription, Money change) {
    if (change == Money{}) return;
    fees_.payables[{kind, subscription}] += change;
    row_of(kind, investor_, subscription, false).payable += change;
  }

  void transfer_cash(const FeeBalance& balance, FeeSource& source, Money paid) {
    source.free_cash -= paid;
    source.equity -= paid;
    row_of(balance.kind, investor_, source.subscription, false).cash -= paid;
    row_of(balance.kind, balance.recipient, {}, true).cash += paid;
    for (FeeLine& line : fees_.lines)
      if (line.balance.kind == FactKind::provider_share && line.balance.source == source.source)
        line.balance.high_water_mark -= paid;
  }

  void pay(FeeBalance& balance) {
    for (FeeSource& source : sources_) {
      const Money paid = std::min(balance.due, source.free_cash);
      if (paid == Money{}) continue;
      balance.due -= paid;
      transfer_cash(balance, source, paid);
      move_payable(balance.kind, source.subscription, -std::min(paid, fees_.payables[{balance.kind, source.subscription}]));
    }
  }

  // Takes a reversed booking out of the balances, and adds what is repaid in cash to `equity`. Returns each line's refund.
  std::vector<Money> take_back(Money& equity) {
    if (!request_.reversed) return {};
    const Booking& booking = *request_.reversed;
    std::vector<Money> refunds, paid;
    for (const FeeSource& source : sources_) {
      const auto place = booking.fees_paid.find({investor_, source.subscription});
      paid.push_back(place == booking.fees_paid.end() ? Money{} : place->second);
    }
    for (FeeLine& line : fees_.lines) {
      FeeBalance& balance = line.balance;
      const auto fee = booking.fees.find({investor_, balance.kind, balance.source});
      refunds.push_back(fee == booking.fees.end() ? Money{} : take_back_fee(balance, fee->second, unit_));
      const Money cash = at_least_zero(refunds.back() - balance.due);
      balance.due -= refunds.back() - cash;
      equity += cash;
      repay(balance, cash, paid);
    }
    if (booking.id.kind == BookingKind::deposit)
      for (std::size_t i = fees_.lines.size(); i-- > 0;) equity += cover_overdraft(fees_.lines[i].balance);
    return refunds;
  }

  // Unallotted cash, with the payments of this assessment.
  Money cash_of(InvestorId investor) const {
    const auto index = state_.account_index.find(investor);
    if (index == state_.account_index.end()) return {};
    const InvestorAccount& account = state_.accounts[index->second];
    Money cash = unallotted_cash(state_, account) + account.payable;
    for (const auto& [key, row] : rows_)
      if (row.investor == investor && row.subscription.empty()) cash += row.cash;
    return cash;
  }

  // A fee that was paid from a reversed deposit is due again, as far as its recipient still has the cash. Returns that amount.
  Money cover_overdraft(FeeBalance& balance) {
    Money paid = -balance.due;
    for (const auto& [serial, booking] : state_.bookings.kept)
      if (const auto fee = booking.fees.find({investor_, balance.kind, balance.source});
          fee != booking.fees.end() && !booking.reversed_by && fee->second.recipient == balance.recipient)
        paid += fee->second.charged;
    const Money amount = whole(at_least_zero(std::min({paid, -cash_of(investor_), cash_of(balance.recipient)})));
    if (amount == Money{} || state_.payouts.contains(balance.recipient)) return {};
    balance.due += amount;
    transfer_cash(balance, sources_.front(), -amount);
    return amount;
  }

  // Each subscription gets back what it has `paid`, and the unallotted cash gets the rest.
  void repay(const FeeBalance& balance, Money amount, std::vector<Money>& paid) {
    for (std::size_t i = sources_.size(); i-- > 0 && amount > Money{};) {
      const Money part = i == 0 ? amount : std::min(amount, paid[i]);
      amount -= part;
      paid[i] -= part;
      transfer_cash(balance, sources_[i], -part);
    }
  }

  // A payable grows in proportion to equity, so that it reduces both the capital for sizing and the cash that can be withdrawn.
  // A provider's share is carried by the subscriptions that earned it. A payable shrinks where it is.
  void place_payable(FactKind kind, Money total) {
    Money change = total;
    accounting::Weights placed, equities;
    for (const FeeSource& source : sources_) {
      placed.push_back(fees_.payables[{kind, source.subscription}].units());
      change -= Money::from_units(placed.back());
      const bool carries =
          kind != FactKind::provider_share || std::ranges::any_of(fees_.lines, [&](const FeeLine& line) {
            return line.balance.kind == kind && line.balance.source == source.source && payable_of(line.balance) > Money{};
          });
      equities.push_back(carries ? at_least_zero(source.equity - placed_on(source.subscription)).units() : 0);
    }
    if (!accounting::has_weight(equities)) equities.front() = 1;
    const auto units = accounting::shares_of(change.units() / unit_.units(), change < Money{} ? placed : equities);
    for (std::size_t i = 0; i < sources_.size(); ++i)
      move_payable(kind, sources_[i].subscription, Money::from_units(units[i] * unit_.units()));
  }

  void book(FactKind kind) {
    Money total;
    for (std::size_t i = 0; i < fees_.lines.size(); ++i) {
      FeeBalance& balance = fees_.lines[i].balance;
      if (balance.kind != kind) continue;
      if (request_.collects && !state_.payouts.contains(investor_)) pay(balance);
      total += payable_of(balance);
      if (i < before_.size()) row_of(kind, before_[i].balance.recipient, {}, true).receivable -= payable_of(before_[i].balance);
      row_of(kind, balance.recipient, {}, true).receivable += payable_of(balance);
    }
    place_payable(kind, total);
  }

  // After a flow every balance is listed, because its fold has changed the marks.
  std::vector<FeeBalance> changed_balances() {
    std::vector<FeeBalance> changed;
    for (std::size_t i = 0; i < fees_.lines.size(); ++i) {
      if (i < before_.size()) before_[i].balance.charged = {};
      const bool same = i < before_.size() && before_[i].balance == fees_.lines[i].balance && before_[i].outflow == Money{};
      if (!same || request_.occasion == FeeOccasion::flow || request_.reversed) changed.push_back(fees_.lines[i].balance);
    }
    return changed;
  }

  const TreasuryState& state_;
  const TreasuryState& valued_;  // gives the equity. Payments come from the cash that is free in `state_`
  const FeeRequest& request_;
  InvestorId investor_;
  FeeAssessment::Rows& rows_;
  Money unit_;
  Money later_deposits_;  // they have raised the high-water mark already, but bear no management fee yet
  InvestorFees fees_;
  std::vector<FeeLine> before_;
  std::vector<DelayedPeriod> delayed_;
  bool delays_changed_ = false;
  std::vector<FeeSource> sources_;  // in the order in which they pay
};

}  // namespace

void FeeAssessment::add(InvestorId investor) {
  InvestorAssessment assessment(state_, request_, investor, rows_);
  const std::vector<FeeBalance> changed = assessment.run();
  if (auto periods = assessment.delayed_periods()) delayed_[investor] = *std::move(periods);
  balances_.insert(balances_.end(), changed.begin(), changed.end());
}

bool FeeAssessment::delays() const {
  return std::ranges::any_of(delayed_, [this](const auto& changed) { return request_.doubted.contains(changed.first); });
}

Money FeeAssessment::unallotted_payable_change(InvestorId investor) const {
  Money change;
  for (const FactKind kind : fee_order)
    if (const auto row = rows_.find({kind, investor, {}, false}); row != rows_.end()) change += row->second.payable;
  return change;
}

void FeeAssessment::emit(TreasuryDraft& draft, FeesAssessed assessed, bool always) const {
  for (const auto& [investor, periods] : delayed_) draft(FeesDelayed{investor, periods, draft.now()});
  if (balances_.empty() && !always) return;
  assessed.sequence = draft.next_sequence();
  assessed.occasion = request_.occasion;
  assessed.effective_at = request_.effective_at;
  assessed.rows = balances_;
  assessed.at = draft.now();
  draft(std::move(assessed));
  for (const FactKind kind : fee_order) {
    std::vector<CashRow> rows;
    for (const auto& [key, row] : rows_)
      if (std::get<0>(key) == kind && (row.cash != Money{} || row.receivable != Money{} || row.payable != Money{}))
        rows.push_back(row);
    Money sum;
    for (const CashRow& row : rows) sum += row.amount();
    TALLY_ASSERT(sum == Money{});
    if (!rows.empty())
      draft(CashAttributed{draft.next_sequence(), 0, kind, {}, {}, request_.effective_at, {}, std::move(rows), draft.now()});
  }
}

}  // namespace tally
