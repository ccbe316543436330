// Rules that keep the name of a file uploaded through the API from referring to an unrelated file on the node.
#include "node/account/bundle/uploaded_names.hpp"

#include <algorithm>
#include <climits>
#include <set>

#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

constexpr std::size_t uploaded_name_bytes_max = 1'024;

// Returns the newest version in which the API added this file name, or null if it was ever added without the API. The oldest
// version in the log counts as adding all its files.
const BundleVersion* uploading_version(const BundleLog& log, const std::string& name) {
  const BundleVersion* upload = nullptr;
  bool was_listed = false;
  for (const BundleVersion& version : log.versions) {
    if (version.record.status != BundleStatus::applied) continue;
    const bool is_listed = std::ranges::binary_search(version.record.files, name, {}, &BundleFile::name);
    if (is_listed && !was_listed) {
      if (version.record.origin != BundleOrigin::api) return nullptr;
      upload = &version;
    }
    was_listed = is_listed;
  }
  return upload;
}

bool records_addition(const BundleVersion* version, const std::string& name) {
  const auto adds = [&](const BundleChange& change) { return change.file == name && change.key.empty() && !change.before; };
  return version && std::ranges::any_of(version->record.changes, adds);
}

// Whether a path, relative to a data directory, is reserved for the node's own state or secrets.
bool is_reserved_name(const std::filesystem::path& name) {
  static const std::set<std::string> reserved{"accounts",     "authority",    "backup-state", "broker.yaml", "certificates",
                                              "cluster.json", "console",      "cursors.json", "feed.yaml",   "journal",
                                              "log",          "members.json", "service"};
  return !name.empty() && reserved.contains(name.begin()->string());
}

bool is_copy_of_upload(const std::filesystem::path& path, const BundleFile& upload) {
  try {
    return std::filesystem::file_size(path) == upload.size && content_hash(read_file(path)) == upload.hash;
  } catch (const std::runtime_error&) {
    return false;
  }
}

}  // namespace

bool has_uploadable_extension(const std::string& name) {
  return name.ends_with(".yaml") || name.ends_with(".yml") || name.ends_with(".json") || name.ends_with(".csv");
}

bool is_offered_file(const std::filesystem::path& root, const std::filesystem::path& file) {
  auto [unmatched, part] = std::mismatch(root.begin(), root.end(), file.begin(), file.end());
  if (unmatched != root.end() || file.extension() == ".key" || file.extension() == ".url") return false;
  for (DataDirectory folder{root}; part != file.end(); folder.path /= *part++)
    if ((is_reserved_name(*part) || *part == "config") && folder.has_journal()) return false;
  return true;
}

const char* uploaded_name_problem(const std::string& name) {
  const std::filesystem::path path(name);
  if (std::ranges::any_of(name, [](unsigned char c) { return c < ' '; })) return "the name contains a control character";
  if (path.is_absolute()) return "the name is an absolute path";
  for (const std::filesystem::path& part : path) {
    if (part == "..") return "the name contains '..'";
    if (part.native().size() > NAME_MAX || name.size() > uploaded_name_bytes_max) return "the name is too long";
  }
  if (!has_uploadable_extension(name)) return "the name does not end in .yaml, .yml, .json or .csv";
  return is_reserved_name(path) ? "the name is reserved for the node's own files" : nullptr;
}

// The console picks names in prices/ and strategies/ without seeing the node's disk, so a regular file there is not a conflict.
// is_unrelated_to_upload() keeps such a file from being treated as an edit.
const char* local_name_conflict(const DataDirectory& data, const BundleFile& upload) {
  namespace fs = std::filesystem;
  const std::string& name = upload.name;
  const fs::path folder = fs::path(name).parent_path();
  const bool is_console_folder = folder == "prices" || folder == "strategies";
  std::error_code missing;
  for (const fs::path& root : {data.path, fs::path(".")}) {
    for (fs::path above = folder; above.has_relative_path() && !is_console_folder; above = above.parent_path())
      if (fs::is_symlink(root / above, missing)) return "the name leads through a symbolic link on the node";
    const fs::file_status file = fs::symlink_status(root / name, missing);
    if (fs::exists(file) && !(fs::is_regular_file(file) && (is_console_folder || is_copy_of_upload(root / name, upload))))
      return "the node has another local file of that name";
  }
  return nullptr;
}

bool was_named_locally(const BundleLog& log, const BundleFile& file) {
  const auto is_same = [&](const BundleFile& listed) { return listed.name == file.name && listed.kind == file.kind; };
  const auto lists = [&](const BundleVersion& version) {
    return version.record.status == BundleStatus::applied && std::ranges::any_of(version.record.files, is_same);
  };
  return std::ranges::any_of(log.versions, lists) && !records_addition(uploading_version(log, file.name), file.name);
}

bool is_unrelated_to_upload(const BundleLog& log, const BundleFile& local, Time modified, bool is_followed) {
  const BundleVersion* upload = uploading_version(log, local.name);
  if (!upload) return false;
  // Earlier releases accepted such names.
  if (uploaded_name_problem(local.name) && records_addition(upload, local.name)) return true;
  if (is_followed) return false;
  if (log.has_listed(local)) return was_uploaded_after(log, local.name, modified);
  const BundleVersion* last = log.last_change(local.name);
  return !last || modified < last->at;  // a newer file is reported as a conflict, but still not applied
}

bool was_uploaded_after(const BundleLog& log, const std::string& name, Time modified) {
  const BundleVersion* upload = uploading_version(log, name);
  return records_addition(upload, name) && modified < upload->at;
}

}  // namespace tally
