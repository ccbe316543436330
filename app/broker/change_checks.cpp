// Runs the checks of `tally broker check` on a configuration change, and denies the change only if it adds a failure.
#include "app/broker/change_checks.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "app/broker/adapters.hpp"
#include "app/service/broker_setup.hpp"
#include "node/account/venue_guard.hpp"
#include "node/broker/local_checks.hpp"
#include "node/core/failure.hpp"
#include "node/broker/external/adapter_link.hpp"
#include "node/broker/external/warm_up_checks.hpp"
#include "node/storage/starting_point.hpp"

namespace tally {
namespace {

using BrokerChecks = std::vector<BrokerCheck>;

bool has_failed_check(const BrokerCheck& check) { return check.verdict == BrokerCheck::Verdict::missing; }

// Runs the checks that need no connection. Without a broker file, the only known bar sources are feeds and synthetic prices.
BrokerChecks checks_of_files(const DataDirectory& data, Profile profile) {
  const bool has_file = !profile.service.broker_file.empty();
  if (!has_file && profile.feeds.empty() && profile.service.synthetic_bars.empty()) return {};
  profile.service.simulated_broker = !has_file;
  BrokerConfig config = service_broker_config(data, profile);
  BrokerChecks checks = has_file ? profile_checks(config, profile) : BrokerChecks{};
  if (!has_file)
    for (const StrategySetting& strategy : profile.strategies) checks.push_back(check_strategy_inputs(config, profile, strategy));
  config.broker = "simulated";  // so that the warm-up reads its price files, but downloads nothing
  std::erase_if(profile.strategies, [](const StrategySetting& strategy) { return strategy.history.empty(); });
  std::ranges::move(warm_up_checks(config, profile.strategies), std::back_inserter(checks));
  return checks;
}

bool has_single_session(const BrokerConfig& config) {
  if (config.broker != "external") return broker_kind(config.broker).repair != nullptr;
  return AdapterLink(read_external_settings(config)).initialize("check").standby_check == adapter_wire::StandbyCheckUse::never;
}

BrokerChecks checks_at_broker(const DataDirectory& data, const Profile& profile, const Journal& journal) try {
  if (profile.service.broker_file.empty()) return {};
  BrokerConfig config = service_broker_config(data, profile);
  if (has_single_session(config)) return {};  // a second logon would end the session
  profile_checks(config, profile);            // marks the products without a margin
  const auto adapter = make_adapter(config, config.data_directory);
  BrokerChecks checks = adapter->check();
  // An adapter that failed to start has no traits to check.
  if (!checks.empty() && checks.back().what == "adapter" && has_failed_check(checks.back())) return checks;
  VenueGuard guard(starting_point(journal, config.account.symbol()).trades, journal, profile);
  if (std::string objection = guard.objection(traits_of(config, adapter->traits())); !objection.empty())
    checks.push_back({"trade history", BrokerCheck::Verdict::missing, std::move(objection)});
  return checks;
} catch (const std::runtime_error& error) {
  return {{"adapter", BrokerCheck::Verdict::missing, error.what()}};
}

void refuse_new_failures(BrokerChecks checks, const std::function<BrokerChecks()>& checks_before) {
  std::erase_if(checks, std::not_fn(has_failed_check));
  if (checks.empty()) return;
  for (const BrokerCheck& old : checks_before()) {
    const auto same = std::ranges::find(checks, old.what, &BrokerCheck::what);
    // Compare texts only for strategy checks. Other texts can vary for the same cause, by a path, a time or a shortened list.
    if (!has_failed_check(old) || same == checks.end() || (old.what.starts_with("strategy ") && old.text != same->text)) continue;
    spdlog::warn("the check '{}' fails with and without the change, so it may hide a mistake. Run `tally broker check`",
                 old.what);
    checks.erase(same);
  }
  std::string failures;
  for (const BrokerCheck& check : checks)
    failures.append(failures.empty() ? "" : "\n").append(check.what).append(": ").append(check.text);
  if (!failures.empty()) throw Denied("BROKER_CHECK_FAILED: " + failures);
}

}  // namespace

void check_broker_change(const DataDirectory& data, const Profile& before, const Profile& after, const Journal& journal,
                         bool contacts_broker) {
  refuse_new_failures(checks_of_files(data, after), [&] { return checks_of_files(data, before); });
  if (!contacts_broker || after.service.broker_file.empty()) return;
  if (before.service.runs_broker() && inspect_broker(data, before).inputs == inspect_broker(data, after).inputs) return;
  refuse_new_failures(checks_at_broker(data, after, journal), [&] { return checks_at_broker(data, before, journal); });
}

}  // namespace tally
