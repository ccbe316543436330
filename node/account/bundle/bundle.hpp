// A bundle is one version of an account's configuration in memory: the profile, the files that it references, and the ML models.
//
// An item without content stays local. The bundle lists only its name, and each node reads the file from its own disk.
#pragma once

#include <boost/json/array.hpp>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>

#include "messages/bundle.hpp"

namespace tally {

inline constexpr std::size_t bundle_file_bytes_max = std::size_t{8} << 20;     // a larger file stays local
inline constexpr std::size_t bundle_change_bytes_max = std::size_t{16} << 20;  // limits the new content in one request
inline constexpr std::size_t bundle_bytes_max = std::size_t{64} << 20;
inline constexpr std::size_t bundle_files_max = 2'048;

struct BundleItem {
  BundleFile file{};
  std::shared_ptr<const std::string> content{};

  static BundleItem of(std::string name, BundleFileKind kind, std::string content, bool executable = false);
  // Returns nullopt if the file does not exist.
  static std::optional<BundleItem> read(const std::filesystem::path& path, std::string name, BundleFileKind kind);

  bool has_keys() const;  // true for a valid YAML file that can be compared key by key
};

struct Bundle {
  std::map<std::string, BundleItem> items{};

  bool empty() const { return items.empty(); }
  const BundleItem* find(const std::string& name) const;
  void put(const BundleItem& item) { items[item.file.name] = item; }
  const std::string& profile() const;
  void set_profile(std::string text);
  std::vector<BundleFile> files() const;
};

std::string bundle_name(const std::filesystem::path& path);
std::string content_hash(std::string_view content);
std::string to_base64(std::string_view bytes);
std::string from_base64(std::string_view text);  // throws BadRequest

// Callback that loads a file. Only the name and kind of `file` are set. `owner` is the strategy that references the file, or the
// file itself if the profile references it.
using BundleLookup = std::function<std::optional<BundleItem>(const BundleFile& file, const BundleFile& owner)>;

// Builds the bundle of a profile. The models, and any files that `lookup` does not supply, come from `base`. A file that is in
// neither stays local. Throws ProfileError.
Bundle collect_bundle(const std::string& profile, const std::string& profile_name, const Bundle& base,
                      const BundleLookup& lookup);

std::vector<BundleChange> bundle_changes(const Bundle& before, const Bundle& after);

// Serializes a bundle for a request, omitting content that is unchanged from `base`.
boost::json::array bundle_json(const Bundle& bundle, const Bundle& base);
Bundle bundle_from_json(const boost::json::array& files, const Bundle& base);

}  // namespace tally
