// The part of AccountConfiguration that watches the local files. An edit of a strategy is proposed at once. An edit of the
// profile or of a service's file is only reported, and waits for a start of the account or for `tally config apply`.
#include <spdlog/spdlog.h>

#include <boost/algorithm/string/split.hpp>
#include <boost/json.hpp>

#include "actors/host/live/time_authority.hpp"
#include "messages/utf8.hpp"
#include "node/bundle/account_configuration.hpp"
#include "node/bundle/bundle_checks.hpp"
#include "node/bundle/migration.hpp"
#include "node/core/failure.hpp"
#include "node/core/health.hpp"
#include "node/core/request_fields.hpp"
#include "node/core/first_and_last_line.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds file_watch_interval{300};
constexpr Offset long_bundle_backlog = 1'024;  // journal entries
constexpr const char* edit_refused = "CONFIG_EDIT_REFUSED";

}  // namespace

void AccountConfiguration::start_watching() {
  watcher_ = std::thread([this] {
    std::string last_error;
    for (Lock lock(mutex_); !stops_watching_;
         stop_signal_.wait_for(lock, file_watch_interval, [this] { return stops_watching_; })) {
      lock.unlock();
      try {
        look(false);
        last_error.clear();
      } catch (const std::exception& error) {
        if (std::exchange(last_error, error.what()) != error.what())
          spdlog::info("{}: the local files will be checked again: {}", ports_.account.text(), error.what());
      }
      lock.lock();
    }
  });
}

void AccountConfiguration::stop_watching() {
  {
    const Lock lock(mutex_);
    stops_watching_ = true;
  }
  stop_signal_.notify_all();
  if (watcher_.joinable()) watcher_.join();
}

// Unless `at_once`, a file must have been unchanged since the previous look, because an editor may still be writing it.
void AccountConfiguration::look(bool at_once) {
  const std::lock_guard looking(looking_);
  Lock lock(mutex_);
  if (leads_ && (!serves_ || unrecorded_)) return;
  if (ports_.has_entries && !ports_.has_entries()) return;
  if (ports_.journal->committed(ports_.account) > log_.folded + long_bundle_backlog) {  // the status must not wait for it
    BundleLog log = log_;
    lock.unlock();
    log.follow(*ports_.journal, ports_.account);
    lock.lock();
    if (log.folded > log_.folded) log_ = std::move(log);
  }
  follow();
  const std::string stamps = fmt::format("{} {} {} {} {}\n{}", log_.version(), log_.requested() != nullptr, log_.configured_at.ns,
                                         may_record(), leads_, local_.stamps(bundle_));
  const bool is_settled = std::exchange(stamps_seen_, stamps) == stamps;
  if (!at_once && (!is_settled || stamps == stamps_taken_)) return;
  if (bundle_.empty()) {
    lock.unlock();
    offer_first_version();
  } else {
    local_.take_local_keys(bundle_);
    LocalEdit edit;
    try {
      edit = local_.edit(bundle_, log_, std::not_fn(is_settings_file));
      look_at_profile();
    } catch (const ProfileError& error) {
      report_refused(bundled_profile, error.what());
    }
    std::erase_if(problems_, [&](const auto& one) {
      return one.second.code == edit_refused && one.first != bundled_profile && !edit.owners.contains(one.first);
    });
    if (edit.owners.empty()) local_.accept(edit);
    problems_.erase("");
    lock.unlock();
    for (const auto& [name, kind] : edit.owners) look_at_strategy(name);
  }
  stamps_taken_ = stamps;
}

void AccountConfiguration::look_at_profile() {
  const LocalEdit edit = local_.edit(bundle_, log_, is_settings_file);
  const std::vector<BundleChange> changes = bundle_changes(bundle_, edit.bundle);
  if (changes.empty()) {
    problems_.erase(bundled_profile);
    return edit.ignored.empty() ? accept(edit) : report_ignored(edit);
  }
  if (log_.requested() && log_.requested()->record.files == edit.bundle.files()) {
    problems_.erase(bundled_profile);
    return;
  }
  const BundleChange& first = changes.front();
  report(bundled_profile, "CONFIG_EDIT_PENDING",
         fmt::format("A local edit of {} is not in force{}{}.", first.file, first.key.empty() ? "" : ": " + first.key,
                     changes.size() > 1 ? fmt::format(", and {} more changes", changes.size() - 1) : ""),
         "Run `tally config apply` on that node, or undo the edit.");
}

// Other failures than these two are temporary, so the next look tries again.
void AccountConfiguration::look_at_strategy(const std::string& name) {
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

// For a leader whose own files are outdated or missing.
void AccountConfiguration::offer_first_version() {
  Lock lock(mutex_);
  if (!in_cluster() || !may_record() || log_.configured_at == Time{}) return;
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
  report_ignored(edit);
  if (edit.profiles.contains("kept")) problems_.erase(bundled_profile);
  local_.rewrite_kept_profile(bundle_);
}

// ---- problems

void AccountConfiguration::report(const std::string& subject, const char* code, const std::string& text,
                                  const std::string& remedy) {
  const Lock lock(mutex_);
  Problem& problem = problems_[subject];
  if (problem.text == as_utf8(text)) return;
  problem = {code, as_utf8(text), remedy, wall_clock()};
  const BundleItem* item = bundle_.find(subject);
  if (const std::string strategy = item ? strategy_name_in(*item) : ""; !strategy.empty())
    spdlog::warn("strategy {} keeps running its previous version: {}", strategy, text);
  else
    spdlog::warn("{}: {}", ports_.account.text(), text);
}

void AccountConfiguration::report_refused(const std::string& name, const std::string& why) {
  const bool blocks_start =
      name == bundled_profile && !in_cluster() && read_profile_text(bundle_.profile(), name).service == ServiceSettings{};
  report(name, edit_refused, why,
         blocks_start ? "Correct the file before the next start of tallyd, which would fail."
                      : "Correct the file, or undo the edit.");
}

// It stays until an operator applies a configuration here, because the node may have rewritten the file since.
void AccountConfiguration::report_ignored(const LocalEdit& edit) {
  for (const auto& [name, why] : edit.ignored)
    report(
        "ignored " + name, "CONFIG_FILE_OLD", why,
        "To use these values, apply that file by its name. Otherwise undo the edit, and run `tally config apply` on that node.");
}

void AccountConfiguration::report_to(NodeHealth& health) const {
  const Lock lock(mutex_);
  for (const auto& [subject, problem] : problems_) {
    const std::string text = (problem.code == edit_refused ? "An edit was refused: " : "") + first_and_last_line(problem.text);
    health.problems.push_back({problem.code, "warning", in_cluster() ? fmt::format("Node {}: {}", ports_.node, text) : text,
                               ports_.node, problem.since.ns, problem.remedy});
  }
}

void AccountConfiguration::annotate_strategies(boost::json::object& response) const {
  const Lock lock(mutex_);
  const auto annotate_row = [&](boost::json::object& row) {
    const std::string name = with_bundle_names(text_at(row, "file"), folder_.current(), bundle_);
    row["file"] = name;
    const auto refused = problems_.find(name);
    if (refused == problems_.end() || !row.contains("mistakes")) return;
    std::vector<std::string> lines;
    boost::split(lines, refused->second.text, [](char c) { return c == '\n'; });
    boost::json::array& mistakes = row["mistakes"].as_array();
    for (const std::string& line : lines)
      if (std::ranges::count(mistakes, boost::json::value(line)) == 0) mistakes.emplace_back(line);
    if (row["detail"] == "") row["detail"] = "the previous version keeps running: " + lines.front();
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
