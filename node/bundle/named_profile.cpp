#include "node/bundle/named_profile.hpp"

#include <algorithm>

#include "node/bundle/bundle_checks.hpp"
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
  // The node has taken this content, but no version has it. Either it was merged with other changes, or the log has dropped it.
  return log.versions.size() == BundleLog::versions_max || std::ranges::any_of(revisions, &ProfileRevision::by_operator);
}

}  // namespace tally
