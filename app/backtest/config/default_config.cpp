// Generates the YAML configuration of a backtest that is run without --config. Each *_text function returns one section.
#include "app/backtest/config/default_config.hpp"

#include <algorithm>
#include <cmath>

#include "app/backtest/config/account_copy.hpp"
#include "app/backtest/config/plan_argument.hpp"
#include "app/backtest/config/plan_file.hpp"
#include "app/backtest/prices/bars_argument_list.hpp"
#include "app/backtest/config/config_entry.hpp"
#include "app/backtest/config/config_limits.hpp"
#include "app/backtest/config/python_strategy.hpp"
#include "app/backtest/inputs/scheduled_facts.hpp"
#include "app/backtest/config/strategy_argument.hpp"
#include "app/backtest/prices/close_columns.hpp"
#include "app/exit_code.hpp"
#include "files/signals/signal_file.hpp"
#include "files/time_text.hpp"
#include "node/strategies/strategy_file.hpp"
#include "strategy/engine/default_sizing.hpp"
#include "strategy/statistics/periods_per_year.hpp"

namespace tally::backtest {
namespace {

namespace fs = std::filesystem;

constexpr std::int64_t ns_per_minute = 60 * ns_per_s;

[[noreturn]] void refuse(const std::string& why) { throw CommandFailed(exit_usage, why); }

std::string decimal_step_text(int decimals) {
  return decimals == 0 ? "1" : "0." + std::string(static_cast<std::size_t>(decimals - 1), '0') + '1';
}

std::string quoted(const std::string& text) {
  std::string out = "'";
  for (const char c : text) out += c == '\'' ? "''" : std::string(1, c);
  return out + '\'';
}

std::string quoted_path_from(const fs::path& folder, const fs::path& file) {
  const fs::path absolute_path = fs::absolute(file).lexically_normal();
  const fs::path relative_path = absolute_path.lexically_relative(fs::absolute(folder.empty() ? "." : folder).lexically_normal());
  return quoted(relative_path.empty() || *relative_path.begin() == ".." ? absolute_path.string() : relative_path.string());
}

// A Python file gets the products as its roles, and the timeframe of their bars.
strategy::ProgramPtr program_of(const fs::path& file, const std::vector<BarsArgument>& bars) {
  std::vector<std::string> roles;
  roles.reserve(bars.size());
  for (const BarsArgument& series : bars) roles.push_back(bars.size() == 1 ? "main" : series.product);
  try {
    if (is_python_file(file)) return python_strategy(file, roles, length_text(bars.front().distance_ns), default_lookback, {});
    return load_strategy_file(file.string());
  } catch (const StrategyFileError& error) {
    std::string lines;
    for (const FileMistake& mistake : error.found) lines += (lines.empty() ? "" : "\n") + error.text(mistake);
    refuse(lines);
  }
}

std::string python_keys_text(const DefaultSettings& settings) {
  std::string values;
  for (const auto& [name, value] : settings.parameters)
    values += (values.empty() ? "" : ", ") + quoted(name) + ": " + quoted(value);
  return "    lookback: " + std::to_string(parse_integer_option("--lookback", settings.lookback, default_lookback, 100'000)) +
         "\n    parameters: {" + values + "}\n";
}

std::string products_text(const std::vector<BarsArgument>& bars, const DefaultSettings& settings) {
  std::string text;
  for (const BarsArgument& series : bars) {
    if (series.file.empty()) continue;  // the profile defines a product with synthetic bars
    text +=
        "  - {product: " + quoted(series.product) +
        ", tick: " + (settings.tick.empty() ? decimal_step_text(series.price_decimals) : number_option("--tick", settings.tick)) +
        ", lot: " + (settings.lot.empty() ? decimal_step_text(series.volume_decimals) : number_option("--lot", settings.lot)) +
        ", multiplier: " + (settings.multiplier.empty() ? "1" : number_option("--multiplier", settings.multiplier)) +
        (settings.margin.empty() ? "" : ", margin: {fraction: " + number_option("--margin", settings.margin) + '}') + "}\n";
  }
  return text.empty() ? text : "products:                     # tick and lot are inferred from the decimals in the file\n" + text;
}

// The options for reading the files, as keys of the configuration.
std::string table_options_text(const TableOptions& table_options) {
  std::string text;
  for (const auto& [key, value] : {std::pair{"columns", &table_options.columns},
                                   {"time", &table_options.time},
                                   {"fileZone", &table_options.file_zone},
                                   {"symbol", &table_options.symbol},
                                   {"badBars", &table_options.bad_bars}})
    if (!value->empty()) text += std::string(", ") + key + ": " + quoted(*value);
  return text;
}

std::string bars_text(const std::vector<BarsArgument>& bars, const fs::path& folder, const TableOptions& table_options,
                      const std::string& adjusted) {
  std::string text = "bars:\n";
  for (const BarsArgument& series : bars) {
    text += "  - {product: " + quoted(series.product) + ", ";
    if (series.tape)
      text += "tape: " + quoted_path_from(folder, series.file) +
              (table_options.symbol.empty() ? "" : ", symbol: " + quoted(table_options.symbol)) + "}\n";
    else if (!series.file.empty())
      text += "file: " + quoted_path_from(folder, series.file) + table_options_text(table_options) +
              (adjusted.empty() ? "" : ", adjusted: " + adjusted) + "}\n";
    else
      text += "generate: {count: " + series.count + (series.seed.empty() ? "" : ", seed: " + series.seed) + "}}\n";
  }
  return text;
}

std::string strategies_text(const std::vector<Assignment>& instances, const std::string& file, const std::string& anchor) {
  std::string text;
  for (const Assignment& instance : instances) {
    text += "  - file: " + file + '\n';
    if (instance.renamed) text += "    name: " + quoted(instance.name) + '\n';
    if (!anchor.empty())
      text += "    anchor: " + anchor + "                # overrides the shorter timeframe in the strategy file\n";
    text += "    bind: {";
    for (const auto& [role, product] : instance.bind) text += (text.back() == '{' ? "" : ", ") + role + ": " + quoted(product);
    text += "}\n";
  }
  return text;
}

std::string terms_text(const SubscriptionTerms& defaults, const std::string& risk, const std::optional<EntryTerms>& entry) {
  const bool stops = defaults.stop_required;
  return "    riskFraction: " + (risk.empty() ? defaults.risk_fraction.text() : risk_option(risk)) +
         (!risk.empty() ? "          # notional = capital x riskFraction / stop ratio, which defaults to 1\n"
          : stops       ? "          # notional = capital x riskFraction / stop ratio; no stop order is placed\n"
                  : "             # each position uses all of its capital; 0.01 would size it by the signal's stop ratio\n") +
         "    leverageMax: 1\n    lossMax: none\n    notionalMax: none\n    stopRequired: " + (stops ? "true" : "false") +
         "\n    active: true\n" + (entry ? "    entry: " + entry_terms_text(*entry) + '\n' : "");
}

std::string subscriptions_text(const std::vector<Assignment>& instances, const std::string& terms,
                               const DefaultSettings& settings) {
  const std::string& slots = settings.slots;
  const std::int64_t capital = parse_integer_option("--capital", settings.capital, default_deposit, 1'000'000'000);
  if (settings.same_open && slots.empty()) refuse("--same-open applies to a group. Add --slots.");
  std::string text = "investors:\n  - {investor: me, deposit: " + std::to_string(capital) + "}\n";
  if (!slots.empty())
    return text + "groups:                       # all products share one pool of capital\n  - group: me\n    investor: me\n" +
           "    source: " + quoted(instances.front().name) + "\n    capital: " + std::to_string(capital) +
           "\n    slots: " + number_option("--slots", slots) + (settings.same_open ? "\n    sameOpen: true\n" : "\n") + terms;
  std::size_t count = 0, number = 0;
  for (const Assignment& instance : instances) count += instance.bind.size();
  text += "subscriptions:\n";
  for (const Assignment& instance : instances)
    for (const auto& [role, product] : instance.bind)
      text += "  - subscription: me-" + std::to_string(++number) + "\n    investor: me\n    source: " + quoted(instance.name) +
              "\n    product: " + quoted(product) +
              "\n    capital: " + std::to_string(capital / static_cast<std::int64_t>(count)) + '\n' + terms;
  return text;
}

// A commission replaces the default fees, which are fractions of the notional.
std::string costs_text(const DefaultSettings& settings, bool with_defaults = true) {
  std::string commission;
  for (const auto& [option, key, value] : {std::tuple{"--commission", "perUnit", &settings.commission},
                                           {"--commission-min", "perOrderMin", &settings.commission_min},
                                           {"--commission-max", "perOrderShareMax", &settings.commission_max}})
    if (!value->empty()) commission += std::string(", ") + key + ": " + number_option(option, *value);
  const std::string rate = !settings.fee_rate.empty() ? number_option("--fee-rate", settings.fee_rate)
                           : commission.empty()       ? ""
                                                      : "0";
  if (!with_defaults) {
    const std::string keys = (rate.empty() ? "" : ", takerFee: " + rate + ", makerFee: " + rate) +
                             (settings.slippage.empty() ? "" : ", slippage: " + slippage_option(settings.slippage)) + commission;
    return keys.empty() ? keys : "costs: {" + keys.substr(2) + "}\n";
  }
  return "costs:                        # fees are fractions of the notional; the half spread is in ticks\n  {takerFee: " +
         (rate.empty() ? "0.0004, makerFee: 0.0002" : rate + ", makerFee: " + rate) +
         ", halfSpreadTicks: 1, slippageTicks: 0, slippage: " + slippage_option(settings.slippage) + commission + "}\n";
}

std::string fees_text(const DefaultSettings& settings) {
  std::string text;
  for (const auto& [option, kind, value] : {std::tuple{"--management-fee", "management", &settings.management_fee},
                                            {"--performance-fee", "performance", &settings.performance_fee}})
    if (!value->empty()) text += std::string("  ") + kind + ": " + number_option(option, *value) + '\n';
  return text.empty() ? text : "fees:                         # results are net of these\n  to: manager\n" + text;
}

// Only the keys that also apply to a file of facts or signals.
std::string file_entry_text(const fs::path& folder, const std::string& file, const TableOptions& table_options) {
  TableOptions shared;
  shared.columns = shared_columns_of(table_options.columns);
  shared.time = table_options.time;
  shared.file_zone = table_options.file_zone;
  return "file: " + quoted_path_from(folder, file) + table_options_text(shared) + "}\n";
}

std::string facts_text(const std::vector<std::string>& files, const fs::path& folder, const TableOptions& table_options) {
  std::string text = files.empty() ? "" : "facts:\n";
  for (const std::string& argument : files) {
    const FactFileSource source = fact_source_of(argument);
    text += source.options.product.empty() ? "  - {" : "  - {product: " + quoted(source.options.product) + ", ";
    text += file_entry_text(folder, source.file, table_options);
  }
  return text;
}

// The sections that name the source of the signals, and the products that it trades.
struct DefaultSource {
  std::string name, text;
  std::vector<Assignment> instances;
  bool stops = false;  // every entry has a stop ratio
};

DefaultSource strategy_source(const fs::path& file, const strategy::Program& program, const std::vector<BarsArgument>& bars,
                              const fs::path& folder, const DefaultSettings& settings, const std::string& planned_name = "") {
  const StrategyDefinition& definition = program.definition;
  const std::string timeframe = length_text(bars.front().distance_ns);
  const bool needs_days = program.anchor_ns > ns_per_day;
  if (program.anchor_ns > bars.front().distance_ns && bars.front().distance_ns != ns_per_day)
    refuse("strategy '" + file.string() + "' needs " + definition.anchor + " bars, but the data has " + timeframe +
           (bars.front().distance_ns > ns_per_day
                ? " bars. Pass daily or monthly bars."
                : " bars. Convert them with `tally resample --to " + (needs_days ? "1d" : definition.anchor) +
                      " --bars FILE --out RESAMPLED.csv`."));
  std::vector<std::string> products;
  for (const BarsArgument& series : bars) products.push_back(series.product);
  std::vector<Assignment> instances = assignments_of(definition, products, !settings.slots.empty(), "--bars");
  if (!planned_name.empty())
    for (Assignment& instance : instances) instance = {planned_name, true, instance.bind};
  return {
      std::string(definition.strategy.text()),
      strategies_text(instances, quoted_path_from(folder, file), program.anchor_ns < bars.front().distance_ns ? timeframe : "") +
          (is_python_file(file) ? python_keys_text(settings) : ""),
      instances, strategy::rules_have_stops(definition).value_or(settings.program_has_stops)};
}

std::string missing_bars_text(const std::string& file, std::size_t line, const std::string& product) {
  return file + ':' + std::to_string(line) + ": there are no bars of product '" + product + "'. Pass --bars " + product +
         "=FILE.";
}

// `argument` is FILE or SOURCE=FILE.
DefaultSource file_source(const std::string& argument, const std::vector<BarsArgument>& bars, const fs::path& folder,
                          const TableOptions& table_options, const std::string& stamp) {
  std::error_code unreadable;
  const std::size_t equals = fs::exists(argument, unreadable) ? std::string::npos : argument.find('=');
  const std::string name = equals == std::string::npos ? "signals" : argument.substr(0, equals);
  const std::string file = equals == std::string::npos ? argument : argument.substr(equals + 1);
  DefaultSource source{name,
                       "signals:\n  - {source: " + quoted(name) + (stamp.empty() ? ", " : ", stamp: " + stamp + ", ") +
                           file_entry_text(folder, file, table_options),
                       {},
                       true};
  source.instances.push_back({name, false, {}});
  const TableOptions options{shared_columns_of(table_options.columns), table_options.time, table_options.file_zone, "", {}};
  for (const SignalFileRow& row :
       read_signal_file(file, options, bars.size() == 1 ? ProductId(bars.front().product) : ProductId())) {
    const std::string product(row.product.text());
    if (source.instances.front().bind.emplace(product, product).second &&
        std::ranges::count(bars, product, &BarsArgument::product) == 0)
      refuse(missing_bars_text(file, row.line, product));
    source.stops = source.stops && (row.direction.value == 0 || row.stop_loss_ratio);
  }
  if (source.instances.front().bind.empty()) refuse(file + " has no signals. Add rows with ts_utc, product and direction.");
  return source;
}

// Returns the settings for annualizing returns: 365 periods if the market trades on Saturdays, and otherwise the observed number
// of trading days per year. A number within 3 % of 252 becomes 252.
std::string periods_text(const std::vector<BarsArgument>& bars) {
  const std::int64_t length_ns = bars.front().distance_ns;
  if (length_ns > ns_per_day)
    return std::string("days: observed, periodsPerYear: ") + (length_text(length_ns) == "1w" ? "52" : "12");
  std::vector<std::int32_t> days;
  for (const BarsArgument& series : bars) {
    if (series.days == days) continue;
    std::vector<std::int32_t> both;
    std::ranges::set_union(days, series.days, std::back_inserter(both));
    days = std::move(both);
  }
  const auto has_weekday = [&](std::int64_t weekday) {  // 0 is Sunday
    return std::ranges::any_of(days, [&](std::int64_t day) { return (day % 7 + 11) % 7 == weekday; });
  };
  const bool generated = std::ranges::any_of(bars, [](const BarsArgument& series) { return series.days.empty(); });
  if (generated || has_weekday(6)) return "days: calendar, periodsPerYear: 365";
  const double observed =
      statistics::observed_periods_per_year(days.size(), days.back() - days.front()).value_or(has_weekday(0) ? 312 : 252);
  const long periods = std::abs(observed / 252 - 1) <= 0.03 ? 252 : std::max(1L, std::lround(observed));
  return "days: observed, periodsPerYear: " + std::to_string(periods);
}

// `trading` has the sections that specify the signals and the investors.
std::string whole_config_text(const std::string& name, const std::vector<BarsArgument>& bars, const std::string& trading,
                              const TableOptions& table_options, const fs::path& folder, const DefaultSettings& settings) {
  return "# Default configuration from `tally backtest`. Check the costs and the position size. See docs/backtesting.md.\n"
         "backtest: " +
         quoted(name) + "\ntimeframe: " + length_text(bars.front().distance_ns) +
         "                 # the shortest interval between two bars in the data\n" + products_text(bars, settings) +
         bars_text(bars, folder, table_options, settings.adjusted) + facts_text(settings.facts, folder, table_options) + trading +
         costs_text(settings) + fees_text(settings) + "statistics: {zone: UTC, " + periods_text(bars) + ", riskFree: 0}\n" +
         "liquidation: 0                # positions are closed if equity falls below this fraction of their value\n" +
         default_limits_text();
}

std::vector<BarsArgument> bars_for_plan(const std::vector<BarsArgument>& bars, const std::vector<std::string>& products) {
  std::vector<BarsArgument> selected;
  std::string missing;
  for (const std::string& product : products) {
    if (const auto found = std::ranges::find(bars, product, &BarsArgument::product); found == bars.end())
      missing += " --bars " + product + "=FILE";
    else if (std::ranges::count(selected, product, &BarsArgument::product) == 0)
      selected.push_back(*found);
  }
  if (!missing.empty())
    refuse("the plan has products without prices. Add" + missing + ", or a file with a column of closes for each.");
  return selected;
}

std::string plan_keys_text(const fs::path& folder, const fs::path& plan, const TableOptions& options) {
  return "plan: " + quoted_path_from(folder, plan) + '\n' +
         (options.columns.empty() ? "" : "planColumns: " + quoted(options.columns) + '\n');
}

// --strategy serves the source of its name, or the plan's only one. A strategy may read products that the plan does not trade.
std::string plan_strategies_text(const fs::path& plan, const std::map<std::string, std::vector<std::string>>& sources,
                                 const std::string& strategy, const std::vector<BarsArgument>& bars, const fs::path& folder,
                                 const DefaultSettings& settings) {
  const std::string given = strategy.empty() ? ""
                            : sources.size() == 1
                                ? sources.begin()->first
                                : std::string(program_of(strategy_file(strategy), bars)->definition.strategy.text());
  if (!strategy.empty() && !sources.contains(given))
    refuse("no part of the plan follows '" + given + "'. Name it as a part's source, or omit --strategy.");
  std::string text;
  for (const auto& [source, products] : sources) {
    const fs::path file = source == given ? strategy_file(strategy) : strategy_beside_plan(plan, source);
    const std::vector<BarsArgument> traded = bars_for_plan(bars, products);
    const strategy::ProgramPtr program = program_of(file, traded);
    text += strategy_source(file, *program, program->definition.roles.size() > traded.size() ? bars : traded, folder, settings,
                            source)
                .text;
  }
  return text.empty() ? text : "strategies:\n" + text;
}

}  // namespace

// Returns the whole generated configuration.
std::string made_up_config(const std::vector<std::string>& arguments, const std::string& strategy,
                           const TableOptions& table_options, const std::optional<EntryTerms>& entry, const fs::path& folder,
                           const DefaultSettings& settings, PriceFiles* files) {
  const fs::path file = settings.signals.empty() ? strategy_file(strategy) : fs::path();
  if (!settings.lookback.empty() && !is_python_file(file))
    refuse("--lookback applies to --strategy FILE.py. A strategy file has the key program.lookback.");
  if (!settings.signal_stamp.empty() && settings.signals.empty()) refuse("--signal-stamp applies to a file. Add --signals.");
  strategy::ProgramPtr program = settings.signals.empty() && !is_python_file(file) ? program_of(file, {}) : nullptr;
  const std::vector<BarsArgument> bars =
      measured_arguments(arguments, table_options, program ? program->anchor_ns : ns_per_minute, settings, files);
  if (is_python_file(file)) program = program_of(file, bars);
  const DefaultSource source = program ? strategy_source(file, *program, bars, folder, settings)
                                       : file_source(settings.signals, bars, folder, table_options, settings.signal_stamp);
  const SubscriptionTerms sizing = strategy::default_sizing(source.stops, !settings.slots.empty());
  const std::string investors = subscriptions_text(source.instances, terms_text(sizing, settings.risk, entry), settings);
  return whole_config_text(source.name, bars, (program ? "strategies:\n" : "") + source.text + investors, table_options, folder,
                           settings);
}

std::string plan_config_text(const std::vector<std::string>& arguments, const std::string& strategy,
                             const TableOptions& table_options, const fs::path& folder, const DefaultSettings& settings,
                             PriceFiles* files) {
  const fs::path file = plan_file_named(settings.plan);
  std::string trading = plan_keys_text(folder, file, table_options) + plan_options_text(settings);
  const auto is_source = [&](const std::string& name) {
    return !strategy.empty() || !settings.signals.empty() || has_strategy_beside_plan(file, name);
  };
  auto sources = products_by_source(read_plan_file(file, {table_options, is_source}));
  std::vector<std::string> products;
  for (const auto& [source, its_products] : sources) products.insert(products.end(), its_products.begin(), its_products.end());
  if (products.empty()) refuse(file.string() + " has no part with a weight. Add one.");
  sources.erase("");
  const std::vector<std::string> listed = with_close_columns_listed(arguments, table_options, [&] { return products; });
  std::vector<BarsArgument> bars = measured_arguments(listed, table_options, ns_per_minute, settings, files);
  // Other products would only lengthen the period, unless a strategy reads them or a fact delivers them.
  if (auto planned = bars_for_plan(bars, products); sources.empty() && settings.facts.empty()) bars = std::move(planned);
  if (!settings.signals.empty()) {
    const DefaultSource signals = file_source(settings.signals, bars, folder, table_options, settings.signal_stamp);
    if (sources.erase(signals.name) == 0)
      refuse("no part of the plan follows '" + signals.name + "'. Pass --signals SOURCE=FILE with a part's source.");
    trading += signals.text;
  }
  trading += plan_strategies_text(file, sources, strategy, bars, folder, settings);
  std::string name = file.stem().string().substr(0, Symbol::length_max);
  std::ranges::replace_if(
      name, [](unsigned char letter) { return std::isalnum(letter) == 0 && letter != '_'; }, '-');
  return whole_config_text(name, bars, trading, table_options, folder, settings);
}

std::string account_config_text(const fs::path& data, const std::optional<std::string>& account,
                                const std::vector<std::string>& bars, const TableOptions& table_options, const fs::path& folder,
                                const DefaultSettings& settings, PriceFiles* files) {
  DefaultSettings others = settings;
  for (std::string* allowed : {&others.signals, &others.signal_stamp, &others.slippage, &others.fee_rate, &others.commission,
                               &others.commission_min, &others.commission_max, &others.management_fee, &others.performance_fee,
                               &others.plan, &others.deposit, &others.withdraw, &others.rebalance})
    allowed->clear();
  others.reinvest = false;
  if (!settings.plan.empty()) others.capital.clear();
  if (const char* option = others.first_option_of_defaults())
    refuse(std::string(option) + " cannot be combined with --data, which takes sizes and products from the account. To change " +
           "them, save the configuration with --write-config and edit it.");
  const auto products = [&] {
    Config copy;
    copy_account({data, {}, account}, copy);
    std::vector<std::string> names;
    names.reserve(copy.profile.products.size());
    for (const ProductDefined& product : copy.profile.products) names.emplace_back(product.product.text());
    return names;
  };
  std::error_code unreadable;
  const std::string plan = settings.plan.empty()                            ? ""
                           : fs::is_regular_file(settings.plan, unreadable) ? plan_keys_text(folder, settings.plan, table_options)
                                                                            : "dataPlan: " + quoted(settings.plan) + '\n';
  const std::vector<BarsArgument> measured =
      measured_arguments(with_close_columns_listed(bars, table_options, products), table_options, ns_per_minute, settings, files);
  return "# The account supplies every setting that this file omits. See docs/backtesting.md.\nbacktest: account\ndata: " +
         quoted(fs::absolute(data).lexically_normal().string()) + (account ? "\ndataAccount: " + quoted(*account) : "") +
         "\ntimeframe: " + length_text(measured.front().distance_ns) + '\n' +
         bars_text(measured, folder, table_options, settings.adjusted) + facts_text(settings.facts, folder, table_options) +
         (settings.signals.empty() ? ""
                                   : file_source(settings.signals, measured, folder, table_options, settings.signal_stamp).text) +
         plan + plan_options_text(settings) + costs_text(settings, false) + fees_text(settings) + "statistics: {zone: UTC, " +
         periods_text(measured) + ", riskFree: 0}\n";
}

}  // namespace tally::backtest
