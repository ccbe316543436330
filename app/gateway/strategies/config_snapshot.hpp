// One version of an account's configuration, as the console reads it and proposes changes to it. The node validates each change.
//
// Everything here throws Failure, and ProfileError for invalid YAML.
#pragma once

#include "app/gateway/api/action.hpp"
#include "node/account/bundle/config_views.hpp"
#include "node/config/profile_in_force.hpp"

namespace tally {

struct ConfiguredStrategy {
  std::string name{};
  StrategySetting setting{};
  std::string text{};
};

struct ConfigEdit {
  std::map<std::string, std::string> files{};  // new contents, by name
  std::string reason{};
  bool dry_run = false;
  bool sets_up_alerts = false;  // allows the edits of node/account/bundle/alert_change.hpp
};

class ConfigSnapshot {
 public:
  // Reads the configuration of the requested account. An empty `version` selects the current one. `context` must outlive this.
  explicit ConfigSnapshot(const RequestContext& context, const std::string& version = "");

  const std::string& account() const { return account_; }
  std::uint64_t version() const { return listing_.version; }
  const std::string& profile_text() const { return listing_.profile; }
  const Profile& profile() const { return profile_; }
  const ProductDefined& product(const std::string& name) const;
  std::vector<ConfiguredStrategy> strategies() const;
  ConfiguredStrategy strategy(const std::string& name) const;

  const BundleFile* file(const std::string& name) const;  // null if there is none
  std::string content(const std::string& name) const;
  // This node's copy of a file, in the version that is in force.
  std::filesystem::path path_of(const std::string& name) const;
  // A name such as strategies/trend.yaml that no file has yet.
  std::string unused_file_name(const std::string& folder, std::string stem, const std::string& extension) const;

  // Submits the edit to the node. A retried request produces the same edit of the same version, so its idempotency key makes the
  // retry safe.
  ConfigResult apply(const ConfigEdit& edit) const;

 private:
  const RequestContext& context_;
  std::string account_;
  ConfigListing listing_;
  Profile profile_;
};

}  // namespace tally
