// Detects edits of a node's configuration files, by comparing each file with its baseline (the content that the node last
// accepted). A bundle is one version of the configuration. The "kept" profile is the copy in the data directory, the "named" one
// was passed with --profile, and the "founding" one added the account to its cluster.
#include "node/account/bundle/local_files.hpp"

#include <spdlog/spdlog.h>
#include <sys/stat.h>

#include <algorithm>
#include <boost/json.hpp>

#include "files/yaml_document.hpp"
#include "node/account/bundle/payment_approval.hpp"
#include "node/account/bundle/uploaded_names.hpp"
#include "node/core/checksummed_file.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace fs = std::filesystem;
namespace {

constexpr std::int64_t file_clock_lag_ns = 10 * ns_per_ms;  // the kernel stamps files with a coarse clock

using EncodedBaselines = std::map<std::string, std::string>;

// Baselines are saved in base64, because JSON requires UTF-8 and a file may have any encoding.
EncodedBaselines recoded_baselines(EncodedBaselines baselines, std::string (*code)(std::string_view)) {
  for (auto& [name, text] : baselines) text = code(text);
  return baselines;
}

std::string baseline_of(const BundleItem& item) { return item.has_keys() ? *item.content : item.file.hash; }

// Builds the conflict message for the status. It omits the diff of a file without a baseline, which may be unrelated. It also
// omits the values in a child process's file, which may be secrets.
std::string conflict_text(const fs::path& path, const BundleItem& local, const BundleItem& in_force, bool has_baseline) {
  constexpr std::size_t listed_max = 10;
  if (!has_baseline && local.file.kind != BundleFileKind::profile)
    return path.string() + " is new on this node, and differs from the version in force.";
  std::string text = path.string() + " is not based on the version in force, so its edit was refused";
  if (!local.has_keys() || !in_force.has_keys()) return text + '.';
  const std::vector<YamlChange> changes = yaml_changes(*in_force.content, *local.content);
  for (std::size_t i = 0; i < std::min(changes.size(), listed_max); ++i) {
    text.append(i == 0 ? ". It would change " : ", ").append(yaml_path_text(changes[i].path));
    if (in_force.file.kind != BundleFileKind::service)
      text += fmt::format(" {} -> {}", changes[i].before.value_or("(omitted)").substr(0, 100),
                          changes[i].after.value_or("(omitted)").substr(0, 100));
  }
  text += changes.size() > listed_max ? fmt::format(", and {} more.", changes.size() - listed_max) : ".";
  if (std::ranges::any_of(changes,
                          [](const YamlChange& one) { return yaml_path_text(one.path) == payment_instructions_setting; }))
    text += " To keep the payment instructions that are in force, first copy them from `tally config show` into the file.";
  return text;
}

// Refuses a strategy's edits if another of its local files is outdated or in conflict. Returns the names of those strategies.
std::set<std::string> refuse_mixed_versions(std::vector<DifferingFile>& files) {
  std::map<std::string, std::string> stale;
  for (const DifferingFile& file : files)
    if (file.state != FileState::edited && file.owner.kind == BundleFileKind::strategy) stale[file.owner.name] = file.path;
  std::set<std::string> refused;
  for (DifferingFile& file : files) {
    if (file.state != FileState::edited || !stale.contains(file.owner.name)) continue;
    file.state = FileState::conflict;
    file.conflict = fmt::format("The edit of {} was refused, because it would run with another version of {}.", file.path,
                                stale[file.owner.name]);
    refused.insert(file.owner.name);
  }
  return refused;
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
  } catch (const ProfileError& error) {  // starting with --profile repairs the copy in the data directory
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

// A node that joins late writes the cluster's initial profile to a new file, so that file's modification time would be
// misleading.
Time LocalFiles::first_profile_time() const {
  return read_if_there(first_profile()) == founding_.text ? founding_.at : modification_time(first_profile());
}

std::optional<std::string> LocalFiles::kept_baseline() const {
  if (const auto known = profiles_.find("kept"); known != profiles_.end()) return known->second;
  return founding_.text.empty() ? std::nullopt : std::optional(founding_.text);
}

// Paths inside the data directory are stored as relative paths, so that the directory can be moved.
std::string LocalFiles::file_key(const fs::path& path) const {
  const fs::path full = fs::absolute(path).lexically_normal();
  const std::string inside = full.lexically_relative(fs::absolute(data_.path).lexically_normal()).string();
  return inside.starts_with("..") ? full.string() : inside;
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

std::string LocalFiles::edited_profile(const Bundle& base, const BundleLog& log, NamedAtStart named, LocalEdit& edit) {
  if (base.empty()) return edit.profiles["kept"] = edit.profiles["named"] = *read_own_profile(first_profile()).content;
  const BundleItem in_force = *with_local_keys(base).find(bundled_profile);
  std::optional<std::string> edited_text;
  const auto consider = [&](const char* baseline_key, const fs::path& path, const std::optional<std::string>& baseline,
                            NamedAtStart named_status) {
    const auto text = read_if_there(path);
    if (!text) return;
    const BundleItem item =
        text == baseline ? BundleItem::of(bundled_profile, BundleFileKind::profile, *text) : read_own_profile(path);
    FileState state = file_state({*item.content, *in_force.content, baseline, log.has_listed(item.file), true, named_status});
    if (state == FileState::edited && edited_text && !has_same_settings(*item.content, *edited_text)) state = FileState::conflict;
    if (state == FileState::edited)
      edited_text = edit.profiles[baseline_key] = *item.content;
    else if (state != FileState::conflict)
      profiles_[baseline_key] = *item.content;
    const bool will_be_rewritten = state == FileState::outdated && path == kept_profile();
    if (state == FileState::in_force || will_be_rewritten) return;
    const std::string full = bundle_name(fs::absolute(path));
    edit.differing.push_back({full, in_force.file, state,
                              state == FileState::conflict ? conflict_text(full, item, in_force, baseline.has_value()) : "",
                              full});
  };
  const bool has_two_profiles = named_ && !names_kept_profile();
  if (has_two_profiles)
    consider("named", *named_, profiles_.contains("named") ? std::optional(profiles_["named"]) : std::nullopt, named);
  if (!has_two_profiles || named != NamedAtStart::yes) {
    consider("kept", kept_profile(), kept_baseline(), has_two_profiles ? NamedAtStart::no : named);
  } else if (const auto kept = read_if_there(kept_profile())) {
    if (*kept != kept_baseline().value_or(base.profile()))
      spdlog::warn("--profile overrides the edit of {}. Make that edit in {}", kept_profile().string(), named_->string());
    edit.profiles["kept"] = *kept;
  }
  return edited_text ? without_local_keys(*edited_text, base) : base.profile();
}

std::optional<BundleItem> LocalFiles::edited_file(const BundleFile& file, const BundleFile& owner, const Bundle& base,
                                                  const BundleLog& log, LocalEdit& edit) {
  const fs::path path = fs::absolute(local_file(data_, file.name));
  const BundleItem* in_force = base.find(file.name);
  auto item = BundleItem::read(path, file.name, in_force ? std::max(file.kind, in_force->file.kind) : file.kind);
  if (!item) return std::nullopt;
  const std::string key = file_key(path), content = baseline_of(*item);
  const std::optional<std::string> baseline = files_.contains(key) ? std::optional(files_[key]) : std::nullopt;
  if (in_force && is_unrelated_to_upload(log, item->file, modification_time(path), baseline.has_value())) return std::nullopt;
  FileState state = FileState::edited;
  if (in_force && in_force->file.hash == item->file.hash)
    state = FileState::in_force;
  else if (in_force && in_force->content)
    state = file_state({content, baseline_of(*in_force), baseline, log.has_listed(item->file)});
  if (state != FileState::conflict) (state == FileState::edited ? edit.files : files_)[key] = content;
  if (state == FileState::in_force) return std::nullopt;
  const fs::path owners = fs::absolute(local_file(data_, owner.name));
  edit.differing.push_back({path.string(), owner, state,
                            state == FileState::conflict ? conflict_text(path, *item, *in_force, baseline.has_value()) : "",
                            (fs::exists(owners) ? owners : path).string()});
  return state == FileState::edited ? item : std::nullopt;
}

LocalEdit LocalFiles::edit(const Bundle& base, const BundleLog& log, const Selection& selects, NamedAtStart named) {
  LocalEdit edit;
  std::erase_if(wanted_, [&](const std::string& name) { return base.find(name) || wanted_.size() > bundle_files_max; });
  const bool reads_profile = base.empty() || selects({bundled_profile, BundleFileKind::profile});
  const std::string profile = reads_profile ? edited_profile(base, log, named, edit) : base.profile();
  std::set<std::string> refused;
  const auto lookup = [&](const BundleFile& file, const BundleFile& owner) -> std::optional<BundleItem> {
    const BundleItem* known = base.find(file.name);
    if ((known && !selects(owner)) || refused.contains(owner.name)) return std::nullopt;
    if (!known) wanted_.insert(file.name);
    return edited_file(file, owner, base, log, edit);
  };
  edit.bundle = collect_bundle(profile, "the edited profile", base, lookup);
  refused = refuse_mixed_versions(edit.differing);
  if (!refused.empty()) {
    std::vector<DifferingFile> differing = edit.differing;
    for (const DifferingFile& file : differing)  // a new strategy has no version in force to fall back to
      if (file.state == FileState::conflict && !base.find(file.owner.name))
        throw ProfileError(file.conflict + " First run tally config apply on the older file, or update it");
    edit.files.clear();
    edit.bundle = collect_bundle(profile, "the edited profile", base, lookup);
    edit.differing = std::move(differing);
  }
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
  if (files_.size() > 2 * bundle_files_max) files_.clear();  // the next scan restores the baselines that are still needed
  for (const auto& [key, content] : edit.files) files_[key] = content;
  save();
}

bool LocalFiles::is_old(const BundleItem& item, const fs::path& path, Time modified, const BundleLog& log) const {
  if (const auto baseline = files_.find(file_key(path)); baseline != files_.end()) return baseline->second == baseline_of(item);
  const BundleVersion* last = log.last_change(item.file.name);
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
  if (present && *present != kept_baseline().value_or(bundle.profile())) return;
  std::string text = with_local_keys(bundle).profile();
  if (present == text && profiles_.contains("kept")) return;
  const bool is_valid = present && BundleItem::of(bundled_profile, BundleFileKind::profile, *present).has_keys();
  if (is_valid && yaml_changes(*present, text).empty()) text = *present;
  {
    const AsOwnerOf owner(data_.path);
    keep_file(kept_profile(), text);
  }
  profiles_["kept"] = text;
  save();
}

// ---- profile keys that apply to this node only

void LocalFiles::take_local_keys(const Bundle& base) {
  const auto kept = read_if_there(kept_profile());
  if (node_.empty() || base.empty() || !kept) return;
  const std::string baseline = kept_baseline().value_or(base.profile());
  if (*kept == baseline) return;
  try {
    read_profile(kept_profile());
  } catch (const ProfileError&) {
    return;  // edit() reports it
  }
  const auto shared = yaml_values(base.profile());
  const auto founding = founding_.text.empty() ? shared : yaml_values(founding_.text);
  std::vector<YamlChange> changes = yaml_changes(baseline, *kept);
  std::erase_if(changes, [&](const YamlChange& change) {
    const bool is_of_new_feed = change.path.front() == "feeds" && !shared.contains(change.path);
    if (!is_local_key(yaml_path_text(change.path)) || is_of_new_feed) return true;
    const bool was_local = local_keys_.erase(change.path) > 0;
    // Removing a key, or setting it to the value passed to `tally cluster init`, applies to all nodes.
    if (!was_local && (!change.after || change.after == value_at_path(founding, change.path))) return true;
    if (change.after && change.after != value_at_path(shared, change.path)) local_keys_[change.path] = *change.after;
    return false;
  });
  if (changes.empty()) return;
  profiles_["kept"] = with_yaml_changes(baseline, changes);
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
