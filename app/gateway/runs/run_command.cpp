// Validates a request for a run (a background job of the console, such as a backtest), and builds its `tally` command line.
#include "app/gateway/runs/run_command.hpp"

#include <algorithm>

#include "files/yaml_document.hpp"
#include "files/yaml_section.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

constexpr std::int32_t nodes_max = 9;

// Validates only the title. The backtest process reports any other error, with line and column, as soon as it starts.
std::string title_of_config(const std::string& text) {
  if (text.size() > config_bytes_max) throw BadRequest("$.config: must not exceed 256 KiB");
  try {
    const std::string title = YamlSection("line", "", yaml_root(text, "line")).value<std::string>("backtest");
    return title.substr(0, 80);
  } catch (const ProfileError& error) {
    throw BadRequest(std::string("$.config: ") + error.what());
  }
}

std::string title_of_drill(const RunAsked& request, const std::vector<DrillOffered>& drills) {
  const auto drill = std::ranges::find(drills, *request.drill, &DrillOffered::name);
  if (drill == drills.end())
    throw NotFound("drill '" + request.drill->substr(0, 64) + "' not found. Run tally drill list to see the drills");
  if (!drill->missing.empty()) throw BadRequest("drill " + drill->name + " cannot run on this machine: " + drill->missing);
  const std::int32_t nodes = request.nodes.value_or(drill->nodes);
  if (nodes < drill->nodes || nodes > nodes_max)
    throw BadRequest("$.nodes: " + drill->name + " needs " + std::to_string(drill->nodes) + " to " + std::to_string(nodes_max) +
                     " nodes");
  return drill->name;
}

}  // namespace

RunKind kind_of(const RunAsked& request) {
  RunKind kind{};
  if (boost::describe::enum_from_string(request.kind.c_str(), kind)) return kind;
  throw BadRequest("$.kind: must be backtest, drill, replay or journal");
}

std::string validate_run_and_make_title(const RunAsked& request, const std::vector<DrillOffered>& drills) {
  const RunKind kind = kind_of(request);
  const auto only_for_kind = [&](const char* field, bool is_set, RunKind required_kind) {
    if (is_set && kind != required_kind)
      throw BadRequest("$." + std::string(field) + ": does not apply to a run of kind " + request.kind);
  };
  only_for_kind("config", request.config.has_value(), RunKind::backtest);
  only_for_kind("drill", request.drill.has_value(), RunKind::drill);
  only_for_kind("nodes", request.nodes.has_value(), RunKind::drill);
  only_for_kind("seed", request.seed.has_value(), RunKind::drill);
  only_for_kind("account", request.account.has_value(), RunKind::replay);
  switch (kind) {
    case RunKind::backtest:
      if (!request.config) throw BadRequest("$.config: a backtest requires its configuration as YAML");
      return title_of_config(*request.config);
    case RunKind::drill:
      if (!request.drill) throw BadRequest("$.drill: the name of a drill is required");
      return title_of_drill(request, drills);
    case RunKind::replay:
      return request.account.value_or("all accounts");
    case RunKind::play:
      throw BadRequest("$.kind: to play prices, use POST /v1/accounts/{account}/playback");
    case RunKind::journal:
      break;
  }
  return "the log";
}

std::vector<std::string> command_of(const RunAsked& request, const RunPaths& places, const RunFolder& folder) {
  const std::string program = places.program.string(), data = places.data.string();
  switch (kind_of(request)) {
    case RunKind::backtest: {
      std::vector<std::string> arguments{
          program, "backtest", "--json", "--progress", "--config", folder.config().string(), "--out", folder.files().string()};
      if (std::filesystem::exists(folder.inputs()))
        arguments.insert(arguments.end(), {"--files-below", folder.inputs().string()});
      for (const auto& below : places.data_files) arguments.insert(arguments.end(), {"--files-below", below.string()});
      // Without any --files-below, every file would be allowed. So if there is no examples folder, pass a folder that has no
      // files.
      arguments.insert(arguments.end(),
                       {"--files-below", (places.examples.empty() ? folder.path / "none" : places.examples).string()});
      return arguments;
    }
    case RunKind::drill: {
      std::vector<std::string> arguments{program, "drill", "run", *request.drill, "--data", folder.files().string(), "--tree"};
      if (request.nodes) arguments.insert(arguments.end(), {"--nodes", std::to_string(*request.nodes)});
      if (request.seed) arguments.insert(arguments.end(), {"--seed", std::to_string(*request.seed)});
      if (!places.examples.empty()) arguments.insert(arguments.end(), {"--profile", (places.examples / "default.yaml").string()});
      return arguments;
    }
    case RunKind::replay: {
      std::vector<std::string> arguments{program, "replay", "--verify", "--json", "--data", data};
      if (request.account)
        arguments.push_back("--account=" + *request.account);  // with "=", the name cannot be parsed as an option
      return arguments;
    }
    case RunKind::play:
      return {program, "play", "--json", "--data", data, "--account=" + request.account.value_or("")};
    case RunKind::journal:
      break;
  }
  return {program, "journal", "verify", "--json", "--data", data};
}

}  // namespace tally
