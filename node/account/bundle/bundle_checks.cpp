// Validation of a new version of an account's configuration (a bundle). A strategy's role is a placeholder that the profile binds
// to a product.
#include "node/account/bundle/bundle_checks.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>

#include "actors/subscription/wishes.hpp"
#include "node/account/profile_commands.hpp"
#include "node/account/profile_guard.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/config/yaml_keys.hpp"
#include "node/core/failure.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/strategies/strategy_file_source.hpp"
#include "node/strategies/strategy_watch.hpp"
#include "strategy/engine/role_copies.hpp"

namespace tally {
namespace {

ProfileError profile_error_of(const StrategyFileError& error) {
  std::string lines;
  for (const FileMistake& mistake : error.found) lines.append(lines.empty() ? "" : "\n").append(error.text(mistake));
  return ProfileError(lines);
}

strategy::ProgramPtr load_bound_strategy(const StrategySetting& setting) {
  try {
    strategy::ProgramPtr program = StrategyWatch(setting.file, setting.parameters, setting.bind).program();
    for (const std::string& role : program->definition.roles)
      if (std::ranges::count(setting.bind, role, &StrategyBinding::role) == 0)
        throw ProfileError(fmt::format("{}: role '{}' is not bound to a product. Add it under bind", setting.file, role));
    for (const ContractBinding& binding : setting.contracts)
      if (!binding.is_option()) contract_rule_of(binding);
    return program;
  } catch (const StrategyFileError& error) {
    throw profile_error_of(error);
  } catch (const std::exception& error) {
    throw ProfileError(error.what());
  }
}

void check_held_roles(const LoggedStrategy& running, const strategy::Program& next, const StrategySetting& setting) {
  const auto product_of = [](const std::vector<StrategyBinding>& bindings, const std::string& role) {
    const auto found = std::ranges::find(bindings, role, &StrategyBinding::role);
    return found == bindings.end() ? ProductId{} : found->product;
  };
  const std::vector<std::string>& roles = next.definition.roles;
  for (const auto& [role, direction] : running.held) {
    const ProductId held = product_of(running.version.bindings, role);
    if (direction.value == 0 || held.empty()) continue;
    const auto continued = strategy::continued_role(roles, setting.bind, role, held);
    const auto kept = continued ? roles.begin() + *continued : std::ranges::find(roles, role);
    const bool has_rules = kept != roles.end() && next.roles[static_cast<std::size_t>(kept - roles.begin())].judged;
    if (!has_rules || product_of(setting.bind, *kept) != held)
      throw Denied(fmt::format("POSITION_OPEN: {}: role '{}' is not flat, and the new version {}. Wait for its exit",
                               setting.source->name, role, has_rules ? "binds it to another product" : "has no rules for it"));
  }
}

// Whether the subscription has a position, or an intent that is active or pending.
bool is_in_market(const Subscription::State& state) {
  return state.position != Quantity{} || wishes::works(state) || state.pending;
}

// A broker process may move between venue.address and service.broker, because the positions stay at the same broker.
std::string order_destination(const Profile& profile) {
  const char* kind = profile.venue_reach.address.empty() ? "the node's own simulated exchange"
                     : profile.service.simulated_broker  ? "the simulated broker"
                                                         : "the venue";
  return fmt::format("{} '{}'", kind, profile.venue.venue.text());
}

// Returns the values in the broker's configuration file that identify the broker, or an empty string if there is no such file.
std::string broker_identity(const Bundle& bundle) {
  const BundleItem* file = bundle.find(bundle_name(read_profile_text(bundle.profile(), bundled_profile).service.broker_file));
  if (!file || !file->has_keys()) return "";
  auto values = yaml_values(*file->content);
  std::string identity = values[{"broker"}];
  for (const YamlPath& path : {YamlPath{"external", "adapter"}, YamlPath{"external", "settings", "exchange"}})
    if (values.contains(path)) identity.append(" ").append(values[path]);
  return identity;
}

void check_same_venue(const Bundle& before, const CheckedBundle& next, const Journal& journal) {
  std::string from = order_destination(read_profile_text(before.profile(), bundled_profile)),
              to = order_destination(next.profile);
  if (from == to) {
    from = broker_identity(before);
    to = broker_identity(next.bundle);
  }
  if (from == to || from.empty() || to.empty()) return;
  const Symbol account = next.profile.account.account.symbol();
  if ((next.profile.service.simulated_broker || next.profile.venue_reach.address.empty()) &&
      starting_point(journal, account).trades.real)
    throw Denied(
        "REAL_MONEY: this account has real trades, so its venue cannot be simulated. Create a paper account with tally init");
  ShardReading(journal, account).for_each<Subscription>([&](Symbol key, const Subscription::State& state) {
    if (is_in_market(state))
      throw Denied(fmt::format(
          "POSITION_OPEN: orders would go to {} instead of {}, but {} has a position or an order there. Run tally flatten first",
          to, from, key.text()));
  });
}

}  // namespace

void check_bundle_size(const Bundle& bundle) {
  std::size_t bytes = 0;
  for (const auto& [name, item] : bundle.items) bytes += item.file.size;
  if (bundle.items.size() > bundle_files_max || bytes > bundle_bytes_max)
    throw ProfileError(
        fmt::format("the configuration has {} files and {} MiB, but the limits are {} files and {} MiB. Remove some",
                    bundle.items.size(), bytes >> 20, bundle_files_max, bundle_bytes_max >> 20));
}

std::vector<strategy::ProgramPtr> load_strategies(const Profile& profile) {
  std::vector<strategy::ProgramPtr> programs;
  std::map<SignalSourceId, std::string> files;
  for (const StrategySetting& setting : profile.strategies) {
    const SignalSourceId name = programs.emplace_back(load_bound_strategy(setting))->definition.strategy;
    if (!files.emplace(name, setting.file).second)
      throw ProfileError(fmt::format("{}: strategy '{}' is already loaded from {}", setting.file, name.text(), files[name]));
  }
  return programs;
}

void start_changed_programs(const CheckedBundle& next, const BundleLog& log, const std::stop_token& stop) try {
  for (std::size_t i = 0; i < next.strategies.size(); ++i) {
    const StrategySetting& setting = next.profile.strategies[i];
    const strategy::Program& program = *next.strategies[i];
    if (!program.extensions.program || is_recorded_version(program, setting, log)) continue;
    const auto evaluator = evaluator_factory(setting, {stop})(program);
    if (const auto failure = evaluator ? evaluator->start({}) : "its files changed while they were being loaded")
      throw ProfileError(setting.source->name + ": the program does not start: " + *failure);
  }
} catch (const strategy::ProgramFailed& failure) {
  throw ProfileError(failure.what());
}

void check_strategy_syntax(const std::string& name, const std::string& text) {
  try {
    read_strategy(text, name);
  } catch (const StrategyFileError& error) {
    throw profile_error_of(error);
  }
}

// A new name or symbol that differs from another only in case is most likely the same instrument, whose position would be split.
void check_distinct_products(const Profile& before, const Profile& after) {
  std::set<ProductId> existing_products;
  for (const ProductDefined& defined : before.products) existing_products.insert(defined.product);
  std::map<std::string, ProductId> names, symbols;
  const auto claim = [&](std::map<std::string, ProductId>& owners, const std::string& text, ProductId product) {
    const ProductId other = owners.try_emplace(boost::to_lower_copy(text), product).first->second;
    if (other != product && !(existing_products.contains(other) && existing_products.contains(product)))
      throw BadRequest(
          fmt::format("the names or symbols of the products {} and {} differ only in case. Use one of them. If they are "
                      "different instruments, run tally config apply on a node",
                      other.text(), product.text()));
  };
  for (const ProductDefined& defined : after.products) {
    const std::string name(defined.product.text());
    claim(names, name, defined.product);
    claim(symbols, after.symbols.contains(defined.product) ? after.symbols.at(defined.product) : name, defined.product);
  }
}

void check_needs_no_restart(const Profile& before, const Profile& after) {
  if (before.storage.disk_reserve_mb != after.storage.disk_reserve_mb)
    throw Denied(
        "RESTART_NEEDED: storage.diskReserveMb cannot change while the node runs. Edit the profile in the data directory, and "
        "restart tallyd");
}

void check_open_positions(const Bundle& before, const CheckedBundle& next, const BundleLog& log, const Journal& journal) {
  const Symbol account = next.profile.account.account.symbol();
  if (!before.empty()) check_same_venue(before, next, journal);
  if (before.empty() || before.profile() != next.bundle.profile()) {
    const StartingPoint point = starting_point(journal, account);
    try {
      refuse_change_of_what_is_held(journal, account, point, account_configuration(next.profile, point));
    } catch (const ProfileError& error) {
      throw Denied(std::string("POSITION_OPEN: ") + error.what());
    }
  }
  std::set<std::string, std::less<>> removed;
  for (const auto& [name, item] : before.items) removed.insert(strategy_name_in(item));
  removed.erase("");
  for (std::size_t i = 0; i < next.strategies.size(); ++i) {
    const SignalSourceId name = next.strategies[i]->definition.strategy;
    removed.erase(std::string(name.text()));
    if (const auto running = log.strategies.find(name); running != log.strategies.end())
      check_held_roles(running->second, *next.strategies[i], next.profile.strategies[i]);
  }
  if (removed.empty()) return;
  ShardReading(journal, account).for_each<Subscription>([&](Symbol key, const Subscription::State& state) {
    if (removed.contains(state.source.text()) && is_in_market(state))
      throw Denied(
          fmt::format("POSITION_OPEN: strategy '{0}' cannot be removed, because {1} has a position or an order in {2}. "
                      "Run tally flatten --source {0} first",
                      state.source.text(), key.text(), state.product.text()));
  });
}

bool is_recorded_version(const strategy::Program& program, const StrategySetting& setting, const BundleLog& log) {
  const auto recorded = log.strategies.find(program.definition.strategy);
  return recorded != log.strategies.end() && is_version_of(recorded->second.version, program, setting.bind);
}

std::string strategy_name_in(const BundleItem& item) {
  if (item.file.kind != BundleFileKind::strategy || !item.has_keys()) return "";
  const YAML::Node name = YAML::Load(*item.content)["strategy"];
  return name ? name.Scalar() : "";
}

bool needs_reload(const std::vector<BundleChange>& changes) {
  static const std::set<std::string> commanded{"limits", "tradepicker", "budgets", "fees", "transfers", "protection"};
  return std::ranges::any_of(changes, [](const BundleChange& change) {
    if (change.file != bundled_profile) return change.key == "strategy" || change.key == "damper" || change.key == "damper.model";
    if (change.key.starts_with("products[") && change.key.ends_with("].prices")) return false;
    if (change.key == "account.paymentInstructions") return false;  // only the console reads it
    return change.key.empty() ? !change.before : !commanded.contains(change.key.substr(0, change.key.find_first_of(".[")));
  });
}

std::string with_known_products(const std::string& profile, const std::string& before) {
  const Profile next = read_profile_text(profile, bundled_profile);
  if (next.incomplete_products.empty()) return profile;
  std::set<std::string> items;
  for (const ProductId product : next.incomplete_products) items.insert('[' + std::string(product.text()) + ']');
  std::vector<YamlChange> omitted_terms = yaml_changes(profile, before);
  std::erase_if(omitted_terms, [](const YamlChange& change) { return change.path.size() < 3 || change.path[0] != "products"; });
  for (const YamlChange& change : omitted_terms)
    if (change.path[2] == "symbol" || (change.path[2] == "margin" && !change.after)) items.erase(change.path[1]);
  std::erase_if(omitted_terms, [&](const YamlChange& change) {
    const std::string& key = change.path[2];
    return change.before || !items.contains(change.path[1]) ||
           (key != "lot" && key != "tick" && key != "multiplier" && key != "margin");
  });
  return with_yaml_changes(profile, omitted_terms);
}

}  // namespace tally
