// tally features check: mistakes of a feature file, what names it, when it has values, and whether it sees ahead.
#include <boost/json.hpp>
#include <iostream>

#include "app/commands/feature_bars.hpp"
#include "app/commands/model_commands.hpp"
#include "node/models/feature_file.hpp"

namespace tally {
namespace {

namespace json = boost::json;

constexpr std::size_t bars_without = 20'000;

// How many bars it takes until every feature has a value; nothing: more than there are.
std::optional<std::size_t> warm_up(const advice::FeatureSetPtr& set, const FeatureBars& given) {
  advice::Features features(set);
  std::optional<std::size_t> first;
  training::play(features, given.bars, given.columns, [&](std::size_t i) {
    if (!first && !features.row().empty()) first = i + 1;
  });
  return first;
}

void check(const CommandLine& line, const std::string& file, const FeatureBarsOptions& asked) {
  const advice::FeatureSetPtr features = load_feature_file(file);
  const FeatureBars given = read_feature_bars(asked, features, bars_without);
  const auto first = warm_up(features, given);
  const advice::FeatureDefinition& definition = features->definition();
  const std::string hash(features->hash().text()),
      known = first ? std::to_string(*first) : "more than " + std::to_string(given.bars.size());
  std::string indicators;
  for (const std::string& id : features->indicators()) indicators += (indicators.empty() ? "" : " ") + id;
  Table table({{"FEATURES"}, {"ANCHOR"}, {"COUNT", true}, {"HASH"}, {"WARM-UP BARS", true}, {"INDICATORS"}});
  table.row({definition.features, definition.anchor, std::to_string(features->names().size()), hash, known, indicators});
  json::object out{{"file", file},
                   {"features", definition.features},
                   {"anchor", definition.anchor},
                   {"names", json::array(features->names().begin(), features->names().end())},
                   {"hash", hash},
                   {"indicators", indicators}};
  out["bars_until_known"] = first ? json::value(*first) : json::value(nullptr);
  print(line, out, table);
}

}  // namespace

void add_features_command(Command app, CommandLine& line) {
  Command group = add_group(app, "features", "Validate the feature files that define model inputs (docs/reference/models.md)");
  group.example("tally features check features.yaml");
  Command command = group.add_subcommand(
      "check", "Validate a feature file, print its hash and test it for look-ahead bias (exit code 6 if found)");
  struct Asked {
    std::string file;
    FeatureBarsOptions bars;
  };
  const auto asked = std::make_shared<Asked>();
  command.add_option("FILE", asked->file, "Feature file (YAML or JSON)").required();
  add_feature_bar_options(command, asked->bars);
  command.add_flag("--json", line.json, "Print JSON instead of a table");
  command.example("tally features check features.yaml");
  command.example("tally features check features.yaml --bars main=bars.csv");
  command.callback([asked, &line] { check(line, asked->file, asked->bars); });
}

}  // namespace tally
