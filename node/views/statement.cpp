#include "node/views/statement.hpp"

#include <algorithm>

#include "actors/investor/investor.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/rules/stake_changes.hpp"
#include "actors/subscription/rules.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/treasury/payouts/cash_doubt.hpp"
#include "actors/treasury/payouts/cash_proof.hpp"
#include "actors/treasury/payouts/solvency.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/views/idle_cash.hpp"
#include "node/views/present_prices.hpp"
#include "node/views/statement_sums.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

std::optional<Price> average_price(const Subscription::State& state) {
  const Int128 volume = underlying_quantity(abs(state.position), state.multiplier).units();
  if (volume == 0) return std::nullopt;
  return Price::from_units(static_cast<std::int64_t>(cost_of(state.lots, state.multiplier).units() / volume));
}

// The totals of one subscription, or of all of the investor's and their own.
std::vector<KindAmount> income_of(const AccountBooks& books, InvestorId investor, std::optional<SubscriptionId> only) {
  std::map<LineKind, Money> sums;
  for (auto totals = books.income.lower_bound({investor, only.value_or(SubscriptionId{})});
       totals != books.income.end() && totals->first.first == investor && (!only || totals->first.second == *only); ++totals)
    for (const auto& [key, amount] : totals->second) sums[key.first] += in_account_currency(amount, books.rate_of(key.second));
  if (!only) sums.erase(LineKind::moved_gains);  // only the rounding of a currency is left of them
  std::vector<KindAmount> lines;
  for (const auto& [line, amount] : sums)
    if (amount != Money{}) lines.push_back({std::string(key_of(line)), std::string(title_of(line).label), amount});
  return lines;
}

void add_foreign_cash(SubscriptionStatement& line, const Stake& stake, const std::string& currency) {
  line.currency = currency;
  if (stake.foreign->rate > Price{}) line.rate = stake.foreign->rate;
  line.payable += converted(stake, stake.foreign->payable);
  line.foreign_cash.push_back({currency, stake.foreign->cash});
}

SubscriptionStatement line_of(Symbol key, const Subscription::State& state, const AccountBooks& books) {
  Stake stake = static_cast<const Stake&>(state);
  see_rate(stake, books.rate_of(state.currency));
  SubscriptionStatement line;
  line.subscription = SubscriptionId(key);
  line.source = state.source;
  line.product = state.product;
  line.active = state.terms.active;
  line.position = state.position;
  line.average_price = average_price(state);
  line.realized = state.realized;
  line.fees = state.fees;
  line.cash = state.cash;
  line.buffer = state.buffer;
  line.income = income_of(books, state.investor, line.subscription);
  line.receivable = receivables(stake);
  line.payable = state.payable;
  if (stake.foreign) add_foreign_cash(line, stake, state.currency);
  if (state.loss_limit) line.loss_limit = state.loss_limit->level;
  if (const auto mark = books.marks.find(state.product); mark != books.marks.end()) {
    line.mark = mark->second.price;
    line.mark_at = mark->second.at;
    line.unrealized = notional(*line.mark, state.position, state.multiplier) - cost_basis(state.lots, state.multiplier);
    line.market_value = line.in_account(notional(*line.mark, state.position, state.multiplier));
  }
  for (const Lot& lot : state.lots) {
    line.lots.push_back({lot.quantity, lot.price, lot.opened_at});
    if (line.mark) line.lots.back().unrealized = notional(*line.mark - lot.price, lot.quantity, state.multiplier) - lot.cost_rest;
  }
  line.result = net_pnl_of(line);
  line.virtual_capital = equity(stake, line.mark.value_or(Price{})) + state.buffer;
  return line;
}

void add(InvestorStatement& investor, SubscriptionStatement line, Money conversion_fees) {
  investor.realized += line.in_account(line.realized);
  investor.unrealized += line.in_account(line.unrealized);
  investor.fees += line.in_account(line.fees) + conversion_fees;
  investor.receivable += line.receivable;
  investor.payable += line.payable;
  for (const CurrencyAmount& cash : line.foreign_cash) {
    const auto known = std::ranges::find(investor.foreign_cash, cash.currency, &CurrencyAmount::currency);
    if (known == investor.foreign_cash.end())
      investor.foreign_cash.push_back(cash);
    else
      known->amount += cash.amount;
  }
  investor.virtual_capital += line.virtual_capital - line.buffer;  // the buffer is counted once, with its owner
  investor.subscriptions.push_back(std::move(line));
}

// The FX effect is the part of the net P&L that amounts at the present rates do not explain.
void add_result(InvestorStatement& investor, const AccountBooks& books) {
  investor.name = books.name_of(investor.investor, books.offset);
  investor.result = investor.virtual_capital - investor.deposits + investor.withdrawals;
  investor.fee_income = fee_income_of(investor);
  investor.allocation = allocation_by_product(investor);
  if (const auto mark = books.high_water_marks.find(investor.investor); mark != books.high_water_marks.end())
    investor.high_water_mark = mark->second;
  if (investor.foreign_cash.empty()) return;
  investor.fx_effect = investor.result - investor.realized - investor.unrealized + investor.fees;
  for (const KindAmount& line : investor.income) investor.fx_effect -= line.amount;
}

// The treasury's view at the statement's prices.
TreasuryState treasury_at_marks(ShardReading& reading, const AccountBooks& books) {
  TreasuryState treasury = reading.state<Treasury>(books.account.account.symbol());
  for (const auto& [product, mark] : books.marks) treasury.markets[product].price = mark.price;
  for (const auto& [currency, rate] : books.rates) treasury.rates[currency] = rate;
  return treasury;
}

void add_ceilings(InvestorStatement& investor, const Investor::State& state) {
  investor.leverage_ceiling = state.leverage_ceiling;
  investor.risk_ceiling = state.risk_ceiling;
  for (SubscriptionStatement& line : investor.subscriptions)
    if (const auto holding = state.holdings.find(line.subscription); holding != state.holdings.end())
      line.ceiling = holding->second.ceiling;
}

// The investor's own prices are those of their last withdrawal.
Money currency_reserve_at_marks(const Investor::State& state, const AccountBooks& books) {
  Investor::State marked;
  for (const auto& [subscription, holding] : state.holdings) {
    if (!holding.stake.foreign) continue;
    see_rate(marked.holdings.emplace(subscription, holding).first->second.stake, books.rate_of(holding.currency));
    if (books.marks.contains(holding.product)) marked.marks[holding.product] = books.marks.at(holding.product).price;
  }
  return currency_reserve(marked);
}

// A hold that the broker's response ends only delays a payout, so it is shown only while one waits.
void add_solvency(InvestorStatement& investor, const Investor::State& state, const InvestorSolvency& solvency,
                  const std::optional<PayoutHold>& hold, const AccountBooks& books) {
  investor.shortfall = solvency.shortfall();
  investor.held_back = solvency.held_back();
  investor.shortfall_share = solvency.shortfall_share;
  investor.held_for_costs = investor.held_back - investor.shortfall_share - solvency.reserve - solvency.unconfirmed;
  investor.reserve = solvency.reserve;
  investor.unconfirmed_income = solvency.unconfirmed;
  investor.pending_deposits = solvency.pending_deposits;
  investor.suspense = solvency.suspense;
  if (state.withdrawal) investor.pending_withdrawal = state.withdrawal->asked + (state.queued ? state.queued->asked : Money{});
  const bool only_delays = hold && hold->doubt && hold->rule != payout_rule::cash_missing;
  if (!hold || only_delays)
    investor.withdrawable = withdrawable(state, books.account.minimum_unit,
                                         investor.virtual_capital - investor.held_back - currency_reserve_at_marks(state, books));
  if (state.withdrawal && state.withdrawal->awaits_open && (!hold || only_delays)) {
    investor.withdrawal_hold = text_of(Code::MARKET_CLOSED);
    investor.withdrawal_hold_reason = rules::awaits_open_text;
    return;
  }
  if (!hold || (only_delays && !state.withdrawal)) return;
  investor.withdrawal_hold = hold->rule.text();
  investor.withdrawal_hold_reason = hold->reason;
}

// A payout may also wait because of its amount.
std::optional<PayoutHold> present_hold(const TreasuryState& treasury, InvestorIndex investor) {
  const auto payout = treasury.payouts.find(treasury.accounts[investor].investor);
  if (payout != treasury.payouts.end() && payout->second.hold == Code::CASH_NOT_AT_BROKER) return broker_cash_hold();
  return payout_hold(treasury, investor);
}

std::map<InvestorId, InvestorStatement> investors_of(ShardReading& reading, const AccountBooks& books) {
  std::map<InvestorId, InvestorStatement> investors;
  reading.for_each<Investor>([&](Symbol key, const Investor::State& state) {
    InvestorStatement& investor = investors[InvestorId(key)];
    investor.investor = InvestorId(key);
    investor.unallotted = state.unallotted;
    investor.buffer = state.buffer;
    investor.pooled = pooled_cash(state);
    investor.receivable = state.receivable;
    investor.payable = state.payable;
    investor.virtual_capital = state.unallotted + state.buffer + state.receivable - state.payable;
    investor.income = income_of(books, investor.investor, std::nullopt);
    if (const auto flows = books.flows.find(investor.investor); flows != books.flows.end()) {
      investor.deposits = flows->second.deposits;
      investor.withdrawals = flows->second.withdrawals;
    }
  });
  reading.for_each<Subscription>([&](Symbol key, const Subscription::State& state) {
    if (!state.investor.empty()) add(investors[state.investor], line_of(key, state, books), state.conversion_fees);
  });
  const TreasuryState treasury = treasury_at_marks(reading, books);
  Time now = books.at;
  for (const auto& [product, mark] : books.marks) now = std::max(now, mark.at);
  const std::vector<InvestorSolvency> solvency = solvency_of(treasury, now);
  reading.for_each<Investor>([&](Symbol key, const Investor::State& state) {
    InvestorStatement& investor = investors[InvestorId(key)];
    add_ceilings(investor, state);
    const auto index = treasury.account_index.find(investor.investor);
    if (index == treasury.account_index.end())  // the treasury has not seen the first deposit yet
      add_solvency(investor, state, {}, std::nullopt, books);
    else
      add_solvency(investor, state, solvency[index->second], present_hold(treasury, index->second), books);
  });
  // Who never paid in and holds nothing was only asked about.
  std::erase_if(investors, [](const auto& pair) {
    const InvestorStatement& i = pair.second;
    return i.subscriptions.empty() && i.deposits == Money{} && i.unallotted == Money{} && i.buffer == Money{} &&
           i.withdrawals == Money{} && i.income.empty();
  });
  for (auto& [id, investor] : investors) {
    add_result(investor, books);
    investor.withdrawable_without_sales = withdrawable_without_sales(reading, books.account, investor);
    // Free cash may be overdrawn by unpaid fees, or promised to a withdrawal.
    investor.withdrawable = std::clamp(investor.withdrawable, Money{}, investor.withdrawable_without_sales);
  }
  return investors;
}

Conservation conservation_of(const std::map<InvestorId, InvestorStatement>& investors, const AccountBooks& books) {
  Conservation check;
  std::map<ProductId, Quantity> held;
  for (const auto& [product, position] : books.positions) held[product];
  std::map<std::string, ForeignCashCheck> currencies;
  for (const auto& [currency, cash] : books.foreign_cash) currencies[currency].account = cash;
  for (const auto& [id, investor] : investors) {
    check.places += investor.unallotted + investor.buffer;
    for (const CurrencyAmount& cash : investor.foreign_cash) currencies[cash.currency].subscriptions += cash.amount;
    for (const SubscriptionStatement& line : investor.subscriptions) {
      check.places += line.cash;
      held[line.product] += line.position;
    }
  }
  check.account_cash = books.cash;
  check.difference = check.places - check.account_cash;
  check.holds = check.difference == Money{};
  for (const auto& [product, quantity] : held) {
    const auto confirmed = books.positions.find(product);
    check.positions.push_back({product, quantity, confirmed == books.positions.end() ? Quantity{} : confirmed->second});
    check.holds = check.holds && check.positions.back().subscriptions == check.positions.back().account;
  }
  for (const auto& [currency, cash] : currencies) {
    check.currencies.push_back({currency, cash.subscriptions, cash.account});
    check.holds = check.holds && cash.subscriptions == cash.account;
  }
  return check;
}

std::set<ProductId> products_to_value(const AccountBooks& books, const TreasuryState& treasury) {
  std::set<ProductId> held;
  for (const auto& [product, quantity] : books.positions) held.insert(product);
  for (const auto& [product, quote] : books.rate_quotes) held.insert(product);
  for (const auto& [product, market] : treasury.markets)
    if (market.open > 0) held.insert(product);  // also if it was only crossed internally
  return held;
}

}  // namespace

Money SubscriptionStatement::in_account(Money amount) const {
  return currency.empty() ? amount : in_account_currency(amount, rate.value_or(Price{}));
}

AccountStatement present_statement(const OpenedJournal& opened, const Where& where) {
  return account_statement(*opened.journal, opened.account, opened.venue,
                           [&](const std::set<ProductId>& held) { return present_prices(opened, where, held); });
}

AccountStatement account_statement(const Journal& journal, Symbol account, Symbol venue, const PricesOf& prices) {
  AccountBooks books = account_books(journal, account, venue);
  ShardReading reading(journal, account);
  if (prices)
    for (const MarkCaptured& price : prices(products_to_value(books, reading.state<Treasury>(account)))) books.see(price);
  return statement_of(reading, books);
}

AccountBooks present_books(const OpenedJournal& opened, const Where& where, ShardReading& reading) {
  AccountBooks books = account_books(*opened.journal, opened.account, opened.venue);
  const std::set<ProductId> held = products_to_value(books, reading.state<Treasury>(opened.account));
  for (const MarkCaptured& price : present_prices(opened, where, held)) books.see(price);
  return books;
}

AccountStatement statement_of(ShardReading& reading, const AccountBooks& books) {
  const auto investors = investors_of(reading, books);
  AccountStatement statement;
  statement.account = books.account.account;
  statement.currency = books.account.currency;
  statement.minimum_unit = books.account.minimum_unit;
  statement.offset = books.offset;
  statement.at = books.at;
  for (const auto& [id, investor] : investors) statement.investors.push_back(investor);
  for (const InvestorStatement& investor : statement.investors) statement.shortfall += investor.shortfall;
  statement.cash_missing = missing_cash(reading.state<Treasury>(statement.account.symbol()));
  statement.instructions = reading.state<Treasury>(statement.account.symbol()).instructions.in_force;
  statement.guarantor = books.account.guarantor;
  statement.conservation = conservation_of(investors, books);
  for (const auto& [number, drift] : books.drifts)
    if (!drift.resolution) statement.drifts.push_back(drift);
  statement.totals = statement_totals(statement.investors);
  statement.sources = pnl_by_source(statement.investors);
  statement.positions =
      positions_by_product(statement, books, !reading.state<Reconciliation>(statement.account.symbol()).sends_booked);
  return statement;
}

}  // namespace tally
