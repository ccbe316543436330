// Builds the configuration edits that deploy, roll back or remove a strategy, by rewriting its item in the YAML profile.
#include "app/gateway/strategies/deployment.hpp"

#include <spdlog/spdlog.h>

#include "app/gateway/strategies/profile_items.hpp"
#include "strategy/engine/role_copies.hpp"

namespace tally {
namespace {

// Writes the `bind` keys, which map the strategy's placeholders (roles) to products. Bindings to contract chains are kept.
void set_item_bindings(ProfileItem& item, const StrategySetting& setting) {
  const auto trades_contracts = [&](const std::string& role) {
    return std::ranges::any_of(setting.contracts, [&](const ContractBinding& contracts) {
      return contracts.role == role && std::ranges::count(setting.bind, StrategyBinding{role, contracts.underlying}) > 0;
    });
  };
  std::erase_if(item, [&](const auto& leaf) { return leaf.first.front() == "bind" && !trades_contracts(leaf.first.at(1)); });
  for (const RoleProducts& bound : role_products(setting)) {
    if (trades_contracts(bound.role)) continue;
    std::string products;
    for (const std::string& name : bound.products) products.append(products.empty() ? "" : ", ").append(yaml_scalar(name));
    item[{"bind", bound.role}] = strategy::is_copy(setting.bind.front().role) ? '[' + products + ']' : products;
  }
}

// Writes the `history` keys, which name the warm-up files. `warm_up` adds or removes the products' price files, if it is set.
void set_item_history(ProfileItem& item, const Profile& profile, const StrategySetting& setting, std::optional<bool> warm_up) {
  std::map<ProductId, std::string> files = setting.history;
  for (const auto& [product, file] : profile.price_files) {
    if (warm_up == true) files[product] = file;
    if (warm_up == false && files[product] == file) files.erase(product);
  }
  std::erase_if(item, [](const auto& leaf) { return leaf.first.front() == "history"; });
  for (const StrategyBinding& bound : setting.bind)
    if (!files[bound.product].empty()) item[{"history", bound.role}] = yaml_scalar(files[bound.product]);
}

}  // namespace

ConfigEdit deployment_edit(const ConfigSnapshot& config, const CompiledDraft& draft, std::optional<bool> warm_up) {
  const std::string& file = draft.setting.file;
  ProfileItem item = profile_item(config.profile_text(), "strategies", file);
  item[{"file"}] = yaml_scalar(file);
  set_item_bindings(item, draft.setting);
  set_item_history(item, config.profile(), draft.setting, warm_up);
  return {{{bundled_profile, with_profile_item(config.profile_text(), "strategies", file, item)}, {file, draft.text}},
          "deploy " + draft.name};
}

ConfigEdit strategy_rollback_edit(const ConfigSnapshot& config, const ConfigSnapshot& earlier, const std::string& name) {
  const ConfiguredStrategy old = earlier.strategy(name);
  std::string file = config.file(old.setting.file) ? config.unused_file_name("strategies", name, ".yaml") : old.setting.file;
  for (const ConfiguredStrategy& running : config.strategies())
    if (running.name == name) file = running.setting.file;
  ProfileItem item = profile_item(earlier.profile_text(), "strategies", old.setting.file);
  item[{"file"}] = yaml_scalar(file);
  return {{{bundled_profile, with_profile_item(config.profile_text(), "strategies", file, item)}, {file, old.text}},
          fmt::format("roll {} back to configuration {}", name, earlier.version())};
}

ConfigEdit strategy_removal_edit(const ConfigSnapshot& config, const std::string& name) {
  return {{{bundled_profile, with_profile_item(config.profile_text(), "strategies", config.strategy(name).setting.file, {})}},
          "remove " + name};
}

bool warms_up_on_price_files(const Profile& profile, const StrategySetting& setting) {
  return std::ranges::any_of(setting.history,
                             [&](const auto& file) { return std::ranges::count(profile.price_files, file) > 0; });
}

}  // namespace tally
