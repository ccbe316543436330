// A bundle is one version of an account's configuration: the profile, the files that it references, and the ML models. This file
// collects, compares and serializes bundles.
#include "node/account/bundle/bundle.hpp"

#include <openssl/evp.h>

#include <boost/json.hpp>

#include "files/yaml_document.hpp"
#include "messages/hex.hpp"
#include "messages/utf8.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/config/yaml_keys.hpp"
#include "node/core/failure.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/sha256.hpp"

namespace tally {
namespace {

// The files of a strategy's calendar and program. Those with an absolute path are not bundled.
std::vector<BundleFile> files_of_strategy(const BundleItem& strategy) {
  std::vector<BundleFile> files;
  if (!strategy.has_keys()) return files;  // the validation reports it
  const auto add = [&](const YAML::Node& path, BundleFileKind kind) {
    if (path && path.IsScalar() && !path.Scalar().empty() && !path.Scalar().starts_with('/'))
      files.push_back({bundle_name(std::filesystem::path(strategy.file.name).parent_path() / path.Scalar()), kind});
  };
  const YAML::Node root = yaml_root(*strategy.content, strategy.file.name);
  if (const YAML::Node calendar = root["calendar"]; calendar && calendar.IsMap())
    for (const char* key : {"sessions", "holidays"}) add(calendar[key], BundleFileKind::data);
  if (const YAML::Node program = root["program"]; program && program.IsMap() && program["files"] && program["files"].IsSequence())
    for (const YAML::Node& file : program["files"]) add(file, BundleFileKind::program);
  return files;
}

}  // namespace

BundleItem BundleItem::of(std::string name, BundleFileKind kind, std::string content, bool executable) {
  BundleFile file{std::move(name), kind, content_hash(content), content.size(), executable};
  return {std::move(file), std::make_shared<const std::string>(std::move(content))};
}

std::optional<BundleItem> BundleItem::read(const std::filesystem::path& path, std::string name, BundleFileKind kind) {
  using std::filesystem::perms;
  std::error_code missing;
  const auto size = std::filesystem::file_size(path, missing);
  if (missing) return std::nullopt;
  if (size > bundle_file_bytes_max) return BundleItem{{std::move(name), kind}};
  auto content = read_if_there(path);
  if (!content) return std::nullopt;
  const bool executable = (std::filesystem::status(path, missing).permissions() & perms::owner_exec) != perms::none;
  return of(std::move(name), kind, *std::move(content), executable && kind == BundleFileKind::program);
}

bool BundleItem::has_keys() const {
  using enum BundleFileKind;
  if (!content || (file.kind != profile && file.kind != strategy && file.kind != service)) return false;
  try {
    return !yaml_values(*content).empty();
  } catch (const ProfileError&) {
    return false;
  }
}

const BundleItem* Bundle::find(const std::string& name) const {
  const auto found = items.find(name);
  return found == items.end() ? nullptr : &found->second;
}

const std::string& Bundle::profile() const {
  const BundleItem* item = find(bundled_profile);
  if (!item || !item->content) throw BadRequest("the configuration has no profile");
  return *item->content;
}

void Bundle::set_profile(std::string text) { put(BundleItem::of(bundled_profile, BundleFileKind::profile, std::move(text))); }

std::vector<BundleFile> Bundle::files() const {
  std::vector<BundleFile> all;
  for (const auto& [name, item] : items) all.push_back(item.file);
  return all;
}

std::string bundle_name(const std::filesystem::path& path) { return path.lexically_normal().string(); }

std::string content_hash(std::string_view content) { return to_hex(sha256(std::as_bytes(std::span(content)))); }

std::string to_base64(std::string_view bytes) {
  std::vector<unsigned char> text(bytes.size() / 3 * 4 + 5);
  const int size =
      EVP_EncodeBlock(text.data(), reinterpret_cast<const unsigned char*>(bytes.data()), static_cast<int>(bytes.size()));
  return {text.begin(), text.begin() + size};
}

std::string from_base64(std::string_view text) {
  std::vector<unsigned char> bytes(text.size() + 3);
  const int padding = text.ends_with("==") ? 2 : text.ends_with('=') ? 1 : 0;
  const int size =
      EVP_DecodeBlock(bytes.data(), reinterpret_cast<const unsigned char*>(text.data()), static_cast<int>(text.size()));
  if (size < padding) throw BadRequest("the content of a file is not valid base64");
  return {bytes.begin(), bytes.begin() + size - padding};
}

Bundle collect_bundle(const std::string& profile, const std::string& profile_name, const Bundle& base,
                      const BundleLookup& lookup) {
  Profile parsed = read_profile_text(profile, profile_name);
  Bundle bundle;
  bundle.set_profile(profile);
  for (const auto& [name, item] : base.items)
    if (item.file.kind == BundleFileKind::model) bundle.put(item);
  const auto add = [&](const BundleFile& file, const BundleFile& owner) {
    if (file.name == bundled_profile)
      throw ProfileError(profile_name + ": only the profile can be called profile.yaml. Rename that file");
    const BundleItem* listed = bundle.find(file.name);
    const BundleItem* existing = listed ? listed : base.find(file.name);
    BundleItem item = lookup(file, owner).value_or(existing ? *existing : BundleItem{file});
    item.file.kind = std::max(file.kind, listed ? listed->file.kind : file.kind);  // later enumerators are more restricted
    bundle.put(item);
    item.file.kind = file.kind;
    return item;
  };
  for_each_named_file(parsed, [&](std::string& path, BundleFileKind kind) {
    const BundleFile file{bundle_name(path), kind};
    const BundleItem item = add(file, file);
    if (kind == BundleFileKind::strategy)
      for (const BundleFile& input : files_of_strategy(item)) add(input, file);
  });
  return bundle;
}

std::vector<BundleChange> bundle_changes(const Bundle& before, const Bundle& after) {
  std::vector<BundleChange> changes;
  for (const auto& [name, item] : before.items)
    if (!after.find(name)) changes.push_back({name, "", item.file.hash, std::nullopt});
  for (const auto& [name, item] : after.items) {
    const BundleItem* old = before.find(name);
    if (old && old->file == item.file) continue;
    const std::size_t listed = changes.size();
    if (old && old->has_keys() && item.has_keys())
      for (const YamlChange& change : yaml_changes(*old->content, *item.content))
        changes.push_back({name, yaml_path_text(change.path), change.before, change.after});
    if (changes.size() == listed)
      changes.push_back({name, "", old ? std::optional(old->file.hash) : std::nullopt, item.file.hash});
  }
  return changes;
}

boost::json::array bundle_json(const Bundle& bundle, const Bundle& base) {
  boost::json::array files;
  std::size_t bytes = 0;
  for (const auto& [name, item] : bundle.items) {
    if (as_utf8(name) != name)  // JSON encoding would alter the name, so it would no longer match the profile
      throw BadRequest("the file name '" + as_utf8(name) + "' is not valid UTF-8. Rename the file, and save the YAML as UTF-8");
    boost::json::object row{{"file", json_codec::write(item.file)}};
    if (const BundleItem* existing = base.find(name); item.content && (!existing || existing->file.hash != item.file.hash)) {
      row["base64"] = to_base64(*item.content);
      bytes += item.content->size();
    }
    files.push_back(std::move(row));
  }
  if (!base.empty() && bytes > bundle_change_bytes_max)
    throw BadRequest("the changed files have more than 16 MiB together. Change them in several steps");
  return files;
}

Bundle bundle_from_json(const boost::json::array& files, const Bundle& base) {
  Bundle bundle;
  for (const boost::json::value& row : files) {
    BundleItem item;
    json_codec::read(row.at("file"), JsonPath(), item.file);
    const BundleItem* existing = base.find(item.file.name);
    if (const auto* content = row.as_object().if_contains("base64"))
      item = BundleItem::of(item.file.name, item.file.kind, from_base64(content->as_string()), item.file.executable);
    else if (existing && existing->file.hash == item.file.hash)
      item.content = existing->content;
    else if (!item.file.hash.empty())
      throw BadRequest("the request lacks the content of " + item.file.name);
    item.file.size = item.content ? item.content->size() : 0;  // the bundle's limit must not depend on the sender's figure
    bundle.put(item);
  }
  return bundle;
}

}  // namespace tally
