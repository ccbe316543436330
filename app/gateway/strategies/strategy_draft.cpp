// Validates and compiles a strategy that is being edited in the console (a draft), and binds its roles to products. A role is the
// strategy's placeholder for a product. If it has several products, it is copied as "role:product" for each.
#include "app/gateway/strategies/strategy_draft.hpp"

#include <spdlog/spdlog.h>

#include <boost/algorithm/string/predicate.hpp>

#include "files/yaml_document.hpp"
#include "node/account/bundle/api_keys.hpp"
#include "node/strategies/strategy_file.hpp"
#include "strategy/engine/role_copies.hpp"

namespace tally {
namespace {

constexpr std::size_t draft_errors_max = 100;

[[noreturn]] void refuse_draft_key(const std::string& text, const std::string& key, const std::string& problem) {
  FileMistake mistake{1, 1, problem, ""};
  const YAML::Node root = yaml_root(text, "line");
  for (const auto& entry : root)
    if (entry.first.Scalar() == key) mistake.line = static_cast<std::size_t>(entry.first.Mark().line) + 1;
  throw StrategyFileError("line", {mistake});
}

// Checks the files that a draft names against the allow-list, before the compiler reads them. The node repeats this check on
// deployment.
void check_draft_files(const ConfigSnapshot& config, const ConfiguredStrategy& running, const std::string& text) {
  const std::filesystem::path folder = std::filesystem::path(running.setting.file).parent_path();
  const auto is_data_file = [&](const std::filesystem::path& path) {
    const BundleFile* file = config.file((folder / path).string());
    return is_bundled_path(path) && file && file->kind == BundleFileKind::data;
  };
  if (const auto forbidden = forbidden_strategy_change(running.setting.file, running.text, text, is_data_file))
    refuse_draft_key(text, forbidden->section, forbidden->refusal);
}

// Throws StrategyFileError.
CompiledDraft compile_draft_text(const ConfigSnapshot& config, const StrategyDraft& draft) {
  if (draft.text.size() > config_bytes_max) throw BadRequest("a strategy must not exceed 256 KiB. Shorten it");
  const std::string name(read_strategy(draft.text, "line").strategy.text());
  CompiledDraft compiled{draft.replaces ? config.strategy(*draft.replaces) : ConfiguredStrategy{name}};
  if (name != compiled.name)
    refuse_draft_key(draft.text, "strategy",
                     "subscriptions follow the name '" + compiled.name + "'. To use another name, create a new strategy");
  if (!draft.replaces) {
    for (const ConfiguredStrategy& running : config.strategies())
      if (boost::iequals(running.name, name))
        refuse_draft_key(draft.text, "strategy",
                         "a strategy named '" + running.name + "' is already running. Choose another name");
    compiled.setting.file = config.unused_file_name("strategies", name, ".yaml");
  }
  check_draft_files(config, compiled, draft.text);
  compiled.text = draft.text;
  compiled.program = load_strategy(draft.text, config.path_of(compiled.setting.file).string(), compiled.setting.parameters);
  return compiled;
}

DraftError draft_error_of(const FileMistake& mistake) {
  return {static_cast<std::uint32_t>(mistake.line), static_cast<std::uint32_t>(mistake.column),
          mistake.problem + (mistake.suggestion.empty() ? "" : ". Did you mean '" + mistake.suggestion + "'?")};
}

void bind_draft_roles(const ConfigSnapshot& config, std::vector<RoleProducts> choices, CompiledDraft& compiled) {
  const std::vector<std::string>& roles = compiled.program->definition.roles;
  for (const RoleProducts& choice : choices)
    if (std::ranges::count(roles, choice.role) == 0)
      throw BadRequest("the strategy's universe has no role '" + choice.role.substr(0, 64) + "'. Remove it from `bind`");
  for (RoleProducts& kept : role_products(compiled.setting)) choices.push_back(std::move(kept));
  const std::vector<StrategyBinding> before = std::exchange(compiled.setting.bind, {});
  for (const std::string& role : roles) {
    const auto choice = std::ranges::find(choices, role, &RoleProducts::role);
    if (choice == choices.end() || choice->products.empty()) throw BadRequest("role '" + role + "' has no product. Choose one");
    for (const std::string& name : choice->products) {
      const ProductId product = config.product(name).product;
      if (std::ranges::count(compiled.setting.bind, product, &StrategyBinding::product) > 0)
        throw BadRequest(name + " is chosen twice. Choose a different product for each role");
      const std::string copy = fmt::format("{}:{}", role, name);
      const bool was_copy = roles.size() == 1 && std::ranges::count(before, copy, &StrategyBinding::role) > 0;
      compiled.setting.bind.push_back({choice->products.size() > 1 || was_copy ? copy : role, product});
    }
  }
}

}  // namespace

DraftCheck check_draft(const ConfigSnapshot& config, const StrategyDraft& draft) {
  try {
    const CompiledDraft compiled = compile_draft_text(config, draft);
    return {{}, compiled.name, compiled.program->definition.roles, compiled.program->definition.anchor};
  } catch (const StrategyFileError& error) {
    DraftCheck check;
    for (const FileMistake& mistake : error.found)
      if (check.errors.size() < draft_errors_max) check.errors.push_back(draft_error_of(mistake));
    return check;
  }
}

CompiledDraft compile_draft(const ConfigSnapshot& config, const StrategyDraft& draft) {
  try {
    CompiledDraft compiled = compile_draft_text(config, draft);
    bind_draft_roles(config, draft.bind.value_or(std::vector<RoleProducts>()), compiled);
    strategy::with_role_copies(compiled.program, compiled.setting.bind);  // throws if the role cannot be copied
    return compiled;
  } catch (const StrategyFileError& error) {
    const DraftError first = draft_error_of(error.found.front());
    throw BadRequest(fmt::format("line {}: {}", first.line, first.message));
  } catch (const std::invalid_argument& error) {
    throw BadRequest(error.what());
  }
}

std::vector<RoleProducts> role_products(const StrategySetting& setting) {
  std::vector<RoleProducts> roles;
  for (const StrategyBinding& bound : setting.bind) {
    const std::string role = strategy::original_role(bound.role);
    if (roles.empty() || roles.back().role != role) roles.push_back({role});
    roles.back().products.emplace_back(bound.product.text());
  }
  return roles;
}

}  // namespace tally
