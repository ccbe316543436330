// The part of AccountConfiguration that watches the local files. An edit of a strategy is proposed at once. An edit of the
// profile or of a service's file is only reported, and waits for a start of the account or for `tally config apply`.
#include <spdlog/spdlog.h>

#include <boost/algorithm/string/split.hpp>
#include <boost/json.hpp>

#include "actors/host/live/time_authority.hpp"
#include "messages/utf8.hpp"
#include "node/account/bundle/account_configuration.hpp"
#include "node/account/bundle/bundle_checks.hpp"
#include "node/account/bundle/migration.hpp"
#include "node/core/failure.hpp"
#include "node/core/health.hpp"
#include "node/core/remedies.hpp"
#include "node/core/request_fields.hpp"
#include "node/core/first_and_last_line.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds file_watch_interval{1'000}, file_settling_time{200};
constexpr std::chrono::minutes proposal_time_max{5};  // a proposal may start programs and warm up strategies
constexpr Offset long_bundle_backlog = 1'024;         // journal entries

std::string forcing_remedy(const DifferingFile& file) {
  const char* quote = file.forced_by.find_first_of(" ()&;$*") == std::string::npos ? "" : "'";
  return fmt::format(
      "To put it in force, run `tally config apply {0}{1}{0}` on that node. Otherwise delete it, or replace it with the version "
      "in force.",
      quote, file.forced_by);
}

}  // namespace

void AccountConfiguration::start_watching() {
  watcher_.start({.name = "configuration",
                  .account = std::string(ports_.account.text()),
                  .step = [this] { watch(); },
                  .interval = file_watch_interval,
                  .silence_limit = proposal_time_max,
                  .consequence = "edits of local files are not applied"});
}

void AccountConfiguration::stop_watching() { watcher_.stop(); }

void AccountConfiguration::watch() {
  const auto postpone = [&](const Failure& failure) {
    spdlog::debug("{}: the local files will be checked again: {}", ports_.account.text(), failure.what());
  };
  try {
    if (const Lock scan_lock(scan_mutex_, std::try_to_lock); scan_lock) scan_local_files(false);
  } catch (const Refused& failure) {
    postpone(failure);
  } catch (const Unreachable& failure) {
    postpone(failure);
  } catch (const OutcomeUnknown& failure) {
    postpone(failure);
  }
  Lock lock(mutex_);
  const bool owner_has_work = serves_ && (unrecorded_ || (log_.requested() && log_.approval != TransferStatus::requested));
  lock.unlock();
  if (owner_has_work && ports_.wake) ports_.wake();
}

// Unless `at_once`, a file must have been unchanged for a moment, because an editor may still be writing it.
void AccountConfiguration::scan_local_files(bool at_once) {
  const std::lock_guard scan_lock(scan_mutex_);
  Lock lock(mutex_);
  if (leads_ && (!serves_ || unrecorded_)) return;
  if (ports_.has_entries && !ports_.has_entries()) return;
  // Catch up without the lock, so that status requests are not blocked.
  if (ports_.journal->committed(ports_.account) > log_.folded + long_bundle_backlog) {
    BundleLog log = log_;
    lock.unlock();
    log.follow(*ports_.journal, ports_.account);
    lock.lock();
    if (log.folded > log_.folded) log_ = std::move(log);
  }
  follow();
  const std::string stamps = fmt::format("{} {} {} {}\n{}", log_.version(), log_.requested() != nullptr, log_.configured_at.ns,
                                         leads_, local_.stamps(bundle_));
  const auto now = std::chrono::steady_clock::now();
  if (std::exchange(stamps_seen_, stamps) != stamps) settled_at_ = now + file_settling_time;
  if (!at_once && now < settled_at_) return watcher_.wake_after(settled_at_ - now);
  if (!at_once && stamps == stamps_taken_) return;
  if (bundle_.empty()) {
    lock.unlock();
    offer_first_version();
  } else {
    const std::set<std::string> edited = compare_local_files();
    problems_.erase("");
    lock.unlock();
    for (const std::string& name : edited) propose_strategy_edit(name);
    if (!edited.empty()) compare_local_files();
  }
  stamps_taken_ = stamps;
}

// Compares every local file with the version in force. Returns the strategies and data files whose edits can be proposed.
std::set<std::string> AccountConfiguration::compare_local_files() {
  const Lock lock(mutex_);
  local_.take_local_keys(bundle_);
  std::set<std::string> edited;
  try {
    differing_ = local_.edit(bundle_, log_, std::not_fn(is_settings_file)).differing;
    for (const DifferingFile& file : differing_)
      if (file.state == FileState::edited) edited.insert(file.owner.name);
    const LocalEdit edit = local_.edit(bundle_, log_, is_settings_file);
    report_pending(edit);
    for (const DifferingFile& file : edit.differing)
      if (file.state != FileState::edited) differing_.push_back(file);
  } catch (const ProfileError& error) {
    // A file that has changed since it settled may be half written. The next scan reads it again.
    if (stamps_seen_.ends_with(local_.stamps(bundle_))) report_refused(bundled_profile, error.what());
  }
  std::set<std::string> conflicts;
  for (const DifferingFile& file : differing_)
    if (file.state == FileState::conflict && conflicts.insert("conflict " + file.path).second)
      report("conflict " + file.path, Code::CONFIG_FILE_OLD, file.conflict, forcing_remedy(file));
  std::erase_if(problems_, [&](const auto& one) {
    if (one.second.code == Code::CONFIG_FILE_OLD) return !conflicts.contains(one.first);
    return one.second.code == Code::CONFIG_EDIT_REFUSED && one.first != bundled_profile && !edited.contains(one.first);
  });
  accept({});  // saves the baselines of files that match the active version
  return edited;
}

void AccountConfiguration::report_pending(const LocalEdit& edit) {
  const std::vector<BundleChange> changes = bundle_changes(bundle_, edit.bundle);
  if (changes.empty() || (log_.requested() && log_.requested()->record.files == edit.bundle.files())) {
    problems_.erase(bundled_profile);
    return;
  }
  std::string paths;
  for (const DifferingFile& file : edit.differing)
    if (file.state == FileState::edited) paths.append(paths.empty() ? "" : " and ").append(file.path);
  const std::string& key = changes.front().key;
  report(bundled_profile, Code::CONFIG_EDIT_PENDING,
         fmt::format(
             "A local edit of {} is not in force{}{}.", paths, key.empty() ? "" : ": " + key,
             changes.size() > 1 ? fmt::format(", and {} more change{}", changes.size() - 1, changes.size() > 2 ? "s" : "") : ""),
         "Run `tally config apply` on that node, or undo the edit.");
}

// Proposes the edit of one strategy. Failures other than BadRequest and Denied are temporary, and are retried by the next scan.
void AccountConfiguration::propose_strategy_edit(const std::string& name) {
  Lock lock(mutex_);
  const auto [base, log] = current();
  const LocalEdit edit = local_.edit(base, log, [&](const BundleFile& owner) { return owner.name == name; });
  lock.unlock();
  try {
    const std::vector<BundleChange> changes = bundle_changes(base, edit.bundle);
    for (const BundleChange& change : changes)
      if (change.key == "strategy" && change.before && change.after)
        throw Denied(fmt::format("{}: the strategy name changed to '{}' from '{}'", name, *change.after, *change.before));
    if (!changes.empty()) send({edit.bundle, file_record(), log.version()}, base);
    lock.lock();
    problems_.erase(name);
    accept(edit);
  } catch (const BadRequest& error) {
    report_refused(name, error.what());
  } catch (const Denied& error) {
    report_refused(name, error.what());
  }
}

// Proposes this node's files as the first version, in case the leader's own files are outdated or missing.
void AccountConfiguration::offer_first_version() {
  Lock lock(mutex_);
  if (!in_cluster() || log_.configured_at == Time{}) return;
  try {
    const LocalEdit edit = local_.edit({}, log_, [](const BundleFile&) { return true; });
    const Time written = local_.first_profile_time();
    const BundleLog log = log_;
    lock.unlock();
    Profile profile = with_local_files(read_profile_text(edit.bundle.profile(), bundled_profile), ports_.data);
    if (restore_recorded_settings(profile, written, log, *ports_.journal) || !outdated_strategy(profile, written, log).empty())
      return;
    send({edit.bundle, file_record()}, {});
    accept(edit);
  } catch (const Refused&) {
    throw;
  } catch (const std::runtime_error& error) {
    spdlog::info("{}: this node's files cannot become the shared configuration: {}", ports_.account.text(), error.what());
  }
}

void AccountConfiguration::accept(const LocalEdit& edit) {
  const Lock lock(mutex_);
  local_.accept(edit);
  if (edit.profiles.contains("kept")) problems_.erase(bundled_profile);
  local_.rewrite_kept_profile(bundle_);
}

// ---- problems

void AccountConfiguration::report(const std::string& subject, ProblemCode code, const std::string& text,
                                  const std::string& remedy) {
  const Lock lock(mutex_);
  Problem& problem = problems_[subject];
  if (problem.text == as_utf8(text)) return;
  problem = {std::string(text_of(code.code)), as_utf8(text), remedy, wall_clock()};
  const BundleItem* item = bundle_.find(subject);
  if (const std::string strategy = item ? strategy_name_in(*item) : ""; !strategy.empty())
    spdlog::warn("strategy {} keeps running its previous version: {}", strategy, text);
  else
    spdlog::warn("{}: {}", ports_.account.text(), text);
}

void AccountConfiguration::report_refused(const std::string& name, const std::string& why) {
  const bool blocks_start =
      name == bundled_profile && !in_cluster() && read_profile_text(bundle_.profile(), name).service == ServiceSettings{};
  const bool names_file = name == bundled_profile || why.find(name) != std::string::npos;
  report(name, Code::CONFIG_EDIT_REFUSED, names_file ? why : name + ": " + why,
         blocks_start ? "Correct the file before the next start of tallyd, which would fail."
                      : "Correct the file, or undo the edit.");
}

void AccountConfiguration::report_to(NodeHealth& health) const {
  constexpr std::size_t tasks_max = 100;
  const Lock lock(mutex_);
  const std::string node = in_cluster() ? "Node " + ports_.node + ": " : "";
  const auto local_remedy = [&](std::string_view code, const std::string& remedy) {
    return as_utf8(with_own_directory(code, remedy, std::filesystem::absolute(ports_.data.path).string()));
  };
  for (const auto& [subject, problem] : problems_) {
    const std::string text =
        (problem.code == Code::CONFIG_EDIT_REFUSED ? "An edit was refused: " : "") + first_and_last_line(problem.text);
    health.problems.push_back(
        {problem.code, "warning", node + text, ports_.node, problem.since.ns, local_remedy(problem.code, problem.remedy)});
  }
  std::set<std::string> listed;
  for (const DifferingFile& file : differing_) {
    const bool is_problem =
        file.state == FileState::conflict || (file.state == FileState::edited && problems_.contains(file.owner.name));
    if (is_problem || !listed.insert(file.path).second) continue;
    if (listed.size() > tasks_max)
      ++health.tasks.back().more;
    else
      health.tasks.push_back(
          problem_of(Code::CONFIG_FILE_DIFFERS, as_utf8(node + file.path + " differs from the version in force."),
                     std::string(ports_.account.text()), local_remedy(text_of(Code::CONFIG_FILE_DIFFERS), forcing_remedy(file))));
  }
}

void AccountConfiguration::annotate_strategies(boost::json::object& response) const {
  const Lock lock(mutex_);
  const auto annotate_row = [&](boost::json::object& row) {
    const std::string name = with_bundle_names(text_at(row, "file"), folder_.current(), bundle_);
    row["file"] = name;
    if (!row.contains("mistakes")) return;
    std::vector<std::string> lines;
    if (const auto refused = problems_.find(name); refused != problems_.end())
      boost::split(lines, refused->second.text, [](char c) { return c == '\n'; });
    if (!row.contains("differing_files")) row["differing_files"].emplace_array();
    const auto add = [&](const char* key, const std::string& text) {
      boost::json::array& list = row[key].as_array();
      if (std::ranges::count(list, boost::json::value(text)) == 0) list.emplace_back(text);
    };
    for (const DifferingFile& file : differing_) {
      if (file.owner.name != name) continue;
      add("differing_files", as_utf8((in_cluster() ? ports_.node + ':' : "") + file.path));
      if (file.state == FileState::conflict) lines.push_back(as_utf8(file.conflict + ' ' + forcing_remedy(file)));
    }
    for (const std::string& line : lines) add("mistakes", line);
    if (!lines.empty() && row["detail"] == "") row["detail"] = "the previous version keeps running: " + lines.front();
  };
  if (response.contains("file")) annotate_row(response);
  if (auto* rows = response.if_contains("strategies"))
    for (boost::json::value& row : rows->as_array()) annotate_row(row.as_object());
}

void AccountConfiguration::annotate(ControlServer::Operations& operations) {
  for (const char* name : {"strategies", "strategy_reload", "strategy_source"})
    operations[name] = [this, operation = operations.at(name)](const boost::json::object& request) {
      boost::json::object response = operation(request);
      annotate_strategies(response);
      return response;
    };
}

}  // namespace tally
