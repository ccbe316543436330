// Reads the `facts` (corporate actions and non-trade payments) and `signals` sections of a backtest configuration, and loads
// their files in time order.
#include "app/backtest/inputs/scheduled_inputs.hpp"

#include <algorithm>

#include "app/backtest/config/config_market.hpp"
#include "app/backtest/inputs/scheduled_facts.hpp"
#include "app/backtest/inputs/signal_times.hpp"
#include "files/tables/input_error.hpp"
#include "files/time_text.hpp"

namespace tally::backtest {
namespace {

TableOptions table_keys_of(YamlSection& section) {
  TableOptions options;
  for (const auto& [key, value] :
       {std::pair{"columns", &options.columns}, {"time", &options.time}, {"fileZone", &options.file_zone}})
    if (section.has(key)) *value = section.value<std::string>(key);
  return options;
}

void load_signals(Config& config) {
  for (const SignalFileSource& source : config.signal_files) {
    const ProductId only_product =
        !source.product.empty() || config.bars.size() > 1 ? source.product : config.bars.front().product;
    std::map<std::string, std::vector<SignalFileRow>> by_product;
    for (const SignalFileRow& row : read_signal_file(source.file, source.options, only_product)) {
      if (!source.product.empty() && row.product != source.product) continue;
      if (const BarSource* bars = config.bars_of(row.product); !bars || bars->of != BarsOf::product)
        throw InputError(
            InputProblem::no_value, source.file, row.line,
            "the backtest has no bars of product '" + std::string(row.product.text()) + "'. Add them, or remove the row");
      by_product[std::string(row.product.text())].push_back(row);
    }
    for (const auto& [product, rows] : by_product)
      std::ranges::move(schedule_signals(config, source, rows), std::back_inserter(config.signals));
  }
  std::ranges::stable_sort(config.signals, {},
                           [](const ScheduledSignal& one) { return std::pair(one.at.ns, one.direction.value != 0); });
}

FactFileSource read_fact_source(YamlSection& section, const Config& config) {
  FactFileSource source{file_beside(config, section.value<std::string>("file")).string(), table_keys_of(section)};
  const std::string others = section.has("otherProducts") ? section.value<std::string>("otherProducts") : "refuse";
  if (others != "skip" && others != "refuse") section.refuse("otherProducts", "'" + others + "' is not one of skip, refuse");
  if (section.has("product")) source.options.product = section.value<ProductId>("product").text();
  source.skips_other_products = others == "skip";
  section.finish();
  return source;
}

}  // namespace

void read_input_files(YamlSection& top, const YAML::Node& root, Config& config) {
  if (top.has("facts") && root["facts"].IsScalar())
    config.fact_files.push_back({file_beside(config, top.value<std::string>("facts")).string()});
  else if (top.has("facts"))
    for (YamlSection& section : top.list("facts")) config.fact_files.push_back(read_fact_source(section, config));
  if (!top.has("signals")) return;
  for (YamlSection& section : top.list("signals")) {
    SignalFileSource source{section.value<SignalSourceId>("source"),
                            file_beside(config, section.value<std::string>("file")).string(), table_keys_of(section)};
    if (section.has("product")) source.product = section.value<ProductId>("product");
    if (section.has("stamp")) source.stamp = section.value<std::string>("stamp");
    if (section.has("stamp") && source.stamp != "open" && source.stamp != "end")
      section.refuse("stamp", "'" + source.stamp + "' is not one of open, end");
    if (!source.product.empty() && !config.bars_of(source.product))
      section.refuse("product", "the 'bars' section does not list '" + std::string(source.product.text()) + "'");
    section.finish();
    config.signal_files.push_back(std::move(source));
  }
}

void load_scheduled_inputs(Config& config) {
  load_facts(config);
  load_signals(config);
}

}  // namespace tally::backtest
