// Checks for a cluster account whose configuration files are not in the journal yet. A node's outdated files must not change the
// journaled settings or strategies. `written` is the profile's modification time.
#include "node/account/bundle/migration.hpp"

#include <algorithm>

#include "node/account/profile_commands.hpp"
#include "node/account/bundle/bundle_checks.hpp"
#include "node/storage/shard_configuration.hpp"

namespace tally {

bool restore_recorded_settings(Profile& profile, Time written, const BundleLog& log, const Journal& journal) {
  StartingPoint point = starting_point(journal, profile.account.account.symbol());
  if (!point.account || !point.limits) return false;
  point.account->reconcile_overlap_ms = profile.account.reconcile_overlap_ms;  // old journal formats omit these two
  point.account->needs_cover = profile.account.needs_cover;
  std::vector<Message> wanted = account_configuration(profile, point);
  std::ranges::move(profile_commands(profile, point), std::back_inserter(wanted));
  bool differs = !std::ranges::all_of(wanted, [&](const Message& message) { return is_configured(point, message); });
  for (const auto& [product, added_at] : log.products_added_at) {
    if (added_at <= written || std::ranges::count(profile.products, product, &ProductDefined::product) > 0) continue;
    profile.products.push_back(point.products.at(product));
    differs = true;
  }
  if (!differs) return false;

  profile.account = *point.account;
  for (ProductDefined& product : profile.products)
    if (const auto recorded = point.products.find(product.product); recorded != point.products.end()) product = recorded->second;
  profile.limits = point.limits->limits;
  profile.equity_limits = point.limits->equity_limits;
  profile.picker_key = point.limits->picker_key;
  profile.fees = point.fees ? point.fees->terms : std::vector<FeeTerms>{};
  profile.protection = point.protection;
  profile.budgets.reset();  // these two stay as they are if a profile omits them
  profile.transfers.reset();
  return true;
}

std::string outdated_strategy(const Profile& profile, Time written, const BundleLog& log) {
  const std::vector<strategy::ProgramPtr> programs = load_strategies(profile);
  for (const auto& [name, running] : log.strategies) {
    const auto found = std::ranges::find(programs, name, [](const auto& program) { return program->definition.strategy; });
    if (found == programs.end()) {
      if (running.added_at > written) return "the profile lacks the strategy '" + std::string(name.text()) + "'";
      continue;
    }
    const StrategySetting& setting = profile.strategies[static_cast<std::size_t>(found - programs.begin())];
    if (!is_recorded_version(**found, setting, log)) return setting.file + " differs from the running version";
  }
  return "";
}

}  // namespace tally
