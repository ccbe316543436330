// Preserves an operator's overrides of limits, budgets and fees when the profile (configuration file) changes. An override
// survives unless the profile changes that same setting. `before` and `after` are the profile's old and new settings.
#include "node/storage/operator_overrides.hpp"

#include "messages/shape.hpp"
#include "node/core/fresh_key.hpp"
#include "node/core/risk_text.hpp"
#include "node/storage/starting_point.hpp"

namespace tally {
namespace {

using Budgets = decltype(RiskState::budgets);

template <class T>
T setting_after_profile_change(const T& before, const T& after, const T& in_force) {
  return after == before ? in_force : after;
}

Budgets budgets_of(const ChangeBudgets& configured) {
  Budgets budgets;
  for (const BudgetChange& one : configured.budgets)
    if (one.weight) budgets.insert_or_assign(one.source, *one.weight);
  return budgets;
}

std::optional<Ratio> weight_in(const Budgets& budgets, SignalSourceId source) {
  const auto found = budgets.find(source);
  return found == budgets.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace

std::optional<ChangeLimits> limits_to_keep(const RiskState& state, const ChangeLimits& before, const ChangeLimits& after) {
  ChangeLimits keep{fresh_key(), OperatorId(set_by_hand), after.limits, after.picker_key};
  shape::for_each_member<RiskLimits>([&](auto member) {
    keep.limits.*(member.pointer) = setting_after_profile_change(before.limits.*(member.pointer), after.limits.*(member.pointer),
                                                                 state.limits.*(member.pointer));
  });
  shape::for_each_member<EquityLimits>([&](auto member) {
    keep.equity_limits.*(member.pointer) = setting_after_profile_change(
        before.equity_limits.*(member.pointer), after.equity_limits.*(member.pointer), state.equity_limits.*(member.pointer));
  });
  const auto picker_key = [](const ChangeLimits& configured) { return configured.picker_key.value_or(PickerKey::account); };
  if (picker_key(before) == picker_key(after) && picker_key(after) != state.picker_key) keep.picker_key = state.picker_key;
  const bool matches_profile = limits_as_text(keep.limits, picker_key(keep)) == limits_as_text(after.limits, picker_key(after));
  return matches_profile && keep.equity_limits == after.equity_limits ? std::nullopt : std::optional(keep);
}

std::optional<ChangeBudgets> budgets_to_keep(const RiskState& state, const ChangeBudgets& before, const ChangeBudgets& after) {
  const Budgets old = budgets_of(before), fresh = budgets_of(after);
  ChangeBudgets keep{fresh_key(), OperatorId(set_by_hand)};
  const auto keep_one = [&](SignalSourceId source) {
    const auto configured = weight_in(fresh, source), in_force = weight_in(state.budgets, source);
    if (configured == weight_in(old, source) && configured != in_force) keep.budgets.push_back({source, in_force});
  };
  for (const auto& [source, weight] : state.budgets) keep_one(source);
  for (const auto& [source, weight] : fresh)
    if (!state.budgets.contains(source)) keep_one(source);
  if (before.on == after.on && after.on && *after.on != state.budgets_on) keep.on = state.budgets_on;
  return keep.budgets.empty() && !keep.on ? std::nullopt : std::optional(std::move(keep));
}

std::optional<Message> overrides_to_keep(const RiskState& state, const StartingPoint& point, const Message& command) {
  if (const auto* limits = get_if<ChangeLimits>(&command); limits && point.limits)
    if (auto keep = limits_to_keep(state, *point.limits, *limits)) return std::move(*keep);
  if (const auto* budgets = get_if<ChangeBudgets>(&command); budgets && point.budgets)
    if (auto keep = budgets_to_keep(state, *point.budgets, *budgets)) return std::move(*keep);
  return std::nullopt;
}

bool lists_fee(const std::vector<FeeTerms>& list, const FeeTerms& fee) {
  return std::ranges::any_of(list, [&](const FeeTerms& one) {
    return one.kind == fee.kind && one.investor == fee.investor && one.source == fee.source;
  });
}

SetFeeTerms with_earlier_terms(SetFeeTerms command, const std::optional<SetFeeTerms>& earlier) {
  if (!earlier) return command;
  for (const FeeTerms& terms : earlier->terms)
    if (!lists_fee(command.terms, terms)) command.terms.push_back(terms);
  return command;
}

std::string changed_limits(const RiskState& state, const ChangeLimits& after) {
  const auto old = limits_as_text(state.limits, state.equity_limits, state.picker_key, true);
  const auto fresh = limits_as_text(after.limits, after.equity_limits, after.picker_key.value_or(state.picker_key), true);
  std::string text;
  for (std::size_t i = 0; i < fresh.size(); ++i)
    if (old[i].second != fresh[i].second)
      text += (text.empty() ? "" : ", ") + fresh[i].first + ' ' + old[i].second + " -> " + fresh[i].second;
  return text;
}

}  // namespace tally
