// The part of AccountConfiguration that turns an operator's request into a proposal for the leader. It runs on the node that
// received the request. A bundle is one version of the configuration: the profile and the files that it references.
#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <thread>

#include "actors/risk_authority/rules.hpp"
#include "node/account/bundle/account_configuration.hpp"
#include "node/account/bundle/payment_approval.hpp"
#include "node/account/bundle/uploaded_names.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"
#include "node/core/risk_text.hpp"
#include "node/config/models/model_files.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace json = boost::json;
namespace {

// `files` maps names to their new text.
Bundle with_replaced_files(const Bundle& base, const json::object& files) {
  const std::string profile = files.contains(bundled_profile) ? text_at(files, bundled_profile) : base.profile();
  Bundle bundle = collect_bundle(profile, bundled_profile, base, [&](const BundleFile& file, const BundleFile&) {
    const BundleItem* active = base.find(file.name);
    const bool executable = active && active->file.executable;
    return files.contains(file.name) ? std::optional(BundleItem::of(file.name, file.kind, text_at(files, file.name), executable))
                                     : std::nullopt;
  });
  for (const auto& file : files)
    if (const BundleItem* item = bundle.find(file.key()); !item || item->file.kind == BundleFileKind::model)
      throw BadRequest("neither the profile nor a strategy names " + std::string(file.key()) + ". Remove it from the request");
  return bundle;
}

// A request is limited to 1 MiB, so the console stages larger files in the data directory, in base64.
json::object requested_files(const DataDirectory& data, const json::object& request) {
  if (request.contains("files")) return request.at("files").as_object();
  json::object files =
      json::parse(read_file(data.path / std::filesystem::path(text_at(request, "staged_files")).filename())).as_object();
  for (auto& file : files) file.value() = from_base64(file.value().as_string());
  return files;
}

// Replaces the models of `bundle` with those of `base`. Models are rolled back separately from the configuration.
Bundle with_models_of(const Bundle& base, Bundle bundle) {
  std::erase_if(bundle.items, [](const auto& one) { return one.second.file.kind == BundleFileKind::model; });
  for (const auto& [name, item] : base.items)
    if (item.file.kind == BundleFileKind::model) bundle.put(item);
  return bundle;
}

void add_change_warnings(const DataDirectory& data, const Bundle& base, const Bundle& next, std::vector<std::string>& notes) {
  const Profile profile = read_profile_text(next.profile(), bundled_profile);
  for (const auto& [limit, value] : limits_as_text(limits_at_equity(profile.limits, profile.equity_limits), PickerKey::account))
    if (value == "none")
      notes.push_back(fmt::format("Warning: the profile does not set {}. An unset limit denies every entry.", limit));
  for (const auto& [name, item] : next.items) {
    const BundleItem* before = base.find(name);
    if (name == bundled_profile || !before || before->file == item.file) continue;
    const std::filesystem::path path = local_file(data, name);
    if (const auto local = BundleItem::read(path, name, item.file.kind); local && local->file.hash != item.file.hash)
      notes.push_back(
          fmt::format("Note: the node's copy of {0} is not rewritten, and differs from the new version. Compare {1} with `tally "
                      "config show {0}`",
                      name, path.string()));
  }
}

void add_approval_notes(const ConfigResult& result, const BundleLog& log, std::vector<std::string>& notes) {
  if (result.needs_approval && result.changes.size() > 1)
    notes.emplace_back("Note: all of these changes wait for the approval, and a rejection drops them all.");
  if (result.outcome == ConfigOutcome::unchanged && log.requested() && log.approval == TransferStatus::requested)
    notes.push_back(
        fmt::format("Note: version {} still waits for another operator's approval. They can run `tally transfer approve {}`",
                    log.requested()->record.version, log.requested()->record.transfer));
}

BundleRecorded signed_by_requester(BundleRecorded record, const json::object& request) {
  record.by = OperatorId(text_at(request, "by"));
  record.origin = request.contains("from_api") ? BundleOrigin::api : BundleOrigin::command_line;
  if (request.contains("reason")) record.reason = text_at(request, "reason");
  if (record.by.empty()) throw BadRequest("'by' must name the operator who makes this change");
  if (record.reason.size() > command_text_max)
    throw BadRequest(fmt::format("TEXT_TOO_LONG: reason is longer than {} bytes", command_text_max));
  return record;
}

}  // namespace

json::object AccountConfiguration::run(const json::object& request) {
  const std::string operation = text_at(request, "op");
  try {
    if (operation == "config_apply") return config_response(apply(request));
    if (operation == "strategy_reload") scan_local_files(true);
    if (operation == "model_adopt") share_model(request);
    json::object response = ask_leader(request);
    if (operation == "strategy_reload") annotate_strategies(response);
    return response;
  } catch (const ProfileError& error) {
    throw BadRequest(error.what());
  } catch (const TryAgain&) {
    if (operation != "config_read") throw;
    return run_as_leader(request);  // without a leader, fall back to this node's copy
  }
}

json::object AccountConfiguration::ask_leader(const json::object& request) {
  const bool is_own = !in_cluster() && is_for_leader(text_at(request, "op"));
  return is_own ? run_as_leader(request) : ports_.to_leader(request);
}

ConfigResult AccountConfiguration::send(const Proposal& proposal, const Bundle& base) {
  auto result = config_view<ConfigResult>(ask_leader({{"op", "config_propose"},
                                                      {"record", json_codec::write(proposal.record)},
                                                      {"files", bundle_json(proposal.bundle, base)},
                                                      {"base", proposal.base},
                                                      {"sets_up_alerts", proposal.sets_up_alerts},
                                                      {"dry_run", proposal.dry_run}}));
  if (result.outcome == ConfigOutcome::applied) await_version(result.version);
  return result;
}

void AccountConfiguration::await_version(std::uint64_t version) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(10);
  for (; current().second.version() < version; std::this_thread::sleep_for(std::chrono::milliseconds(10)))
    if (std::chrono::steady_clock::now() > until)
      throw Unreachable(
          fmt::format("configuration version {} is in force, but has not reached this node. Use another node", version));
}

void AccountConfiguration::catch_up() {
  await_version(number_at(ask_leader({{"op", "config_read"}, {"number_only", true}}), "version"));
}

// The new version comes from the request's `rollback`, `files`, `staged_files` or `upload`. The default is this node's local
// edits.
ConfigResult AccountConfiguration::apply(const json::object& request) {
  if (ports_.has_entries && !ports_.has_entries()) throw BadRequest("a witness has no configuration. Use another node");
  const std::lock_guard scan_lock(scan_mutex_);
  catch_up();
  Lock lock(mutex_);
  const auto [base, log] = current();
  Proposal proposal{{}, signed_by_requester(file_record(), request), log.version(), request.contains("dry_run")};
  proposal.sets_up_alerts = request.contains("sets_up_alerts");
  if (request.contains("key")) proposal.record.key = IdempotencyKey(text_at(request, "key"));
  if (proposal.record.key.empty()) throw BadRequest("the key must not be empty");
  const auto has_key = [&](const BundleVersion& one) { return one.record.key == proposal.record.key; };
  if (request.contains("base") && std::ranges::none_of(log.versions, has_key)) proposal.base = number_at(request, "base");

  std::vector<std::string> notes;
  LocalEdit edit;
  if (request.contains("rollback")) {
    const BundleRecorded& old = log.numbered(number_at(request, "rollback")).record;
    if (old.status != BundleStatus::applied)
      throw BadRequest(fmt::format("version {} was never in force. See tally config history", old.version));
    proposal.bundle = with_models_of(base, load_bundle(*ports_.journal, ports_.account, log, old.files));
    proposal.record.reason.insert(
        0, fmt::format("rollback to version {}{}", old.version, proposal.record.reason.empty() ? "" : ": "));
  } else if (request.contains("files") || request.contains("staged_files")) {
    log.numbered(0);  // throws if there is no version
    proposal.bundle = with_replaced_files(base, requested_files(ports_.data, request));
  } else if (request.contains("upload")) {
    proposal.bundle = uploaded(request, notes);
  } else {
    local_.take_local_keys(base);
    edit = local_.edit(base, log, [](const BundleFile&) { return true; });
    proposal.bundle = edit.bundle;
    for (const DifferingFile& file : edit.differing) {
      if (file.state != FileState::conflict) continue;
      const std::string why = file.conflict + " To put the whole file in force, run: tally config apply " + file.forced_by;
      const bool holds_back_profile = file.owner.kind == BundleFileKind::profile && edit.bundle.profile() == base.profile();
      if (holds_back_profile || edit.bundle.files() == base.files()) throw Denied("CONFIG_FILE_OLD: " + why);
      notes.push_back("Ignored: " + why);
    }
  }
  lock.unlock();

  ConfigResult result = send(proposal, base);
  if (result.outcome != ConfigOutcome::unchanged) add_change_warnings(ports_.data, base, proposal.bundle, notes);
  add_approval_notes(result, log, notes);
  result.notes = std::move(notes);
  if (proposal.dry_run) return result;
  lock.lock();
  if (result.outcome == ConfigOutcome::applied) local_.drop_local_keys(result.changes);
  if (proposal.record.origin == BundleOrigin::command_line) problems_.erase(unused_named_profile);
  if (bundle_.empty()) return result;
  // The file keeps the requested text. If it returned to the old one, a further edit would ask for the old bank details again.
  if (result.outcome == ConfigOutcome::requested &&
      std::ranges::count(result.changes, payment_instructions_setting, &BundleChange::key) > 0)
    edit.profiles.clear();
  accept(edit);
  compare_local_files();
  return result;
}

// A request is limited to 1 MiB, so the command line stages its files in the data directory (bundle_upload.hpp).
Bundle AccountConfiguration::uploaded(const json::object& request, std::vector<std::string>& notes) {
  const json::value upload =
      json::parse(read_file(ports_.data.path / std::filesystem::path(text_at(request, "upload")).filename()));
  const Bundle offered = bundle_from_json(upload.at("files").as_array(), {});
  const bool is_forced = upload.as_object().contains("forced");
  std::set<std::string> changed;  // names of changed owner files. A strategy is accepted together with all its files
  const auto lookup = [&](const BundleFile& file, const BundleFile& owner) -> std::optional<BundleItem> {
    const json::value* source = upload.at("sources").as_object().if_contains(file.name);
    const BundleItem *item = offered.find(file.name), *active = bundle_.find(file.name);
    if (!source || !item) return std::nullopt;
    const std::string path = text_at(source->as_object(), "path");
    const Time modified{source->at("modified").to_number<std::int64_t>()};
    if (!active || active->file.hash == item->file.hash) return *item;
    if (was_uploaded_after(log_, file.name, modified)) {
      notes.push_back("Ignored: " + path + " is older than the upload of that name. To use it, run touch on it and apply again");
      return std::nullopt;
    }
    if (is_forced || !local_.is_old(*item, path, modified, log_)) changed.insert(owner.name);
    if (changed.contains(owner.name)) return *item;
    notes.push_back("Ignored: " + path + " is older than the version in force. To return to it, run tally config apply " + path);
    return std::nullopt;
  };
  std::string profile = local_.without_local_keys(offered.profile(), bundle_);
  if (!bundle_.empty() && (is_forced || yaml_changes(bundle_.profile(), profile).empty())) profile = bundle_.profile();
  collect_bundle(profile, bundled_profile, bundle_, lookup);  // the first pass only fills `changed`
  notes.clear();
  return collect_bundle(profile, bundled_profile, bundle_, lookup);
}

// Adds a model file to the shared configuration. An unknown or ambiguous hash, or an unsuitable model, is reported later by
// model_adopt.
void AccountConfiguration::share_model(const json::object& request) {
  const std::lock_guard scan_lock(scan_mutex_);
  if (current().first.empty()) return;
  std::vector<ModelHash> found = models_like(ports_.data.path / models_directory, text_at(request, "hash"));
  if (found.empty()) found = models_like(models_directory, text_at(request, "hash"));
  if (found.size() != 1) return;
  const std::string name = model_file_name(found.front().text());
  const auto item = BundleItem::read(local_file(ports_.data, name), name, BundleFileKind::model);
  if (!item || item->file.hash != found.front().text()) return;
  catch_up();
  const auto [base, log] = current();
  if (base.find(name)) return;
  Proposal proposal{with_models_of({}, base), signed_by_requester(file_record(), request), log.version()};
  for (const auto& [model, files] : log.models)
    for (const std::string& file : files)
      if (const BundleItem* used = base.find(file)) proposal.bundle.put(*used);
  proposal.bundle.put(*item);
  send(proposal, base);
}

}  // namespace tally
