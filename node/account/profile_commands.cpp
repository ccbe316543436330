// Builds the events and commands by which a profile (the configuration file) configures its account. `point` holds the
// configuration that the journal has recorded so far.
#include "node/account/profile_commands.hpp"

#include <algorithm>

#include "node/core/fresh_key.hpp"
#include "node/storage/operator_overrides.hpp"
#include "strategy/engine/contract_role.hpp"

namespace tally {
namespace {

// A strategy that selects a contract records its terms. A profile that also lists the contract need not repeat them.
void keep_rolled_terms(ProductDefined& product, const Profile& profile, const StartingPoint& point) {
  const auto recorded = point.products.find(product.product);
  if (product.contract || recorded == point.products.end()) return;
  for (const StrategySetting& setting : profile.strategies)
    for (const ContractBinding& binding : setting.contracts)
      if (strategy::is_contract_of(binding.underlying, product.product)) product.contract = recorded->second.contract;
}

std::vector<FeeTerms> changed_fee_terms(const Profile& profile, const StartingPoint& point) {
  const std::vector<FeeTerms> before = point.fees ? point.fees->terms : std::vector<FeeTerms>{};
  std::vector<FeeTerms> changed = profile.fees;
  for (FeeTerms old : before)
    if (std::exchange(old.rate, {}) != Ratio{} && !lists_fee(profile.fees, old)) changed.push_back(old);
  std::erase_if(changed, [&](const FeeTerms& terms) { return std::ranges::count(before, terms) > 0; });
  return changed;
}

}  // namespace

std::vector<Message> account_configuration(const Profile& profile, const StartingPoint& point) {
  std::vector<Message> events = account_configuration(profile);
  for (Message& event : events)
    if (auto* product = get_if<ProductDefined>(&event)) keep_rolled_terms(*product, profile, point);
  return events;
}

std::vector<Message> profile_commands(const Profile& profile, const StartingPoint& point) {
  const OperatorId by(profile_producer);
  ChangeLimits limits = limits_command(profile, fresh_key(), by);
  const bool had_key = point.limits && point.limits->picker_key;
  // The default is omitted, as in the recorded command. Otherwise an unchanged profile would look edited.
  if (limits.picker_key == PickerKey::account && !had_key) limits.picker_key.reset();
  std::vector<Message> commands{limits};
  if (auto budgets = budgets_command(profile, fresh_key(), by)) commands.emplace_back(*std::move(budgets));
  if (std::vector<FeeTerms> terms = changed_fee_terms(profile, point); !terms.empty())
    commands.emplace_back(SetFeeTerms{fresh_key(), by, std::move(terms)});
  if (auto protection = protection_command(profile, fresh_key(), point.protection)) commands.emplace_back(*std::move(protection));
  if (profile.transfers && *profile.transfers != (point.transfers ? point.transfers->policy : TransferPolicy{}))
    commands.emplace_back(SetTransferPolicy{fresh_key(), by, *profile.transfers});
  return commands;
}

}  // namespace tally
