// Finds the cash in an investor's subscriptions and groups that no position needs, and builds the commands that release it for a
// withdrawal without selling anything.
#include "node/views/idle_cash.hpp"

#include <algorithm>

#include "actors/investor/investor.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/transfers/transfers.hpp"

namespace tally {
namespace {

struct IdleCash {
  SubscriptionId subscription{};  // empty if the cash is in a group's pool
  GroupId group{};
  Money amount{};
  bool has_position = false;
};

// The subscription checks a release at the last price that it saw. The statement's price may be newer and leave less idle cash,
// so the lower amount counts.
Money idle_cash_in(const Subscription::State& state, const SubscriptionStatement& line) {
  if (state.slot || state.withdrawal) return {};
  const Money last_equity = virtual_capital(state, state.price);
  Money idle = free_cash(state);
  if (line.mark) idle = std::min(idle, free_cash(state, abs(state.position), *line.mark, state.terms.leverage_max));
  return line.loss_limit ? std::min(idle, std::min(last_equity, line.virtual_capital) - *line.loss_limit) : idle;
}

// Returns the idle cash in the order in which it is released: flat subscriptions and group pools first.
std::vector<IdleCash> idle_cash_of(ShardReading& states, const InvestorStatement& investor, Money unit) {
  std::vector<IdleCash> all;
  for (const SubscriptionStatement& line : investor.subscriptions) {
    const Money idle = idle_cash_in(states.state<Subscription>(line.subscription.symbol()), line);
    all.push_back({line.subscription, {}, idle, line.position != Quantity{}});
  }
  const auto& state = states.state<Investor>(investor.investor.symbol());
  for (const auto& [name, group] : state.groups) all.push_back({{}, name, group.pool});
  for (IdleCash& one : all) one.amount = whole_units(std::max(one.amount, Money{}), unit).whole;
  std::ranges::stable_sort(all, {}, &IdleCash::has_position);
  return all;
}

Money withdrawals_to_approve(const TransfersState& transfers, InvestorId investor) {
  Money sum;
  for (const auto& [number, transfer] : transfers.open)
    if (transfer.investor == investor && transfer.kind == TransferKind::withdrawal &&
        transfer.status == TransferStatus::requested)
      sum += transfer.amount;
  return sum;
}

}  // namespace

Money withdrawable_without_sales(ShardReading& states, const AccountConfigured& account, const InvestorStatement& investor) {
  if (investor.pending_withdrawal || !investor.withdrawal_hold.empty()) return {};
  Money cash = investor.withdrawable;
  for (const IdleCash& idle : idle_cash_of(states, investor, account.minimum_unit)) cash += idle.amount;
  const Money reserve = currency_reserve(states.state<Investor>(investor.investor.symbol()));
  cash = std::min(cash, investor.virtual_capital - investor.held_back - investor.receivable - reserve);
  cash -= withdrawals_to_approve(states.state<Transfers>(account.account.symbol()), investor.investor);
  return whole_units(std::max(cash, Money{}), account.minimum_unit).whole;
}

std::vector<Message> releases_for_withdrawal(ShardReading& states, const AccountStatement& statement,
                                             const WithdrawFunds& withdrawal) {
  const std::vector<InvestorStatement>& investors = statement.investors;
  const auto investor = std::ranges::find(investors, withdrawal.investor, &InvestorStatement::investor);
  const Money unit = statement.minimum_unit, amount = withdrawal.amount;
  if (withdrawal.immediate || investor == investors.end() || amount <= Money{}) return {};
  if (amount > investor->withdrawable_without_sales || whole_units(amount, unit).whole != amount) return {};
  const auto& transfers = states.state<Transfers>(statement.account.symbol());
  const auto& state = states.state<Investor>(withdrawal.investor.symbol());
  if (transfers.answered.find(transfer_key_fingerprint(withdrawal.investor, withdrawal.key)) ||
      state.answered.look({{}, withdrawal.key}, {}) != KeyMatch::no)
    return {};

  const Money free = withdrawable(state, unit, investor->virtual_capital);  // negative if it is overdrawn
  const Money needed = amount + withdrawals_to_approve(transfers, withdrawal.investor) - free;
  if (needed <= Money{}) return {};
  Money missing = whole_units(needed + unit - Money::from_units(1), unit).whole;
  std::vector<Message> commands;
  for (const IdleCash& idle : idle_cash_of(states, *investor, unit)) {
    const Money part = std::min(idle.amount, missing);
    if (part == Money{}) continue;
    missing -= part;
    // A derived key, so that two copies of one request release the cash once.
    const std::string place = std::string(idle.subscription.text()).append("/").append(idle.group.text());
    const IdempotencyKey key(
        "idle:" + std::to_string(fingerprint_of(std::string(withdrawal.key.text()) + ' ' + place + ' ' + part.text())));
    if (idle.group.empty())
      commands.emplace_back(ReleaseCapital{key, withdrawal.investor, idle.subscription, part, unit});
    else
      commands.emplace_back(ChangeGroup{key, idle.group, withdrawal.investor, -part, {}, {}, {}, unit});
  }
  return commands;
}

}  // namespace tally
