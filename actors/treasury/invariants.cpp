// Recomputes each sum, counter and index that the treasury keeps, and compares it with the stored one.
#include "actors/treasury/invariants.hpp"

#include <algorithm>

namespace tally {
namespace {

// The other checks rely on these indices.
bool are_books_indexed(const TreasuryState& state) {
  if (state.account_index.size() != state.accounts.size()) return false;
  if (state.subscription_index.size() != state.subscriptions.size()) return false;
  for (const auto& [investor, index] : state.account_index)
    if (index >= state.accounts.size() || state.accounts[index].investor != investor) return false;
  for (const auto& [subscription, index] : state.subscription_index)
    if (index >= state.subscriptions.size() || state.subscriptions[index].subscription != subscription) return false;

  std::vector<std::size_t> listed(state.accounts.size());
  for (const SubscriptionBook& book : state.subscriptions) {
    if (book.investor >= state.accounts.size()) return false;
    const std::vector<SubscriptionId>& owned = state.accounts[book.investor].subscriptions;
    const std::size_t place = listed[book.investor]++;  // both lists are in the order of creation
    if (place >= owned.size() || owned[place] != book.subscription) return false;
  }
  const auto count_of = [](const InvestorAccount& account) { return account.subscriptions.size(); };
  if (!std::ranges::equal(listed, state.accounts, {}, {}, count_of)) return false;

  for (const auto& [product, market] : state.markets)
    for (const auto& [subscription, holder] : market.holders) {
      if (holder.book >= state.subscriptions.size()) return false;
      const SubscriptionBook& book = state.subscriptions[holder.book];
      if (book.subscription != subscription || book.investor != holder.investor) return false;
    }
  return true;
}

bool do_positions_add_up(const TreasuryState& state) {
  std::vector<Quantity> sums(state.accounts.size());
  std::size_t matched = 0;
  for (const auto& [product, market] : state.markets) {
    for (const auto& [subscription, holder] : market.holders) sums[holder.investor] += holder.position;
    for (const auto& [subscription, holder] : market.holders) {
      const Quantity sum = std::exchange(sums[holder.investor], {});
      if (sum == Quantity{}) continue;
      const auto& positions = state.accounts[holder.investor].positions;
      if (const auto stored = positions.find(product); stored == positions.end() || stored->second != sum) return false;
      ++matched;
    }
  }
  std::size_t listed = 0;
  for (const InvestorAccount& account : state.accounts) listed += account.positions.size();
  return matched == listed;
}

bool are_holders_counted(const TreasuryState& state) {
  const auto holds = [](const auto& holder) { return holder.second.position != Quantity{}; };
  return std::ranges::all_of(state.markets, [&](const auto& market) {
    return std::ranges::count_if(market.second.holders, holds) == market.second.open;
  });
}

// A subscription's book does not name its currency, so the amounts of all currencies are added as plain numbers.
bool does_foreign_cash_add_up(const TreasuryState& state) {
  std::vector<Money> sums(state.accounts.size());
  for (const SubscriptionBook& book : state.subscriptions) sums[book.investor] += book.foreign.net();
  return std::ranges::equal(sums, state.accounts, {}, {}, [](const InvestorAccount& account) {
    Money sum;
    for (const auto& [currency, amount] : account.foreign) sum += amount;
    return sum;
  });
}

bool are_buffers_covered(const TreasuryState& state) {
  return std::ranges::none_of(state.accounts, [](const InvestorAccount& account) { return account.buffer < Money{}; });
}

Money fee_owed(const TreasuryState& state, const FeeLine& line) {
  return line.balance.due + whole_units(line.balance.accrued, state.minimum_unit).whole;
}

// Whether `booked` consists of `fees`, and possibly of facts or accruals that the broker has not paid yet.
bool includes_fees(const TreasuryState& state, Money booked, Money fees) {
  if (booked <= fees) return booked == fees;
  // An estimate that becomes unpaid again is not among the open facts.
  const auto is_unpaid = [](const auto& numbered) {
    return numbered.second.status != FactStatus::reversed && !numbered.second.paid;
  };
  return !state.facts.open.empty() || !state.facts.accruals.empty() || std::ranges::any_of(state.facts.records, is_unpaid);
}

bool are_fees_payable(const TreasuryState& state) {
  std::vector<Money> of_accounts(state.accounts.size()), of_books(state.subscriptions.size());
  for (const auto& [investor, fees] : state.fees.balances) {
    Money unplaced;
    for (const FeeLine& line : fees.lines) unplaced += fee_owed(state, line);
    for (const auto& [place, amount] : fees.payables) {
      unplaced -= amount;
      const SubscriptionId carrier = place.second;
      (carrier.empty() ? of_accounts[state.account_index.at(investor)] : of_books[state.subscription_index.at(carrier)]) +=
          amount;
    }
    if (unplaced != Money{}) return false;
  }
  const auto includes = [&](Money booked, Money fees) { return includes_fees(state, booked, fees); };
  return std::ranges::equal(state.accounts, of_accounts, includes, &InvestorAccount::payable) &&
         std::ranges::equal(state.subscriptions, of_books, includes, &SubscriptionBook::payable);
}

// An investor's own receivables are the rest of `unpaid`, after their payables and the balances of their subscriptions.
bool are_fees_receivable(const TreasuryState& state) {
  std::vector<Money> receivables, earned(state.accounts.size());
  receivables.reserve(state.accounts.size());
  for (const InvestorAccount& account : state.accounts) receivables.push_back(account.unpaid + account.payable);
  for (const SubscriptionBook& book : state.subscriptions) {
    if (!includes_fees(state, book.receivable, {})) return false;
    receivables[book.investor] -= book.receivable - book.payable;
  }
  for (const auto& [investor, fees] : state.fees.balances)
    for (const FeeLine& line : fees.lines)
      if (const Money owed = fee_owed(state, line); owed != Money{})
        earned[state.account_index.at(line.balance.recipient)] += owed;
  return std::ranges::equal(receivables, earned, [&](Money booked, Money fees) { return includes_fees(state, booked, fees); });
}

bool are_debtors_listed(const TreasuryState& state) {
  std::vector<InvestorIndex> debtors;
  for (InvestorIndex index = 0; index < state.accounts.size(); ++index)
    if (state.accounts[index].is_flat_debtor()) debtors.push_back(index);
  const auto has_shortfall = [&](InvestorIndex index) {
    return index < state.accounts.size() && state.shortfalls.since.contains(state.accounts[index].investor);
  };
  return std::ranges::equal(debtors, state.flat_debtors) && state.insolvent.size() == state.shortfalls.since.size() &&
         std::ranges::all_of(state.insolvent, has_shortfall);
}

bool do_payouts_have_owners(const TreasuryState& state) {
  return std::ranges::all_of(state.payouts, [&](const auto& payout) {
    return payout.second.request.investor == payout.first && state.account_index.contains(payout.first);
  });
}

bool are_sales_counted(const TreasuryState& state) {
  if (state.plans.rebalances.empty()) return true;
  std::map<std::uint64_t, std::uint64_t> sales;
  for (const SubscriptionBook& book : state.subscriptions) ++sales[book.rebalance];
  return std::ranges::all_of(state.plans.rebalances,
                             [&](const auto& open) { return open.second.open_sales == sales[open.first]; });
}

bool are_registers_indexed(const TreasuryState& state) {
  const auto is_unpaid = [&](std::uint64_t number) {
    const auto record = state.facts.records.find(number);
    return record != state.facts.records.end() && !record->second.paid && record->second.status != FactStatus::reversed;
  };
  return state.bookings.serials.size() == state.bookings.kept.size() && std::ranges::all_of(state.facts.open, is_unpaid);
}

struct TreasuryInvariant {
  std::string_view text;
  bool (*holds)(const TreasuryState&);
};

constexpr TreasuryInvariant treasury_invariants[] = {
    {"an investor's position is the sum of their subscriptions' positions", do_positions_add_up},
    {"a product's holders are counted", are_holders_counted},
    {"an investor's foreign cash is the sum of their subscriptions' foreign cash", does_foreign_cash_add_up},
    {"no investor's buffer is negative", are_buffers_covered},
    {"each unpaid fee is a payable of its investor", are_fees_payable},
    {"each unpaid fee is a receivable of its recipient", are_fees_receivable},
    {"the lists of debtors agree with the balances", are_debtors_listed},
    {"a payout belongs to a known investor", do_payouts_have_owners},
    {"a rebalance's open sales are counted", are_sales_counted},
    {"the indices of open facts and of bookings agree with their registers", are_registers_indexed},
};

}  // namespace

std::string broken_invariant(const TreasuryState& state) {
  if (!are_books_indexed(state)) return "each investor, subscription and holder is indexed under its own name and owner";
  std::string broken;
  for (const TreasuryInvariant& invariant : treasury_invariants)
    if (!invariant.holds(state)) broken.append(broken.empty() ? "" : "; ").append(invariant.text);
  return broken;
}

bool is_costly_to_check(const TreasuryState& state) {
  constexpr std::size_t cheap_rows_max = 64;  // a few microseconds
  const std::size_t rows = state.accounts.size() + state.subscriptions.size() + state.markets.size() + state.facts.open.size();
  return rows > cheap_rows_max && state.payouts.empty();
}

}  // namespace tally
