// Decides whether a local configuration file replaces the active version (the version "in force"). A file's baseline is the
// content that the node last accepted. The "named" profile is the file passed with --profile.
#include "node/account/bundle/file_state.hpp"

#include <algorithm>

#include "node/account/bundle/bundle_checks.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/config/yaml_keys.hpp"

namespace tally {
namespace {

struct ProfileRevision {
  BundleFile file{};
  bool by_operator = false;
};

// The applied versions that changed the profile, newest first.
std::vector<ProfileRevision> profile_revisions(const BundleLog& log) {
  std::vector<ProfileRevision> revisions;
  for (const BundleVersion& version : log.versions) {
    const BundleRecorded& record = version.record;
    const auto file = std::ranges::find(record.files, bundled_profile, &BundleFile::name);
    if (record.status != BundleStatus::applied || file == record.files.end()) continue;
    if (revisions.empty() || revisions.back().file.hash != file->hash)
      revisions.push_back({*file, record.origin != BundleOrigin::file});
  }
  std::ranges::reverse(revisions);
  return revisions;
}

}  // namespace

FileState file_state(const FileFacts& file) {
  const auto is_same = [&](const std::string& content, const std::string& other) {
    try {
      return content == other || (file.is_profile ? has_same_settings(content, other) : yaml_changes(content, other).empty());
    } catch (const ProfileError&) {
      return false;  // a hash, or an invalid file
    }
  };
  if (file.local == file.in_force) return FileState::in_force;
  const bool is_edit = file.baseline && file.local != *file.baseline && is_same(*file.baseline, file.in_force);
  // Comment-only edits count too, because the console's editor shows comments.
  if (is_edit && !file.is_profile) return FileState::edited;
  if (is_same(file.local, file.in_force)) return FileState::in_force;
  if (file.named == NamedAtStart::superseded) return FileState::outdated;
  if (is_edit || file.named == NamedAtStart::yes) return FileState::edited;
  const bool is_unchanged = file.baseline ? is_same(file.local, *file.baseline) : file.was_in_force;
  return is_unchanged ? FileState::outdated : FileState::conflict;
}

bool has_same_settings(const std::string& text, const std::string& recorded) {
  return text == recorded || yaml_changes(with_known_products(text, recorded), recorded).empty();
}

bool is_superseded(const NamedProfile& named, const BundleLog& log,
                   const std::function<std::string(const BundleFile&)>& content_of) {
  const bool is_edited = named.last_read && *named.last_read != named.text && !yaml_changes(*named.last_read, named.text).empty();
  const std::vector<ProfileRevision> revisions = profile_revisions(log);
  bool successor_is_by_operator = false;
  for (const ProfileRevision& revision : revisions) {
    const std::string recorded = content_of(revision.file);
    if (has_same_settings(named.text, recorded)) return successor_is_by_operator;
    if (is_edited && has_same_settings(*named.last_read, recorded)) return false;  // the edit is newer than any replacement
    successor_is_by_operator = revision.by_operator;
  }
  if (!named.last_read || is_edited) return false;
  // The node once accepted this content, but no version has it. Either an earlier release merged it, or it has aged out of the
  // log.
  return log.versions.size() == BundleLog::versions_max || std::ranges::any_of(revisions, &ProfileRevision::by_operator);
}

}  // namespace tally
