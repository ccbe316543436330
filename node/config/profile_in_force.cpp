// Locates an account's active profile (configuration file) and the files that it refers to. They come either from the bundle that
// the node has unpacked from the journal, or from the data directory.
#include "node/config/profile_in_force.hpp"

#include <algorithm>

namespace tally {

void for_each_named_file(Profile& profile, const std::function<void(std::string&, BundleFileKind)>& visit) {
  const auto visit_if_named = [&](std::string& path, BundleFileKind kind) {
    if (!path.empty()) visit(path, kind);
  };
  for (StrategySetting& strategy : profile.strategies) {
    visit(strategy.file, BundleFileKind::strategy);
    for (auto& [product, file] : strategy.history) visit_if_named(file, BundleFileKind::data);
    for (ContractBinding& binding : strategy.contracts) {
      visit_if_named(binding.holidays, BundleFileKind::data);
      if (binding.is_option()) continue;  // its chain is market data
      std::string chain = binding.files.chain.string();
      visit_if_named(chain, BundleFileKind::data);
      binding.files.chain = chain;
    }
  }
  for (auto& [product, file] : profile.price_files) visit(file, BundleFileKind::data);
  visit_if_named(profile.service.broker_file, BundleFileKind::service);
  visit_if_named(profile.service.notifier_file, BundleFileKind::service);
  for (auto& [feed, file] : profile.service.feed_files) visit_if_named(file, BundleFileKind::service);
}

std::filesystem::path local_file(const DataDirectory& data, const std::string& name) {
  std::error_code missing;
  if (std::filesystem::exists(data.path / name, missing)) return std::filesystem::absolute(data.path / name);
  return name;
}

Profile with_local_files(Profile profile, const DataDirectory& data) {
  for_each_named_file(profile, [&](std::string& path, BundleFileKind) { path = local_file(data, path).string(); });
  return profile;
}

std::filesystem::path unpacked_file(const std::filesystem::path& folder, const std::string& name) {
  const std::filesystem::path path = std::filesystem::path(name).lexically_normal();
  if (path.is_absolute()) return folder / "absolute" / path.relative_path();
  if (std::count(path.begin(), path.end(), "..") > 8)
    throw ProfileError(name + ": the path goes up more than eight directories. Use an absolute path");
  // Eight placeholder directories absorb any leading "..", so the result stays inside `folder`.
  return folder / "relative" / ("_/_/_/_/_/_/_/_" / path).lexically_normal();
}

Profile unpacked_profile(const std::filesystem::path& folder) {
  Profile profile = read_profile(unpacked_file(folder, bundled_profile));
  for_each_named_file(profile, [&](std::string& path, BundleFileKind) { path = unpacked_file(folder, path).string(); });
  profile.bundled_models = unpacked_file(folder, "models").string();
  return profile;
}

Profile profile_in_force(const DataDirectory& data, Symbol account) {
  std::error_code missing;
  if (const auto folder = ConfigDirectory(data, account).current(); std::filesystem::exists(folder, missing))
    return unpacked_profile(folder);
  const auto cluster_profile = data.account_profile(account);
  return with_local_files(read_profile(std::filesystem::exists(cluster_profile) ? cluster_profile : data.profile()), data);
}

}  // namespace tally
