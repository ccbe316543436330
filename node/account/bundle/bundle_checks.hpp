// Validation of a new version of an account's configuration (a bundle).
#pragma once

#include <stop_token>

#include "node/account/bundle/bundle_log.hpp"
#include "node/config/profile.hpp"
#include "strategy/engine/compile.hpp"

namespace tally {

struct CheckedBundle {
  Bundle bundle{};
  Profile profile{};                               // its paths point into the unpacked bundle
  std::vector<strategy::ProgramPtr> strategies{};  // in the profile's order
};

// These throw ProfileError.
void check_bundle_size(const Bundle& bundle);
std::vector<strategy::ProgramPtr> load_strategies(const Profile& profile);
void start_changed_programs(const CheckedBundle& next, const BundleLog& log,
                            const std::stop_token& stop);  // a trial start, after which the programs are stopped
void check_strategy_syntax(const std::string& name, const std::string& text);  // opens no file

void check_distinct_products(const Profile& before, const Profile& after);  // throws BadRequest

// These throw Denied.
void check_needs_no_restart(const Profile& before, const Profile& after);
void check_open_positions(const Bundle& before, const CheckedBundle& next, const BundleLog& log, const Journal& journal);

// Whether this is the version of the strategy that the journal has last recorded.
bool is_recorded_version(const strategy::Program& program, const StrategySetting& setting, const BundleLog& log);
std::string strategy_name_in(const BundleItem& item);  // empty if the item is not a strategy file

// False if a running account can apply the changes without being restarted.
bool needs_reload(const std::vector<BundleChange>& changes);

// Copies lots, ticks and multipliers that `profile` omits from `before`, so that they are requested from the broker only once.
std::string with_known_products(const std::string& profile, const std::string& before);

}  // namespace tally
