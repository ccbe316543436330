// Calculates each investor's fees (signal provider's share, management fee and performance fee), and builds the ledger rows that
// accrue and pay them.
#include "actors/treasury/fees/fee_assessment.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <utility>

#include "actors/rules/accounting/shares.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/treasury/fees/delayed_fees.hpp"
#include "actors/treasury/fees/fee_formula.hpp"
#include "actors/treasury/fees/fee_history.hpp"
#include "actors/treasury/payouts/leavers.hpp"

namespace tally {
namespace {

constexpr FactKind fee_order[] = {FactKind::provider_share, FactKind::management_fee, FactKind::performance_fee};

// A place that fees are paid from: the unallotted cash or a subscription. Its amounts are before unpaid fees.
struct FeeSource {
  SubscriptionId subscription;
  SignalSourceId source;
  Money equity;
  Money free_cash;
  std::array<Money, std::size(fee_order)> payables{};  // in the order of the fees

  Money& payable(FactKind kind) { return payables.at(std::ranges::find(fee_order, kind) - std::begin(fee_order)); }
  Money total_payable() const { return std::accumulate(payables.begin(), payables.end(), Money{}); }
};

Money at_least_zero(Money amount) { return std::max(amount, Money{}); }

// Assesses the fees of one investor. A line is the balance of one fee. If the valuation is in doubt at the end of a fee period,
// the charge is delayed until a later assessment.
class InvestorAssessment {
 public:
  InvestorAssessment(const TreasuryState& state, const FeeRequest& request, InvestorId investor, FeeAssessment::Rows& rows)
      : state_(state),
        valuation_books_(request.at_close && !state.waiting.revalued.contains(investor) ? *request.at_close : state),
        request_(request),
        investor_(investor),
        rows_(rows),
        unit_(state.minimum_unit) {
    static const InvestorFees none;
    const auto balances = state.fees.balances.find(investor);
    const InvestorFees& fees = balances == state.fees.balances.end() ? none : balances->second;
    if (&valuation_books_ != &state) later_deposits_ = deposits_since(state.waiting, investor, request.effective_at);
    if (const auto existing = state.fees.delayed.find(investor); existing != state.fees.delayed.end())
      delayed_ = existing->second;
    original_lines_ = lines_ = fees.lines;
    list_sources(fees.payables);
  }

  std::vector<FeeBalance> run() {
    for (FeeLine& line : lines_) line.balance.charged = {};
    if (request_.occasion == FeeOccasion::reversal)
      apply_corrections(request_.corrections);
    else
      assess_lines();
    for (const FactKind kind : fee_order) book_fee(kind);
    return changed_balances();
  }

  // The next three functions are valid after run(). delayed_periods() is empty if the periods are unchanged.
  std::optional<std::vector<DelayedPeriod>> delayed_periods() const {
    return delays_changed_ ? std::optional(delayed_) : std::nullopt;
  }
  const std::vector<FeeBasis>& bases() const { return bases_; }
  const std::vector<FeeBasisRecorded>& restated_bases() const { return delayed_charges_.bases; }

 private:
  Money round_down_cash(Money amount) const { return whole_units(amount, unit_).whole; }
  Money payable_of(const FeeBalance& balance) const { return balance.due + round_down_cash(balance.accrued); }

  void list_sources(const std::map<FeePlace, Money>& payables) {
    const InvestorAccount& account = state_.accounts[state_.account_index.at(investor_)];
    sources_.resize(account.subscriptions.size() + 1);
    for (std::size_t i = 1; i < sources_.size(); ++i) sources_[i].subscription = account.subscriptions[i - 1];
    for (const FactKind kind : fee_order) {
      if (std::ranges::none_of(payables, [&](const auto& placed) { return placed.first.first == kind; })) continue;
      for (FeeSource& source : sources_)
        if (const auto placed = payables.find({kind, source.subscription}); placed != payables.end())
          source.payable(kind) = placed->second;
    }
    FeeSource& unallotted = sources_.front();
    unallotted.equity = unallotted_cash(state_, account) + unallotted.total_payable();
    unallotted.free_cash = round_down_cash(at_least_zero(unallotted.equity));
    for (FeeSource& source : std::span(sources_).subspan(1)) value_subscription(source);
  }

  void value_subscription(FeeSource& source) const {
    const SubscriptionBook& book = state_.book_of(source.subscription);
    source.source = book.source;
    Stake stake = stake_of(state_, book);
    stake.payable -= source.total_payable();
    Price mark = mark_of(state_, book);
    Money free = free_cash(stake, abs(stake.position), mark, book.leverage_max);
    if (!request_.may_borrow || !state_.allows_credit || book.leverage_max <= Ratio::whole(1)) free = std::min(free, book.cash);
    source.free_cash = round_down_cash(at_least_zero(free));
    if (&valuation_books_ != &state_) {
      const SubscriptionBook& valued = valuation_books_.book_of(source.subscription);
      const Money payable = stake.payable;
      stake = stake_of(valuation_books_, valued);
      stake.payable = payable;
      mark = mark_of(valuation_books_, valued);
    }
    source.equity = equity(stake, mark);
  }

  void open_line(FactKind kind, SignalSourceId source) {
    const FeeTerms* terms = fee_terms_of(state_.fees, {investor_, kind, source});
    if (!terms || terms->rate == Ratio{} || terms->recipient == investor_) return;
    const auto is_same = [&](const FeeLine& line) { return line.balance.kind == kind && line.balance.source == source; };
    if (std::ranges::none_of(lines_, is_same)) lines_.push_back({{investor_, kind, source, terms->recipient, {}}});
  }

  void open_lines() {
    open_line(FactKind::management_fee, {});
    open_line(FactKind::performance_fee, {});
    for (const FeeSource& source : sources_)
      if (!source.subscription.empty()) open_line(FactKind::provider_share, source.source);
  }

  // Whether the investor has withdrawn everything except the fees owed. The fee payables were updated before the withdrawal.
  bool has_withdrawn_all(Money equity) const {
    for (const FeeLine& line : lines_) equity -= payable_of(line.balance);
    return request_.occasion == FeeOccasion::flow && request_.collects && equity < unit_;
  }

  Money equity_in_source(SignalSourceId source) const {
    Money sum;
    for (const FeeSource& candidate : sources_)
      if (!candidate.subscription.empty() && candidate.source == source) sum += candidate.equity;
    return sum;
  }

  FeeTermsChange adopt_terms(FeeBalance& balance, bool is_new) const {
    const FeeTerms* terms = fee_terms_of(state_.fees, {investor_, balance.kind, balance.source});
    if (!terms) return FeeTermsChange::none;  // an imported high-water mark may exist before any terms do
    const Ratio rate = terms->recipient == investor_ ? Ratio{} : terms->rate;
    std::optional<FeeHurdle> hurdle;
    if (rate > Ratio{} && terms->hurdle_rate() > Ratio{}) hurdle = FeeHurdle{terms->hurdle_rate(), balance.accrued_hurdle()};
    if (rate == balance.rate && terms->recipient == balance.recipient && hurdle == balance.hurdle) return FeeTermsChange::none;
    balance.hurdle = hurdle;
    balance.rate = rate;
    balance.recipient = terms->recipient;
    return is_new ? FeeTermsChange::first : FeeTermsChange::changed;
  }

  void delay_charge(const FeeBalance& balance, Money measured) {
    if (delayed_.empty() || delayed_.back().end != request_.effective_at) {
      if (delayed_.size() == delayed_periods_max) delayed_.erase(delayed_.begin());
      delayed_.push_back({request_.effective_at, {}, positions_to_delay(valuation_books_, investor_)});
    }
    const Money basis = balance.kind == FactKind::management_fee ? balance.accrued : measured - balance.high_water_mark;
    delayed_.back().fees.push_back({balance.kind, balance.source, basis});
    delays_changed_ = true;
  }

  bool is_due(const FeeBalance& balance) const { return request_.charges && request_.charges(balance); }

  // Charges the delayed periods, each as of its end. Returns the change in the investor's cash.
  Money charge_delayed() {
    const bool is_valued = request_.occasion == FeeOccasion::day_end || request_.occasion == FeeOccasion::valuation;
    const auto charges = [this](const FeeLine& line) { return is_due(line.balance) || line.outflow > Money{}; };
    if (delayed_.empty() || request_.doubted.contains(investor_) || !(is_valued || std::ranges::any_of(lines_, charges)))
      return {};
    delayed_.clear();
    delays_changed_ = true;
    delayed_charges_ = replay_fees(state_, {.released = investor_});
    return apply_corrections(delayed_charges_.corrections);
  }

  void assess_lines() {
    open_lines();
    Money equity = equity_of(valuation_books_, state_.account_index.at(investor_)) + later_deposits_;
    for (const FeeLine& line : lines_) equity += payable_of(line.balance);
    const bool leaves = has_withdrawn_all(equity);
    equity += charge_delayed();
    for (const FactKind kind : fee_order)
      for (std::size_t i = 0; i < lines_.size(); ++i)
        if (lines_[i].balance.kind == kind) equity -= assess(i, equity, leaves);
  }

  Money measured_equity(const FeeBalance& balance, Money equity) const {
    if (balance.kind == FactKind::provider_share) return equity_in_source(balance.source);
    if (balance.kind == FactKind::performance_fee) return equity - balance.due;
    for (const FeeLine& line : lines_)
      if (line.balance.kind != FactKind::provider_share) equity -= line.balance.due;
    return equity - later_deposits_;
  }

  // Assesses one fee, and returns the amount owed for it. `equity` is before deducting this fee and those that follow it.
  Money assess(std::size_t index, Money equity, bool leaves) {
    FeeLine& line = lines_[index];
    FeeBalance& balance = line.balance;
    const bool is_doubted = request_.doubted.contains(investor_), period_ends = leaves || is_due(balance);
    FeeTermsChange terms = adopt_terms(balance, index >= original_lines_.size());
    if (keeps_leavers_losses(state_.rules) && terms == FeeTermsChange::none && line.outflow > Money{} &&
        is_leaving(state_, investor_, request_.effective_at))
      terms = FeeTermsChange::leaves;
    const Money measured = measured_equity(balance, equity);
    const Money carried = balance.kind == FactKind::management_fee ? balance.accrued : balance.high_water_mark;
    bases_.push_back({investor_, balance.kind, balance.source, balance.recipient, balance.rate, measured, carried, line.outflow,
                      terms, period_ends && !is_doubted ? state_.fees.history.count + 1 : 0});
    if (balance.kind == FactKind::management_fee && request_.closed.contains(investor_)) bases_.back().rate = {};
    if (balance.hurdle) bases_.back().hurdle = HurdleBasis{balance.hurdle->rate, balance.hurdle->accrued, later_deposits_};
    const FeeResult fee = compute_fee(bases_.back(), request_.occasion, unit_);
    if (balance.hurdle) balance.hurdle->accrued = fee.hurdle;
    balance.high_water_mark = fee.high_water_mark;
    balance.accrued = fee.accrued;
    balance.charged += fee.charged;
    balance.due += fee.charged;
    if (period_ends && is_doubted && balance.rate > Ratio{}) delay_charge(balance, measured);
    return payable_of(balance);
  }

  CashRow& row_of(FactKind kind, InvestorId investor, SubscriptionId subscription, bool earned) {
    CashRow& row = rows_.try_emplace({kind, investor, subscription, earned}, CashRow{investor, subscription}).first->second;
    row.earned = earned;
    return row;
  }

  void move_payable(FactKind kind, FeeSource& source, Money change) {
    if (change == Money{}) return;
    source.payable(kind) += change;
    row_of(kind, investor_, source.subscription, false).payable += change;
  }

  void transfer_cash(const FeeBalance& balance, FeeSource& source, Money paid) {
    source.free_cash -= paid;
    source.equity -= paid;
    row_of(balance.kind, investor_, source.subscription, false).cash -= paid;
    row_of(balance.kind, balance.recipient, {}, true).cash += paid;
    for (FeeLine& line : lines_)
      if (line.balance.kind == FactKind::provider_share && line.balance.source == source.source)
        line.balance.high_water_mark -= paid;
  }

  void pay_from(FeeSource& source, FeeBalance& balance, Money amount_max) {
    const Money paid = std::min({balance.due, source.free_cash, amount_max});
    if (paid == Money{}) return;
    balance.due -= paid;
    transfer_cash(balance, source, paid);
    move_payable(balance.kind, source, -std::min(paid, source.payable(balance.kind)));
  }

  // Only a rebalance or a collection may borrow. Its sales have left each part the cash for its own payable, and the free cash is
  // for purchases.
  void pay(FeeBalance& balance) {
    if (request_.may_borrow && allocates_lots(state_.rules))
      for (FeeSource& source : sources_) pay_from(source, balance, at_least_zero(source.payable(balance.kind)));
    for (FeeSource& source : sources_) pay_from(source, balance, balance.due);
  }

  // Applies fee corrections, and returns the change in the investor's cash. A refund first cancels any amount still due. A
  // balance has only one recipient, so a former recipient is settled in cash.
  Money apply_corrections(const std::map<FeeScope, FeeCorrection>& corrections) {
    std::vector<Money> paid;
    for (const FeeSource& source : sources_) {
      const auto place = request_.paid.find({investor_, source.subscription});
      paid.push_back(place == request_.paid.end() ? Money{} : place->second);
    }
    Money repaid;
    for (FeeLine& line : lines_) {
      FeeBalance& balance = line.balance;
      const auto found = corrections.find({investor_, balance.kind, balance.source});
      if (found == corrections.end()) continue;
      balance.high_water_mark += found->second.high_water_mark;
      balance.accrued = at_least_zero(balance.accrued + found->second.accrued);
      if (balance.hurdle) balance.hurdle->accrued = at_least_zero(balance.hurdle->accrued + found->second.hurdle);
      for (const auto& [recipient, amount] : found->second.charged) {
        const Money cash = recipient == balance.recipient ? at_least_zero(-amount - balance.due) : -amount;
        balance.charged += amount;
        balance.due += amount + cash;
        repaid += cash;
        refund_to_sources({investor_, balance.kind, balance.source, recipient, {}}, cash, paid);
      }
    }
    if (request_.reverses_deposit)
      for (std::size_t i = lines_.size(); i-- > 0;) repaid += cover_overdraft(lines_[i].balance);
    return repaid;
  }

  // The unallotted cash, including the payments of this assessment.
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
    const Money amount = round_down_cash(at_least_zero(std::min({paid, -cash_of(investor_), cash_of(balance.recipient)})));
    if (amount == Money{} || state_.payouts.contains(balance.recipient)) return {};
    balance.due += amount;
    transfer_cash(balance, sources_.front(), -amount);
    return amount;
  }

  // Refunds `amount`. Each subscription gets back up to what it has `paid`, and the unallotted cash gets the rest. A negative
  // amount is an additional charge, and is paid from free cash.
  void refund_to_sources(const FeeBalance& balance, Money amount, std::vector<Money>& paid) {
    for (std::size_t i = sources_.size(); i-- > 0 && amount != Money{};) {
      const Money part = i == 0 ? amount : std::clamp(amount, -at_least_zero(sources_[i].free_cash), paid[i]);
      amount -= part;
      paid[i] -= part;
      transfer_cash(balance, sources_[i], -part);
    }
  }

  // Distributes the fee's payable over the sources. An increase is spread in proportion to equity, so that it reduces both the
  // sizing capital and the withdrawable cash. A provider's share is carried by the subscriptions that earned it. A decrease is
  // spread in proportion to the existing payables.
  void distribute_payable(FactKind kind, Money total) {
    Money change = total;
    for (FeeSource& source : sources_) change -= source.payable(kind);
    if (change == Money{}) return;
    accounting::Weights placed, equities;
    for (FeeSource& source : sources_) {
      placed.push_back(source.payable(kind).units());
      const bool carries =
          kind != FactKind::provider_share || std::ranges::any_of(lines_, [&](const FeeLine& line) {
            return line.balance.kind == kind && line.balance.source == source.source && payable_of(line.balance) > Money{};
          });
      equities.push_back(carries ? at_least_zero(source.equity - source.total_payable()).units() : 0);
    }
    if (!accounting::has_weight(equities)) equities.front() = 1;
    const auto units = accounting::shares_of(change.units() / unit_.units(), change < Money{} ? placed : equities);
    for (std::size_t i = 0; i < sources_.size(); ++i)
      move_payable(kind, sources_[i], Money::from_units(units[i] * unit_.units()));
  }

  void book_fee(FactKind kind) {
    Money total;
    for (std::size_t i = 0; i < lines_.size(); ++i) {
      FeeBalance& balance = lines_[i].balance;
      if (balance.kind != kind) continue;
      if (request_.collects && !state_.payouts.contains(investor_)) pay(balance);
      total += payable_of(balance);
      if (i < original_lines_.size())
        row_of(kind, original_lines_[i].balance.recipient, {}, true).receivable -= payable_of(original_lines_[i].balance);
      row_of(kind, balance.recipient, {}, true).receivable += payable_of(balance);
    }
    distribute_payable(kind, total);
  }

  // After a deposit, a withdrawal or a reversal, every balance is listed, because that event has moved the high-water marks.
  std::vector<FeeBalance> changed_balances() {
    std::vector<FeeBalance> changed;
    for (std::size_t i = 0; i < lines_.size(); ++i) {
      if (i < original_lines_.size()) original_lines_[i].balance.charged = {};
      const bool same =
          i < original_lines_.size() && original_lines_[i].balance == lines_[i].balance && original_lines_[i].outflow == Money{};
      if (!same || request_.occasion == FeeOccasion::flow || request_.occasion == FeeOccasion::reversal)
        changed.push_back(lines_[i].balance);
    }
    return changed;
  }

  const TreasuryState& state_;
  const TreasuryState& valuation_books_;  // supplies the equity; payments come from the free cash in `state_`
  const FeeRequest& request_;
  InvestorId investor_;
  FeeAssessment::Rows& rows_;
  Money unit_;
  Money later_deposits_;  // deposits since the assessed time: in the high-water mark, but no management fee or hurdle yet
  std::vector<FeeLine> lines_, original_lines_;
  std::vector<DelayedPeriod> delayed_;
  bool delays_changed_ = false;
  std::vector<FeeBasis> bases_;
  RestatedFees delayed_charges_;
  std::vector<FeeSource> sources_;  // in the order in which they pay
};

}  // namespace

void FeeAssessment::add(InvestorId investor) {
  InvestorAssessment assessment(state_, request_, investor, rows_);
  const std::vector<FeeBalance> changed = assessment.run();
  if (auto periods = assessment.delayed_periods()) delayed_[investor] = *std::move(periods);
  balances_.insert(balances_.end(), changed.begin(), changed.end());
  std::ranges::copy(assessment.bases(), std::back_inserter(bases_));
  for (const FeeBasisRecorded& restated : assessment.restated_bases())
    if (const auto [existing, is_new] = restated_.try_emplace(restated.assessment, restated); !is_new)
      std::ranges::copy(restated.rows, std::back_inserter(existing->second.rows));
}

FeeBasisRecorded FeeAssessment::basis(Time now) const {
  const bool only_accrues = delayed_.empty() && std::ranges::all_of(bases_, [](const FeeBasis& row) {
                              return row.charged_by == 0 && row.outflow == Money{} && row.terms == FeeTermsChange::none;
                            });
  auto is_subscribed = [this, products = std::optional<std::set<ProductId>>()](ProductId product) mutable {
    if (!products) {  // most days need none
      products.emplace();
      for (const FeeBasis& row : bases_)
        for (const SubscriptionId subscription : state_.accounts[state_.account_index.at(row.investor)].subscriptions)
          products->insert(state_.book_of(subscription).product);
    }
    return products->contains(product);
  };
  const TreasuryState& books = request_.at_close ? *request_.at_close : state_;
  std::vector<PeriodMark> marks;
  for (const auto& [product, market] : books.markets) {
    // A late fact may deliver a product that nobody has subscribed to.
    if (!market.price ||
        ((market.ended || (only_accrues && request_.occasion != FeeOccasion::day_end)) && !is_subscribed(product)))
      continue;
    PeriodMark& mark = marks.emplace_back(present_mark(books, product));
    if (mark.at == Time{}) mark.at = state_.markets.at(product).priced_at;  // it has no closing mark
  }
  return {state_.fees.history.count + 1,
          request_.occasion,
          request_.effective_at,
          state_.bookings.count,
          only_accrues,
          bases_,
          std::move(marks),
          now};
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

// Several payouts may be assessed from one state, so only the draft knows the assessment's number.
void FeeAssessment::emit_bases(TreasuryDraft& draft) const {
  FeeBasisRecorded current = basis(draft.now());
  const std::uint64_t number = draft.next_assessment(), assumed = std::exchange(current.assessment, number);
  const auto emit_numbered = [&](FeeBasisRecorded recorded) {
    recorded.at = draft.now();
    for (FeeBasis& row : recorded.rows)
      if (row.charged_by == assumed) row.charged_by = number;
    draft(std::move(recorded));
  };
  for (const auto& [earlier, restated] : restated_) emit_numbered(restated);
  emit_numbered(std::move(current));
}

void FeeAssessment::emit(TreasuryDraft& draft, FeesAssessed assessed, bool always) const {
  for (const auto& [investor, periods] : delayed_) draft(FeesDelayed{investor, periods, draft.now()});
  // An upgrade may finish a step on a state whose fold still derives the bases (derive_fee_basis). They must not be kept twice.
  if (records_fee_bases(state_.rules) && !bases_.empty()) emit_bases(draft);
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
    if (!rows.empty())
      draft(CashAttributed{draft.next_sequence(), 0, kind, {}, {}, request_.effective_at, {}, std::move(rows), draft.now()});
  }
}

}  // namespace tally
