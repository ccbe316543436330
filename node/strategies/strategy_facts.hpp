// What strategies of an account recorded: versions, switches, intents, and what models advised them. They stand in the account's
// own log, each an outside input that no entity hears; an intent stands in one entry with the signal that it became, so that
// neither is ever there without the other (docs/internals/decisions/0023-strategies-in-the-accounts-log.md).
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "persistence/journal.hpp"

namespace tally {

// The newest checkpoint of a strategy, and full ones from the weeks before, in case a late split voids it.
struct RecordedCheckpoints {
  struct One {
    StrategyCheckpointed checkpoint{};
    std::size_t facts_before = 0;  // an index into StrategyFacts::facts
  };
  std::deque<One> full{};  // oldest first
  std::optional<One> newest{};
};

struct StrategyFacts {
  std::vector<Message> facts;   // in the order in which they were recorded
  Offset through = 0;           // of the account's log
  std::vector<SendSignal> signals{};  // those that the strategies sent
  std::map<SignalSourceId, RecordedCheckpoints> checkpoints{};
};

std::string strategy_producer(SignalSourceId strategy);  // of its journal entries
inline constexpr const char* models_producer = "models";

// What is recorded of models: ModelAdopted, ModelSwitched, AdviceGiven.
bool is_model_fact(const Message& fact);

// Those after that entry of the account's log, its sequenced tail included. From the beginning on, what an older node recorded
// in the shard `strategies` comes before.
StrategyFacts strategy_facts(const Journal& journal, Symbol account, Offset after);
// The same, and shows each of the account's entries to `visit` on the way.
StrategyFacts strategy_facts(const Journal& journal, Symbol account, Offset after,
                             const std::function<void(const Entry&)>& visit);

}  // namespace tally
