// Simulation checks of pending entries (position entries that wait for a retry after a temporary obstacle): which may be retried,
// when they must end, and that none is forgotten.
#pragma once

#include <set>

#include "tests/system/account_simulation/history_log.hpp"
#include "tests/system/account_simulation/simulated_node.hpp"

namespace tally::account_simulation {

class EntryChecks {
 public:
  explicit EntryChecks(HistoryLog& log) : log_(log) {}

  // Call with every journal event.
  void on_event(const Message& event, Time at);
  // Call between inputs, while no entity is stopped.
  void check_between_inputs(SimulatedNode& node) const;
  // Checks that each subscription that lacks its source's position is listed with a reason.
  void check_mismatch_list(SimulatedNode& node) const;

 private:
  struct SubscriptionModel {
    SubscriptionUpdated terms{};
    IdempotencyKey signal{};                          // the latest signal
    std::map<IdempotencyKey, Time> wait_deadlines{};  // signals, with their latest expiry
    std::set<IdempotencyKey> ended_signals{};         // signals whose entries must not be retried
    std::optional<EntryDeferred> deferred{};          // set until the next attempt
    std::map<std::uint64_t, Quantity> unfilled{};     // by intent
    Time window_end{};                                // of the latest signal itself, without a wait that it may have inherited
    std::set<IdempotencyKey> renewed_signals{};       // signals whose expired entries a split has renewed
    BrokerQuote quote{};
    Time quoted_at{};
    Direction direction{};                 // the direction of `signal`
    std::set<IdempotencyKey> purchases{};  // deposits, rebalances and late entries that may add to the position
    bool is_resized = false;               // a withdrawal has cancelled its order, which is sent again with the remaining capital
  };

  void on_signal(const SignalReceived& signal, SubscriptionId subscription);
  void track_resizes(const Message& event);
  void track_halts(const Message& event, Time at);
  void end_entries(const TradingScope& scope);
  void check_deferral(const EntryDeferred& deferred);
  void check_intent(const IntentCreated& intent, Time at);
  void extend_wait(const EntryDeferred& deferred);
  void check_cash(const IntentCreated& intent, Time at);
  void reduce_unfilled(const IntentId& intent, Quantity quantity);

  HistoryLog& log_;
  std::map<SubscriptionId, SubscriptionModel> models_;
  std::map<std::pair<SignalSourceId, ProductId>, Direction> directions_;
  std::set<std::string> products_awaiting_alert_;  // products with an expired entry and no alert yet
  std::set<IdempotencyKey> denied_keys_;
  bool account_halted_ = false;  // until an operator resumes
  Time paused_until_{};
};

}  // namespace tally::account_simulation
