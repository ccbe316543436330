// Delayed fees. A fee is not charged while the investor's valuation is in doubt. The positions at the end of the fee period are
// kept, so that the fee can be recomputed if closing prices or backdated changes arrive late.
#include "actors/treasury/fees/delayed_fees.hpp"

#include <algorithm>

#include "actors/treasury/interest/cost_shares.hpp"
#include "actors/treasury/fees/fee_history.hpp"
#include "actors/treasury/fees/fee_restatement.hpp"

namespace tally {
namespace {

void change_delayed_position(const TreasuryState& state, const accounting::DatedChange& change, DelayedPeriod& period) {
  if (change.at >= period.end || (change.currency.empty() && change.quantity == Quantity{})) return;
  const ProductId product = change.quantity == Quantity{} ? state.book_of(change.subscription).product : change.product;
  auto held = std::ranges::find_if(period.positions, [&](const DelayedPosition& one) {
    return one.subscription == change.subscription && one.mark.product == product;
  });
  if (held == period.positions.end())
    held = period.positions.insert(held, {change.subscription, {}, {}, present_mark(state, product)});
  held->position += change.quantity;
  if (!change.currency.empty()) held->foreign += change.cash + change.unpaid;
}

Repricing closing_repricing(const TreasuryState& state, const ClosingMark& closing, Time end) {
  const Price price = split_adjusted_price_at(state, {closing.product, closing.at, closing.price}, end);
  const auto apply_closing_mark = [closing, end, price](const FeeBasisRecorded& basis, PeriodMark& mark) {
    if (basis.occasion != FeeOccasion::day_end || basis.effective_at != end) return;
    if (closing.rate && closing.rate->at <= end && closing.at >= mark.at) mark.rate = closing.rate->price;
    if (closing.at <= mark.at && mark.at <= end) return;
    mark.at = closing.at;
    mark.price = price;
  };
  return {closing.product, apply_closing_mark};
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

void restate_delayed_positions(std::span<const accounting::DatedChange> late, TreasuryDraft& draft) {
  if (draft.base().fees.delayed.empty()) return;
  const TreasuryState& state = draft.state();
  for (const auto& [investor, recorded] : state.fees.delayed) {
    std::vector<DelayedPeriod> periods = recorded;
    for (DelayedPeriod& period : periods)
      for (const accounting::DatedChange& change : late)
        if (change.investor == investor) change_delayed_position(state, change, period);
    if (periods != recorded) draft(FeesDelayed{investor, std::move(periods), draft.now()});
  }
}

void revalue_delayed_fees(const ClosingMarksRecorded& close, TreasuryDraft& draft) {
  const TreasuryState& state = draft.state();
  std::map<std::pair<Time, ProductId>, std::vector<FactHolder>> holders;
  for (const auto& [investor, periods] : state.fees.delayed)
    for (const DelayedPeriod& period : periods)
      for (const DelayedPosition& held : period.positions)
        holders[{period.end, held.mark.product}].push_back({investor, held.subscription, held.position, held.foreign});
  FeeReplayInputs updates;
  for (const auto& [end_and_product, held] : holders)
    for (const ClosingMark& mark : close.marks)
      if (mark.product == end_and_product.second && mark.at <= end_and_product.first)
        updates.prices.emplace_back(closing_repricing(state, mark, end_and_product.first)).holders = held;
  if (!updates.prices.empty()) book_restated_fees(replay_fees(state, updates), nullptr, draft);
}

void Treasury::evolve(State& state, const FeesDelayed& delayed) {
  if (delayed.periods.empty()) return void(state.fees.delayed.erase(delayed.investor));
  state.fees.delayed[delayed.investor] = delayed.periods;
  state.fees.charged_until = std::max(state.fees.charged_until, delayed.periods.back().end);
}

}  // namespace tally
