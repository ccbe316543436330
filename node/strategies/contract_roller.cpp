// Selects and rolls the futures or option contract for each strategy role (a placeholder for a product) that is bound to an
// underlying. A role's state is rebuilt from journal events.
#include "node/strategies/contract_roller.hpp"

#include <algorithm>

#include "strategy/engine/intent.hpp"

namespace tally {
namespace {

// Roll checks run just after their scheduled time, so that bars closing at that time, and their signals, come first.
constexpr std::int64_t roll_check_delay_ns = ns_per_ms;

std::filesystem::file_time_type written_at(const std::filesystem::path& file) {
  std::error_code missing;
  return std::filesystem::last_write_time(file, missing);
}

}  // namespace

strategy::Subscriber subscriber_of(SubscriptionId subscription, const Subscription::State& state) {
  const bool flat = state.position == Quantity{} && outstanding(state) == Quantity{};
  return {subscription, state.investor, state.product, state.terms, state.entry, flat};
}

void ContractRoller::add(SignalSourceId strategy, const ContractBinding& binding,
                         std::shared_ptr<const instruments::ContractRule> rule) {
  roles_.push_back({strategy, binding, std::move(rule), {}, {}, written_at(binding.files.chain)});
  roles_.back().state.underlying = binding.underlying;
}

// ---- recovery from the journal

// Whether the intent is for an underlying whose contracts this class selects.
bool ContractRoller::handles(const StrategyIntent& strategy_intent) const {
  return std::ranges::any_of(roles_, [&](const Role& one) {
    return one.strategy == strategy_intent.strategy && one.binding.underlying == strategy_intent.product;
  });
}

void ContractRoller::fold(SignalSourceId strategy, const Message& event) {
  for (Role& role : roles_) {
    if (role.strategy != strategy) continue;
    visit_message(
        [&]<class M>(const M& body) {
          if constexpr (requires { evolve(role.state, body); }) evolve(role.state, body);
        },
        event);
  }
}

void ContractRoller::reset() {
  for (Role& role : roles_) {
    role.state = {};
    role.state.underlying = role.binding.underlying;
    role.checked_at = {};
  }
}

// ---- live operation

// Advances every role as far as possible.
void ContractRoller::advance(Time now) {
  for (Role& role : roles_) {
    if (role.checked_at > now + ns_per_day) role.checked_at = now;  // the clock was corrected
    while (step(role, now)) {
    }
  }
}

bool ContractRoller::waits() const {
  return std::ranges::any_of(roles_, [](const Role& role) { return strategy::waits(role.state); });
}

std::vector<strategy::Subscriber> ContractRoller::subscribers(const Role& role) const {
  std::vector<strategy::Subscriber> all = ports_.subscribers(role.strategy);
  std::erase_if(all, [&](const strategy::Subscriber& one) {
    return one.product != role.state.underlying && !strategy::is_contract_of(role.state.underlying, one.product);
  });
  return all;
}

void ContractRoller::record(Role& role, const std::vector<Message>& events, Time now) {
  ports_.record(role.strategy, events, now);
  for (const Message& event : events) fold(role.strategy, event);
}

// Takes one step. Returns false if no step is possible now.
bool ContractRoller::step(Role& role, Time now) {
  const strategy::ContractRole& state = role.state;
  const bool wants_position = state.wish && state.wish->direction.value != 0;
  const bool signalled_flat = state.told.value == 0;
  if (state.choice == strategy::ContractChoice::none && (signalled_flat || wants_position)) return false;
  if (state.choice == strategy::ContractChoice::rejected && signalled_flat) return false;
  const strategy::ContractOutlook outlook{!state.contract.empty() && role.rule->ends(state.contract.text(), now),
                                          strategy::waits(state) && ports_.is_priced(state.next, now)};
  const strategy::ContractStep next = next_step(state, subscribers(role), outlook);
  if (const auto* selection = std::get_if<strategy::ChooseContract>(&next)) {
    if (ports_.is_late && ports_.is_late(role.strategy, selection->at, now))
      record(role,
             {InstrumentRejected{
                 state.underlying, role.rule->text(), selection->at, RuleId("LATE"), "the entry signal is too old", {}}},
             now);
    else
      choose(role, selection->at, now);
  } else if (const auto* define = std::get_if<strategy::DefineContract>(&next)) {
    ProductDefined product = product_of(role.binding, define->contract);
    product.contract = role.rule->terms_of(define->contract.text());
    product.contract->cash_settled = role.binding.product.contract && role.binding.product.contract->cash_settled;
    record(role, {std::move(product)}, now);
  } else if (const auto* move = get_if<ChangeSubscription>(&next)) {
    record(role, {*move}, now);
  } else if (const auto* signal_step = std::get_if<strategy::EmitContractSignal>(&next)) {
    record(role, {strategy::signal_of_step(signal_step->intent), signal_step->intent}, now);
    role.checked_at = now;
  } else {
    return false;
  }
  return true;
}

// Records the contract that the rule selects for the time `at`, or why it selects none.
void ContractRoller::choose(Role& role, Time at, Time now) {
  std::visit([&](const auto& outcome) { record(role, {outcome}, now); }, role.rule->meant(at));
}

// Uses the scheduled time and not the actual time of the check, so that any node that runs the check chooses the same contract.
Time ContractRoller::Role::last_scheduled_check(Time now) const {
  const Zone& zone = rule->zone();
  const std::int64_t after_midnight = binding.look_ns + roll_check_delay_ns;
  const Time today{zone.day_start(now.ns) + after_midnight};
  return today <= now ? today : Time{zone.day_start(zone.day_start(now.ns) - 1) + after_midnight};
}

std::optional<Time> ContractRoller::Role::next_roll_check() const {
  const bool is_choosing = state.choice == strategy::ContractChoice::wanted || state.choice == strategy::ContractChoice::found;
  const bool signalled_flat = state.told.value == 0;
  if ((signalled_flat && !state.interrupted) || is_choosing) return std::nullopt;
  const Zone& zone = rule->zone();
  const std::int64_t after_midnight = binding.look_ns + roll_check_delay_ns;
  const Time today{zone.day_start(checked_at.ns) + after_midnight};
  return checked_at < today ? today : Time{zone.day_end(checked_at.ns) + after_midnight};
}

std::optional<Time> ContractRoller::next_roll_check() const {
  std::optional<Time> first;
  for (const Role& role : roles_)
    if (const auto due = role.next_roll_check(); due && (!first || *due < *first)) first = due;
  return first;
}

void ContractRoller::run_roll_checks(Time now) {
  for (Role& role : roles_) {
    const auto due = role.next_roll_check();
    if (!due || *due > now) continue;
    const Time at = role.last_scheduled_check(now);
    if (role.state.interrupted || !role.rule->stays(role.state.contract.text(), at)) choose(role, at, now);
    role.checked_at = now;
  }
}

std::optional<ProductId> ContractRoller::read_as(SignalSourceId strategy, const BarObserved& bar) const {
  for (const Role& role : roles_) {
    if (role.strategy != strategy || role.binding.reads_underlying) continue;
    const ProductId underlying = role.binding.underlying;
    if (bar.product == underlying) return std::nullopt;
    if (strategy::is_contract_of(underlying, bar.product))
      return role.rule->read_at(bar.opened_at) == bar.product.text() ? std::optional(underlying) : std::nullopt;
  }
  return bar.product;
}

void ContractRoller::reload() {
  for (Role& role : roles_) {
    const auto chain_modified_at = written_at(role.binding.files.chain);
    if (role.binding.is_option() || chain_modified_at == role.chain_modified_at) continue;
    role.chain_modified_at = chain_modified_at;
    role.rule = contract_rule_of(role.binding);
  }
}

}  // namespace tally
