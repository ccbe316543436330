// tally features: validates feature files, and stores them and their datasets by version.
#include <boost/json.hpp>
#include <iostream>

#include "app/commands/strategies/feature_bars.hpp"
#include "app/commands/strategies/model_commands.hpp"
#include "files/yaml_document.hpp"
#include "node/config/models/feature_file.hpp"
#include "app/feature_store.hpp"

namespace tally {
namespace {

namespace json = boost::json;

constexpr std::size_t feature_check_synthetic_bars = 20'000;

// Returns the number of bars until every feature has a value, or nullopt if the given bars are too few.
std::optional<std::size_t> warm_up(const advice::FeatureSetPtr& set, const FeatureBars& input) {
  advice::Features features(set);
  std::optional<std::size_t> first;
  training::replay_features(features, input.bars, input.columns, [&](std::size_t i) {
    if (!first && !features.row().empty()) first = i + 1;
  });
  return first;
}

struct FeaturesOptions {
  std::string file, store = training::feature_store_directory;
  FeatureBarsOptions bars;
};

void check(const CommandLine& line, const FeaturesOptions& options) {
  const std::string& file = options.file;
  const advice::FeatureSetPtr features = training::FeatureStore(options.store).load(file);
  const FeatureBars input = read_feature_bars(options.bars, features, feature_check_synthetic_bars);
  const auto first = warm_up(features, input);
  const advice::FeatureDefinition& definition = features->definition();
  const std::string hash(features->hash().text()),
      warm_up_text = first ? std::to_string(*first) : "more than " + std::to_string(input.bars.size());
  std::string indicators;
  for (const std::string& id : features->indicators()) indicators += (indicators.empty() ? "" : " ") + id;
  Table table({{"FEATURES"}, {"ANCHOR"}, {"COUNT", true}, {"HASH"}, {"WARM-UP BARS", true}, {"INDICATORS"}});
  table.row({definition.features, definition.anchor, std::to_string(features->names().size()), hash, warm_up_text, indicators});
  json::object out{{"file", file},
                   {"features", definition.features},
                   {"anchor", definition.anchor},
                   {"names", json::array(features->names().begin(), features->names().end())},
                   {"hash", hash},
                   {"indicators", indicators}};
  out["bars_until_known"] = first ? json::value(*first) : json::value(nullptr);
  print(line, out, table);
}

void store_features(const CommandLine& line, const FeaturesOptions& options) {
  const std::string text = yaml_text_of(options.file);
  const advice::FeatureSetPtr features = load_features(text, options.file);
  std::optional<FeatureBars> input;
  if (!options.bars.bars.empty()) input = read_feature_bars(options.bars, features);
  const training::FeatureStore store(options.store);
  const std::string& name = features->definition().features;
  const std::string version(features->hash().text()), definition = store.add(*features, text).string();
  json::object out{{"features", name}, {"version", version}, {"definition", definition}};
  Table table({{"STORED"}, {name + '@' + version}});
  table.row({"definition", definition});
  if (input) {
    const training::StoredDataset dataset = store.add_dataset(features, input->bars, input->columns);
    out["dataset"] = dataset.file.string();
    out["rows"] = dataset.rows;
    table.row({"dataset", dataset.file.string()});
    table.row({"rows", std::to_string(dataset.rows)});
  }
  print(line, out, table);
}

void list_features(const CommandLine& line, const FeaturesOptions& options) {
  json::array out;
  Table table({{"FEATURES"}, {"VERSION"}, {"DATASETS", true}});
  for (const training::StoredFeatureSet& set : training::FeatureStore(options.store).list()) {
    json::array datasets;
    for (const std::filesystem::path& file : set.datasets) datasets.emplace_back(file.string());
    table.row({set.name, set.version, std::to_string(set.datasets.size())});
    out.push_back(json::object{{"features", set.name},
                               {"version", set.version},
                               {"definition", set.definition.string()},
                               {"datasets", std::move(datasets)}});
  }
  print(line, out, table);
}

}  // namespace

void add_features_command(Command app, CommandLine& line) {
  Command group =
      add_group(app, "features", "Validate and store the feature sets that define model inputs (docs/reference/models.md)");
  group.example("tally features check features.yaml");
  const auto options = std::make_shared<FeaturesOptions>();
  const auto finish = [&](Command command, void (*run)(const CommandLine&, const FeaturesOptions&)) {
    command.add_option("--store", options->store, "Directory of stored feature sets").shows_default();
    command.add_flag("--json", line.json, "Print JSON instead of a table");
    command.callback([options, &line, run] { run(line, *options); });
  };

  Command checked = group.add_subcommand(
      "check", "Validate a feature file, print its hash and test it for look-ahead bias (exit code 6 if found)");
  checked.add_option("FILE", options->file, "Feature file (YAML or JSON), or a stored feature set as NAME@VERSION").required();
  add_feature_bar_options(checked, options->bars);
  checked.example("tally features check features.yaml");
  checked.example("tally features check features.yaml --bars main=bars.csv");
  finish(checked, check);

  Command stored =
      group.add_subcommand("store", "Store a feature set under its version. With --bars, also store its values as a CSV dataset");
  stored.add_option("FILE", options->file, "Feature file (YAML or JSON)").required();
  add_feature_bar_options(stored, options->bars);
  stored.example("tally features store features.yaml --bars main=bars.csv");
  finish(stored, store_features);

  Command listed = group.add_subcommand("list", "List the stored feature sets and their versions");
  listed.example("tally features list");
  finish(listed, list_features);
}

}  // namespace tally
