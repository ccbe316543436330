// A cached index of the events ("facts") that an account's strategies have recorded, so that recovery need not read the whole
// journal.
#pragma once

#include <set>
#include <span>

#include "node/strategies/action_log.hpp"
#include "node/strategies/strategy_facts.hpp"

namespace tally {

enum class FactLookback : std::uint8_t {
  recent,  // the last two full checkpoints that RecordedCheckpoints would keep
  weeks,   // all retained checkpoints, in case a late stock split has invalidated the newer ones
  all
};

struct RecoveryFacts {
  StrategyFacts recorded{};            // begins with the model facts and the signals that are still in force
  ActionLog actions{};                 // the corporate actions of the whole journal
  Time last_intent{INT64_MIN};         // the bar close of the newest intent of any strategy
  std::set<SignalSourceId> partial{};  // strategies whose oldest facts are omitted, and which need a checkpoint
};

// Returns the facts that these strategies need to recover on a node that has not cached their state.
RecoveryFacts recovery_facts(const Journal& journal, Symbol account, std::span<const SignalSourceId> strategies,
                             FactLookback lookback);

// Visits, in journal order, the events that determine the strategy's contract selection and roll state.
void for_each_contract_fact(const Journal& journal, Symbol account, SignalSourceId strategy,
                            const std::function<void(const Message&)>& visit);

void update_strategy_index(const Journal& journal, Symbol account);

}  // namespace tally
