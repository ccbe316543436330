#include "node/bundle/bundle_upload.hpp"

#include <unistd.h>

#include <boost/json.hpp>

#include "files/yaml_document.hpp"
#include "node/bundle/local_files.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {

BundleUpload::BundleUpload(const DataDirectory& data, const std::filesystem::path& profile)
    : file_(data.path / (".upload-" + std::to_string(::getpid()))) {
  boost::json::object sources;
  const auto lookup = [&](const BundleFile& file, const BundleFile&) -> std::optional<BundleItem> {
    const std::filesystem::path folder = profile.parent_path();
    for (const std::filesystem::path& path :
         {exported_file(folder, file.name), folder / file.name, local_file(data, file.name)}) {
      auto item = BundleItem::read(path, file.name, file.kind);
      if (!item) continue;
      sources[file.name] = {{"path", bundle_name(std::filesystem::absolute(path))}, {"modified", modification_time(path).ns}};
      return item;
    }
    return std::nullopt;
  };
  const Bundle bundle = collect_bundle(yaml_text_of(profile), profile.string(), {}, lookup);
  const AsOwnerOf owner(data.path);
  write_private_file_atomically(
      file_, boost::json::serialize(boost::json::object{{"files", bundle_json(bundle, {})}, {"sources", sources}}));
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
