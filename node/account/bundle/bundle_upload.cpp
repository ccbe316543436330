// Stages a profile and its files (a bundle) in a temporary file for the node to read. If the given path is another file of the
// active configuration, that file is `forced`: it replaces the active one, and the profile stays unchanged.
#include "node/account/bundle/bundle_upload.hpp"

#include <unistd.h>

#include <boost/json.hpp>

#include "files/yaml_document.hpp"
#include "node/account/bundle/local_files.hpp"
#include "node/core/failure.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace {

// Finds the bundle file whose name is a suffix of `path`. If several match, the longest name wins.
std::optional<BundleFile> bundled_file_at(const DataDirectory& data, const std::filesystem::path& path,
                                          const std::vector<BundleFile>& files) {
  const std::string full = bundle_name(std::filesystem::absolute(path));
  std::optional<BundleFile> found;
  for (const BundleFile& file : files) {
    if (file.kind == BundleFileKind::profile || file.kind == BundleFileKind::model) continue;
    if (std::error_code missing; std::filesystem::equivalent(path, local_file(data, file.name), missing)) return file;
    if (full.ends_with(exported_file("/", file.name).string()) && (!found || found->name.size() < file.name.size())) found = file;
  }
  return found;
}

}  // namespace

BundleUpload::BundleUpload(const DataDirectory& data, const std::filesystem::path& path,
                           const std::function<ConfigListing()>& in_force)
    : file_(data.path / (".upload-" + std::to_string(::getpid()))) {
  namespace fs = std::filesystem;
  std::string profile;
  std::optional<BundleFile> forced;
  try {
    profile = yaml_text_of(path);
    read_profile_text(profile, path.string());
  } catch (const ProfileError& error) {
    try {
      const ConfigListing listing = in_force();
      forced = bundled_file_at(data, path, listing.files);
      profile = listing.profile;
    } catch (const Failure&) {  // there is no version yet
      throw ProfileError(error.what());
    }
    if (!forced || !fs::is_regular_file(path)) throw;
  }
  boost::json::object sources;
  const auto read = [&](const BundleFile& file, const fs::path& place) {
    auto item = BundleItem::read(place, file.name, file.kind);
    if (item) sources[file.name] = {{"path", bundle_name(fs::absolute(place))}, {"modified", modification_time(place).ns}};
    return item;
  };
  const auto lookup = [&](const BundleFile& file, const BundleFile& owner) -> std::optional<BundleItem> {
    const fs::path folder = path.parent_path();
    if (forced && owner.name != forced->name) return std::nullopt;
    if (forced)
      return read(file, file.name == owner.name
                            ? path
                            : folder / fs::path(file.name).lexically_relative(fs::path(owner.name).parent_path()));
    for (const fs::path& place : {exported_file(folder, file.name), folder / file.name, local_file(data, file.name)})
      if (auto item = read(file, place)) return item;
    return std::nullopt;
  };
  Bundle bundle = collect_bundle(profile, path.string(), {}, lookup);
  // It may be referenced only by a strategy, and so not collected above.
  if (const auto item = forced ? read(*forced, path) : std::nullopt) bundle.put(*item);
  boost::json::object upload{{"files", bundle_json(bundle, {})}, {"sources", sources}};
  if (forced) upload["forced"] = true;
  const AsOwnerOf owner(data.path);
  write_private_file_atomically(file_, boost::json::serialize(upload));
}

BundleUpload::~BundleUpload() {
  std::error_code ignored;
  std::filesystem::remove(file_, ignored);
}

std::filesystem::path exported_file(std::filesystem::path folder, const std::string& name) {
  for (const std::filesystem::path& part : std::filesystem::path(name))
    folder /= part == "/" ? "_root" : part == ".." ? "_up" : part;
  return folder;
}

}  // namespace tally
