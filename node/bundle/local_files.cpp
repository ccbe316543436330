#include "node/bundle/local_files.hpp"

#include <spdlog/spdlog.h>
#include <sys/stat.h>

#include <algorithm>
#include <boost/json.hpp>

#include "files/yaml_document.hpp"
#include "node/bundle/uploaded_names.hpp"
#include "node/core/checksummed_file.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace fs = std::filesystem;
namespace {

constexpr std::int64_t file_clock_lag_ns = 10 * ns_per_ms;  // the kernel stamps files with a coarse clock

using EncodedBaselines = std::map<std::string, std::string>;

// A file need not be UTF-8, as JSON would require.
EncodedBaselines recoded_baselines(EncodedBaselines baselines, std::string (*code)(std::string_view)) {
  for (auto& [name, text] : baselines) text = code(text);
  return baselines;
}

std::string baseline_of(const BundleItem& item) { return item.has_keys() ? *item.content : item.file.hash; }

bool was_replaced(const BundleLog& log, const BundleChange& wanted) {
  const auto replaces = [&](const BundleChange& change) {
    return change.file == wanted.file && change.key == wanted.key && change.before == wanted.after;
  };
  return std::ranges::any_of(log.versions, [&](const BundleVersion& version) {
    return version.record.status == BundleStatus::applied && std::ranges::any_of(version.record.changes, replaces);
  });
}

std::optional<std::string> value_at_path(const std::map<YamlPath, std::string>& values, const YamlPath& path) {
  const auto found = values.find(path);
  return found == values.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace

bool is_local_key(std::string_view key) {
  return key.starts_with("console.") || key == "storage.dataDirectory" || key == "storage.diskReserveMb" ||
         key == "monitoring.listen" || key == "venue.address" || key == "venue.unencrypted" ||
         (key.starts_with("feeds[") && key.ends_with("].tape"));
}

bool is_settings_file(const BundleFile& file) {
  return file.kind == BundleFileKind::profile || file.kind == BundleFileKind::service;
}

Time modification_time(const fs::path& file) {
  struct stat status = {};
  return ::stat(file.c_str(), &status) == 0 ? Time{status.st_mtim.tv_sec * ns_per_s + status.st_mtim.tv_nsec} : Time{};
}

LocalFiles::LocalFiles(DataDirectory data, Symbol account, std::string node, std::optional<fs::path> named,
                       FoundingProfile founding)
    : data_(std::move(data)),
      account_(account),
      node_(std::move(node)),
      named_(std::move(named)),
      founding_(std::move(founding)) {
  namespace json = boost::json;
  const ConfigDirectory directory(data_, account_);
  try {
    if (const auto text = read_if_there(directory.profile_baselines())) {
      const json::value saved = json::parse(*text);
      profiles_ = recoded_baselines(json::value_to<EncodedBaselines>(saved.at("baselines")), from_base64);
      for (const json::value& key : saved.at("local_keys").as_array())
        local_keys_[json::value_to<YamlPath>(key.at("path"))] = json::value_to<std::string>(key.at("value"));
    }
    if (const auto text = read_if_there(directory.file_baselines()))
      files_ = recoded_baselines(json::value_to<EncodedBaselines>(json::parse(*text)), from_base64);
  } catch (const std::exception& error) {
    spdlog::warn("ignoring the damaged baselines in {}: {}", directory.path.string(), error.what());
  }
  try {
    if (named_ && !names_kept_profile() && fs::exists(kept_profile())) read_profile(kept_profile());
  } catch (const ProfileError& error) {  // a start with --profile repairs the copy
    spdlog::warn("replacing an invalid profile: {}", error.what());
    profiles_["kept"] = read_if_there(kept_profile()).value_or("");
  }
}

void LocalFiles::save() const {
  namespace json = boost::json;
  const AsOwnerOf owner(data_.path);
  const ConfigDirectory directory(data_, account_);
  fs::create_directories(directory.path);
  const auto write = [](const fs::path& file, const json::value& value) {
    if (const std::string text = json::serialize(value); read_if_there(file) != text) write_private_file_atomically(file, text);
  };
  json::array keys;
  for (const auto& [path, value] : local_keys_) keys.push_back(json::object{{"path", json::value_from(path)}, {"value", value}});
  write(directory.profile_baselines(),
        json::object{{"baselines", json::value_from(recoded_baselines(profiles_, to_base64))}, {"local_keys", keys}});
  write(directory.file_baselines(), json::value_from(recoded_baselines(files_, to_base64)));
}

fs::path LocalFiles::kept_profile() const {
  const fs::path of_cluster = data_.account_profile(account_);
  return !node_.empty() || fs::exists(of_cluster) ? of_cluster : data_.profile();
}

bool LocalFiles::names_kept_profile() const {
  std::error_code missing;
  return named_ && fs::equivalent(*named_, kept_profile(), missing);
}

fs::path LocalFiles::first_profile() const {
  return node_.empty() ? profile_file(named_, data_.path, std::string(account_.text())) : kept_profile();
}

// A node that joins late writes the founding profile to a new file.
Time LocalFiles::first_profile_time() const {
  return read_if_there(first_profile()) == founding_.text ? founding_.at : modification_time(first_profile());
}

std::string LocalFiles::kept_baseline(const Bundle& base) const {
  if (const auto known = profiles_.find("kept"); known != profiles_.end()) return known->second;
  return founding_.text.empty() ? base.profile() : founding_.text;
}

// Relative within the data directory, so that the directory can be moved.
std::string LocalFiles::file_key(const fs::path& path) const {
  const fs::path full = fs::absolute(path).lexically_normal();
  const std::string inside = full.lexically_relative(fs::absolute(data_.path).lexically_normal()).string();
  return inside.starts_with("..") ? full.string() : inside;
}

bool LocalFiles::predates(const BundleVersion* version, Time modified) const {
  const bool is_own = version && version->record.origin == BundleOrigin::file && version->record.node == node_;
  return version && !is_own && modified + file_clock_lag_ns < version->at;
}

std::string LocalFiles::merged(const BundleItem& edited, const fs::path& path, const std::string& baseline, Baseline trust,
                               const std::string& in_force, const BundleLog& log, LocalEdit& edit) const {
  const std::string& name = edited.file.name;
  const auto values = yaml_values(in_force);
  std::vector<YamlChange> changes = yaml_changes(baseline, *edited.content, path.string());
  std::string old_keys;
  std::erase_if(changes, [&](const YamlChange& change) {
    if (value_at_path(values, change.path) == change.after) return true;
    const std::string key = yaml_path_text(change.path);
    const BundleVersion* last = log.last_change(name, key);
    if (!last && trust == Baseline::assumed) last = &log.versions.front();
    const bool may_be_copy =
        trust == Baseline::assumed || (trust == Baseline::rewritten && last && last->record.origin != BundleOrigin::file);
    if (!predates(last, modification_time(path)) && !(may_be_copy && was_replaced(log, {name, key, {}, change.after})))
      return false;
    if (old_keys.size() < 300) old_keys.append(old_keys.empty() ? "" : ", ").append(key);
    return true;
  });
  if (!old_keys.empty()) edit.ignored[name] = path.string() + " has values that a later version replaced: " + old_keys;
  if (changes.empty() && (edited.file.kind == BundleFileKind::profile || baseline != in_force)) return in_force;
  std::string text = with_yaml_changes(in_force, changes);
  if (yaml_changes(text, *edited.content).empty()) return *edited.content;  // with the operator's comments
  return text;
}

BundleItem LocalFiles::read_own_profile(const fs::path& path) const {
  if (const Symbol other = read_profile(path).account.account.symbol(); other != account_)
    throw ProfileError(path.string() + " is the profile of another account, '" + std::string(other.text()) + "'");
  return BundleItem::of(bundled_profile, BundleFileKind::profile, yaml_text_of(path));
}

std::optional<NamedProfile> LocalFiles::named_profile(const Bundle& base) const {
  if (!named_ || !fs::exists(*named_)) return std::nullopt;
  NamedProfile named{*named_, without_local_keys(*read_own_profile(*named_).content, base)};
  if (const auto known = profiles_.find(names_kept_profile() ? "kept" : "named"); known != profiles_.end())
    named.last_read = without_local_keys(known->second, base);
  return named;
}

std::string LocalFiles::edited_profile(const Bundle& base, const BundleLog& log, NamedPart part, LocalEdit& edit) const {
  if (base.empty()) return edit.profiles["kept"] = edit.profiles["named"] = *read_own_profile(first_profile()).content;
  std::string text = base.profile();
  if (const auto kept = read_if_there(kept_profile())) {
    edit.profiles["kept"] = *kept;
    const Baseline trust = profiles_.contains("kept") ? Baseline::rewritten : Baseline::assumed;
    const bool is_edited = *kept != kept_baseline(base);
    if (is_edited && part != NamedPart::whole)
      text = merged(read_own_profile(kept_profile()), kept_profile(), kept_baseline(base), trust, text, log, edit);
    else if (is_edited && !names_kept_profile())
      spdlog::warn("--profile overrides the edit of {}. Make that edit in {}", kept_profile().string(), named_->string());
  }
  if (!named_ || !fs::exists(*named_) || (names_kept_profile() && part != NamedPart::whole)) return text;
  const BundleItem item = read_own_profile(*named_);
  if (!names_kept_profile()) edit.profiles["named"] = *item.content;
  if (part == NamedPart::nothing) return text;
  if (part == NamedPart::whole) {
    const std::string whole = without_local_keys(*item.content, base);
    return has_same_settings(whole, text) ? text : whole;
  }
  const bool is_known = profiles_.contains("named");
  return merged(item, *named_, is_known ? profiles_.at("named") : text, is_known ? Baseline::read : Baseline::assumed, text, log,
                edit);
}

std::optional<BundleItem> LocalFiles::edited_file(const BundleFile& file, const Bundle& base, const BundleLog& log,
                                                  LocalEdit& edit) const {
  const fs::path path = local_file(data_, file.name);
  auto item = BundleItem::read(path, file.name, file.kind);
  if (!item) return std::nullopt;
  const std::string key = file_key(path);
  if (base.find(file.name) && is_unrelated_to_upload(log, item->file, modification_time(path), files_.contains(key)))
    return std::nullopt;
  const std::string& content = edit.files[key] = baseline_of(*item);
  const BundleItem* in_force = base.find(file.name);
  if (!in_force || !in_force->content) return item;
  const auto baseline = files_.find(key);
  if (item->file.hash == in_force->file.hash || (baseline != files_.end() && baseline->second == content)) return std::nullopt;
  const BundleVersion* last = log.last_change(file.name, "");
  if (baseline == files_.end()) {
    if (log.has_listed(item->file) || !last || modification_time(path) < last->at) return std::nullopt;
    edit.files.erase(key);
    edit.ignored[file.name] =
        path.string() + " is new on this node, and differs from the version in force. If it is outdated, delete it";
    return std::nullopt;
  }
  if (item->has_keys() && in_force->has_keys() && BundleItem::of(file.name, file.kind, baseline->second).has_keys())
    return BundleItem::of(file.name, file.kind,
                          merged(*item, path, baseline->second, Baseline::read, *in_force->content, log, edit));
  if (!predates(last, modification_time(path))) return item;
  edit.ignored[file.name] = path.string() + " is older than the version in force";
  return std::nullopt;
}

LocalEdit LocalFiles::edit(const Bundle& base, const BundleLog& log, const Selection& selects, NamedPart part) {
  LocalEdit edit;
  std::erase_if(wanted_, [&](const std::string& name) { return base.find(name) || wanted_.size() > bundle_files_max; });
  const bool reads_profile = base.empty() || selects({bundled_profile, BundleFileKind::profile});
  const std::string profile = reads_profile ? edited_profile(base, log, part, edit) : base.profile();
  const auto lookup = [&](const BundleFile& file, const BundleFile& owner) -> std::optional<BundleItem> {
    const BundleItem* known = base.find(file.name);
    if (known && !selects(owner)) return std::nullopt;
    if (!known) wanted_.insert(file.name);
    const std::size_t ignored = edit.ignored.size();
    auto item = edited_file(file, base, log, edit);
    if ((item && (!known || item->file.hash != known->file.hash)) || edit.ignored.size() > ignored)
      edit.owners[owner.name] = owner.kind;
    return item;
  };
  edit.bundle = collect_bundle(profile, "the profile with its edits", base, lookup);
  for (const auto& [model, names] : log.models)
    for (const std::string& name : names) {
      const BundleFile file{name, BundleFileKind::model};
      const auto item = !base.find(name) && selects(file) ? lookup(file, file) : std::nullopt;
      if (item && name == model_file_name(item->file.hash)) edit.bundle.put(*item);
    }
  return edit;
}

void LocalFiles::accept(const LocalEdit& edit) {
  for (const auto& [slot, text] : edit.profiles) profiles_[slot] = text;
  if (files_.size() > 2 * bundle_files_max) files_.clear();  // the next look restores those that are still needed
  for (const auto& [key, content] : edit.files) files_[key] = content;
  save();
}

bool LocalFiles::is_old(const BundleItem& item, const fs::path& path, Time modified, const BundleLog& log) const {
  if (const auto baseline = files_.find(file_key(path)); baseline != files_.end()) return baseline->second == baseline_of(item);
  const BundleVersion* last = log.last_change(item.file.name, "");
  return last && log.has_listed(item.file) && modified + file_clock_lag_ns < last->at;
}

std::string LocalFiles::stamps(const Bundle& base) const {
  std::string all;
  const auto add = [&](const fs::path& file) {
    std::error_code missing;
    const auto size = fs::file_size(file, missing);
    if (!missing) all += fmt::format("{} {} {}\n", file.string(), size, modification_time(file).ns);
  };
  add(kept_profile());
  if (named_) add(*named_);
  for (const auto& [name, item] : base.items)
    if (name != bundled_profile) add(local_file(data_, name));
  for (const std::string& name : wanted_)
    if (!base.find(name)) add(local_file(data_, name));
  return all;
}

void LocalFiles::rewrite_kept_profile(const Bundle& bundle) {
  const auto present = read_if_there(kept_profile());
  if (present && *present != kept_baseline(bundle)) return;
  std::string text = with_local_keys(bundle).profile();
  const bool is_valid = present && BundleItem::of(bundled_profile, BundleFileKind::profile, *present).has_keys();
  if (is_valid && yaml_changes(*present, text).empty()) text = *present;
  {
    const AsOwnerOf owner(data_.path);
    keep_file(kept_profile(), text);
  }
  profiles_["kept"] = text;
  save();
}

// ---- local keys

void LocalFiles::take_local_keys(const Bundle& base) {
  const auto kept = read_if_there(kept_profile());
  if (node_.empty() || base.empty() || !kept || *kept == kept_baseline(base)) return;
  try {
    read_profile(kept_profile());
  } catch (const ProfileError&) {
    return;  // edit() reports it
  }
  const auto shared = yaml_values(base.profile());
  const auto founding = founding_.text.empty() ? shared : yaml_values(founding_.text);
  std::vector<YamlChange> changes = yaml_changes(kept_baseline(base), *kept);
  std::erase_if(changes, [&](const YamlChange& change) {
    const bool is_of_new_feed = change.path.front() == "feeds" && !shared.contains(change.path);
    if (!is_local_key(yaml_path_text(change.path)) || is_of_new_feed) return true;
    const bool was_local = local_keys_.erase(change.path) > 0;
    // A removal, and a value that `tally cluster init` was given, are meant for all nodes.
    if (!was_local && (!change.after || change.after == value_at_path(founding, change.path))) return true;
    if (change.after && change.after != value_at_path(shared, change.path)) local_keys_[change.path] = *change.after;
    return false;
  });
  if (changes.empty()) return;
  if (profiles_.contains("kept") || founding_.text.empty())
    profiles_["kept"] = with_yaml_changes(kept_baseline(base), changes);
  else
    founding_.text = with_yaml_changes(founding_.text, changes);  // the baseline stays an assumed one
  save();
}

void LocalFiles::drop_local_keys(const std::vector<BundleChange>& changes) {
  const auto is_changed = [&](const auto& key) {
    return std::ranges::count(changes, yaml_path_text(key.first), &BundleChange::key) > 0;
  };
  if (std::erase_if(local_keys_, is_changed) > 0) save();
}

Bundle LocalFiles::with_local_keys(Bundle bundle) const {
  if (bundle.empty() || local_keys_.empty()) return bundle;
  const auto shared = yaml_values(bundle.profile());
  std::vector<YamlChange> changes;
  for (const auto& [path, value] : local_keys_) {
    const bool was_removed = (path.front() == "feeds" || path.back() == "address") && !shared.contains(path);
    if (!was_removed) changes.push_back({path, std::nullopt, value});
  }
  bundle.set_profile(with_yaml_changes(bundle.profile(), changes));
  return bundle;
}

std::string LocalFiles::without_local_keys(const std::string& profile, const Bundle& base) const {
  if (base.empty() || local_keys_.empty()) return profile;
  std::vector<YamlChange> changes = yaml_changes(profile, base.profile());
  std::erase_if(changes, [&](const YamlChange& change) {
    return !change.before || value_at_path(local_keys_, change.path) != change.before;
  });
  return with_yaml_changes(profile, changes);
}

}  // namespace tally
