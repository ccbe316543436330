// The configuration files on one node's disk, and the edits that operators have made to them. An edit is detected by comparing a
// file with its baseline, which is the content that the node last accepted.
//
// Invariants:
// - A file is accepted as a whole or not at all (file_state.hpp). So is a strategy together with the files that it references.
// - The profile in the data directory (the "kept" profile) is overwritten with the active version, unless it has been edited.
// - In a cluster, an edit of a path or an address (a "local key") applies to this node only.
#pragma once

#include <set>

#include "node/account/bundle/bundle_log.hpp"
#include "node/account/bundle/file_state.hpp"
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

// A local file that differs from the version in force.
struct DifferingFile {
  std::string path{};
  BundleFile owner{};  // the strategy that references the file, or else the file itself
  FileState state = FileState::edited;
  std::string conflict{};   // a message that explains the conflict and lists the differences
  std::string forced_by{};  // the path to pass to `tally config apply`
};

struct LocalEdit {
  Bundle bundle{};  // the version in force with the edited files
  std::vector<DifferingFile> differing{};
  std::map<std::string, std::string> profiles{};  // the new baselines
  std::map<std::string, std::string> files{};
};

class LocalFiles {
 public:
  using Selection = std::function<bool(const BundleFile& owner)>;

  // `node` is empty outside a cluster. `named` is the profile that was passed with --profile.
  LocalFiles(DataDirectory data, Symbol account, std::string node, std::optional<std::filesystem::path> named,
             FoundingProfile founding);

  // The profile file and its time, for an account that has no configuration in its journal yet.
  std::filesystem::path first_profile() const;
  Time first_profile_time() const;

  // Returns the --profile file, or nullopt if there is none. Throws ProfileError if the file is invalid.
  std::optional<NamedProfile> named_profile(const Bundle& base) const;

  // Reads the selected files, and any that `base` lacks. Throws ProfileError if the profile is invalid.
  LocalEdit edit(const Bundle& base, const BundleLog& log, const Selection& selects, NamedAtStart named = NamedAtStart::no);
  // Saves the edited files' contents as their new baselines.
  void accept(const LocalEdit& edit);
  // Whether a file that accompanies an uploaded profile is an unedited copy of an earlier version.
  bool is_old(const BundleItem& item, const std::filesystem::path& path, Time modified, const BundleLog& log) const;
  // Returns a fingerprint of the files' sizes and modification times, for detecting changes.
  std::string stamps(const Bundle& base) const;

  void rewrite_kept_profile(const Bundle& bundle);

  void take_local_keys(const Bundle& base);
  void drop_local_keys(const std::vector<BundleChange>& changes);
  Bundle with_local_keys(Bundle bundle) const;
  std::string without_local_keys(const std::string& profile, const Bundle& base) const;

 private:
  std::filesystem::path kept_profile() const;
  std::optional<std::string> kept_baseline() const;
  std::string file_key(const std::filesystem::path& path) const;
  BundleItem read_own_profile(const std::filesystem::path& path) const;
  bool names_kept_profile() const;
  std::string edited_profile(const Bundle& base, const BundleLog& log, NamedAtStart named, LocalEdit& edit);
  std::optional<BundleItem> edited_file(const BundleFile& file, const BundleFile& owner, const Bundle& base, const BundleLog& log,
                                        LocalEdit& edit);
  void save() const;

  DataDirectory data_;
  Symbol account_;
  std::string node_;
  std::optional<std::filesystem::path> named_;
  FoundingProfile founding_;
  std::map<std::string, std::string> profiles_;  // baselines: "kept" and "named"
  std::map<std::string, std::string> files_;     // baselines by path: the text of YAML, and otherwise the hash
  std::map<YamlPath, std::string> local_keys_;
  std::set<std::string> wanted_;  // files that an edit references and that the bundle lacks
};

}  // namespace tally
