// Unpacks versions of an account's configuration (bundles) to disk, and points a symlink to the active one.
#include "node/account/bundle/bundle_folder.hpp"

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>

#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace fs = std::filesystem;
namespace {

constexpr std::size_t published_versions_max = 8;

void replace_link(const fs::path& link, const fs::path& target) {
  std::error_code missing;
  if (fs::read_symlink(link, missing) == target) return;
  const fs::path staged = link.string() + ".new";
  fs::remove(staged);
  fs::create_symlink(target, staged);
  if (!fs::is_symlink(link)) fs::remove_all(link);  // copying the data directory may have turned the link into a folder
  fs::rename(staged, link);
}

}  // namespace

fs::path BundleFolder::unpack(const Bundle& bundle) const {
  const AsOwnerOf owner(data_.path);
  std::string listing;
  for (const auto& [name, item] : bundle.items)
    listing.append(name).append(item.file.executable ? " x " : " - ").append(item.file.hash).append("\n");
  fs::path folder = directory_.versions() / content_hash(listing).substr(0, 16);
  for (const auto& [name, item] : bundle.items) {
    const fs::path file = unpacked_file(folder, name);
    fs::create_directories(file.parent_path());
    if (!item.content) {
      replace_link(file, fs::absolute(local_file(data_, name)));
      continue;
    }
    if (read_if_there(file) != *item.content) write_private_file_atomically(file, *item.content);
    if (item.file.executable) fs::permissions(file, fs::perms::owner_all);
  }
  return folder;
}

void BundleFolder::publish(const Bundle& bundle) {
  if (bundle.empty()) {
    fs::remove_all(current());
    return;
  }
  const fs::path folder = unpack(bundle);
  const AsOwnerOf owner(data_.path);
  replace_link(current(), folder.lexically_relative(directory_.path));
  std::erase(published_, folder);
  published_.push_back(folder);
  if (published_.size() > published_versions_max) published_.pop_front();
}

void BundleFolder::prune() const {
  std::error_code ignored;  // the next call tries again
  for (const fs::directory_entry& version : fs::directory_iterator(directory_.versions(), ignored))
    if (std::ranges::count(published_, version.path()) == 0) fs::remove_all(version.path(), ignored);
}

std::string with_bundle_names(std::string text, const fs::path& folder, const Bundle& bundle) {
  for (const auto& [name, item] : bundle.items) boost::replace_all(text, unpacked_file(folder, name).string(), name);
  return text;
}

}  // namespace tally
