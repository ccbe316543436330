// Roles of strategies that trade contracts of an underlying, in an account that runs somewhere: what strategies say comes in, and
// what is to be recorded goes out, one step at a time (strategy/engine/contract_role.hpp).
//
// While something is held a role is looked at once a day: whether another contract is meant by then.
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
    // Records these together, in this order, as that strategy's. What it throws leaves the role as it was.
    std::function<void(SignalSourceId, std::vector<Message>, Time now)> record;
    // All subscriptions to that strategy, as they are after everything that was recorded.
    std::function<std::vector<strategy::Subscriber>(SignalSourceId)> subscribers;
    std::function<bool(ProductId, Time now)> is_priced;
    // Whether an opening that was wanted at that time is not to be made any more. None: there is always time.
    std::function<bool(SignalSourceId, Time wanted, Time now)> is_late{};
  };

  explicit ContractRoller(Ports ports) : ports_(std::move(ports)) {}

  void add(SignalSourceId strategy, const ContractBinding& binding, std::shared_ptr<const instruments::ContractRule> rule);

  // ---- what is recorded

  // Whether an intent is for this desk: of a role that trades contracts, about the underlying.
  bool takes(const StrategyIntent& said) const;
  // A fact that was recorded as that strategy's, in order; others change nothing.
  void fold(SignalSourceId strategy, const Message& fact);
  void forget();

  // ---- at work

  // Does what can be done now.
  void go_on(Time now);
  // Whether a role waits for its subscribers to be flat, or for a price.
  bool waits() const;
  // When the next role is to be looked at; nothing while nothing is held.
  std::optional<Time> next_look() const;
  void look(Time now);

  // As which product the strategy reads a bar: that of a future that is meant as the underlying; nothing where it does not read
  // it.
  std::optional<ProductId> read_as(SignalSourceId strategy, const BarObserved& bar) const;
  // Reads chains of futures again that were written since. Throws where one cannot be read; the rule is then as before.
  void reload();

 private:
  struct Role {
    SignalSourceId strategy;
    ContractBinding binding;
    std::shared_ptr<const instruments::ContractRule> rule;
    strategy::ContractRole state;
    Time looked;                              // or when something was said in a contract
    std::filesystem::file_time_type written;  // the chain that the rule was made of

    Time look_before(Time now) const;  // the last one that was due by then
    std::optional<Time> next_look() const;
  };

  bool step(Role& role, Time now);
  void choose(Role& role, Time at, Time now);
  void record(Role& role, const std::vector<Message>& facts, Time now);
  std::vector<strategy::Subscriber> subscribers(const Role& role) const;

  Ports ports_;
  std::vector<Role> roles_;
};
using ContractDesk = ContractRoller;  // released name

}  // namespace tally
