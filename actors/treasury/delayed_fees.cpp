#include "actors/treasury/delayed_fees.hpp"

#include <algorithm>

#include "actors/accounting/shares.hpp"
#include "actors/treasury/cost_shares.hpp"

namespace tally {
namespace {

PeriodMark present_mark(const TreasuryState& books, ProductId product) {
  const auto found = books.markets.find(product);
  if (found == books.markets.end()) return {product};
  const HeldMarket& market = found->second;
  return {product, market.priced_at, market.price.value_or(Price{}), rate_of(books, market.terms.currency)};
}

// Changes one delayed period, and its fees' bases by the resulting change of equity.
class DelayedValuation {
 public:
  DelayedValuation(const TreasuryState& state, InvestorId investor, DelayedPeriod& period)
      : state_(state), investor_(investor), period_(period) {}

  // Transfers and fees move the high-water mark too.
  void book(const accounting::DatedChange& change) {
    if (change.investor != investor_ || change.at >= period_.end || change.cause == ChangeCause::transfer || is_fee(change.kind))
      return;
    const Money amount = change.cash + change.unpaid;
    if (change.currency.empty()) add_gain(change.subscription, amount);
    if (change.currency.empty() && change.quantity == Quantity{}) return;
    DelayedPosition& held = position_in(
        change.subscription, change.quantity == Quantity{} ? state_.book_of(change.subscription).product : change.product);
    const Money before = value_of(held);
    held.position += change.quantity;
    if (!change.currency.empty()) held.foreign += amount;
    add_gain(held.subscription, value_of(held) - before);
  }

  // A price that a split has converted is dated one nanosecond after it.
  void convert(const PositionsConverted& split) {
    if (split.effective_at >= period_.end) return;
    change_marks(split.product, [&](PeriodMark& mark) {
      if (mark.at <= split.effective_at + 1) mark.price = price_after_split(mark.price, split.new_shares, split.old_shares);
    });
  }

  void see(const ClosingMark& closing) {
    if (closing.at > period_.end) return;
    change_marks(closing.product, [&](PeriodMark& mark) {
      if (closing.rate && closing.rate->at <= period_.end && closing.at >= mark.at) mark.rate = closing.rate->price;
      if (closing.at <= mark.at && mark.at <= period_.end) return;
      mark.at = closing.at;
      mark.price = split_until(state_, {closing.product, closing.at, closing.price}, period_.end);
    });
  }

 private:
  template <class Change>
  void change_marks(ProductId product, Change change) {
    for (DelayedPosition& held : period_.positions) {
      if (held.mark.product != product) continue;
      const Money before = value_of(held);
      change(held.mark);
      add_gain(held.subscription, value_of(held) - before);
    }
  }

  DelayedPosition& position_in(SubscriptionId subscription, ProductId product) {
    for (DelayedPosition& held : period_.positions)
      if (held.subscription == subscription && held.mark.product == product) return held;
    return period_.positions.emplace_back(DelayedPosition{subscription, {}, {}, present_mark(state_, product)});
  }

  Money value_of(const DelayedPosition& held) const {
    const HeldMarket& market = state_.markets.at(held.mark.product);
    const Money value = notional(held.mark.price, held.position, market.multiplier) + held.foreign;
    return market.terms.currency.empty() ? value : in_account_currency(value, held.mark.rate);
  }

  Money provider_share(const DelayedFee& fee) const {
    const FeeTerms* terms = fee_terms_of(state_.fees, {investor_, fee.kind, fee.source});
    return whole_units(accounting::at_rate(std::max(fee.basis, Money{}), terms ? terms->rate : Ratio{}), state_.minimum_unit)
        .whole;
  }

  // The performance fee is computed on what the provider's share leaves.
  void add_gain(SubscriptionId subscription, Money gain) {
    Money left = gain;
    for (DelayedFee& fee : period_.fees) {
      if (fee.kind != FactKind::provider_share || subscription.empty() || fee.source != state_.book_of(subscription).source)
        continue;
      left += provider_share(fee);
      fee.basis += gain;
      left -= provider_share(fee);
    }
    for (DelayedFee& fee : period_.fees)
      if (fee.kind == FactKind::performance_fee) fee.basis += left;
  }

  const TreasuryState& state_;
  InvestorId investor_;
  DelayedPeriod& period_;
};

void update_delayed_fees(TreasuryDraft& draft, const std::function<void(DelayedValuation&)>& update) {
  if (draft.base().fees.delayed.empty()) return;
  const TreasuryState& state = draft.state();
  for (const auto& [investor, known] : state.fees.delayed) {
    std::vector<DelayedPeriod> periods = known;
    for (DelayedPeriod& period : periods) {
      DelayedValuation valuation(state, investor, period);
      update(valuation);
    }
    if (periods != known) draft(FeesDelayed{investor, std::move(periods), draft.now()});
  }
}

}  // namespace

std::vector<DelayedPosition> positions_to_delay(const TreasuryState& books, InvestorId investor) {
  std::vector<DelayedPosition> positions;
  for (const SubscriptionId subscription : books.accounts[books.account_index.at(investor)].subscriptions) {
    const SubscriptionBook& book = books.book_of(subscription);
    if (books.markets.contains(book.product))
      positions.push_back({subscription, stake_of(books, book).position,
                           book.foreign.cash + book.foreign.receivable - book.foreign.payable,
                           present_mark(books, book.product)});
  }
  return positions;
}

void restate_delayed_fees(std::span<const accounting::DatedChange> late, std::span<const PositionsConverted> splits,
                          TreasuryDraft& draft) {
  update_delayed_fees(draft, [&](DelayedValuation& valuation) {
    for (const PositionsConverted& split : splits) valuation.convert(split);
    for (const accounting::DatedChange& change : late) valuation.book(change);
  });
}

void revalue_delayed_fees(const ClosingMarksRecorded& close, TreasuryDraft& draft) {
  update_delayed_fees(draft, [&](DelayedValuation& valuation) {
    for (const ClosingMark& mark : close.marks) valuation.see(mark);
  });
}

void Treasury::evolve(State& state, const FeeBasisRecorded& basis) { state.fees.history.count = basis.assessment; }

void Treasury::evolve(State& state, const FeesDelayed& delayed) {
  if (delayed.periods.empty()) return void(state.fees.delayed.erase(delayed.investor));
  state.fees.delayed[delayed.investor] = delayed.periods;
  state.fees.charged_until = std::max(state.fees.charged_until, delayed.periods.back().end);
}

}  // namespace tally
