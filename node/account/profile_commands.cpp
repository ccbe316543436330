#include "node/account/profile_commands.hpp"

#include <algorithm>

#include "node/core/fresh_key.hpp"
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

}  // namespace

std::vector<Message> account_configuration(const Profile& profile, const StartingPoint& point) {
  std::vector<Message> events = account_configuration(profile);
  for (Message& event : events)
    if (auto* product = std::get_if<ProductDefined>(&event)) keep_rolled_terms(*product, profile, point);
  return events;
}

std::vector<Message> profile_commands(const Profile& profile, const StartingPoint& point) {
  const OperatorId by(profile_producer);
  ChangeLimits limits = limits_command(profile, fresh_key(), by);
  const bool had_key = point.limits && point.limits->picker_key;
  if (limits.picker_key == PickerKey::account && !had_key) limits.picker_key.reset();  // the default; older nodes can read that
  std::vector<Message> commands{limits};
  if (auto budgets = budgets_command(profile, fresh_key(), by)) commands.emplace_back(*std::move(budgets));
  std::ranges::move(accounting_commands(profile, point), std::back_inserter(commands));
  return commands;
}

std::vector<Message> accounting_commands(const Profile& profile, const StartingPoint& point) {
  const std::vector<FeeTerms> before = point.fees ? point.fees->terms : std::vector<FeeTerms>{};
  std::vector<FeeTerms> terms = profile.fees;
  bool changed = std::ranges::any_of(terms, [&](const FeeTerms& now) { return std::ranges::find(before, now) == before.end(); });
  for (FeeTerms old : before) {
    const auto replaces = [&](const FeeTerms& now) {
      return now.kind == old.kind && now.investor == old.investor && now.source == old.source;
    };
    if (old.rate == Ratio{} || std::ranges::any_of(profile.fees, replaces)) continue;
    old.rate = {};
    terms.push_back(old);
    changed = true;
  }

  std::vector<Message> commands;
  const OperatorId by(profile_producer);
  if (changed) commands.emplace_back(SetFeeTerms{fresh_key(), by, std::move(terms)});
  if (profile.transfers && *profile.transfers != (point.transfers ? point.transfers->policy : TransferPolicy{}))
    commands.emplace_back(SetTransferPolicy{fresh_key(), by, *profile.transfers});
  return commands;
}

}  // namespace tally
