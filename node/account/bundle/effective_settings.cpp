// Lists the settings that both a profile and a command can change as keys and text values, so that they can be compared.
#include "node/account/bundle/effective_settings.hpp"

#include <spdlog/spdlog.h>

#include "actors/risk_authority/risk_authority.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/protection/instructions.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/shape.hpp"
#include "node/account/profile_commands.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/config/read_accounting.hpp"
#include "node/core/risk_text.hpp"

namespace tally {
namespace {

void enter_limits(EffectiveSettings& settings, const RiskLimits& limits, const EquityLimits& of_equity, PickerKey key) {
  for (const auto& [name, value] : limits_as_text(limits, of_equity, key, true)) settings["limits." + name] = value;
}

void enter_budget(EffectiveSettings& settings, SignalSourceId source, Ratio weight) {
  settings["budgets.sources." + std::string(source.text())] = weight.text();
}

// An investor-specific rate of zero is listed, because it exempts that investor from the default fee.
void enter_fee(EffectiveSettings& settings, const FeeTerms& terms) {
  const std::string key = fmt::format("fees[{}].{}{}{}", terms.investor.empty() ? "all investors" : terms.investor.text(),
                                      shape::enumerator_name(terms.kind), terms.source.empty() ? "" : ".", terms.source.text());
  if (terms.rate == Ratio{} && terms.investor.empty())
    settings.erase(key);
  else
    settings[key] = fmt::format("{} to {} ({})", terms.rate.text(), terms.recipient.text(), fee_period_name(terms.period_months));
  if (terms.hurdle_rate() > Ratio{}) settings[key] += ", hurdle " + terms.hurdle_rate().text();
}

void enter_transfer_policy(EffectiveSettings& settings, const TransferPolicy& policy) {
  settings["transfers.enabled"] = fmt::to_string(policy.enabled);
  settings["transfers.approvalAbove"] = policy.approval_above ? policy.approval_above->text() : "none";
  settings["transfers.approvalExpiryMs"] = std::to_string(policy.approval_expiry_ms);
}

// A setting at its default value is not listed, so it compares equal to an omitted key.
void enter_protection(EffectiveSettings& settings, const SetInstructions& change) {
  const auto enter = [&](const std::string& key, const std::string& value, bool is_default) {
    if (is_default) return void(settings.erase("protection." + key));
    settings["protection." + key] = value;
  };
  const CloseOutInstruction defaults;
  for (const auto& [source, multiple] : change.stops)
    enter("stops." + std::string(source.text()), multiple.text(), multiple == Ratio{});
  if (change.close_out) enter("closeOut", "true", !*change.close_out);
  if (const auto& level = change.close_out_level) enter("closeOutLevel", level->text(), *level == defaults.level);
  if (const auto& level = change.warning_level) enter("warningLevel", level->text(), *level == defaults.warning_level);
}

}  // namespace

EffectiveSettings effective_settings(ShardReading& reading, Symbol account) {
  const RiskState& risk = reading.state<RiskAuthority>(account);
  EffectiveSettings settings{{"budgets.enforce", fmt::to_string(risk.budgets_on)}};
  enter_limits(settings, risk.limits, risk.equity_limits, risk.picker_key);
  for (const auto& [source, weight] : risk.budgets) enter_budget(settings, source, weight);
  for (const auto& [scope, terms] : reading.state<Treasury>(account).fees.terms) enter_fee(settings, terms);
  enter_transfer_policy(settings, reading.state<Transfers>(account).policy);
  if (const auto all = instruction_change({}, reading.state<Treasury>(account).instructions.in_force))
    enter_protection(settings, *all);
  return settings;
}

EffectiveSettings effective_settings(const Profile& profile) {
  EffectiveSettings settings;
  settings["budgets.enforce"] = "false";
  enter_transfer_policy(settings, {});
  for (const Message& command : profile_commands(profile, {})) assume_command(settings, command);
  return settings;
}

void assume_command(EffectiveSettings& settings, const Message& command) {
  if (const auto* limits = get_if<ChangeLimits>(&command))
    enter_limits(settings, limits->limits, limits->equity_limits, limits->picker_key.value_or(PickerKey::account));
  if (const auto* budgets = get_if<ChangeBudgets>(&command)) {
    if (budgets->on) settings["budgets.enforce"] = fmt::to_string(*budgets->on);
    for (const BudgetChange& budget : budgets->budgets)
      if (budget.weight) enter_budget(settings, budget.source, *budget.weight);
  }
  if (const auto* fees = get_if<SetFeeTerms>(&command))
    for (const FeeTerms& terms : fees->terms) enter_fee(settings, terms);
  if (const auto* change = get_if<SetInstructions>(&command)) enter_protection(settings, *change);
  if (const auto* transfers = get_if<SetTransferPolicy>(&command)) enter_transfer_policy(settings, transfers->policy);
}

std::vector<BundleChange> setting_changes(const EffectiveSettings& before, const EffectiveSettings& after) {
  std::vector<BundleChange> changes;
  for (const auto& [key, value] : before)
    if (!after.contains(key)) changes.push_back({bundled_profile, key, value, std::nullopt});
  for (const auto& [key, value] : after) {
    const auto old = before.contains(key) ? std::optional(before.at(key)) : std::nullopt;
    if (old != value) changes.push_back({bundled_profile, key, old, value});
  }
  return changes;
}

}  // namespace tally
