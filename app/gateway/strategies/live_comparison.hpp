// The comparison of a strategy's live P&L with a backtest of the same period.
//
// The period begins with the first signal of the running version on which a subscription acted. The backtest uses the bars that
// the account recorded, and the capital and terms that the subscriptions had at the start. Both sides end with the last complete
// bar.
#pragma once

#include "app/gateway/api/action.hpp"

namespace tally {

struct ComparedResult {
  Money pnl{};  // net
  Money commissions{};
  std::uint32_t signals = 0;
};
BOOST_DESCRIBE_STRUCT(ComparedResult, (), (pnl, commissions, signals))

struct LivePeriod {
  Time from{};
  Time until{};
  Money capital{};  // at the start
  ComparedResult live{};
  std::vector<std::string> notes{};  // known reasons for a difference
};
BOOST_DESCRIBE_STRUCT(LivePeriod, (), (from, until, capital, live, notes))

struct LiveComparison {
  bool updating = false;  // a newer backtest is queued or running
  std::string problem{};  // why there is no backtest
  std::optional<LivePeriod> period{};
  std::optional<std::string> run{};
  std::optional<ComparedResult> backtest{};
  std::optional<Money> difference{};  // live P&L minus backtest P&L
};
BOOST_DESCRIBE_STRUCT(LiveComparison, (), (updating, problem, period, run, backtest, difference))

// Returns the newest finished comparison, and queues another if it is outdated. Older ones are deleted.
LiveComparison live_comparison(const RequestContext& context, const std::string& strategy);

}  // namespace tally
