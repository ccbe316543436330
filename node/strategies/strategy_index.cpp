// A cached index of the journal events (facts) that an account's strategies have recorded, so that recovery can start from a
// recent checkpoint instead of reading the whole journal. Advice is a model's recorded output for a bar.
#include "node/strategies/strategy_index.hpp"

#include <algorithm>

#include "node/core/shard_names.hpp"
#include "node/storage/cached_fold.hpp"
#include "strategy/engine/contract_role.hpp"

namespace tally {
namespace strategy {
BOOST_DESCRIBE_STRUCT(CorporateAction, (), (product, at, new_shares, old_shares, dividend, spin_off))
}
BOOST_DESCRIBE_STRUCT(ActionLog, (), (read, actions))

namespace {

using NewestAdvice = std::map<std::pair<std::string, ProductId>, Offset>;  // by model and product

// A journal entry from which recovery can start reading.
struct RecoveryStart {
  Offset entry = 0;
  Time through{};         // the bar time that the entry's checkpoint covers
  NewestAdvice advice{};  // the newest advice before the entry
};
BOOST_DESCRIBE_STRUCT(RecoveryStart, (), (entry, through, advice))

struct IndexedStrategy {
  RecoveryStart first{};
  std::deque<RecoveryStart> checkpoints{};
  std::map<ProductId, SendSignal> signals{};  // the newest signal per product
  std::set<ProductId> underlyings{};
  // Events about contract rolling. Each supersedes the previous one of the same kind and subject, so only the newest offset is
  // kept.
  std::map<std::pair<std::string, Symbol>, Offset> contract_facts{};

  // Keeps the newest checkpoint, and thins the older ones to at least half a day apart.
  void add_checkpoint(RecoveryStart start) {
    constexpr std::size_t checkpoints_max = 64;
    const std::size_t count = checkpoints.size();
    if (count > 1 && std::abs(checkpoints.back().through - checkpoints[count - 2].through) < ns_per_day / 2)
      checkpoints.pop_back();
    if (checkpoints.size() == checkpoints_max) checkpoints.pop_front();
    checkpoints.push_back(std::move(start));
  }

  void add_contract_fact(const Message& fact, Offset entry) {
    const auto add = [&](const std::string& kind, ProductId product) {
      const auto underlying =
          std::ranges::find_if(underlyings, [&](ProductId one) { return strategy::is_contract_of(one, product); });
      const bool is_contract = underlying != underlyings.end();
      contract_facts[{is_contract ? "contract " + kind : kind, (is_contract ? *underlying : product).symbol()}] = entry;
    };
    if (const auto* intent = get_if<StrategyIntent>(&fact)) add(intent->direction.value == 0 ? "exit" : "entry", intent->product);
    if (const auto* defined = get_if<ProductDefined>(&fact)) add("defined", defined->product);
    if (const auto* rejected = get_if<InstrumentRejected>(&fact)) add("rejected", rejected->underlying);
    if (const auto* moved = get_if<ChangeSubscription>(&fact)) contract_facts[{"moved", moved->subscription.symbol()}] = entry;
    if (const auto* resolved = get_if<InstrumentResolved>(&fact)) {
      add("resolved", resolved->underlying);
      underlyings.insert(resolved->underlying);
    }
  }

  const RecoveryStart& start(FactLookback lookback) const {
    if (checkpoints.empty()) return first;
    return checkpoints[lookback == FactLookback::recent && checkpoints.size() > 1 ? checkpoints.size() - 2 : 0];
  }
};
BOOST_DESCRIBE_STRUCT(IndexedStrategy, (), (first, checkpoints, signals, underlyings, contract_facts))

struct StrategyIndex {
  std::map<SignalSourceId, IndexedStrategy> strategies{};
  std::set<Offset> model_changes{};
  NewestAdvice advice{};
  Time last_intent{INT64_MIN};
  ActionLog actions{};

  void fold(const Entry& entry) {
    std::vector<ActionLog::Change> ignored;
    actions.apply(entry, ignored);
    if (!entry.is_input()) return;
    for (const Event& event : entry.events) fold(entry, event.body);
    for (const Event& event : entry.events) {
      if (const auto* given = get_if<AdviceGiven>(&event.body))
        advice[{given->model, given->product}] = entry.offset;
      else if (is_model_fact(event.body))
        model_changes.insert(entry.offset);
    }
  }

  void fold(const Entry& entry, const Message& event) {
    const auto open = [&](SignalSourceId name) -> IndexedStrategy& {
      IndexedStrategy& indexed = strategies[name];
      if (indexed.first.entry == 0) indexed.first = {entry.offset, {}, advice};
      return indexed;
    };
    if (const auto* version = get_if<StrategyVersionAdopted>(&event)) open(version->strategy);
    if (const auto* switched = get_if<StrategySwitched>(&event)) open(switched->strategy);
    if (const auto* intent = get_if<StrategyIntent>(&event)) {
      open(intent->strategy);
      last_intent = std::max(last_intent, intent->anchor_closed_at);
    }
    if (const auto* saved = get_if<StrategyCheckpointed>(&event); saved && !saved->state.empty())
      open(saved->strategy).add_checkpoint({entry.offset, saved->through, advice});
    if (const auto* signal = get_if<SendSignal>(&event); signal && entry.producer == strategy_producer(signal->source))
      open(signal->source).signals[signal->product] = *signal;
    for (auto& [name, indexed] : strategies)
      if (entry.producer.ends_with(name.text()) && entry.producer == strategy_producer(name))
        indexed.add_contract_fact(event, entry.offset);
  }
};
BOOST_DESCRIBE_STRUCT(StrategyIndex, (), (strategies, model_changes, advice, last_intent, actions))

// Returns the index, including journal entries that are not committed yet.
StrategyIndex strategy_index(const Journal& journal, Symbol account) {
  auto index = folded<StrategyIndex>(journal, account, "strategy-index/1",
                                     [](StrategyIndex& known, const Entry& entry) { known.fold(entry); });
  for_each_entry(journal, account, index.actions.read + 1, journal.end(account), [&](const Entry& entry) { index.fold(entry); });
  return index;
}

void for_each_indexed_event(const Journal& journal, Symbol account, const std::set<Offset>& entries,
                            const std::function<void(const Message&)>& visit) {
  for (const Offset offset : entries)
    for_each_entry(journal, account, offset, offset, [&](const Entry& entry) {
      for (const Event& event : entry.events) visit(event.body);
    });
}

void prepend_strategy_facts(const std::vector<Message>& earlier, StrategyFacts& recorded) {
  recorded.facts.insert(recorded.facts.begin(), earlier.begin(), earlier.end());
  for (auto& [name, checkpoints] : recorded.checkpoints) {
    for (RecordedCheckpoints::One& one : checkpoints.full) one.facts_before += earlier.size();
    if (checkpoints.newest) checkpoints.newest->facts_before += earlier.size();
  }
}

}  // namespace

RecoveryFacts recovery_facts(const Journal& journal, Symbol account, std::span<const SignalSourceId> strategies,
                             FactLookback lookback) {
  StrategyIndex index = strategy_index(journal, account);
  std::erase_if(index.strategies, [&](const auto& one) { return std::ranges::count(strategies, one.first) == 0; });
  RecoveryStart start{index.actions.read + 1, {}, index.advice};
  for (const auto& [name, indexed] : index.strategies)
    if (indexed.start(lookback).entry < start.entry) start = indexed.start(lookback);
  // The index does not cover the shard in which early versions recorded these facts.
  if (lookback == FactLookback::all || journal.end(Symbol(strategies_name)) > 0) start = {1};

  RecoveryFacts found{strategy_facts(journal, account, start.entry - 1), std::move(index.actions), index.last_intent};
  if (start.entry == 1) return found;
  std::vector<SendSignal> signals;
  for (const auto& [name, indexed] : index.strategies) {
    if (indexed.first.entry < start.entry) found.partial.insert(name);
    for (const auto& [product, signal] : indexed.signals) signals.push_back(signal);
  }
  found.recorded.signals.insert(found.recorded.signals.begin(), signals.begin(), signals.end());
  std::set<Offset> in_force(index.model_changes.begin(), index.model_changes.lower_bound(start.entry));
  for (const auto& [subject, entry] : start.advice) in_force.insert(entry);
  std::vector<Message> model_facts;
  for_each_indexed_event(journal, account, in_force, [&](const Message& event) {
    if (is_model_fact(event)) model_facts.push_back(event);
  });
  prepend_strategy_facts(model_facts, found.recorded);
  return found;
}

void for_each_contract_fact(const Journal& journal, Symbol account, SignalSourceId strategy,
                            const std::function<void(const Message&)>& visit) {
  StrategyIndex index = strategy_index(journal, account);
  std::set<Offset> entries;
  for (const auto& [subject, entry] : index.strategies[strategy].contract_facts) entries.insert(entry);
  for_each_indexed_event(journal, account, entries, visit);
}

void update_strategy_index(const Journal& journal, Symbol account) { strategy_index(journal, account); }

}  // namespace tally
