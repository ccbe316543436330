// The tables that other programs read, row by row. Names of tables and columns are a contract with those readers, which is why
// columns are written as they read them. The first `keys` columns of a latest table are its key; a history has none: its rows
// are only ever added.
#pragma once

#include <boost/describe.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "messages/strategies.hpp"

namespace tally::tables {

struct About {
  std::string_view name;
  std::size_t keys;       // 0: a history
  std::string_view what;
};

enum class PositionSide : std::uint8_t { LONG, SHORT };
BOOST_DESCRIBE_ENUM(PositionSide, LONG, SHORT)
enum class Action : std::uint8_t { BUY, SELL, FLAT };
BOOST_DESCRIBE_ENUM(Action, BUY, SELL, FLAT)

// ---- histories ----
struct Price1mHistory {
  static constexpr About about{"price_1m_history", 0, "price bars used by the venue"};
  ProductId symbol;
  Time ts;   // the bar's close
  Price open, high, low, close;
  Quantity volume;
};
BOOST_DESCRIBE_STRUCT(Price1mHistory, (), (symbol, ts, open, high, low, close, volume))

struct StrategySignalHistory {
  static constexpr About about{"strategy_signal_history", 0, "signals as they were received"};
  SignalSourceId strategyId;
  ProductId symbol;
  Time signalTs;
  Action action;
  std::optional<Ratio> stopLossRatio;
  std::string reason;   // the signal's key
  // Of the intent that the signal came from; none of a signal that somebody else sent.
  std::optional<std::string> timeframe;   // of the bars that decided
  std::optional<Quantity> sizeHint;
  std::optional<Ratio> confidence;
  std::optional<std::uint64_t> strategyVersion;
  std::optional<ParamsHash> paramsHash;
  std::optional<std::string> runId;       // of a backtest
};
BOOST_DESCRIBE_STRUCT(StrategySignalHistory, (),
                      (strategyId, symbol, signalTs, action, stopLossRatio, reason, timeframe, sizeHint, confidence,
                       strategyVersion, paramsHash, runId))

struct AcceptedTradeSignalHistory {
  static constexpr About about{"accepted_trade_signal_history", 0, "each strategy's intents that passed the risk checks"};
  AccountId accountId;
  SignalSourceId strategyId;
  ProductId symbol;
  Action action;
  Quantity qty;   // > 0
  Time ts;
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(AcceptedTradeSignalHistory, (), (accountId, strategyId, symbol, action, qty, ts, reason))

struct ExecReportHistory {
  static constexpr About about{"exec_report_history", 0, "confirmed fills"};
  AccountId accountId;
  ClientOrderId orderId;
  ExecutionId fillId;
  ProductId symbol;
  Action side;
  Quantity fillQty;
  Price fillPrice;
  Time ts;
  Money fees;
  VenueId venue;
};
BOOST_DESCRIBE_STRUCT(ExecReportHistory, (), (accountId, orderId, fillId, symbol, side, fillQty, fillPrice, ts, fees, venue))

// One closed segment of a strategy's position: the sum of its subscriptions' segments between the same two executions.
struct TradeMatchHistory {
  static constexpr About about{"trade_match_history", 0, "closed trades, matched FIFO"};
  std::uint64_t matchId;   // 1, 2, ... of the account
  AccountId accountId;
  SignalSourceId strategyId;
  ProductId symbol;
  ExecutionId buyOrderId;  // orderId of exec_report_history; a cross or an assigned drift has no order and gives its own id
  ExecutionId sellOrderId;
  Quantity matchedQty;     // > 0, or zero if the row corrects the P&L of earlier ones after a late split
  Price buyPrice;
  Price sellPrice;
  Money realizedPnl;       // before fees
  Time matchTimestamp;
  ExecutionId buyFillId{};  // the executions, crosses included
  ExecutionId sellFillId{};
};
BOOST_DESCRIBE_STRUCT(TradeMatchHistory, (),
                      (matchId, accountId, strategyId, symbol, buyOrderId, sellOrderId, matchedQty, buyPrice, sellPrice,
                       realizedPnl, matchTimestamp, buyFillId, sellFillId))

struct RiskAlertsHistory {
  static constexpr About about{"risk_alerts_history", 0, "alerts and denials"};
  AccountId accountId;
  RuleId code;
  std::string message;
  Time ts;
};
BOOST_DESCRIBE_STRUCT(RiskAlertsHistory, (), (accountId, code, message, ts))

// ---- latest ----
struct StrategySignalLatest {
  static constexpr About about{"strategy_signal_latest", 2, "each strategy's latest signal per symbol"};
  SignalSourceId strategyId;
  ProductId symbol;
  Action action;
  Time lastUpdated;
  std::optional<std::string> timeframe;   // these three as in the history
  std::optional<Quantity> sizeHint;
  std::optional<Ratio> confidence;
};
BOOST_DESCRIBE_STRUCT(StrategySignalLatest, (), (strategyId, symbol, action, lastUpdated, timeframe, sizeHint, confidence))

struct OpenPositionsLots {
  static constexpr About about{"open_positions_lots", 4, "open lots (a row is deleted when its lot is closed)"};
  AccountId accountId;
  SignalSourceId strategyId;
  ProductId symbol;
  ExecutionId lotId;   // the execution that opened it
  PositionSide side;
  Quantity qtyOpen;    // when it was opened
  Quantity qtyRem;     // > 0
  Price avgPrice;
  Time tsOpen;
  Time tsUpdated;
};
BOOST_DESCRIBE_STRUCT(OpenPositionsLots, (),
                      (accountId, strategyId, symbol, lotId, side, qtyOpen, qtyRem, avgPrice, tsOpen, tsUpdated))

struct OpenPositionsRollup {
  static constexpr About about{"open_positions_rollup", 3, "open positions (a row is deleted when flat)"};
  AccountId accountId;
  SignalSourceId strategyId;
  ProductId symbol;
  PositionSide side;
  Quantity netQty;     // signed
  Price avgPrice;      // of what is open, towards zero to 1e-9
  Time lastUpdated;
};
BOOST_DESCRIBE_STRUCT(OpenPositionsRollup, (), (accountId, strategyId, symbol, side, netQty, avgPrice, lastUpdated))

struct RealizedPnlLatest {
  static constexpr About about{"realized_pnl_latest", 3, "realized P&L, before fees"};
  AccountId accountId;
  SignalSourceId strategyId;
  ProductId symbol;
  Money realizedPnl;
  Time ts;
};
BOOST_DESCRIBE_STRUCT(RealizedPnlLatest, (), (accountId, strategyId, symbol, realizedPnl, ts))

struct UnrealizedPnlLatest {
  static constexpr About about{"unrealized_pnl_latest", 3, "unrealized P&L at the last price"};
  AccountId accountId;
  SignalSourceId strategyId;
  ProductId symbol;
  Money unrealizedPnl;
  Price currentPrice;
  Price avgPrice;
  Quantity netQty;
  Time ts;
};
BOOST_DESCRIBE_STRUCT(UnrealizedPnlLatest, (), (accountId, strategyId, symbol, unrealizedPnl, currentPrice, avgPrice, netQty, ts))

// ---- of what is computed, not of the account's facts: figures of returns and indicators, rounded as docs/reference/api-clients.md says ----
struct IndicatorHistory {
  static constexpr About about{"indicator_history", 0, "values of the profile's indicators on final bars"};
  ProductId symbol;
  std::string timeframe;   // "1m"
  std::string indicator;   // its column, "ema_30"
  std::string version;     // of its formula, "indicator.ema.v1"
  Time ts;                 // the bar's close
  std::string value;       // the shortest text of the same double
  Time barTs;              // as ts
  bool final = true;       // other bars have no row
  std::optional<Time> calcTs;      // when the bar was recorded that it needed last, by the time of that journal
  std::string indicatorVersion;    // as version
};
BOOST_DESCRIBE_STRUCT(IndicatorHistory, (),
                      (symbol, timeframe, indicator, version, ts, value, barTs, final, calcTs, indicatorVersion))

struct IndicatorLatest {
  static constexpr About about{"indicator_latest", 3, "the latest value of each indicator"};
  ProductId symbol;
  std::string timeframe;
  std::string indicator;
  std::string version;
  Time ts;
  std::string value;
  Time barTs;
  bool final = true;
  std::optional<Time> calcTs;
  std::string indicatorVersion;
};
BOOST_DESCRIBE_STRUCT(IndicatorLatest, (),
                      (symbol, timeframe, indicator, version, ts, value, barTs, final, calcTs, indicatorVersion))

struct StrategyPerfLatest {
  static constexpr About about{"strategy_perf_latest", 2, "paper performance per strategy, net of fees"};
  std::string runTag;        // PAPER_LIVE
  SignalSourceId strategyId;
  AccountId accountId;       // paper:NAME
  Time ts;                   // the end of the last whole day
  std::uint64_t days = 0;
  Money capital;             // paid in so far
  Money equity;
  Money pnlNet;
  Money fees;
  std::uint64_t fills = 0;
  std::optional<Ratio> totalReturn, maxDrawdown, sharpe, shrunkSharpe, tStat;
};
BOOST_DESCRIBE_STRUCT(StrategyPerfLatest, (),
                      (runTag, strategyId, accountId, ts, days, capital, equity, pnlNet, fees, fills, totalReturn, maxDrawdown,
                       sharpe, shrunkSharpe, tStat))

struct StrategyWeightsLatest {
  static constexpr About about{"strategy_weights_latest", 2, "strategy weights, from paper performance"};
  std::string runTag;
  SignalSourceId strategyId;
  Time ts;
  Ratio weight;
  std::optional<Ratio> previousWeight;
  Ratio score;               // shrunk Sharpe
};
BOOST_DESCRIBE_STRUCT(StrategyWeightsLatest, (), (runTag, strategyId, ts, weight, previousWeight, score))

// trade_match_history of the strategies' accounts on paper.
struct PaperTradeMatchHistory {
  static constexpr About about{"paper_trade_match_history", 0, "closed trades of the paper accounts"};
  std::uint64_t matchId;   // 1, 2, ... of the account
  AccountId accountId;     // paper:NAME
  SignalSourceId strategyId;
  ProductId symbol;
  ExecutionId buyOrderId;  // the client order ids
  ExecutionId sellOrderId;
  Quantity matchedQty;     // > 0
  Price buyPrice;
  Price sellPrice;
  Money realizedPnl;       // before fees
  Time matchTimestamp;
  std::string runTag;      // PAPER_LIVE
  ExecutionId buyFillId{};  // the executions
  ExecutionId sellFillId{};
};
BOOST_DESCRIBE_STRUCT(PaperTradeMatchHistory, (),
                      (matchId, accountId, strategyId, symbol, buyOrderId, sellOrderId, matchedQty, buyPrice, sellPrice,
                       realizedPnl, matchTimestamp, runTag, buyFillId, sellFillId))

using Row = std::variant<Price1mHistory, StrategySignalHistory, AcceptedTradeSignalHistory, ExecReportHistory, TradeMatchHistory,
                         RiskAlertsHistory, StrategySignalLatest, OpenPositionsLots, OpenPositionsRollup, RealizedPnlLatest,
                         UnrealizedPnlLatest, IndicatorHistory, IndicatorLatest, StrategyPerfLatest, StrategyWeightsLatest,
                         PaperTradeMatchHistory>;

// One step of a table. A removed row carries what it was.
struct Change {
  enum class What : std::uint8_t { appended, upserted, removed };
  What what = What::appended;
  Row row;
};

}  // namespace tally::tables
