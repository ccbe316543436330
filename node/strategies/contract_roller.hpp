// Contract selection and rolling for strategy roles (placeholders for products) that trade contracts of an underlying. It turns
// strategy intents into journal events, one step at a time (strategy/engine/contract_role.hpp).
//
// While a role has a position, it is checked once a day for a roll to another contract.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <vector>

#include "market/instrument_resolver/contract_rule.hpp"
#include "strategy/engine/contract_role.hpp"
#include "actors/subscription/subscription.hpp"
#include "messages/message.hpp"
#include "node/config/contract_binding.hpp"

namespace tally {

strategy::Subscriber subscriber_of(SubscriptionId subscription, const Subscription::State& state);

class ContractRoller {
 public:
  struct Ports {
    // Records the messages atomically and in order for the strategy. If it throws, the role is unchanged.
    std::function<void(SignalSourceId, std::vector<Message>, Time now)> record;
    // All subscriptions to the strategy, as of the last recorded entry.
    std::function<std::vector<strategy::Subscriber>(SignalSourceId)> subscribers;
    std::function<bool(ProductId, Time now)> is_priced;
    // Whether an entry requested at `wanted` has expired. If unset, every entry is sent.
    std::function<bool(SignalSourceId, Time wanted, Time now)> is_late{};
  };

  explicit ContractRoller(Ports ports) : ports_(std::move(ports)) {}

  void add(SignalSourceId strategy, const ContractBinding& binding, std::shared_ptr<const instruments::ContractRule> rule);

  // ---- recovery from the journal

  // Whether the intent concerns the underlying of a role that trades contracts.
  bool handles(const StrategyIntent& strategy_intent) const;
  // Applies an event recorded for the strategy. Call it in journal order. Unrelated events are ignored.
  void fold(SignalSourceId strategy, const Message& event);
  void reset();  // resets the state of every role

  // ---- live operation

  // Takes every step that is possible now.
  void advance(Time now);
  // Whether a role waits for its subscribers to be flat, or for a price.
  bool waits() const;
  // Time of the next roll check, or nothing if no role has a position.
  std::optional<Time> next_roll_check() const;
  void run_roll_checks(Time now);  // runs the roll checks that are due

  // The product under which the strategy sees a bar: the underlying, for a bar of the selected future. Returns nothing if the
  // strategy does not read the bar.
  std::optional<ProductId> read_as(SignalSourceId strategy, const BarObserved& bar) const;
  // Reloads futures chains whose files changed. Throws if one cannot be read, and then keeps its previous rule.
  void reload();

 private:
  struct Role {
    SignalSourceId strategy;
    ContractBinding binding;
    std::shared_ptr<const instruments::ContractRule> rule;
    strategy::ContractRole state;
    Time checked_at;                                    // time of the last roll check or signal
    std::filesystem::file_time_type chain_modified_at;  // modification time of the chain file behind `rule`

    Time last_scheduled_check(Time now) const;  // the latest roll check due by `now`
    std::optional<Time> next_roll_check() const;
  };

  bool step(Role& role, Time now);
  void choose(Role& role, Time at, Time now);
  void record(Role& role, const std::vector<Message>& events, Time now);
  std::vector<strategy::Subscriber> subscribers(const Role& role) const;

  Ports ports_;
  std::vector<Role> roles_;
};

}  // namespace tally
