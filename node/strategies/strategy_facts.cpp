#include "node/strategies/strategy_facts.hpp"

#include "node/core/shard_names.hpp"

namespace tally {
namespace {

bool is_strategy_fact(const Event& event) {
  return std::holds_alternative<StrategyIntent>(event.body) || std::holds_alternative<StrategySwitched>(event.body) ||
         std::holds_alternative<StrategyVersionAdopted>(event.body) || is_model_fact(event.body);
}

void take(const Entry& entry, std::vector<Message>& facts) {
  if (!entry.is_input()) return;
  for (const Event& event : entry.events)
    if (is_strategy_fact(event)) facts.push_back(event.body);
}

}  // namespace

bool is_model_fact(const Message& fact) {
  return std::holds_alternative<AdviceGiven>(fact) || std::holds_alternative<ModelAdopted>(fact) ||
         std::holds_alternative<ModelSwitched>(fact);
}

StrategyFacts strategy_facts(const Journal& journal, Symbol account, Offset after) {
  return strategy_facts(journal, account, after, [](const Entry&) {});
}

StrategyFacts strategy_facts(const Journal& journal, Symbol account, Offset after,
                             const std::function<void(const Entry&)>& visit) {
  StrategyFacts found;
  const Symbol older(strategies_name);
  if (after == 0) for_each_entry(journal, older, 1, journal.end(older), [&](const Entry& entry) { take(entry, found.facts); });
  found.through = journal.end(account);
  for_each_entry(journal, account, after + 1, found.through, [&](const Entry& entry) {
    take(entry, found.facts);
    visit(entry);
  });
  return found;
}

}  // namespace tally
