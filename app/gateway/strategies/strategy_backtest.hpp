// The backtest of one strategy or plan with an account's products and trading costs, prepared as an ordinary `tally backtest`.
//
// The account's risk limits and management fees are left out, because they depend on its other strategies and investors.
#pragma once

#include "app/gateway/runs/prepared_run.hpp"
#include "app/gateway/strategies/strategy_draft.hpp"
#include "node/views/history/rows.hpp"

namespace tally {

// Capital allocated to the strategy: one subscription, or a subscription group if `slots` is above 0.
struct BacktestAllocation {
  std::vector<ProductId> products{};
  Money capital{};
  SubscriptionTerms terms{};
  std::int64_t slots = 0;  // the maximum number of positions that the group holds at once
  bool same_open = true;
  std::optional<EntryTerms> entry{};
  bool auto_convert = false;
};

// The market data that the account has recorded up to `until`.
struct RecordedMarket {
  Time until{};
  std::vector<AccountFact> facts{};  // dividends, splits and funding
};
RecordedMarket recorded_market(const AccountBooks& books);

// True if both the account's risk limits and its venue allow short positions.
bool account_allows_short(AccountMirror& mirror);
std::vector<StopInstruction> account_stops(AccountMirror& mirror);

// A plan for one new investor.
struct TestedPlan {
  InvestmentPlan plan{};
  Money capital{};
  std::map<std::string, std::string> calendar{};  // the keys deposit, withdraw and rebalance, which the backtest validates
  std::optional<Ratio> management_fee{};
  bool reinvest = false;
  std::map<SignalSourceId, std::vector<SignalRow>> signals{};  // of the sources that are no strategies, oldest first
};

struct BacktestScope {
  std::string title{};
  std::vector<BacktestAllocation> allocations{};
  std::optional<Time> from{};
  std::optional<Time> until{};
  std::optional<RecordedMarket> recorded{};  // if unset, the products' price files are used
  bool allows_short = true;
  std::vector<StopInstruction> stops{};  // the account's protective stops
  std::optional<TestedPlan> plan{};      // replaces `allocations`
};

// A weekly or monthly strategy runs on daily bars, so that its orders fill on the next day.
std::string backtest_timeframe(const strategy::Program& program);

// Divides the capital of `whole` among the products that the strategy trades, or makes them one group.
std::vector<BacktestAllocation> allocations_for_draft(const CompiledDraft& draft, BacktestAllocation whole);

// Whether each product that the plan's backtest needs has a price file.
bool has_price_files(const ConfigSnapshot& config, const InvestmentPlan& plan);

// Throws BadRequest if the console cannot run this backtest.
PreparedRun prepare_backtest(const ConfigSnapshot& config, const CompiledDraft& draft, const BacktestScope& scope);
PreparedRun prepare_plan_backtest(const ConfigSnapshot& config, const BacktestScope& scope);

}  // namespace tally
