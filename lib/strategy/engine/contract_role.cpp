// State machine that selects and rolls the futures or option contract for a role (a strategy's placeholder for a product).
#include "strategy/engine/contract_role.hpp"

#include <algorithm>

#include "strategy/engine/intent.hpp"

namespace tally::strategy {
namespace {

constexpr const char* roll_rule = "roll";

// The strategy's latest intent on the underlying. There must be one.
const StrategyIntent& underlying_intent(const ContractRole& role) { return *role.wish; }

// The direction of the latest signal on the current contract.
Direction signalled_direction_of(const ContractRole& role) { return role.told; }

int role_target_direction(const ContractRole& role) { return role.wish ? underlying_intent(role).direction.value : 0; }

// Whether the strategy's latest intent, rather than a roll, triggered the choice of contract.
bool is_caused_by_strategy(const ContractRole& role) { return role.chosen_at == underlying_intent(role).anchor_closed_at; }

StrategyIntent intent_on_contract(const ContractRole& role, ProductId contract, Direction direction) {
  StrategyIntent intent = underlying_intent(role);
  intent.product = contract;
  intent.direction = direction;
  if (role_target_direction(role) == 0) return intent;
  intent.anchor_closed_at = role.chosen_at;
  if (!is_caused_by_strategy(role)) intent.rule = roll_rule;
  if (!role.contract.empty()) intent.evidence.push_back({"contract before", std::string(role.contract.text())});
  if (role.choice == ContractChoice::found) intent.evidence.push_back({"contract meant", std::string(role.next.text())});
  return intent;
}

StrategyIntent contract_exit_intent(const ContractRole& role) {
  StrategyIntent intent = intent_on_contract(role, role.contract, {});
  intent.stop_loss_ratio.reset();
  intent.size_hint.reset();
  return intent;
}

StrategyIntent contract_entry_intent(const ContractRole& role) {
  return intent_on_contract(role, role.next, underlying_intent(role).direction);
}

bool must_exit_contract(const ContractRole& role, const ContractOutlook& outlook) {
  if (signalled_direction_of(role).value == 0) return false;
  if (role_target_direction(role) == 0) return true;
  if (role.choice == ContractChoice::found) return role.next != role.contract;
  return role.choice == ContractChoice::rejected &&
         (outlook.ends || signalled_direction_of(role) != underlying_intent(role).direction);
}

}  // namespace

void evolve(ContractRole& role, const StrategyIntent& recorded) {
  if (recorded.product == role.underlying) {
    role.wish = recorded;
    role.interrupted = false;
    role.choice = recorded.direction.value == 0 ? ContractChoice::none : ContractChoice::wanted;
    role.chosen_at = recorded.anchor_closed_at;
    return;
  }
  if (!is_contract_of(role.underlying, recorded.product)) return;
  role.contract = recorded.product;
  role.told = recorded.direction;
  role.interrupted = recorded.direction.value == 0 && recorded.rule == roll_rule;
  if (recorded.direction.value != 0) role.choice = ContractChoice::none;
}

void evolve(ContractRole& role, const InstrumentResolved& found) {
  if (found.underlying != role.underlying) return;
  role.choice = ContractChoice::found;
  role.chosen_at = found.at;
  role.next = ProductId(found.instrument);
  role.defined = false;
  role.moved.clear();
}

void evolve(ContractRole& role, const InstrumentRejected& rejected) {
  if (rejected.underlying != role.underlying) return;
  role.choice = ContractChoice::rejected;
  role.chosen_at = rejected.at;
}

void evolve(ContractRole& role, const ProductDefined& product) { role.defined = role.defined || product.product == role.next; }

void evolve(ContractRole& role, const ChangeSubscription& moved) {
  if (moved.product == role.next) role.moved.insert(moved.subscription);
}

ContractStep next_step(const ContractRole& role, std::span<const Subscriber> subscribers, const ContractOutlook& outlook) {
  if (role.choice == ContractChoice::wanted) return ChooseContract{role.chosen_at};
  if (must_exit_contract(role, outlook)) return EmitContractSignal{contract_exit_intent(role)};
  if (role.choice != ContractChoice::found) return {};
  if (!role.defined) return DefineContract{role.next};

  const auto needs_move = [&](const Subscriber& subscriber) {
    return subscriber.product != role.next && !role.moved.contains(subscriber.subscription);
  };
  if (std::ranges::any_of(subscribers, [&](const Subscriber& subscriber) { return needs_move(subscriber) && !subscriber.flat; }))
    return {};
  if (!outlook.priced) return {};
  StrategyIntent intent = contract_entry_intent(role);
  if (const auto to_move = std::ranges::find_if(subscribers, needs_move); to_move != subscribers.end()) {
    ChangeSubscription move{signal_key_of(intent), to_move->subscription, to_move->investor,
                            to_move->terms,        to_move->entry,        role.next};
    move.only.emplace();  // change only the product, because the terms may have changed since they were read
    return move;
  }
  return EmitContractSignal{std::move(intent)};
}

SendSignal signal_of_step(const StrategyIntent& intent) {
  SendSignal signal = signal_of(intent);
  signal.roll = intent.rule == roll_rule;
  return signal;
}

// Whether a contract is selected, but its entry still waits for flat subscribers or for a price.
bool waits(const ContractRole& role) { return role.choice == ContractChoice::found; }

bool is_contract_of(ProductId underlying, ProductId product) {
  const std::string_view name = product.text(), root = underlying.text();
  constexpr std::string_view date = "-0000-00-00";
  if (!name.starts_with(root) || name.size() < root.size() + date.size()) return false;
  const std::string_view rest = name.substr(root.size(), date.size());
  const bool dated = std::ranges::equal(
      rest, date, [](char actual, char pattern) { return pattern == '-' ? actual == '-' : actual >= '0' && actual <= '9'; });
  return dated && (name.size() == root.size() + date.size() || name[root.size() + date.size()] == '-');
}

}  // namespace tally::strategy
