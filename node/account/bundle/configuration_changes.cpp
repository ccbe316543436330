// The part of AccountConfiguration that the leader uses to apply and record a change. A bundle is one version of the
// configuration. A request for a second operator's approval is tracked as a "transfer".
#include <spdlog/spdlog.h>

#include <boost/algorithm/string/replace.hpp>
#include <boost/json.hpp>

#include "actors/risk_authority/risk_authority.hpp"
#include "files/wall_time.hpp"
#include "messages/codes.hpp"
#include "messages/utf8.hpp"
#include "node/account/account_node.hpp"
#include "node/account/profile_commands.hpp"
#include "node/account/bundle/account_configuration.hpp"
#include "node/account/bundle/alert_change.hpp"
#include "node/account/bundle/api_guard.hpp"
#include "node/account/bundle/bundle_checks.hpp"
#include "node/account/bundle/effective_settings.hpp"
#include "node/account/bundle/payment_approval.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"
#include "node/storage/operator_overrides.hpp"
#include "node/storage/shard_configuration.hpp"
#include "node/strategies/strategy_runner.hpp"
#include "node/storage/users/user_log.hpp"

namespace tally {
namespace {

constexpr std::size_t recorded_changes_max = 2'048;
constexpr std::size_t recorded_value_bytes_max = 1'024;

ConfigResult result_of_version(const BundleRecorded& record) {
  if (record.status == BundleStatus::dropped)
    throw Denied(
        fmt::format("CONFIG_DROPPED: version {} was not approved. Apply the change again with a new key", record.version));
  const bool waits = record.status == BundleStatus::requested;
  return {waits ? ConfigOutcome::requested : ConfigOutcome::applied,
          record.version,
          record.changes,
          needs_reload(record.changes),
          waits,
          record.transfer};
}

TryAgain account_not_serving() { return TryAgain("NO_LEADER: the account is starting or stopping. Try again"); }

Denied two_approvals() {
  return Denied(
      "TWO_APPROVALS: fees, protection, the transfer policy and the payment instructions each need an approval. Change them one "
      "at a time");
}

// Describes a version to its approver: the whole new text, and the other changes that are applied or dropped with it. Values are
// shown only for the profile, because a child process's file may hold secrets.
std::string payment_request_text(const Profile& profile, const BundleRecorded& record) {
  constexpr std::size_t named_max = 10;
  const std::string one_line = boost::replace_all_copy(profile.payment_instructions, "\n", " / ");
  std::string text = profile.payment_instructions.empty()
                         ? "the removal of the payment instructions"
                         : "the payment instructions " + boost::json::serialize(boost::json::string(one_line));
  const auto shown = [](const std::optional<std::string>& value) {
    constexpr std::size_t bytes_max = 60;
    return !value ? "(omitted)" : value->substr(0, bytes_max) + (value->size() > bytes_max ? "..." : "");
  };
  std::size_t others = 0;
  for (const BundleChange& change : record.changes) {
    const bool is_in_profile = change.file == bundled_profile;
    if ((is_in_profile && change.key == payment_instructions_setting) || ++others > named_max) continue;
    text += others == 1 ? " together with " : ", ";
    text += is_in_profile ? fmt::format("{} {} -> {}", change.key, shown(change.before), shown(change.after))
                          : change.file + (change.key.empty() ? "" : ": " + change.key);
  }
  if (others > named_max) text += fmt::format(" and {} more in `tally config history`", others - named_max);
  return as_utf8(fmt::format("{} (configuration version {})", text, record.version));
}

// Throws if the trial has denied the command.
bool waits_for_approval(const Message& command, const std::vector<Entry>& trial) {
  bool waits = false;
  for (const Entry& entry : trial)
    for (const Event& event : entry.events) {
      if (const auto* denied = get_if<CommandDenied>(&event.body); denied && denied->key == key_of(command))
        throw Denied(fmt::format("{}: {}", denied->rule.text(), denied->reason));
      if (const auto* step = get_if<TransferUpdated>(&event.body); step && step->transfer.key == key_of(command))
        waits = step->transfer.status == TransferStatus::requested;
    }
  return waits;
}

bool is_from_alert_form(const boost::json::object& request, const Bundle& base, const Bundle& next) {
  return request.contains("sets_up_alerts") && request.at("sets_up_alerts").as_bool() && !alert_change_text(base, next).empty();
}

// Checks an approved API change again, because another leader or an earlier release may have accepted the request. A refusal here
// never reaches the console, so the node writes the audit record itself.
void check_approved_api_change(const Bundle& base, const Bundle& next, const BundleLog& log, const DataDirectory& data) {
  try {
    if (alert_change_text(base, next).empty()) check_api_change(base, next, log, data);
  } catch (const Failure& error) {
    const BundleRecorded& request = log.requested()->record;
    UserRecord refusal;
    refusal.at = wall_time();
    refusal.event = AuditEvent::change_rejected;
    refusal.user = refusal.by = request.by.text();
    refusal.node = cluster_node_name(data);
    refusal.text = as_utf8(fmt::format("Configuration version {} by {} was refused after its approval. {}.", request.version,
                                       refusal.by, error.what()));
    UserLog(data).append(refusal.at, [&](const UserLog::Contents&) { return std::vector{refusal}; });
    throw;
  }
}

}  // namespace

boost::json::object AccountConfiguration::run_as_leader(const boost::json::object& request) {
  if (text_at(request, "op") == "config_read") {
    const BundleLog log = current().second;
    if (request.contains("number_only")) return {{"version", log.version()}};
    return read_configuration(*ports_.journal, ports_.account, log, request);
  }
  const std::unique_lock turn(proposing_, std::chrono::seconds(3));
  if (!turn) throw TryAgain("BUSY: another configuration change is being applied. Try again");
  try {
    return config_response(propose(request));
  } catch (const ProfileError& error) {
    throw BadRequest(error.what());
  } catch (const std::future_error&) {
    throw account_not_serving();
  }
}

// The slow checks run on the caller's thread, so that the account's owner thread can still react to a loss of leadership.
ConfigResult AccountConfiguration::propose(const boost::json::object& request) {
  Lock lock(mutex_);
  if (!serves_) throw account_not_serving();
  if (unrecorded_ || !ports_.journal->accepts_commands())
    throw Refused("DISK_RESERVE: the leader cannot record a configuration. Free some disk space");
  const auto [base, log] = current();
  if (!log.requested()) folder_.prune();  // removes the previous proposal
  lock.unlock();

  BundleRecorded record;
  json_codec::read(request.at("record"), JsonPath(), record);
  const auto retried = std::ranges::find(log.versions, record.key, [](const BundleVersion& one) { return one.record.key; });
  const bool is_retry = retried != log.versions.end();
  const std::uint64_t version = number_at(request, "base");
  if (version != log.version())
    throw Refused(
        fmt::format("CONFIG_CHANGED: version {} has come into force meanwhile. Review the change again", log.version()));
  Bundle bundle = bundle_from_json(request.at("files").as_array(), base);
  if (!base.empty()) bundle.set_profile(with_known_products(bundle.profile(), base.profile()));
  if (is_retry && bundle.files() != retried->record.files)
    throw Denied(fmt::format("KEY_REUSED: this key was already used for version {}. Use a new key", retried->record.version));
  if (is_retry) return result_of_version(retried->record);
  if (bundle.files() == base.files()) return {ConfigOutcome::unchanged, version};
  if (record.origin == BundleOrigin::api && !is_from_alert_form(request, base, bundle))
    check_api_change(base, bundle, log, ports_.data);
  if (const BundleVersion* other = log.requested())
    throw Denied(
        fmt::format("APPROVAL_PENDING: version {0} waits for a second operator. First run tally transfer approve {1} or "
                    "tally transfer cancel {1}",
                    other->record.version, other->record.transfer));
  const CheckedBundle next = checked(std::move(bundle), base);
  check_open_positions(base, next, log, *ports_.journal);
  check_with_broker(base, next, true);
  const bool dry_run = request.at("dry_run").as_bool();
  if (!dry_run || record.origin != BundleOrigin::api)
    // Skipped for an API dry run, which would start programs without leaving a record.
    start_changed_programs(next, log, watcher_.stop_token());

  lock.lock();
  if (!serves_ || log_.version() != version) throw account_not_serving();
  waiting_ = std::packaged_task<ConfigResult()>([&] { return commit(next, record, dry_run); });
  std::future<ConfigResult> result = waiting_.get_future();
  lock.unlock();
  if (ports_.wake)
    ports_.wake();
  else
    serve();
  return result.get();
}

void AccountConfiguration::serve() {
  Lock lock(mutex_);
  if (!serves_) return;
  auto change = std::exchange(waiting_, {});
  const bool is_decided = log_.requested() && log_.approval != TransferStatus::requested;
  lock.unlock();
  record_start();
  if (change.valid()) change();
  try {
    if (is_decided && node_ && ports_.journal->accepts_commands()) conclude_request();
  } catch (const std::exception& error) {
    spdlog::error("{}: cannot conclude the requested configuration change: {}", ports_.account.text(), error.what());
  }
  if (node_) return;
  stop();
  throw Failure("the account did not start again after a configuration change failed. See the node's log");
}

BundleRecorded AccountConfiguration::numbered(BundleRecorded record, const Bundle& bundle) const {
  const Lock lock(mutex_);
  record.version = log_.versions.empty() ? 1 : log_.versions.back().record.version + 1;
  record.files = bundle.files();
  record.changes = bundle_changes(bundle_, bundle);
  if (record.changes.size() > recorded_changes_max) record.changes.resize(recorded_changes_max);
  for (BundleChange& change : record.changes)
    for (std::optional<std::string>* value : {&change.before, &change.after})
      if (*value) *value = as_utf8((*value)->substr(0, recorded_value_bytes_max));
  return record;
}

ConfigResult AccountConfiguration::commit(const CheckedBundle& next, BundleRecorded record, bool dry_run) {
  const auto [base, log] = current();
  if (ports_.wake && !in_cluster()) check_needs_no_restart(node_->profile(), next.profile);
  record = numbered(std::move(record), next.bundle);
  const bool reloads = needs_reload(bundle_changes(base, next.bundle));
  const bool changes_profile = base.empty() || base.profile() != next.bundle.profile();
  Trial trial = changes_profile ? try_commands(next.profile, record) : Trial{};
  std::string to_approve = record.origin == BundleOrigin::api ? alert_change_text(base, next.bundle) : "";
  if (!to_approve.empty() && !requires_second_approval(*ports_.journal, ports_.account)) to_approve.clear();
  if (changes_profile) {
    Lock lock(mutex_);
    const Profile before = base.empty() ? node_->profile() : profile_in(folder_.unpack(local_.with_local_keys(base)));
    lock.unlock();
    if (needs_payment_approval(before, next.profile, *ports_.journal, ports_.account))
      to_approve = payment_request_text(next.profile, record);
  }
  if (!to_approve.empty()) {
    if (trial.to_approve) throw two_approvals();
    const Message request = PaymentInstructionsProposed{record.key, record.by, to_approve};
    if (!waits_for_approval(request, ShardReading(*ports_.journal, ports_.account).try_out({request}, node_->time().now())))
      throw Denied("KEY_REUSED: another command has used this idempotency key. Choose a new one");
    trial.to_approve = request;
  }
  if (dry_run)
    return {ConfigOutcome::valid, log.version(), record.changes, reloads, trial.to_approve.has_value(), 0, {}, trial.effective};
  store(next.bundle);
  if (trial.to_approve) {
    record.status = BundleStatus::requested;
    submit({record, *std::move(trial.to_approve)});
  } else {
    take_effect(next, record, reloads);
  }
  watcher_.wake();
  ConfigResult result = result_of_version(current().second.versions.back().record);
  result.effective = std::move(trial.effective);
  return result;
}

// Runs the profile's commands on a copy of the account, because only the entities know which ones are denied or need approval.
AccountConfiguration::Trial AccountConfiguration::try_commands(const Profile& profile, const BundleRecorded& record) {
  const StartingPoint point = starting_point(*ports_.journal, ports_.account);
  std::optional<ShardReading> copy;
  std::optional<Message> needs_approval;
  EffectiveSettings before;
  for (Message& command : profile_commands(profile, point)) {
    if (is_configured(point, command)) continue;
    if (const OperatorId named = profile.protection.by; std::holds_alternative<SetInstructions>(command) &&
                                                        record.origin == BundleOrigin::api && !named.empty() &&
                                                        named != record.by)
      throw Denied(
          fmt::format("OPERATOR_MISMATCH: you can give a standing instruction only in your own name. Set protection.by to {}",
                      record.by.text()));
    if (!copy) before = effective_settings(copy.emplace(*ports_.journal, ports_.account), ports_.account);
    std::vector<Message> input;
    node_->market().capture(command, input);
    input.push_back(command);
    if (auto overrides = overrides_to_keep(copy->state<RiskAuthority>(ports_.account), point, command))
      input.push_back(*std::move(overrides));
    if (!waits_for_approval(command, copy->try_out(std::move(input), node_->time().now()))) continue;
    if (needs_approval) throw two_approvals();
    const auto sign = [&](auto* request) {
      if (request) std::tie(request->key, request->by) = std::tie(record.key, record.by);
    };
    sign(get_if<SetFeeTerms>(&command));
    sign(get_if<SetInstructions>(&command));
    sign(get_if<SetTransferPolicy>(&command));
    needs_approval = std::move(command);
  }
  if (!copy) return {};
  EffectiveSettings after = effective_settings(*copy, ports_.account);
  if (needs_approval) assume_command(after, *needs_approval);
  return {std::move(needs_approval), setting_changes(before, after)};
}

void AccountConfiguration::take_effect(const CheckedBundle& next, const BundleRecorded& record, bool reloads) {
  try {
    if (reloads) {
      activate(next.bundle);
    } else if (std::ranges::count(record.changes, bundled_profile, &BundleChange::file) > 0 ||
               record.changes.size() == recorded_changes_max) {
      const StartingPoint point = starting_point(*ports_.journal, ports_.account);
      configure_shard(node_->node(), *ports_.journal, ports_.account, point, profile_commands(next.profile, point));
    }
    submit({record});
    const Lock lock(mutex_);
    folder_.publish(local_.with_local_keys(next.bundle));
  } catch (const std::exception& error) {
    spdlog::error("{}: configuration version {} failed: {}", ports_.account.text(), record.version, error.what());
    try {
      if (const Bundle in_force = current().first; in_force.empty())
        start_without_bundle();
      else
        activate(in_force);
    } catch (const std::exception& rollback_error) {
      spdlog::error("{}: cannot return to the version in force: {}", ports_.account.text(), rollback_error.what());
      node_ = nullptr;
    }
    throw;
  }
  spdlog::info("{}: configuration version {} by {} is in force", ports_.account.text(), record.version, record.by.text());
  const auto is_of_file = [](const BundleChange& change) { return change.file != bundled_profile; };
  if (!reloads && node_->strategies() && std::ranges::any_of(record.changes, is_of_file)) node_->strategies()->reload();
}

// Applies or drops a version once its approval is decided. The approval itself executed only the command that required it. The
// rest of the version is applied here, if it is still valid.
void AccountConfiguration::conclude_request() {
  const auto [base, log] = current();
  if (!log.requested()) return;
  BundleRecorded record = log.requested()->record;
  try {
    if (log.approval == TransferStatus::approved) {
      Bundle bundle = load_bundle(*ports_.journal, ports_.account, log, record.files);
      if (record.origin == BundleOrigin::api) check_approved_api_change(base, bundle, log, ports_.data);
      const CheckedBundle next = checked(std::move(bundle), base);
      check_open_positions(base, next, log, *ports_.journal);
      if (try_commands(next.profile, record).to_approve) throw Denied("the approved terms have been changed since");
      record.status = BundleStatus::applied;
      return take_effect(next, record, needs_reload(bundle_changes(base, next.bundle)));
    }
  } catch (const std::exception& error) {
    if (!node_ || !current().second.requested()) throw;
    node_->record(Code::CONFIG_DROPPED, Severity::warning, std::to_string(record.version),
                  fmt::format("Request {} was approved, but the rest of configuration version {} cannot be applied: {}",
                              record.transfer, record.version, error.what()));
  }
  record.status = BundleStatus::dropped;
  submit({record});
}

void AccountConfiguration::store(const Bundle& bundle) {
  for (BundleContentStored& piece : missing_content(current().second, bundle)) submit({std::move(piece)});
}

void AccountConfiguration::submit(std::vector<Message> messages) {
  const auto outcome = std::make_shared<std::promise<Outcome>>();
  node_->node().submit(ports_.account, std::move(messages), "config", [outcome](const Outcome& one) { outcome->set_value(one); });
  throw_if_not_recorded(outcome->get_future().get());
  follow();
}

}  // namespace tally
