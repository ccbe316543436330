// The part of an account's health that its journal shows.
#pragma once

#include <set>

#include "node/core/health.hpp"
#include "node/core/market_view.hpp"
#include "node/operations/idle_subscriptions.hpp"
#include "node/operations/missed_sessions.hpp"
#include "node/operations/plan_tasks.hpp"
#include "node/operations/position_gaps.hpp"
#include "node/operations/status_fold.hpp"
#include "node/operations/stop_distance_watch.hpp"
#include "node/views/protection.hpp"
#include "persistence/journal.hpp"

namespace tally {

struct AccountCondition {
  std::int64_t mark_age_ms_max = 0;
  std::set<ProductId> traded{};                // products with an active subscription or a position
  std::set<ProductId> ended{};                 // expired, delisted or taken over
  std::set<SignalSourceId> holding_sources{};  // sources whose subscriptions have a position
  std::map<ProductId, std::string> blocked{};  // held products for which the broker takes no orders, with the reason
  bool reconciling = false;                    // after a start or a reconnect
  std::vector<HealthProblem> problems{};
  std::vector<MismatchHealth> mismatches{};  // the first mismatches_listed_max
  MismatchCounts mismatch_counts{};
  FollowedSources followed{};
  std::set<ProductId> held_by_plans{};
  std::vector<std::string> unprotected{};  // subscriptions that keep a position against their source's direction
  std::set<ProductId> failed_exits{};
  std::vector<HealthProblem> tasks{};
  std::vector<AlertCause> alert_causes{};
  std::vector<PositionGap> gaps{};
  ProtectionView protection{};  // lists positions only if a source has a stop instruction
  Money minimum_unit = one_cent;
  std::set<ProductId> guarded{};       // products whose prices trigger a node-monitored stop or the close-out
  std::set<ProductId> loss_limited{};  // held by a subscription with a loss limit
  // Products whose exit needs a running node when their market next opens, with the reason.
  std::map<ProductId, std::string> exits_needing_node{};
  std::vector<CrossedPosition> crossed{};
  std::vector<OpenResize> resizes{};
  std::vector<TradeWithoutNode> missed_trades{};
  std::optional<Time> balance_differs_since{};  // set if all drifts are differences that only the broker's balance shows
};

// Replays the journal from its last snapshot. It also updates `fold`, the state that is accumulated between calls.
AccountCondition read_account_condition(const Journal& journal, Symbol account, const MarketView& market, Time now,
                                        StatusProjection& fold, const BindingsByStrategy& strategies);

}  // namespace tally
