// The part of AccountConfiguration that starts the account. The other parts are in configuration_*.cpp.
// A bundle is one version of the configuration: the profile and the files that it references. The "named" profile is the file
// passed with --profile. "Local keys" are settings that apply to this node only.
#include "node/account/bundle/account_configuration.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "messages/codes.hpp"
#include "node/account/service_hooks.hpp"
#include "node/account/bundle/bundle_checks.hpp"
#include "node/account/bundle/migration.hpp"
#include "node/account/bundle/payment_approval.hpp"
#include "node/core/failure.hpp"
#include "node/core/fresh_key.hpp"
#include "node/storage/starting_point.hpp"
#include "node/strategies/strategy_file_source.hpp"

namespace tally {
namespace {

constexpr const char* products_incomplete =
    "the profile leaves lots, ticks or multipliers to the broker. Start tallyd once, so that it requests them";

void require_shared_venue(const Profile& profile) {
  if (profile.venue_reach.address.empty())
    throw ProfileError(
        "an account in a cluster needs an external venue. Set service.broker (simulated for paper trading) or venue.address");
}

// Whether the active strategies were changed outside the --profile file. Applying the file could then drop one unintentionally.
bool lacks_strategy_changes(const NamedProfile& named, const Bundle& base) {
  return std::ranges::any_of(yaml_changes(named.last_read.value_or(named.text), base.profile()),
                             [](const YamlChange& change) { return change.path.front() == "strategies"; });
}

bool changes_a_program(const Bundle& base, const Bundle& next) {
  return std::ranges::any_of(bundle_changes(base, next), [&](const BundleChange& change) {
    const BundleItem* item = next.find(change.file);
    return change.key.starts_with("program.") || (item && item->file.kind == BundleFileKind::program);
  });
}

}  // namespace

AccountConfiguration::AccountConfiguration(Ports ports)
    : ports_(std::move(ports)),
      folder_(ports_.data, ports_.account),
      local_(ports_.data, ports_.account, ports_.node, ports_.named_profile, ports_.founding) {}

AccountConfiguration::~AccountConfiguration() { stop_watching(); }

// Loads the active version from the journal. A follower also unpacks it to disk.
void AccountConfiguration::follow() {
  const Lock lock(mutex_);
  if (ports_.has_entries && !ports_.has_entries()) return;
  log_.follow(*ports_.journal, ports_.account);
  const BundleVersion* in_force = log_.in_force();
  if (!in_force) return;
  if (in_force->record.files != bundle_.files()) {
    bundle_ = load_bundle(*ports_.journal, ports_.account, log_, in_force->record.files, folder_.current());
    problems_.erase("");
  }
  if (leads_ || published_ == log_.version()) return;
  local_.take_local_keys(bundle_);
  folder_.publish(local_.with_local_keys(bundle_));
  folder_.prune();
  published_ = log_.version();
}

std::pair<Bundle, BundleLog> AccountConfiguration::current() {
  const Lock lock(mutex_);
  follow();
  return {bundle_, log_};
}

Profile AccountConfiguration::profile_in(const std::filesystem::path& folder) const {
  Profile profile = unpacked_profile(folder);
  profile.host_directory = ports_.data.path;
  const Profile named = read_profile(unpacked_file(folder, bundled_profile));
  for (std::size_t i = 0; i < named.strategies.size(); ++i) {
    const std::string& name = named.strategies[i].file;
    const auto local = std::filesystem::absolute(local_file(ports_.data, name));
    profile.strategies[i].source = std::make_shared<StrategyFileSource>(StrategyFileSource{name, local.parent_path()});
  }
  return profile;
}

// Fills in missing product terms and validates the files, without checking the account's state. Throws ProfileError.
CheckedBundle AccountConfiguration::checked(Bundle bundle, const Bundle& base) {
  check_bundle_size(bundle);
  if (!base.empty()) bundle.set_profile(with_known_products(bundle.profile(), base.profile()));
  std::filesystem::path folder;
  const auto unpack = [&] {
    const Lock lock(mutex_);
    folder = folder_.unpack(local_.with_local_keys(bundle));
    return profile_in(folder);
  };
  try {
    Profile profile = unpack();
    if (profile.account.account.symbol() != ports_.account)
      throw ProfileError(fmt::format("the profile is for account '{}', but this is '{}'. An account cannot be renamed",
                                     profile.account.account.text(), ports_.account.text()));
    if (in_cluster()) require_shared_venue(profile);
    if (ports_.service && !profile.incomplete_products.empty()) {
      bundle.set_profile(ports_.service->complete_products(bundle.profile(), profile.service.broker_file));
      profile = unpack();
    }
    if (!profile.incomplete_products.empty()) throw ProfileError(products_incomplete);
    if (ports_.service) ports_.service->validate(profile);
    auto strategies = load_strategies(profile);
    return {bundle, std::move(profile), std::move(strategies)};
  } catch (const ProfileError& error) {
    throw ProfileError(with_bundle_names(error.what(), folder, bundle));
  }
}

void AccountConfiguration::check_with_broker(const Bundle& base, const CheckedBundle& next, bool contacts_broker) {
  if (!ports_.service || base.empty()) return;
  Lock lock(mutex_);
  const Profile before = profile_in(folder_.unpack(local_.with_local_keys(base)));
  lock.unlock();
  ports_.service->check_change(before, next.profile, *ports_.journal, contacts_broker);
}

void AccountConfiguration::activate(const Bundle& bundle) {
  node_ = nullptr;
  ports_.tear_down();
  {
    const Lock lock(mutex_);
    published_ = 0;
    folder_.publish(local_.with_local_keys(bundle));
    folder_.prune();
  }
  node_ = &ports_.build(profile_in(folder_.current()));
}

void AccountConfiguration::start() {
  try {
    if (in_cluster()) ports_.journal->take_over(ports_.account);  // commits the previous leader's last version
    Lock lock(mutex_);
    leads_ = true;
    const auto [base, log] = current();
    local_.take_local_keys(base);
    lock.unlock();
    if (base.empty()) {
      start_without_bundle();
    } else if (log.requested() || !ports_.starts_with_edits) {
      activate(base);
    } else if (!start_with_edits([](const BundleFile&) { return true; }, true)) {
      // An invalid edit of a strategy must not hold back an edit of the profile.
      const bool has_service = read_profile_text(base.profile(), bundled_profile).service != ServiceSettings{};
      bool is_checked = in_cluster() || has_service;
      if (const Lock reading(mutex_); !is_checked) {
        const auto named = local_.named_profile(base);
        is_checked = named && lacks_strategy_changes(*named, base) && named_at_start(*named) == NamedAtStart::yes;
      }
      if (!start_with_edits(is_settings_file, is_checked)) activate(base);
    }
    record_start();
    lock.lock();
    report_unused_named_profile();
    serves_ = true;
    lock.unlock();
    serve();  // a request may have been approved meanwhile
    watcher_.wake();
  } catch (...) {
    stop();
    throw;
  }
}

NamedAtStart AccountConfiguration::named_at_start(const NamedProfile& named) const {
  const auto content_of = [&](const BundleFile& file) {
    return load_bundle(*ports_.journal, ports_.account, log_, {file}, folder_.current()).profile();
  };
  return is_superseded(named, log_, content_of) ? NamedAtStart::superseded : NamedAtStart::yes;
}

void AccountConfiguration::report_unused_named_profile() {
  if (bundle_.empty() || unrecorded_) return;
  std::optional<NamedProfile> named;
  try {
    named = local_.named_profile(bundle_);
  } catch (const ProfileError&) {
    return;  // the watcher reports it
  }
  if (!named || has_same_settings(named->text, bundle_.profile())) return;
  const bool is_replaced = named_at_start(*named) == NamedAtStart::superseded;
  const char* cause = is_replaced                 ? "tally config or the console has replaced it"
                      : log_.requested()          ? "another change waits for a second operator"
                      : !ports_.starts_with_edits ? "this command cannot check the account's child processes"
                                                  : "it did not pass its checks";
  const std::string text = fmt::format("{} is not in force, because {}.", named->path.string(), cause);
  const std::string remedy = "To use it, run `tally config apply " + named->path.string() + "`.";
  if (is_replaced || named->text != named->last_read)  // the watcher already reports an edited file in the status
    spdlog::warn("{} {}", text, remedy);
  else
    report(unused_named_profile, Code::CONFIG_EDIT_PENDING, text, remedy);
}

// Starts the account with the selected local edits. If `is_checked`, an invalid edit is skipped and the result is false.
// Otherwise an invalid edit throws, which fails the start.
bool AccountConfiguration::start_with_edits(const LocalFiles::Selection& selects, bool is_checked) {
  const auto [base, log] = current();
  LocalEdit edit;
  bool is_valid = false;
  try {
    {
      const Lock lock(mutex_);
      const auto named = local_.named_profile(base);
      edit = local_.edit(base, log, selects, named ? named_at_start(*named) : NamedAtStart::no);
    }
    if (edit.bundle.files() != base.files()) {
      const CheckedBundle next = checked(edit.bundle, base);
      edit.bundle = next.bundle;
      if (const Lock lock(mutex_); next.bundle.profile() != base.profile() &&
                                   needs_payment_approval(profile_in(folder_.unpack(local_.with_local_keys(base))), next.profile,
                                                          *ports_.journal, ports_.account)) {
        spdlog::warn("{}: the edited payment instructions need a second operator. Run `tally config apply`",
                     ports_.account.text());
        return false;
      }
      if (is_checked || next.profile.service.runs_broker()) check_open_positions(base, next, log, *ports_.journal);
      if (is_checked) check_with_broker(base, next, !in_cluster());  // a takeover must not wait for the broker
      if (in_cluster() && next.bundle.profile() == base.profile() && changes_a_program(base, next.bundle))
        throw ProfileError("a changed program is tested after the takeover, because it could delay every exit");
      if (is_checked) start_changed_programs(next, log, watcher_.stop_token());
    }
    is_valid = true;
    if (const Lock lock(mutex_); !in_cluster()) local_.drop_local_keys(bundle_changes(base, edit.bundle));
    activate(edit.bundle);
  } catch (const std::exception& error) {
    const Lock lock(mutex_);
    folder_.publish(local_.with_local_keys(base));
    if (!is_checked || (is_valid && (!in_cluster() || edit.bundle.files() == base.files()))) throw;
    spdlog::info("{}: a local edit did not pass its checks: {}", ports_.account.text(), error.what());
    return false;
  }
  const Lock lock(mutex_);
  unrecorded_ = std::move(edit);
  return true;
}

// Starts an account that has no configuration in its journal. The local files become the first version if possible. Otherwise the
// account runs from them directly.
void AccountConfiguration::start_without_bundle() {
  const BundleLog log = current().second;
  Lock lock(mutex_);
  const std::filesystem::path file = local_.first_profile();
  const Time written = local_.first_profile_time();
  folder_.publish({});
  lock.unlock();
  Profile profile = with_local_files(read_profile(file), ports_.data);
  if (profile.account.account.symbol() != ports_.account)
    throw BadRequest(fmt::format("{} is the profile of another account, '{}'", file.string(), profile.account.account.text()));
  if (in_cluster()) require_shared_venue(profile);

  std::string obstacle;
  std::optional<LocalEdit> first;
  if (in_cluster() && written < log.configured_at && restore_recorded_settings(profile, written, log, *ports_.journal))
    obstacle = file.string() + " is older than the settings in the journal, which stay in force";
  try {
    if (obstacle.empty() && in_cluster()) obstacle = outdated_strategy(profile, written, log);
    if (obstacle.empty() && ports_.may_record) {
      lock.lock();
      LocalEdit edit = local_.edit({}, log, [](const BundleFile&) { return true; });
      lock.unlock();
      edit.bundle = checked(edit.bundle, {}).bundle;
      first = std::move(edit);
    }
  } catch (const std::exception& error) {
    if (lock) lock.unlock();
    if (!in_cluster() && profile.service != ServiceSettings{}) throw;
    obstacle = error.what();
    // The files of a new account may be on another node, which will offer them.
    const auto is_missing = [](const StrategySetting& setting) { return !std::filesystem::exists(setting.file); };
    if (in_cluster() && log.strategies.empty() && std::ranges::any_of(profile.strategies, is_missing)) profile.strategies.clear();
  }
  if (first) {
    activate(first->bundle);
    lock.lock();
    unrecorded_ = std::move(first);
    return;
  }
  if (!profile.incomplete_products.empty()) throw ProfileError(obstacle.empty() ? products_incomplete : obstacle);
  node_ = nullptr;
  ports_.tear_down();
  profile.host_directory = ports_.data.path;
  node_ = &ports_.build(std::move(profile));
  if (!in_cluster()) keep_profile(ports_.data, file);
  if (!obstacle.empty())
    report("", Code::CONFIG_NOT_SHARED, "The configuration is not in the journal yet: " + obstacle,
           "Run `tally config apply` on a node that has the right files.");
}

BundleRecorded AccountConfiguration::file_record() const {
  BundleRecorded record{fresh_key(), OperatorId(profile_producer)};
  record.node = ports_.node;
  return record;
}

// Journals the configuration that the account started with. A full disk must not prevent the start, so serve() retries on
// failure.
void AccountConfiguration::record_start() {
  Lock lock(mutex_);
  if (!unrecorded_) return;
  const LocalEdit edit = *unrecorded_;
  try {
    follow();
    if (edit.bundle.files() != bundle_.files()) {
      if (bundle_.empty() && !in_cluster()) keep_profile(ports_.data, local_.first_profile());
      if (!ports_.journal->accepts_commands()) throw Refused("the disk is nearly full");
      const BundleRecorded record = numbered(file_record(), edit.bundle);
      lock.unlock();
      store(edit.bundle);
      submit({record});
      lock.lock();
    }
    unrecorded_.reset();
    accept(edit);
  } catch (const std::exception& error) {
    report("", Code::CONFIG_NOT_SHARED, std::string("The configuration could not be saved: ") + error.what(),
           "Check the free disk space. The node tries again by itself.");
  }
}

void AccountConfiguration::stop() {
  const Lock lock(mutex_);
  node_ = nullptr;
  leads_ = serves_ = false;
  published_ = 0;
  unrecorded_.reset();
  problems_.erase("");
  waiting_ = {};  // the waiting proposer gets a std::future_error
}

}  // namespace tally
