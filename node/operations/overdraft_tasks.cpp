// Operator tasks for investors whose cash is overdrawn, so that they trade with other investors' cash.
#include <algorithm>
#include <map>
#include <set>

#include "actors/investor/investor.hpp"
#include "actors/rules/capital.hpp"
#include "actors/rules/payments/small_balance.hpp"
#include "actors/subscription/resize.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/bookings/amendments.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/treasury/valuation.hpp"
#include "node/core/failure.hpp"
#include "node/operations/cash_tasks.hpp"
#include "node/operations/plan_preview.hpp"
#include "node/operations/plan_tasks.hpp"
#include "node/operations/task_text.hpp"

namespace tally {
namespace {

using enum ActionKind;

// Whether the overdraft exceeds 1 % of the investor's equity. Smaller ones are normal after fees.
bool is_large_overdraft(const TreasuryState& treasury, InvestorIndex investor, Money overdraft) {
  return overdraft.units() > std::max(equity_of(treasury, investor), Money{}).units() / 100;
}

Phrase overdraft_text(const TreasuryState& treasury, InvestorId investor, Money overdraft) {
  return phrase("The subscriptions of {} use {} of other investors' cash.", investor, task_amount(treasury, overdraft));
}

// Whether capital is being released from the investor's subscriptions, or is about to be.
bool is_releasing_capital(ShardReading& reading, const TreasuryState& treasury, const InvestorAccount& account) {
  const auto is_recall = [&](const WaitingInvestment& waiting) {
    return waiting.investor == account.investor && waiting.step == InvestmentStep::recall;
  };
  return std::ranges::any_of(treasury.plans.waiting, is_recall) ||
         std::ranges::any_of(account.subscriptions, [&](SubscriptionId id) {
           const Subscription::State& state = reading.state<Subscription>(id.symbol());
           return is_resizing(state) && state.resize->kind == ResizeKind::release;
         });
}

Phrase plan_overdraft_remedy(ShardReading& reading, Symbol account, InvestorId investor, Time now) {
  const TreasuryState& treasury = reading.state<Treasury>(account);
  if (has_open_rebalance(treasury, investor)) return "Wait for the sales of the open rebalance.";
  if (treasury.payouts.contains(investor))
    return "Wait until their withdrawal is booked, because a rebalance is denied until then.";
  if (is_releasing_capital(reading, treasury, treasury.accounts[treasury.account_index.at(investor)]))
    return "Wait until their idle cash is released. If a rebalance must sell for the rest, the status then shows it.";
  const Phrase command = sentence_case(suggest(REBALANCE, investor));
  std::vector<Phrase> sales;
  try {
    for (const PreviewedTrade& trade : preview_plan(reading, account, RebalanceInvestors{{}, {}, investor}, {}, now).trades)
      if (abs(trade.position) < abs(trade.position - trade.quantity))
        sales.push_back(
            phrase("{} {} {}", trade.quantity < Quantity{} ? "sells" : "buys back", abs(trade.quantity), trade.product));
  } catch (const Denied&) {  // the command itself uses newer prices, or reports why it is denied
    return command + ", which first shows what it must sell.";
  }
  return command + (sales.empty() ? "." : ", which at the last prices " + first_names(sales) + ".");
}

// Reversing a deposit may overdraw the investor's free cash.
void add_overdraft_tasks_without_plans(const TreasuryState& treasury, const TransfersState& transfers, TaskList& tasks) {
  std::set<InvestorId> reversed;
  for (const auto& [number, transfer] : transfers.closed)
    if (transfer.kind == TransferKind::deposit && transfer.status == TransferStatus::reversed) reversed.insert(transfer.investor);
  for (const InvestorId investor : reversed) {
    const auto index = treasury.account_index.find(investor);
    if (index == treasury.account_index.end()) continue;
    const InvestorAccount& account = treasury.accounts[index->second];
    const Money overdraft = -(unallotted_cash(treasury, account) + account.payable);
    if (account.subscriptions.empty() || !is_large_overdraft(treasury, index->second, overdraft)) continue;
    const SubscriptionId richest =
        std::ranges::max(account.subscriptions, {}, [&](SubscriptionId id) { return treasury.book_of(id).cash; });
    const SubscriptionBook& book = treasury.book_of(richest);
    const Money free =
        free_cash(stake_of(treasury, book), abs(stake_of(treasury, book).position), mark_of(treasury, book), book.leverage_max);
    const bool can_release =
        std::min(free, overdraft) >= treasury.minimum_unit && (free >= overdraft || account.positions.empty());
    if (!can_release && account.positions.empty()) continue;
    tasks.add(Code::CASH_OVERDRAWN, investor.text(), overdraft_text(treasury, investor, overdraft),
              sentence_case(can_release ? suggest(RELEASE, richest, task_argument(treasury, std::min(free, overdraft))) + "."
                                        : suggest(FLATTEN_INVESTOR, investor) + ". This task then names the cash to release."));
  }
}

// The investors who lost a deposit by its reversal, or to whom a withdrawal was moved.
std::set<InvestorId> investors_debited_by_corrections(const TreasuryState& treasury, const TransfersState& transfers) {
  std::set<InvestorId> investors;
  for (const auto& [number, transfer] : transfers.closed)
    if (transfer.kind == TransferKind::deposit && transfer.status == TransferStatus::reversed)
      investors.insert(transfer.investor);
  std::map<IdempotencyKey, InvestorId> first_owners;  // of reversed withdrawals, by the reversal's key
  for (const auto& [serial, booking] : treasury.bookings.kept) {
    if (booking.id.kind != BookingKind::deposit && booking.id.kind != BookingKind::withdrawal) continue;
    const InvestorId owner = booking.rows.begin()->second.investor;
    if (booking.id.kind == BookingKind::deposit) {
      if (booking.reversed_by) investors.insert(owner);
    } else if (booking.reversed_by) {
      const auto earlier = first_owners.find(rebooking_key(booking.key));  // it may have been moved before
      first_owners.emplace(*booking.reversed_by, earlier == first_owners.end() ? owner : earlier->second);
    } else if (const auto first = first_owners.find(rebooking_key(booking.key)); first != first_owners.end()) {
      if (first->second != owner) investors.insert(owner);
    }
  }
  return investors;
}

// Charges often leave a small overdraft, so a small one is reported only after a correction.
void add_plan_overdraft_tasks(ShardReading& reading, Symbol account, Time now, TaskList& tasks) {
  const TreasuryState& treasury = reading.state<Treasury>(account);
  const std::set<InvestorId> corrected = investors_debited_by_corrections(treasury, reading.state<Transfers>(account));
  for (const bool is_large : {true, false})  // large ones first, so that the row limit hides no warning
    for (InvestorIndex index = 0; index < treasury.accounts.size(); ++index) {
      const InvestorAccount& books = treasury.accounts[index];
      const Money overdraft = -(unallotted_cash(treasury, books) + books.payable);
      if (overdraft < small_balance_limit(treasury.minimum_unit) || is_large_overdraft(treasury, index, overdraft) != is_large)
        continue;
      if ((!is_large && !corrected.contains(books.investor)) || (books.positions.empty() && treasury.insolvent.contains(index)))
        continue;
      if (tasks.is_full(Code::CASH_OVERDRAWN))
        tasks.add(Code::CASH_OVERDRAWN, books.investor.text(), "", "");  // counted, but not listed
      else if (auto task = plan_overdraft_task(reading, account, books.investor, now))
        tasks.add(*std::move(task));
    }
}

bool may_borrow(const SubscriptionBook& book, const Stake& stake) {
  return book.leverage_max > Ratio::whole(1) || stake.margin || (stake.foreign && !book.auto_convert);
}

// The cash that the investor lacks for their unleveraged long positions at a broker, where the cash cap should prevent a loan.
// Announced income counts as cash, and accrued fees do not count yet.
Money unfunded_purchases(ShardReading& reading, const TreasuryState& treasury, const InvestorAccount& account) {
  Money cash;
  bool has_capped_debt = false;
  for (const SubscriptionId id : account.subscriptions) {
    const SubscriptionBook& book = treasury.book_of(id);
    const Stake stake = stake_of(treasury, book);
    if (may_borrow(book, stake) || stake.position < Quantity{}) continue;
    const Money own = equity(stake, Price{}) + stake.payable;
    cash += own;
    has_capped_debt = has_capped_debt || (own < Money{} && stake.position > Quantity{} &&
                                          reading.state<Subscription>(id.symbol()).quote.has_value());
  }
  return has_capped_debt ? -(cash + unallotted_cash(treasury, account) + account.payable) : Money{};
}

// A rebalance does not see such a debt.
bool has_debt_outside_plan(ShardReading& reading, const TreasuryState& treasury, InvestorId investor) {
  return std::ranges::any_of(reading.state<Investor>(investor.symbol()).holdings, [&](const auto& row) {
    const SubscriptionBook& book = treasury.book_of(row.first);
    return !row.second.plan && row.second.stake.position > Quantity{} && !may_borrow(book, stake_of(treasury, book)) &&
           -book.cash >= small_balance_limit(treasury.minimum_unit);
  });
}

// A fill far above its quote overdraws the subscription itself.
void add_unfunded_purchase_tasks(ShardReading& reading, Symbol account, Time now, TaskList& tasks) {
  const TreasuryState& treasury = reading.state<Treasury>(account);
  for (InvestorIndex index = 0; index < treasury.accounts.size(); ++index) {
    const InvestorAccount& books = treasury.accounts[index];
    const Money overdraft = unfunded_purchases(reading, treasury, books);
    if (overdraft < small_balance_limit(treasury.minimum_unit) || !is_large_overdraft(treasury, index, overdraft) ||
        tasks.has_warning(Code::CASH_OVERDRAWN, books.investor.text()))
      continue;
    Phrase remedy;
    if (!plan_of(treasury, books.investor) || has_debt_outside_plan(reading, treasury, books.investor))
      remedy = phrase("Their next exit repays it. To repay it now, {}.", suggest(FLATTEN_INVESTOR, books.investor));
    else if (!tasks.is_full(Code::CASH_OVERDRAWN))  // a preview is slow
      remedy = plan_overdraft_remedy(reading, account, books.investor, now);
    tasks.add(Code::CASH_OVERDRAWN, books.investor.text(), overdraft_text(treasury, books.investor, overdraft), remedy);
  }
}

}  // namespace

std::optional<HealthProblem> plan_overdraft_task(ShardReading& reading, Symbol account, InvestorId investor, Time now) {
  const TreasuryState& treasury = reading.state<Treasury>(account);
  const bool has_used_plans = treasury.plans.steps > 0 || !treasury.plans.followers.empty();
  if (!has_used_plans || !treasury.account_index.contains(investor)) return std::nullopt;
  const InvestorIndex index = treasury.account_index.at(investor);
  const InvestorAccount& books = treasury.accounts[index];
  const Money overdraft = -(unallotted_cash(treasury, books) + books.payable);
  const bool has_nothing_left = books.subscriptions.empty() || (books.positions.empty() && treasury.insolvent.contains(index));
  if (overdraft < small_balance_limit(treasury.minimum_unit) || has_nothing_left) return std::nullopt;
  return problem_of(Code::CASH_OVERDRAWN, is_large_overdraft(treasury, index, overdraft) ? Severity::warning : Severity::info,
                    overdraft_text(treasury, investor, overdraft), std::string(investor.text()),
                    plan_overdraft_remedy(reading, account, investor, now));
}

void add_overdraft_tasks(ShardReading& reading, Symbol account, Time now, TaskList& tasks) {
  const TreasuryState& treasury = reading.state<Treasury>(account);
  if (treasury.plans.steps == 0 && treasury.plans.followers.empty())
    add_overdraft_tasks_without_plans(treasury, reading.state<Transfers>(account), tasks);
  else
    add_plan_overdraft_tasks(reading, account, now, tasks);
  add_unfunded_purchase_tasks(reading, account, now, tasks);
}

}  // namespace tally
