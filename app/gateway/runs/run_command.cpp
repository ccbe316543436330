#include "app/gateway/runs/run_command.hpp"

#include <algorithm>

#include "files/yaml_document.hpp"
#include "files/yaml_section.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

constexpr std::int32_t nodes_max = 9;

// The program says what is wrong with the rest, with line and column, as soon as it starts.
std::string title_of_config(const std::string& text) {
  if (text.size() > config_bytes_max) throw BadRequest("$.config: must not exceed 256 KiB");
  try {
    const std::string title = YamlSection("line", "", yaml_root(text, "line")).value<std::string>("backtest");
    return title.substr(0, 80);
  } catch (const ProfileError& error) {
    throw BadRequest(std::string("$.config: ") + error.what());
  }
}

std::string title_of_drill(const RunAsked& asked, const std::vector<DrillOffered>& drills) {
  const auto named = std::ranges::find(drills, *asked.drill, &DrillOffered::name);
  if (named == drills.end())
    throw NotFound("drill '" + asked.drill->substr(0, 64) + "' not found. Run tally drill list to see the drills");
  if (!named->missing.empty()) throw BadRequest("drill " + named->name + " cannot run on this machine: " + named->missing);
  const std::int32_t nodes = asked.nodes.value_or(named->nodes);
  if (nodes < named->nodes || nodes > nodes_max)
    throw BadRequest("$.nodes: " + named->name + " needs " + std::to_string(named->nodes) + " to " + std::to_string(nodes_max) +
                     " nodes");
  return named->name;
}

}  // namespace

RunKind kind_of(const RunAsked& asked) {
  RunKind kind{};
  if (boost::describe::enum_from_string(asked.kind.c_str(), kind)) return kind;
  throw BadRequest("$.kind: must be backtest, drill, replay or journal");
}

std::string checked_title(const RunAsked& asked, const std::vector<DrillOffered>& drills) {
  const RunKind kind = kind_of(asked);
  const auto belongs = [&](const char* field, bool said, RunKind to) {
    if (said && kind != to) throw BadRequest("$." + std::string(field) + ": does not apply to a run of kind " + asked.kind);
  };
  belongs("config", asked.config.has_value(), RunKind::backtest);
  belongs("drill", asked.drill.has_value(), RunKind::drill);
  belongs("nodes", asked.nodes.has_value(), RunKind::drill);
  belongs("seed", asked.seed.has_value(), RunKind::drill);
  belongs("account", asked.account.has_value(), RunKind::replay);
  switch (kind) {
    case RunKind::backtest:
      if (!asked.config) throw BadRequest("$.config: a backtest requires its configuration as YAML");
      return title_of_config(*asked.config);
    case RunKind::drill:
      if (!asked.drill) throw BadRequest("$.drill: the name of a drill is required");
      return title_of_drill(asked, drills);
    case RunKind::replay:
      return asked.account.value_or("all accounts");
    case RunKind::play:
      throw BadRequest("$.kind: to play prices, use POST /v1/accounts/{account}/playback");
    case RunKind::journal:
      break;
  }
  return "the log";
}

std::vector<std::string> command_of(const RunAsked& asked, const RunPlaces& places, const RunFolder& folder) {
  const std::string program = places.program.string(), data = places.data.string();
  switch (kind_of(asked)) {
    case RunKind::backtest: {
      std::vector<std::string> words{
          program, "backtest", "--json", "--progress", "--config", folder.config().string(), "--out", folder.files().string()};
      if (std::filesystem::exists(folder.inputs())) words.insert(words.end(), {"--files-below", folder.inputs().string()});
      for (const auto& below : places.data_files) words.insert(words.end(), {"--files-below", below.string()});
      // A folder without anything in it, where nothing else is allowed: none would allow all.
      words.insert(words.end(), {"--files-below", (places.examples.empty() ? folder.path / "none" : places.examples).string()});
      return words;
    }
    case RunKind::drill: {
      std::vector<std::string> words{program, "drill", "run", *asked.drill, "--data", folder.files().string(), "--tree"};
      if (asked.nodes) words.insert(words.end(), {"--nodes", std::to_string(*asked.nodes)});
      if (asked.seed) words.insert(words.end(), {"--seed", std::to_string(*asked.seed)});
      if (!places.examples.empty()) words.insert(words.end(), {"--profile", (places.examples / "default.yaml").string()});
      return words;
    }
    case RunKind::replay: {
      std::vector<std::string> words{program, "replay", "--verify", "--json", "--data", data};
      if (asked.account) words.push_back("--account=" + *asked.account);  // whatever it is, it is no option
      return words;
    }
    case RunKind::play:
      return {program, "play", "--json", "--data", data, "--account=" + asked.account.value_or("")};
    case RunKind::journal:
      break;
  }
  return {program, "journal", "verify", "--json", "--data", data};
}

}  // namespace tally
