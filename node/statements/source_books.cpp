#include "node/statements/source_books.hpp"

#include "actors/treasury/fee_register.hpp"

namespace tally {

void SourceBooks::take(const LedgerChange& change, Multiplier multiplier) {
  const auto value = [&] {
    Portfolio moved;
    moved.apply(change, {}, multiplier);
    return moved.value(prices_).equity();
  };
  // Delivered shares leave the source at their value, so that an exercise or a spin-off is no loss.
  if (change.delivery && followers_.contains(change.converted->subscription))
    flows_[followers_.at(change.converted->subscription).book] -= value();
  const auto found = followers_.find(change.subscription);
  if (found == followers_.end()) return;
  Follower& follower = found->second;
  if (change.moves_position()) follower.position += change.quantity;
  Portfolio& portfolio = books_[follower.book].portfolio;
  portfolio.apply(change, {}, multiplier);
  // The residual belongs to the investor's buffer. It would otherwise remain after all capital has been released.
  if (change.currency.empty() && !change.row) portfolio.balances[""].cash -= change.residual;
  // Income after the exit could be measured against a tiny remainder of the capital that earned it.
  const bool after_exit = (change.row || change.cause == ChangeCause::cash_drift) && follower.position == Quantity{};
  if (change.delivery || after_exit || (change.row && is_fee(change.kind))) flows_[follower.book] += value();
}

void SourceBooks::fold(const Message& event, Time at, Money minimum_unit) {
  if (const auto* updated = std::get_if<SubscriptionUpdated>(&event); updated && !followers_.contains(updated->subscription)) {
    const auto [index, added] = index_.try_emplace(updated->source, books_.size());
    if (added) books_.emplace_back();
    followers_[updated->subscription] = {updated->investor, index->second};
  } else if (const auto* allotted = std::get_if<CapitalAllotted>(&event)) {
    move_capital(allotted->investor, allotted->subscription, allotted->amount);
  } else if (const auto* released = std::get_if<CapitalReleased>(&event)) {
    move_capital(released->investor, released->subscription, -released->amount);
  }
  for (const auto& [index, amount] : flows_) {
    Book& book = books_[index];
    const CashFlow flow{at, book.portfolio.value(prices_).equity() - amount, amount};
    book.chain.add(flow, minimum_unit);
    book.net_flows += amount;
    if (book.first_flow.amount == Money{})
      book.first_flow = flow;
    else if (book.first_flow.at == at)
      book.first_flow.amount += amount;
  }
  flows_.clear();
}

// Capital for a name that another investor has taken is returned at once.
void SourceBooks::move_capital(InvestorId investor, SubscriptionId subscription, Money amount) {
  const auto follower = followers_.find(subscription);
  if (follower == followers_.end() || follower->second.investor != investor) return;
  books_[follower->second.book].portfolio.balances[""].cash += amount;
  flows_[follower->second.book] += amount;
}

std::vector<SampledEquity> SourceBooks::sample(const ValuationPrices& prices, Money minimum_unit) const {
  std::vector<SampledEquity> all;
  for (const Book& book : books_) {
    const Money equity = book.portfolio.value(prices).equity();
    all.push_back({sampled_units(equity), sampled_units(book.net_flows), book.chain.growth(equity, minimum_unit).value_or(NAN)});
  }
  return all;
}

std::optional<std::size_t> SourceBooks::index_of(SignalSourceId source) const {
  const auto found = index_.find(source);
  return found == index_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace tally
