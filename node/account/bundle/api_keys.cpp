// The allow-lists of the keys that the API may change in a profile and in a strategy file.
#include "node/account/bundle/api_keys.hpp"

#include <spdlog/spdlog.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <set>

#include "files/yaml_document.hpp"
#include "node/account/bundle/bundle.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/config/yaml_keys.hpp"

namespace tally {
namespace {

struct AllowedKeys {
  std::set<std::string> sections;                     // sections in which every key may change
  std::map<std::string, std::set<std::string>> keys;  // the allowed keys of other sections, or of their list items
};

// check_api_change() has further rules for the files that products and strategies name.
const AllowedKeys api_profile_keys{
    {"account",    "budgets",    "clock",       "cluster",     "currencies", "dedupe", "engine", "fees",
     "fluss",      "indicators", "interest",    "limits",      "netting",    "paper",  "prices", "products",
     "protection", "signals",    "supervision", "tradepicker", "transfers",  "wm"},
    {{"feeds", {"begin", "feed", "latenessMs", "products"}},
     {"monitoring", {"export", "topSymbols"}},
     {"storage", {"snapshotEvery"}},
     {"strategies", {"bind", "entryExpiryBars", "file", "history", "parameters"}},
     {"venue",
      {"allowCredit",
       "allowShort",
       "cancelOnDisconnect",
       "duplicateProbability",
       "fills",
       "halfSpreadTicks",
       "halts",
       "impact",
       "impactCoefficient",
       "impactShareMax",
       "latency",
       "latencyMs",
       "latencySpreadMs",
       "makerFee",
       "notionalPerSecondMax",
       "ordersPerSecondMax",
       "participation",
       "perOrderMin",
       "perOrderShareMax",
       "perUnit",
       "queue",
       "queuePower",
       "rejectProbability",
       "seed",
       "slippage",
       "slippageTicks",
       "takerFee",
       "venue"}}}};

const AllowedKeys api_strategy_keys{
    {"damper", "description", "exits", "indicators", "parameters", "rate_limit", "rules", "strategy", "timeframes", "universe"},
    {{"calendar", {"close", "days", "holidays", "market", "open", "sessions"}}}};

bool is_allowed_change(const AllowedKeys& allowed, const YamlChange& change) {
  const YamlPath& path = change.path;
  if (allowed.sections.contains(path.front())) return true;
  const auto has_no_keys = [](const auto& value) { return !value || value == "{}" || value == "[]" || value == "~"; };
  if (path.size() == 1) return has_no_keys(change.before) && has_no_keys(change.after);
  const auto section = allowed.keys.find(path.front());
  const bool is_of_item = path.size() > 2 && path[1].starts_with('[');
  return section != allowed.keys.end() && section->second.contains(path[is_of_item ? 2 : 1]);
}

ForbiddenChange forbidden_key(const YamlPath& path, const std::string& file) {
  const std::string action = path.front() == "program" ? "add, change or remove a program" : "change " + yaml_path_text(path);
  return {path.front(), api_refusal(fmt::format("the API cannot {} in {}", action, file))};
}

// Normalization drops a `..` at the root of an absolute path, but in an unpacked bundle that `..` would escape the folder.
bool climbs_above_root(const std::filesystem::path& strategy, const std::string& path) {
  return strategy.is_absolute() && bundle_name(strategy.parent_path().relative_path() / path).starts_with("../");
}

}  // namespace

std::optional<ForbiddenChange> forbidden_profile_change(const std::string& before, const std::string& after) {
  for (const YamlChange& change : yaml_changes(before, after, bundled_profile))
    if (!is_allowed_change(api_profile_keys, change)) return forbidden_key(change.path, bundled_profile);
  return std::nullopt;
}

std::optional<ForbiddenChange> forbidden_strategy_change(const std::string& name, const std::string& before,
                                                         const std::string& after,
                                                         const std::function<bool(const std::filesystem::path&)>& may_read) {
  for (const YamlChange& change : yaml_changes(before.empty() ? "{}" : before, after.empty() ? "{}" : after, name)) {
    if (!is_allowed_change(api_strategy_keys, change)) return forbidden_key(change.path, name);
    const std::string key = yaml_path_text(change.path);
    if (!change.after || change.path.size() != 2 || (key != "calendar.sessions" && key != "calendar.holidays")) continue;
    const YAML::Node root = yaml_root(after, name);
    const std::string path = root["calendar"][change.path.back()].Scalar();
    if (path.find('\0') != std::string::npos || climbs_above_root(name, path) || !may_read(path))
      return ForbiddenChange{"calendar", api_refusal(fmt::format("{} in {} is not a file of the configuration", key, name))};
  }
  return std::nullopt;
}

bool is_bundled_path(const std::filesystem::path& path) {
  const auto first_name = std::find_if(path.begin(), path.end(), [](const auto& part) { return part != ".." && part != "."; });
  return path.is_relative() && std::find(first_name, path.end(), "..") == path.end();
}

std::string api_refusal(const std::string& cause) {
  return command_line_only + cause + ". To make this change, run tally config apply on a node";
}

}  // namespace tally
