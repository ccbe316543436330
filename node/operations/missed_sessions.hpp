// The trades that have missed a whole session, because no node ran while their market was open. Waiting does not help them, so
// they are a problem.
#pragma once

#include "node/core/health.hpp"
#include "node/core/market_view.hpp"
#include "node/operations/status_fold.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

struct TradeWithoutNode {
  SubscriptionId subscription;
  InvestorId investor;
  ProductId product;  // the pair, if the trade waits for its conversion
  bool buys = false;
};

// Of withdrawals, closings, other exits, resizes and moves of lots. A halted purchase has missed nothing.
std::vector<TradeWithoutNode> missed_trades(ShardReading& reading, Symbol account, const StatusFacts& facts);

// `trades` is not empty. `time_zone` is the account's, or empty for the machine's. `queue_setting` is as in HoursReply.
HealthProblem missed_session_problem(const std::vector<TradeWithoutNode>& trades, const MarketView& market, Time now,
                                     const std::string& time_zone, const std::string& queue_setting);

}  // namespace tally
