#include "node/strategies/strategy_facts.hpp"

#include "node/core/shard_names.hpp"
#include "strategy/engine/intent.hpp"

namespace tally {
namespace {

bool is_strategy_fact(const Event& event) {
  return std::holds_alternative<StrategyIntent>(event.body) || std::holds_alternative<StrategySwitched>(event.body) ||
         std::holds_alternative<StrategyVersionAdopted>(event.body) || is_model_fact(event.body);
}

void add_checkpoint(RecordedCheckpoints& all, RecordedCheckpoints::One next) {
  constexpr std::size_t full_max = 64;
  if (auto& full = all.full; !next.checkpoint.state.empty()) {
    if (full.size() > 1 && full.back().checkpoint.through < full[full.size() - 2].checkpoint.through + ns_per_day / 2)
      full.pop_back();
    if (full.size() == full_max) full.pop_front();
    full.push_back(next);
  }
  all.newest = std::move(next);
}

void take(const Entry& entry, StrategyFacts& found) {
  if (!entry.is_input()) return;
  for (const Event& event : entry.events) {
    if (is_strategy_fact(event)) found.facts.push_back(event.body);
    if (const auto* signal = get_if<SendSignal>(&event.body); signal && entry.producer == strategy_producer(signal->source))
      found.signals.push_back(*signal);
    if (const auto* checkpoint = get_if<StrategyCheckpointed>(&event.body))
      add_checkpoint(found.checkpoints[checkpoint->strategy], {*checkpoint, found.facts.size()});
  }
}

}  // namespace

std::string strategy_producer(SignalSourceId strategy) { return "strategy:" + std::string(strategy.text()); }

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
  if (after == 0) for_each_entry(journal, older, 1, journal.end(older), [&](const Entry& entry) { take(entry, found); });
  for (const Message& fact : found.facts)
    if (const auto* intent = get_if<StrategyIntent>(&fact)) found.signals.push_back(strategy::signal_of(*intent));
  found.through = journal.end(account);
  for_each_entry(journal, account, after + 1, found.through, [&](const Entry& entry) {
    take(entry, found);
    visit(entry);
  });
  return found;
}

}  // namespace tally
