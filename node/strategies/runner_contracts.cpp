// The part of StrategyWorker that connects futures and option contract rolling (contract_roller.hpp) to the account.
#include <spdlog/spdlog.h>

#include <algorithm>

#include "node/core/failure.hpp"
#include "node/strategies/strategy_slot.hpp"

namespace tally {

void StrategyWorker::create_roller(const std::vector<StrategySetting>& settings) {
  if (std::all_of(settings.begin(), settings.end(), [](const StrategySetting& one) { return one.contracts.empty(); })) return;
  roller_.emplace(ContractRoller::Ports{
      [this](SignalSourceId strategy, std::vector<Message> facts, Time now) {
        if (auto* signal = get_if<SendSignal>(&facts.front()); signal && signal->direction.value != 0 && ports_.live) {
          const Slot& slot = *slot_of(strategy);
          const auto& intent = std::get<StrategyIntent>(facts.back());
          const Time from = signal->roll ? now : intent.anchor_closed_at;
          signal->window = EntryWindow{from, expiry_of(slot, signal->product, from)};
          if (const auto decided = slot.contract_intents.find(intent.role);
              decided != slot.contract_intents.end() && decided->second.intent.anchor_closed_at == from)
            add_signal_price(*signal, decided->second.close, facts);
        }
        throw_if_not_recorded(record_and_wait(std::move(facts), strategy_producer(strategy)));
      },
      [this](SignalSourceId strategy) { return subscribers(strategy); },
      [this](ProductId product, Time now) {
        const auto mark = ports_.mark ? ports_.mark(product) : std::nullopt;
        return mark && now - mark->at <= 2 * slots_.front()->instance.anchor_ns();
      },
      [this](SignalSourceId strategy, Time wanted, Time now) {
        const Slot& slot = *slot_of(strategy);
        // A live account expires the entry itself, so that it can list the missed entry and an operator can still enter it.
        return !ports_.live && now > expiry_of(slot, slot.instance.strategy().product(0), wanted);
      }});
  for (std::size_t i = 0; i < settings.size(); ++i)
    for (const ContractBinding& binding : settings[i].contracts)
      roller_->add(slots_[i]->instance.name(), binding, contract_rule_of(binding));
}

void StrategyWorker::restore_roller() {
  if (!roller_) return;
  roller_->reset();
  account_.reset();
  for (const auto& slot : slots_)
    for_each_contract_fact(*ports_.journal, ports_.account, slot->instance.name(),
                           [&](const Message& fact) { roller_->fold(slot->instance.name(), fact); });
}

// A step that fails is tried again after the next bar, or in a second.
void StrategyWorker::trade_contracts() {
  if (!roller_ || !is_settled()) return;
  const Time now = ports_.now();
  std::string why;
  try {
    if (const auto roll_check_at = roller_->next_roll_check(); roll_check_at && *roll_check_at <= now && !is_checking_clock())
      roller_->run_roll_checks(now);
    roller_->advance(now);
  } catch (const OutcomeUnknown& error) {
    request_recovery(error.what());
  } catch (const std::exception& error) {
    why = error.what();
  }
  if (!why.empty() && why != roller_error_) spdlog::warn("strategies: a role cannot trade its contract now: {}", why);
  roller_error_ = why;
}

// Reads the strategy's subscriptions from the committed journal, which includes the effects of every acknowledged signal.
std::vector<strategy::Subscriber> StrategyWorker::subscribers(SignalSourceId strategy) {
  const Offset end = ports_.journal->committed(ports_.account);
  if (!account_ || account_read_ != end) account_ = std::make_unique<ShardReading>(*ports_.journal, ports_.account);
  account_read_ = end;
  std::vector<strategy::Subscriber> all;
  ShardReading& reading = *account_;
  reading.for_each<Subscription>([&](Symbol key, const Subscription::State& state) {
    if (state.source != strategy) return;
    all.push_back(subscriber_of(SubscriptionId(key.text()), state));
    // A stopped netting book may hold a late fill, so the roll waits until the book is resumed.
    if (reading.core().stopped.contains({EntityKind::netting_book, state.product.symbol()})) all.back().flat = false;
  });
  return all;
}

}  // namespace tally
