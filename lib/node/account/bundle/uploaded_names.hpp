// The rules that keep the name of an uploaded file from referring to a file of the machine. They are needed because a node takes
// the edits of every local file that its bundle names, and the API serves every bundled file.
#pragma once

#include "node/account/bundle/bundle_log.hpp"
#include "node/config/data_directory.hpp"

namespace tally {

// A file with another extension could be imported by a program in the same folder.
bool has_uploadable_extension(const std::string& name);
// Whether an untrusted backtest may read `file`: it is below `root`, and is no key file or file of a node. Both are canonical.
bool is_offered_file(const std::filesystem::path& root, const std::filesystem::path& file);

// Both return why the API cannot add a file of this name, or null. A local copy of the upload is no conflict.
const char* uploaded_name_problem(const std::string& name);
const char* local_name_conflict(const DataDirectory& data, const BundleFile& upload);

// Whether an operator has given a file this name and kind on a node, in any version. The API may then restore it.
bool was_named_locally(const BundleLog& log, const BundleFile& file);

// Whether `local` merely has the same name as an uploaded file, and so must not be taken as an edit of it. A copy that was made
// after the upload is related. `is_followed`: the node already has a baseline for it.
bool is_unrelated_to_upload(const BundleLog& log, const BundleFile& local, Time modified, bool is_followed);
// Whether the API added this name after `modified`.
bool was_uploaded_after(const BundleLog& log, const std::string& name, Time modified);

}  // namespace tally
