// The configuration files on one node's disk, and the edits that operators have made to them.
//
// Invariants
//   edit       the difference between a file and its baseline, which is its content when the node last took it or wrote it
//   old file   a key is ignored if its file was written before somebody else last changed that key
//   kept       the profile in the data directory is rewritten to the version in force, unless it has an edit
//   named      a start takes the profile of --profile as a whole or not at all (named_profile.hpp)
//   local keys in a cluster, an edit of a path or an address applies to this node only
#pragma once

#include <set>

#include "node/bundle/bundle_log.hpp"
#include "node/bundle/named_profile.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/config/yaml_keys.hpp"

namespace tally {

bool is_local_key(std::string_view key);
bool is_settings_file(const BundleFile& file);              // the profile, or the file of a child process
Time modification_time(const std::filesystem::path& file);  // zero if it does not exist

// The profile with which the account was added to its cluster.
struct FoundingProfile {
  std::string text{};
  Time at{};
};

struct LocalEdit {
  Bundle bundle{};                                 // the version in force with the edits
  std::map<std::string, BundleFileKind> owners{};  // of the edited files, as in BundleLookup
  std::map<std::string, std::string> ignored{};    // explanations, by file
  std::map<std::string, std::string> profiles{};   // the new baselines
  std::map<std::string, std::string> files{};
};

class LocalFiles {
 public:
  using Selection = std::function<bool(const BundleFile& owner)>;
  // The part of the named profile that an edit includes.
  enum class NamedPart : std::uint8_t { edited_keys, whole, nothing };

  // `node` is empty outside a cluster. `named` is the profile that was passed with --profile.
  LocalFiles(DataDirectory data, Symbol account, std::string node, std::optional<std::filesystem::path> named,
             FoundingProfile founding);

  // For an account without a bundle.
  std::filesystem::path first_profile() const;
  Time first_profile_time() const;

  // None without --profile. Throws ProfileError if the file is invalid.
  std::optional<NamedProfile> named_profile(const Bundle& base) const;

  // Reads the selected files, and any that `base` lacks. Throws ProfileError if the profile is invalid.
  LocalEdit edit(const Bundle& base, const BundleLog& log, const Selection& selects, NamedPart part = NamedPart::edited_keys);
  // Makes the files of an edit their own baselines.
  void accept(const LocalEdit& edit);
  // Whether the file at `path` is an outdated copy, although its content differs from the version in force.
  bool is_old(const BundleItem& item, const std::filesystem::path& path, Time modified, const BundleLog& log) const;
  // Changes whenever one of the files may have changed.
  std::string stamps(const Bundle& base) const;

  void rewrite_kept_profile(const Bundle& bundle);

  void take_local_keys(const Bundle& base);
  void drop_local_keys(const std::vector<BundleChange>& changes);
  Bundle with_local_keys(Bundle bundle) const;
  std::string without_local_keys(const std::string& profile, const Bundle& base) const;

 private:
  // How far a difference from the baseline can be trusted to be an edit.
  enum class Baseline : std::uint8_t {
    read,       // from this file
    rewritten,  // by the node, so an old copy that replaces the file looks like an edit
    assumed
  };

  std::filesystem::path kept_profile() const;
  std::string kept_baseline(const Bundle& base) const;
  std::string file_key(const std::filesystem::path& path) const;
  BundleItem read_own_profile(const std::filesystem::path& path) const;
  bool names_kept_profile() const;
  std::string edited_profile(const Bundle& base, const BundleLog& log, NamedPart part, LocalEdit& edit) const;
  std::optional<BundleItem> edited_file(const BundleFile& file, const Bundle& base, const BundleLog& log, LocalEdit& edit) const;
  std::string merged(const BundleItem& edited, const std::filesystem::path& path, const std::string& baseline, Baseline trust,
                     const std::string& in_force, const BundleLog& log, LocalEdit& edit) const;
  bool predates(const BundleVersion* version, Time modified) const;
  void save() const;

  DataDirectory data_;
  Symbol account_;
  std::string node_;
  std::optional<std::filesystem::path> named_;
  FoundingProfile founding_;
  std::map<std::string, std::string> profiles_;  // baselines: "kept" and "named"
  std::map<std::string, std::string> files_;     // baselines by path: the text of YAML, and otherwise the hash
  std::map<YamlPath, std::string> local_keys_;
  std::set<std::string> wanted_;  // names that an edit has looked for, and that the bundle lacks
};

}  // namespace tally
