// Rules that keep an uploaded file's name from referring to an unrelated file on the node. A node picks up edits of every local
// file that its configuration names, and the API serves every such file. A crafted name could therefore expose a local file.
#pragma once

#include "node/account/bundle/bundle_log.hpp"
#include "node/config/data_directory.hpp"

namespace tally {

// Only YAML, JSON and CSV may be uploaded. Any other file could be imported as code by a program in the same folder.
bool has_uploadable_extension(const std::string& name);
// Whether an untrusted backtest may read `file`. It must be below `root`, and must not be a key file or part of a node's own
// state. Both paths must be canonical.
bool is_offered_file(const std::filesystem::path& root, const std::filesystem::path& file);

// Both return why the API cannot add a file of this name, or null if it can. An identical local copy is not a conflict.
const char* uploaded_name_problem(const std::string& name);
const char* local_name_conflict(const DataDirectory& data, const BundleFile& upload);

// Whether any version has a file of this name and kind that was not added through the API. The API may then restore it.
bool was_named_locally(const BundleLog& log, const BundleFile& file);

// Whether `local` merely shares its name with an uploaded file, and so must not be treated as an edit of it. A copy made after
// the upload is related. `is_followed` means that the node already tracks the file's edits.
bool is_unrelated_to_upload(const BundleLog& log, const BundleFile& local, Time modified, bool is_followed);
// Whether the API added this name after `modified`.
bool was_uploaded_after(const BundleLog& log, const std::string& name, Time modified);

}  // namespace tally
