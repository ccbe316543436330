// The part of StrategyWorker that writes intents, signals, model advice and alerts to the account's journal.
#include <spdlog/spdlog.h>

#include <algorithm>

#include "actors/signal/signal.hpp"
#include "messages/codes.hpp"
#include "node/storage/shard_reading.hpp"
#include "files/time_text.hpp"
#include "node/core/failure.hpp"
#include "node/strategies/strategy_slot.hpp"
#include "strategy/engine/intent.hpp"

namespace tally {
namespace {

std::string describe_missed(const StrategyIntent& intent) {
  const auto direction = intent.direction.value;
  return std::string(intent.product.text()) +
         (direction == 0  ? " flat"
          : direction > 0 ? " long"
                          : " short") +
         " at " + iso_time(intent.anchor_closed_at);
}

}  // namespace

std::shared_ptr<void> StrategyWorker::begin_sending() {
  SignalGathering::Senders senders;
  bool has_open_step = false;
  for (const auto& slot : slots_) {
    for (const WaitingIntent& waiting : slot->intents) senders.emplace(waiting.intent.product, waiting.intent.strategy);
    if (is_only_worker_ || slot->stage != Slot::Stage::current) continue;
    const StrategyMember& instance = slot->instance;
    has_open_step =
        has_open_step || (instance.version().bindings.size() > 1 && instance.last_bar() > instance.evaluated_through() &&
                          instance.last_bar().ns % instance.anchor_ns() == 0);
  }
  return gathering_.begin_sending(number_in_gathering_, tape_end_, has_open_step, std::move(senders));
}

// The record functions return false if the account refuses the journal entry. The write is retried later.
bool StrategyWorker::record_intents() {
  refusal_.clear();
  const auto sending = begin_sending();
  return std::ranges::all_of(slots_, [&](const auto& slot) { return record_intents(*slot); });
}

bool StrategyWorker::record_intents(Slot& slot) {
  constexpr std::size_t listed_max = 10;
  std::optional<ShardReading> account;
  const auto has_stop = [&](ProductId product) {
    if (!account) account.emplace(*ports_.journal, ports_.account);
    const StandingInstructions instructions{account->state<Signal>(product.symbol()).stops};
    return slot.instance.strategy().running() && instructions.stop_of(slot.instance.name()) != nullptr;
  };
  const std::vector<bool> net =
      ports_.live ? net_signals(slot.intents, slot.instance.signalled(), has_stop) : std::vector<bool>(slot.intents.size(), true);
  std::size_t missed = 0;
  std::string list;
  for (const bool survives_netting : net) {
    if (!record_next_intent(slot, survives_netting)) break;
    const StrategyIntent& intent = slot.intents.front().intent;
    if (!survives_netting && intent.direction.value != 0) slot.instance.count_missed_trade();
    if (!survives_netting && ++missed <= listed_max) list += (list.empty() ? "" : ", ") + describe_missed(intent);
    slot.intents.pop_front();
    slot.has_new_intents = true;
  }
  if (missed > listed_max) list += " and " + std::to_string(missed - listed_max) + " more";
  if (missed > 0)
    raise_alert(slot, Code::TRADES_MISSED, Severity::warning,
                "the strategy caught up on missed bars and sent only the net result. These signals were not traded: " + list);
  return slot.intents.empty();
}

// On a live clock, even an expired entry signal is sent. The account then closes any opposite position and lists the missed
// entry.
bool StrategyWorker::record_next_intent(Slot& slot, bool survives_netting) {
  lock_switches(slot).unlock();  // if a later switch-off reaches the account first, the account denies the entry
  StrategyMember& instance = slot.instance;
  const auto& [intent, bar_end, close] = slot.intents.front();
  const bool is_contract_intent = roller_ && roller_->handles(intent), is_entry = intent.direction.value != 0;
  const Time expiry = expiry_of(slot, intent.product, bar_end);
  const bool is_late = survives_netting && is_entry && ports_.now() > expiry;
  SendSignal signal = strategy::signal_of(intent);
  bool sends = survives_netting && !is_contract_intent;
  if (is_entry && (ports_.live ? !instance.strategy().running() : is_late)) {  // only the exit of a reversal remains
    signal.direction = {};
    signal.stop_loss_ratio.reset();
    sends = sends && instance.signalled().contains(intent.product);
  } else if (is_entry && ports_.live) {
    signal.window = EntryWindow{intent.anchor_closed_at, expiry};
  }
  std::vector<Message> messages;
  if (sends) messages.emplace_back(signal);
  if (sends) add_signal_price(signal, close, messages);
  messages.emplace_back(intent);
  messages.insert(messages.end(), models_.unrecorded_events().begin(), models_.unrecorded_events().end());
  if (!try_record(std::move(messages), strategy_producer(intent.strategy), "an intent")) return false;
  models_.clear_unrecorded();
  if (sends) instance.take_signal(signal);
  if (is_contract_intent) slot.contract_intents[intent.role] = slot.intents.front();
  if (is_contract_intent) roller_->fold(intent.strategy, intent);
  if (is_late) {
    ++instance.late_openings;
    spdlog::warn("strategy {}: skipped an entry signal in {} because it is {} s late", intent.strategy.text(),
                 intent.product.text(), (ports_.now() - bar_end) / ns_per_s);
  }
  return true;
}

// Exits each position that the strategy no longer targets. This happens if the exit intent is queued behind a journal entry that
// the account refuses, or if an earlier release dropped a late reversal.
void StrategyWorker::send_missing_exits(Slot& slot) {
  StrategyMember& instance = slot.instance;
  std::map<ProductId, Direction> unwanted = instance.signalled();
  for (std::uint32_t role = 0; role < instance.version().definition.roles.size(); ++role)
    if (const auto held = unwanted.find(instance.strategy().product(role));
        held != unwanted.end() && held->second == instance.direction(role))
      unwanted.erase(held);
  for (const auto& [product, direction] : unwanted) {
    StrategyIntent exit;
    exit.strategy = instance.name();
    exit.product = product;
    exit.anchor_closed_at = instance.evaluated_through();  // its version is 0, so no real intent has its key
    const SendSignal signal = strategy::signal_of(exit);
    if (!try_record({signal}, strategy_producer(instance.name()), "an exit")) return;
    instance.take_signal(signal);
    spdlog::warn("strategy {}: sent an overdue exit in {}", instance.name().text(), product.text());
  }
}

// Records the model advice for bars that produced no intent.
bool StrategyWorker::record_advice() {
  if (!models_.unrecorded_events().empty() && !try_record(models_.unrecorded_events(), models_producer, "model advice"))
    return false;
  models_.clear_unrecorded();
  return true;
}

void StrategyWorker::raise_alert(Slot& slot, Code rule, Severity severity, const std::string& text) {
  slot.instance.supervisor().alert(slot.instance.name(), rule, severity, text);
}

void StrategyWorker::record_alerts(Slot& slot) {
  const Strategy& running = slot.instance.strategy();
  for (const strategy::Warning& warning : running.warnings())
    if (std::exchange(slot.warned_versions[warning.code], running.version()) != running.version())
      raise_alert(slot, warning.code, Severity::warning, "the strategy " + warning.text);
  std::erase_if(slot.instance.supervisor().alerts(), [&](AlertTriggered alert) {
    alert.at = ports_.now();
    return record_and_wait({std::move(alert)}, strategy_producer(slot.instance.name())).accepted;
  });
}

// Throws if the outcome is unknown, so that the state is rebuilt from the journal.
bool StrategyWorker::try_record(std::vector<Message> messages, const std::string& producer, const std::string& subject) {
  const Outcome outcome = record_and_wait(std::move(messages), producer);
  if (outcome.unknown) throw OutcomeUnknown(subject + " may or may not have been recorded (" + outcome.refusal + ")");
  if (!outcome.accepted) refusal_ = "the account refused " + subject + ": " + outcome.refusal;
  return outcome.accepted;
}

// A node that has lost the leadership may have to stop before the outcome is known.
Outcome StrategyWorker::submit(std::vector<Message> messages, const std::string& producer) const {
  std::future<Outcome> response = ports_.record(std::move(messages), producer);
  while (response.wait_for(std::chrono::milliseconds(50)) != std::future_status::ready)
    if (worker_.stopping()) return nobody_knows("STOPPING");
  return response.get();
}

Outcome StrategyWorker::record_and_wait(std::vector<Message> messages, const std::string& producer) {
  Outcome outcome = submit(std::move(messages), producer);
  worker_.beat();
  if (outcome.accepted) applied_through_ = outcome.offset;
  return outcome;
}

Time StrategyWorker::expiry_of(const Slot& slot, ProductId product, Time bar_end) const {
  return entry_expiry(bar_end, slot.instance.anchor_ns(), slot.entry_expiry_bars,
                      ports_.closures ? ports_.closures(product) : std::vector<MarketClosure>{});
}

}  // namespace tally
