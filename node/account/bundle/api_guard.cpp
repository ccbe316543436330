// Checks a configuration change from the API, which must not run commands on a node or read its other files. A bundle is one
// version of the configuration. A file's roles are the ways in which the bundle uses it, such as strategy, data or program.
#include "node/account/bundle/api_guard.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "node/account/bundle/api_keys.hpp"
#include "node/account/bundle/bundle_checks.hpp"
#include "node/account/bundle/upload_limits.hpp"
#include "node/account/bundle/uploaded_names.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/config/yaml_keys.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

using FileRoles = std::set<BundleFileKind>;

struct FileUse {
  const BundleItem* item = nullptr;  // null if the version has no such file
  FileRoles roles{};

  bool is_strategy() const { return item && item->content && roles.contains(BundleFileKind::strategy); }
  std::string strategy_text() const { return is_strategy() ? *item->content : ""; }
  bool is_editable() const {
    const auto is_inert = [](BundleFileKind role) { return role == BundleFileKind::strategy || role == BundleFileKind::data; };
    return !item ||
           (item->content && has_uploadable_extension(item->file.name) && !roles.empty() && std::ranges::all_of(roles, is_inert));
  }
};

struct FileUses {
  FileUse before{}, after{};
};

// Every file of either version, except the profile.
std::map<std::string, FileUses> file_uses(const Bundle& before, const Bundle& after) {
  std::map<std::string, FileUses> files;
  const auto add = [&](const Bundle& bundle, FileUse FileUses::*version) {
    for (const auto& [name, item] : bundle.items) {
      FileUse& use = files[name].*version;
      use.item = &item;
      if (item.file.kind == BundleFileKind::model) use.roles.insert(item.file.kind);
    }
    collect_bundle(bundle.profile(), bundled_profile, bundle, [&](const BundleFile& file, const BundleFile&) {
      (files[file.name].*version).roles.insert(file.kind);
      return std::optional<BundleItem>();
    });
  };
  add(before, &FileUses::before);
  add(after, &FileUses::after);
  files.erase(bundled_profile);
  return files;
}

// Option chains are not bundled, so each node reads them from its own disk.
std::set<std::filesystem::path> option_chain_paths(const Profile& profile) {
  std::set<std::filesystem::path> paths;
  for (const StrategySetting& setting : profile.strategies)
    for (const ContractBinding& binding : setting.contracts)
      for (const auto& path : {binding.files.chain, binding.files.underlying, binding.files.open_interest, binding.files.trades})
        if (binding.is_option() && !path.empty()) paths.insert(path);
  return paths;
}

void check_api_profile(const std::string& before, const std::string& after) {
  const Profile old = read_profile_text(before, bundled_profile), next = read_profile_text(after, bundled_profile);
  std::set<std::string> strategies;
  for (const StrategySetting& setting : next.strategies)
    if (!strategies.insert(setting.file).second) throw BadRequest("the profile lists " + setting.file + " twice. Remove one");
  if (const auto forbidden = forbidden_profile_change(before, after)) throw Denied(forbidden->refusal);
  if (option_chain_paths(old) != option_chain_paths(next))
    throw Denied(api_refusal("the API cannot change the paths of option chains"));
  check_distinct_products(old, next);
}

void check_api_strategy(const std::string& name, const FileUses& file) {
  const std::string before = file.before.strategy_text(), after = file.after.strategy_text();
  const auto forbidden = forbidden_strategy_change(name, before, after, is_bundled_path);
  if (!forbidden) return;
  if (forbidden->section != "program" && !after.empty()) check_strategy_syntax(name, after);  // it may be a misspelled key
  throw Denied(forbidden->refusal);
}

// An unbundled file is unpacked as a symlink, so a path below it would be written outside the unpacked bundle.
bool is_below_another_file(const std::string& name, const Bundle& bundle) {
  for (auto above = std::filesystem::path(name).parent_path(); above.has_relative_path(); above = above.parent_path())
    if (bundle.find(above.string()) || bundle.find(above.string() + '/')) return true;
  return false;
}

void check_added_file(const std::string& name, const Bundle& after, const BundleLog& log, const DataDirectory& data) {
  const auto refuse_for = [&](const char* problem) {
    if (problem)
      throw Denied(fmt::format("{}the API cannot add {}, because {}. Use a name such as prices/NAME.csv or strategies/NAME.yaml",
                               command_line_only, yaml_scalar(name), problem));
  };
  const BundleItem* item = after.find(name);
  const bool is_restored = item && was_named_locally(log, item->file);
  if (!is_restored) refuse_for(uploaded_name_problem(name));
  if (!item || !item->content) throw BadRequest("the configuration names " + name + ". Add that file to the request");
  if (is_below_another_file(name, after)) refuse_for("its folder is another file of the configuration");
  if (!is_restored && !log.has_listed(item->file)) refuse_for(local_name_conflict(data, item->file));
}

void check_api_file(const std::string& name, const FileUses& file, const BundleLog& log) {
  const BundleItem *old = file.before.item, *next = file.after.item;
  const bool is_same = old && next && old->file.hash == next->file.hash && old->file.executable == next->file.executable;
  const bool has_new_role = !std::ranges::includes(file.before.roles, file.after.roles);
  if (is_same && !has_new_role) return;
  const bool is_table_of_program = file.before.roles.contains(BundleFileKind::program) && name.ends_with(".csv") &&
                                   file.after.roles == FileRoles{BundleFileKind::data, BundleFileKind::program};
  if (is_same && is_table_of_program && next->content) return;
  if (has_new_role && file.after.roles.size() > 1)
    throw Denied(api_refusal("the API cannot use " + name + " in two roles, such as a strategy and a price file"));
  if (!file.before.is_editable() || !file.after.is_editable())
    throw Denied(
        api_refusal("the API cannot change " + name + ", which is not a bundled strategy or data file in YAML, JSON or CSV"));
  if (next && !log.has_listed(next->file)) check_unpacked_size(name, TemporaryUpload(*next->content).path());
}

}  // namespace

void check_api_change(const Bundle& before, const Bundle& after, const BundleLog& log, const DataDirectory& data) {
  check_bundle_size(after);
  check_api_profile(before.profile(), after.profile());
  const auto files = file_uses(before, after);
  for (const auto& [name, file] : files) check_api_strategy(name, file);
  for (const auto& [name, file] : files) {
    if (!file.before.item) check_added_file(name, after, log, data);
    check_api_file(name, file, log);
  }
}

}  // namespace tally
