// Reconstructs the books as of the end of a past day, so that its interest and fees can be computed when its closing prices
// arrive. Trading has continued since, so the later changes are undone on a copy of the books.
#include "actors/treasury/periods/waiting_days.hpp"

#include "actors/rules/old_journals.hpp"
#include "actors/treasury/interest/cost_shares.hpp"
#include "actors/treasury/books.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {
namespace {

void undo_later_change(TreasuryState& books, const LaterChange& change) {
  if (change.subscription.empty()) {
    const InvestorIndex investor = books.account_index.at(change.investor);
    books.accounts[investor].unpaid -= change.unpaid;
    return book_cash(books, investor, -change.cash);
  }
  if (!change.product.empty())
    return HolderLedger(books, change.product, change.at, change.currency)
        .book(change.subscription, change.investor, -change.quantity, -change.cash);
  const SubscriptionIndex subscription = books.subscription_index.at(change.subscription);
  book_unpaid(books, subscription, change.currency, -change.unpaid, {});
  book_subscription_cash(books, subscription, change.currency, -change.cash, {});
}

// A subscription that has rolled since still held its earlier contract.
void undo_later_roll(TreasuryState& books, const LaterChange& change) {
  if (change.product.empty() || change.subscription.empty()) return;
  SubscriptionBook& book = books.subscriptions[books.subscription_index.at(change.subscription)];
  const bool is_conversion = !books.markets.at(change.product).terms.base_currency.empty();
  if (!is_conversion && stake_of(books, book).position == Quantity{}) book.product = change.product;
}

// Sets the product's price and FX rate to their closing values, unless the books have values from later on the same day.
void set_closing_price(TreasuryState& books, const ClosingMark& mark, Time day_end) {
  const auto found = books.markets.find(mark.product);
  if (found == books.markets.end()) return;
  HeldMarket& market = found->second;
  const auto is_nearer_day_end = [day_end](Time current, Time closing) { return closing < current && current <= day_end; };
  if (mark.rate && !market.terms.currency.empty())
    if (ExchangeRate& rate = books.rates[market.terms.currency]; !is_nearer_day_end(rate.at, mark.rate->at)) rate = *mark.rate;
  if (is_nearer_day_end(market.priced_at, mark.at)) return;
  const PeriodMark unadjusted{mark.product, mark.at, mark.price};
  const Price split_adjusted = split_adjusted_price_at(books, unadjusted, Time{INT64_MAX});
  const bool can_split = market.price && !market.terms.contract && market.confirmed_at < mark.at;
  if (can_split && is_price_jump(*market.price, split_adjusted, books.price_jump_factor))
    market.last_jump = PriceJump{*market.price, split_adjusted, mark.at};
  market.price = split_adjusted_price_at(books, unadjusted, day_end);
  market.priced_at = mark.at;
}

}  // namespace

TreasuryState books_at_close(const TreasuryState& state, const ClosingMarksRecorded& close) {
  TreasuryState books = state;
  books.waiting = {};
  for (const LaterChange& change : state.waiting.changes)
    if (change.at >= close.day_end) undo_later_change(books, change);
  for (const LaterChange& change : state.waiting.changes)
    if (change.at >= close.day_end) undo_later_roll(books, change);
  for (const ClosingMark& mark : close.marks) set_closing_price(books, mark, close.day_end);
  for (auto& [product, market] : books.markets)
    if (market.priced_at > close.day_end) market.priced_at = {};  // no closing price: mark it stale, so no fee is charged
  return books;
}

Money deposits_since(const WaitingDays& waiting, InvestorId investor, Time day_end) {
  Money sum;
  for (const LaterChange& change : waiting.changes)
    if (change.subscription.empty() && !change.is_charge && change.investor == investor && change.at >= day_end)
      sum += change.cash + change.unpaid;
  return sum;
}

void WaitingDays::drop_accrued_changes() {
  if (!ends.empty()) return;
  revalued.clear();
  const auto is_accrued = [this](const LaterChange& change) { return !has_day_before(change.at); };
  if (!overflowed() || std::ranges::all_of(changes, is_accrued))
    std::erase_if(changes, is_accrued);  // an overflow must stay visible
}

void track_next_day_end(TreasuryState& state) {
  state.waiting.next_end = values_missed_days(state.rules) ? state.day_end : std::nullopt;
  state.waiting.drop_accrued_changes();
}

void Treasury::evolve(State& state, const ClosingMarksAwaited& awaited) {
  if (state.day_end == awaited.day_end) state.waiting.ends.insert(awaited.day_end);
}

void Treasury::evolve(State& state, const DayAccrued& accrued) {
  state.waiting.ends.erase(accrued.day_end);
  state.waiting.drop_accrued_changes();
}

}  // namespace tally
