// The rules that turn observations of a running account into its health. They do no I/O.
//
// A healthy account can execute a stop-loss: bars arrive, every strategy evaluates them, and an exit can reach the broker. Every
// subscription also holds its target position, or has had less than five minutes to reach it. A closed market is not a problem,
// and neither is the wait for a bar that has not closed yet.
#pragma once

#include <chrono>
#include <span>

#include "node/core/market_view.hpp"
#include "node/operations/account_condition.hpp"
#include "node/operations/broker_probe.hpp"
#include "node/strategies/strategy_progress.hpp"

namespace tally {

struct HealthObservations {
  const MarketView& market;
  const AccountCondition& account;
  BrokerCondition broker{};
  BarProgress bars{};
  std::vector<StrategyProgress> strategies{};
  bool live_clock = false;                                  // otherwise the bars drive the clock, and cannot be late
  bool knows_hours = false;                                 // the venue reports when its markets are closed
  std::map<ProductId, MarketClosure> recurring_closures{};  // current recurring pauses of markets without reported hours
  Time started_at{};
  Time now{};
  std::vector<HealthProblem> idle_subscriptions{};
  std::set<SignalSourceId> former_strategies{};  // strategies that were renamed or removed
  std::string venue{};
  std::optional<bool> simulated{};  // none: the account has never connected
  std::span<const ProductDefined> products{};
  std::int64_t rate_age_ms_max = default_rate_age_ms_max;
  std::set<ProductId> hidden_sessions{};  // markets that open at an unknown time within each bar
  std::set<ProductId> unquoted{};         // products whose quotes fail although an exit depends on them
  std::string time_zone{};                // the account's
  std::string queue_setting{};            // as in HoursReply
};

// The problems in the result have no start times (`since`) yet.
HostedHealth assess_health(const HealthObservations& observed);

// Adds STATUS_UNKNOWN if the observations behind `health` are a minute old.
void mark_if_outdated(HostedHealth& health, std::chrono::nanoseconds age);

// The products whose price is an exchange rate that is missing or will soon be stale. An entry would request their quotes, so
// the monitor does too.
std::vector<ProductId> rates_to_quote(const HealthObservations& observed);

}  // namespace tally
