// A cached index of what an account's strategies have recorded, so that their recovery need not read the whole journal.
#pragma once

#include <set>
#include <span>

#include "node/strategies/action_log.hpp"
#include "node/strategies/strategy_facts.hpp"

namespace tally {

enum class FactLookback : std::uint8_t {
  recent,  // the last two full checkpoints that RecordedCheckpoints would keep
  weeks,   // all that it would keep, in case a late split has voided the newer ones
  all
};

struct RecoveryFacts {
  StrategyFacts recorded{};            // begins with the model facts and the signals that are still in force
  ActionLog actions{};                 // of the whole journal
  Time last_intent{INT64_MIN};         // the newest anchor close of any strategy's intent
  std::set<SignalSourceId> partial{};  // their oldest facts are left out, so they must start from a checkpoint
};

// What these strategies need to recover on a node that has not cached their state.
RecoveryFacts recovery_facts(const Journal& journal, Symbol account, std::span<const SignalSourceId> strategies,
                             FactLookback lookback);

// Visits, in order, the strategy's inputs that determine the state of its contract roles.
void for_each_contract_fact(const Journal& journal, Symbol account, SignalSourceId strategy,
                            const std::function<void(const Message&)>& visit);

void update_strategy_index(const Journal& journal, Symbol account);

}  // namespace tally
