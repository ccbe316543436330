// Updates to the treasury's records of each investor's and each subscription's cash and positions. The "buffer" holds an
// investor's fractions of a cent.
#include "actors/treasury/books.hpp"

#include <algorithm>

#include "actors/rules/epoch.hpp"
#include "actors/rules/old_journals.hpp"

namespace tally {

InvestorIndex open_account(TreasuryState& state, InvestorId investor) {
  const auto [index, added] = state.account_index.try_emplace(investor, static_cast<InvestorIndex>(state.accounts.size()));
  if (added) state.accounts.push_back({investor, {}, {}, {}});
  return index->second;
}

// A subscription name belongs to the first investor who used it.
SubscriptionIndex open_subscription(TreasuryState& state, SubscriptionId subscription, InvestorId investor) {
  const auto [index, added] =
      state.subscription_index.try_emplace(subscription, static_cast<SubscriptionIndex>(state.subscriptions.size()));
  if (added) {
    const InvestorIndex owner = open_account(state, investor);
    state.subscriptions.push_back({subscription, owner});
    state.accounts[owner].subscriptions.push_back(subscription);
  }
  return index->second;
}

void book_cash(TreasuryState& state, InvestorIndex investor, Money amount) {
  InvestorAccount& account = state.accounts[investor];
  account.cash += amount;
  if (account.is_flat_debtor())
    state.flat_debtors.insert(investor);
  else if (!state.flat_debtors.empty())
    state.flat_debtors.erase(investor);
}

void book_subscription_cash(TreasuryState& state, SubscriptionIndex subscription, const std::string& currency, Money cash,
                            Money residual) {
  SubscriptionBook& book = state.subscriptions[subscription];
  InvestorAccount& account = state.accounts[book.investor];
  if (currency.empty()) {
    book.cash += cash;
    account.buffer += residual;
    // Moving the rounding residual to the buffer lowers the equity on which the signal provider's fee is based, but is not a
    // loss. It is recorded as an outflow. Otherwise the fee would depend on the number of rows in which an amount is booked.
    if (residual != Money{} && providers_ignore_residuals(state.rules))
      record_fee_flow(state.fees, {account.investor, FactKind::provider_share, book.source}, -residual, true);
    return book_cash(state, book.investor, cash + residual);
  }
  book.foreign.cash += cash + residual;
  account.foreign[currency] += cash + residual;
  if (account.foreign[currency] == Money{}) account.foreign.erase(currency);
  book_cash(state, book.investor, {});
}

void book_unpaid(TreasuryState& state, SubscriptionIndex subscription, const std::string& currency, Money receivable,
                 Money payable) {
  SubscriptionBook& book = state.subscriptions[subscription];
  InvestorAccount& account = state.accounts[book.investor];
  (currency.empty() ? book.receivable : book.foreign.receivable) += receivable;
  (currency.empty() ? book.payable : book.foreign.payable) += payable;
  (currency.empty() ? account.unpaid : account.foreign[currency]) += receivable - payable;
}

void HolderLedger::book(SubscriptionId subscription, InvestorId investor, Quantity quantity, Money cash, Money residual) {
  auto& holders = market_.holders;
  auto holder = holders.nth(next_);
  if (holder == holders.end() || holder->first != subscription) {
    holder = holders.lower_bound(subscription);
    if (holder == holders.end() || holder->first != subscription) {
      const SubscriptionIndex book = open_subscription(state_, subscription, investor);
      holder = holders.emplace_hint(holder, subscription, ProductHolder{state_.subscriptions[book].investor, {}, {}, book});
    }
  }
  next_ = holders.index_of(holder) + 1;
  if (quantity != Quantity{}) move_position(holder->second, quantity);
  book_subscription_cash(state_, holder->second.book, currency_, cash, residual);
  if (state_.waiting.has_day_before(effective_at_))
    state_.waiting.note({effective_at_, investor, subscription, product_, currency_, quantity, cash + residual});
}

void HolderLedger::move_position(ProductHolder& holder, Quantity quantity) {
  if (!market_.terms.base_currency.empty()) {  // a position in a currency pair is cash in that currency
    const Money amount = notional(Price::whole(1), quantity, market_.multiplier);
    return book_subscription_cash(state_, holder.book, market_.terms.base_currency, amount, {});
  }
  if (holder.position == Quantity{}) ++market_.open;
  if (InstructionRegister& margin_state = state_.instructions;
      (!margin_state.closing.empty() || !margin_state.entry_leverage.empty()) &&
      sign(holder.position + quantity) != sign(holder.position)) {
    margin_state.closing.erase(state_.subscriptions[holder.book].subscription);
    margin_state.entry_leverage.erase(state_.subscriptions[holder.book].subscription);
  }
  holder.position += quantity;
  if (quantity > Quantity{}) holder.peak = holder.position;
  if (quantity < Quantity{} || holder.position >= holder.awaited) holder.awaited = {};
  holder.traded_at = newest_of(holder.traded_at, at_);
  if (holder.position == Quantity{}) --market_.open;
  auto& positions = state_.accounts[holder.investor].positions;
  const auto net = positions.try_emplace(product_).first;
  net->second += quantity;
  if (net->second == Quantity{}) positions.erase(net);
}

}  // namespace tally
