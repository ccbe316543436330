// tally strategy: check files, print their schema, run one over bars. None of them needs an account.
#include <boost/json.hpp>
#include <iostream>

#include "strategy/engine/intent.hpp"
#include "app/commands/market_data/bar_source.hpp"
#include "app/commands/command_line.hpp"
#include "app/commands/parser/name_and_value.hpp"
#include "app/commands/other_file.hpp"
#include "app/commands/parser/parsed.hpp"
#include "app/commands/strategies/running_strategy_commands.hpp"
#include "app/commands/table_options.hpp"
#include "files/facts/price_adjustment.hpp"
#include "files/rows_out.hpp"
#include "files/time_text.hpp"
#include "node/strategies/programs/child_evaluator.hpp"
#include "node/strategies/programs/determinism.hpp"
#include "node/strategies/strategy_file.hpp"

namespace tally {
namespace {

namespace json = boost::json;
using strategy::ProgramPtr;

ParameterChoices choices_of(const std::vector<std::string>& texts) {
  ParameterChoices choices;
  for (const std::string& text : texts) {
    const auto [name, value] = pair_of(text, "--param");
    if (!choices.emplace(name, parsed<ParameterValue>(value, "--param")).second)
      throw CommandFailed(exit_usage, "--param: " + name + " is given twice. Pass it only once.");
  }
  return choices;
}

// ---- run

struct RunAsked {
  std::string file, out, side, stamp = "open", run_id;
  std::vector<std::string> bars, params, products;
  TableOptions words;
};

ProgramPtr load(const RunAsked& asked) {
  try {
    return load_strategy_file(asked.file, choices_of(asked.params));
  } catch (const StrategyFileError& error) {
    std::string lines;
    for (const FileMistake& mistake : error.found) lines += (lines.empty() ? "" : "\n") + error.text(mistake);
    throw CommandFailed(exit_usage, lines);
  }
}

std::uint32_t role_named(const strategy::Program& program, const std::string& name, const char* option) {
  const auto& roles = program.definition.roles;
  const auto found = std::find(roles.begin(), roles.end(), name);
  if (found == roles.end())
    throw CommandFailed(exit_usage, std::string(option) + ": the strategy's universe has no role '" + name + "'. Use a name "
                        "from the 'universe' section of the strategy file.");
  return static_cast<std::uint32_t>(found - roles.begin());
}

BarStamp stamp_of(const RunAsked& asked) {
  BarStamp stamp{asked.stamp == "end", std::nullopt, asked.words};
  if (!asked.side.empty())
    stamp.side = asked.side == "bid" ? QuoteSide::bid : asked.side == "ask" ? QuoteSide::ask : QuoteSide::middle;
  return stamp;
}

AnchorFeed feed_of(const RunAsked& asked, const strategy::Program& program) {
  const BarStamp stamp = stamp_of(asked);
  AnchorFeed feed(program.anchor_ns);
  std::vector<bool> fed(program.definition.roles.size());
  for (const std::string& text : asked.bars) {
    const auto [name, source] = pair_of(text, "--bars");
    require_other_file("--out", asked.out, source);
    const std::uint32_t role = role_named(program, name, "--bars");
    if (fed[role]) throw CommandFailed(exit_usage, "--bars: role " + name + " is given twice. Pass it only once.");
    fed[role] = true;
    add_bar_source(feed, role, source, program.definition.anchor, stamp);
  }
  for (std::size_t role = 0; role < fed.size(); ++role)
    if (!fed[role])
      throw CommandFailed(exit_usage,
                          "--bars " + program.definition.roles[role] +
                          "=FILE is missing. Every role of the strategy needs bars.");
  return feed;
}

// The role's own name where nothing is said.
std::vector<StrategyBinding> bindings_of(const RunAsked& asked, const strategy::Program& program) {
  std::vector<StrategyBinding> bindings;
  for (const std::string& role : program.definition.roles) bindings.push_back({role, ProductId(role)});
  for (const std::string& text : asked.products) {
    const auto [name, product] = pair_of(text, "--product");
    bindings[role_named(program, name, "--product")].product = parsed<ProductId>(product, "--product");
  }
  return bindings;
}

// The splits and dividends in the columns of the price files, unless the prices are already adjusted for them.
void schedule_file_actions(const RunAsked& asked, const strategy::Program& program, Strategy& ran) {
  const std::vector<StrategyBinding> bindings = bindings_of(asked, program);
  BarStamp stamp = stamp_of(asked);
  stamp.words.say = {};
  for (const std::string& text : asked.bars) {
    const auto [name, file] = pair_of(text, "--bars");
    if (std::error_code ignored; !std::filesystem::is_regular_file(file, ignored)) continue;
    BarRows rows(file, stamp.side, stamp.words);
    if (!PriceHistory::has_action_columns(rows.table())) continue;
    const PriceHistory history(rows, stamp.at_end, program.anchor_ns);
    const ProductId product = bindings[role_named(program, name, "--bars")].product;
    const AdjustmentSettings unchecked{.until = Time{INT64_MIN}};  // this command books no money
    for (const SourcedFact& one : adjust_to_prices(product, {}, &history, unchecked))
      if (const auto action = strategy::corporate_action_of(one.fact)) ran.schedule(*action);
  }
}

std::string evidence_of(const StrategyIntent& intent) {
  std::string text;
  for (const StrategyReading& reading : intent.evidence)
    text += (text.empty() ? "" : "; ") + reading.name + " = " + reading.value;
  return text;
}

// As RFC 4180 has it: names of readings hold commas and quotes.
std::string quoted(const std::string& text) {
  std::string out = "\"";
  for (const char c : text) out += c == '"' ? std::string("\"\"") : std::string(1, c);
  return out + '"';
}

template <class D>
std::string text_if(const std::optional<D>& value) {
  return value ? value->text() : std::string();
}

std::vector<RowCell> cells_of(const StrategyIntent& intent, bool csv) {
  const std::string evidence = evidence_of(intent);
  return {{iso_time(intent.anchor_closed_at), false}, {intent.role, false}, {std::string(intent.product.text()), false},
          {std::to_string(intent.direction.value), true}, {intent.rule, false}, {text_if(intent.stop_loss_ratio), false},
          {text_if(intent.size_hint), false}, {text_if(intent.confidence), false},
          {std::string(strategy::signal_key_of(intent).text()), false}, {csv ? quoted(evidence) : evidence, false}};
}

struct Told {
  std::size_t bars = 0, intents = 0, openings = 0;
};

void summarize(const CommandLine& line, const Strategy& ran, const AnchorFeed& feed, const Told& told) {
  const Strategy::Counts& counts = ran.counts();
  const std::uint64_t without_price = feed.left_out() + counts.bars_without_price;
  const std::string name(ran.program()->definition.strategy.text()), hash(ran.program()->params_hash.text());
  Table table({{"STRATEGY"},
               {"VERSION", true},
               {"PARAMS HASH"},
               {"BARS", true},
               {"INTENTS", true},
               {"ENTRIES", true},
               {"RATE LIMITED", true},
               {"INVALID STOP", true},
               {"LATE BARS", true},
               {"WITHOUT PRICE", true}});
  table.row({name, std::to_string(ran.version()), hash, std::to_string(told.bars), std::to_string(told.intents),
             std::to_string(told.openings), std::to_string(counts.withheld_rate_limit), std::to_string(counts.withheld_stop),
             std::to_string(counts.late_bars), std::to_string(without_price)});
  print(line,
        json::object{{"strategy", name},
                     {"version", ran.version()},
                     {"params_hash", hash},
                     {"bars", told.bars},
                     {"intents", told.intents},
                     {"openings", told.openings},
                     {"withheld_rate_limit", counts.withheld_rate_limit},
                     {"withheld_stop", counts.withheld_stop},
                     {"late_bars", counts.late_bars},
                     {"rows_without_price", without_price}},
        table);
}

void run(const CommandLine& line, const RunAsked& asked) {
  const ProgramPtr program = load(asked);
  AnchorFeed feed = feed_of(asked, *program);
  Strategy ran(program->definition.strategy, asked.run_id);
  ran.evaluate_with(make_child_evaluator, program->directory);
  schedule_file_actions(asked, *program, ran);
  ran.adopt(ran.adoption_of(*program, bindings_of(asked, *program)));
  const bool csv = !(asked.out.empty() && line.json);
  RowsOut out(asked.out, csv ? RowsOut::Form::csv : RowsOut::Form::json,
              {"anchor_closed_at", "role", "product", "direction", "rule", "stop_loss_ratio", "size_hint", "confidence",
               "signal_key", "evidence"});
  Told told;
  const auto write = [&] {
    if (const strategy::ProgramRun* running = ran.program_run(); running && running->failure())
      throw CommandFailed(exit_failed, "the strategy's program failed: " + *running->failure());
    for (const StrategyIntent& intent : ran.intents()) {
      out.row(cells_of(intent, csv));
      ++told.intents;
      told.openings += intent.direction.value != 0 ? 1 : 0;
    }
  };
  std::vector<AnchorBar> chunk;
  for (feed.next(chunk, 4'096); !chunk.empty(); feed.next(chunk, 4'096)) {
    told.bars += chunk.size();
    for (std::span<const AnchorBar> rest(chunk); !rest.empty();) {
      rest = rest.subspan(ran.advance(rest));
      write();
    }
  }
  ran.end_moment();
  write();
  out.finish();
  for (const strategy::Warning& warning : ran.warnings()) std::cerr << "warning: the strategy " << warning.text << ".\n";
  if (!asked.out.empty()) summarize(line, ran, feed, told);
}

// ---- check

// Prints the result, and returns it as JSON.
json::object check_program(CommandLine& line, const std::string& file, const strategy::Program& program, RunAsked asked) {
  if (asked.bars.size() == 1 && (asked.bars[0].find('=') == std::string::npos || std::filesystem::exists(asked.bars[0])))
    asked.bars[0] = program.definition.roles.front() + '=' + asked.bars[0];
  std::vector<AnchorBar> bars;
  if (!asked.bars.empty())
    feed_of(asked, program).next(bars, (program.extensions.program->lookback + determinism_steps_max) * asked.bars.size());
  const DeterminismReport report = check_determinism(program, bars);
  if (!report.problem.empty() && line.exit_code == exit_done) line.exit_code = exit_differs;
  std::cerr << file << ": "
            << (report.problem.empty() ? "the program gave the same " + std::to_string(report.signals) + " signals in every run of " +
                                             std::to_string(report.steps) + " time steps (" + report.runtime + ")"
                                       : report.problem)
            << '\n';
  return {{"steps", report.steps}, {"signals", report.signals}, {"runtime", report.runtime}, {"problem", report.problem}};
}

void check(CommandLine& line, const std::vector<std::string>& files, const RunAsked& asked) {
  const ParameterChoices choices = choices_of(asked.params);
  Table table({{"FILE"}, {"STRATEGY"}, {"ROLES"}, {"ANCHOR"}, {"PARAMETERS"}, {"PARAMS HASH"}});
  json::array out;
  bool good = false;
  for (const std::string& file : files) {
    try {
      const ProgramPtr program = load_strategy_file(file, choices);
      const StrategyDefinition& definition = program->definition;
      std::string roles, parameters;
      for (const std::string& role : definition.roles) roles += (roles.empty() ? "" : " ") + role;
      for (const StrategyParameter& parameter : definition.parameters)
        parameters += (parameters.empty() ? "" : " ") + parameter.name + '=' + parameter.value.text();
      const std::string hash(program->params_hash.text());
      table.row({file, std::string(definition.strategy.text()), roles, definition.anchor, parameters, hash});
      out.push_back(json::object{{"file", file},
                                 {"strategy", definition.strategy.text()},
                                 {"roles", roles},
                                 {"anchor", definition.anchor},
                                 {"parameters", parameters},
                                 {"params_hash", hash},
                                 {"mistakes", json::array()}});
      if (program->extensions.program) out.back().as_object()["program"] = check_program(line, file, *program, asked);
      good = true;
    } catch (const StrategyFileError& error) {
      json::array mistakes;
      for (const FileMistake& mistake : error.found) {
        std::cerr << error.text(mistake) << '\n';
        mistakes.push_back(json::object{{"line", mistake.line},
                                        {"column", mistake.column},
                                        {"problem", mistake.problem},
                                        {"suggestion", mistake.suggestion}});
      }
      out.push_back(json::object{{"file", file}, {"mistakes", std::move(mistakes)}});
      line.exit_code = exit_usage;
    }
  }
  if (line.json || good) print(line, out, table);
}

}  // namespace

void add_strategy_commands(Command app, CommandLine& line) {
  Command group =
      add_group(app, "strategy", "Validate, test and control strategies. See docs/strategies.md.");
  group.example("tally strategy check my-strategy.yaml")
      .example("tally strategy list");

  Command checked =
      group.add_subcommand("check",
                           "Validate strategy files. Each error is printed with its file, line and column. Exits with code 2 if"
                           " there are errors. A strategy program is also run several times, and exits with code 6 if it fails or is"
                           " not deterministic.");
  checked.example("tally strategy check my-strategy.yaml --param fast=10");
  struct CheckAsked {
    std::vector<std::string> files;
    RunAsked run;
  };
  const auto to_check = std::make_shared<CheckAsked>();
  checked.add_option("FILE", to_check->files, "Strategy files (YAML or JSON)").required();
  checked.add_option("--param", to_check->run.params, "Override a parameter, as NAME=VALUE. May be repeated.");
  checked.add_option("--bars", to_check->run.bars,
                     "Price bars on which a strategy program is checked, as ROLE=FILE (default: synthetic bars)");
  add_table_options(checked, to_check->run.words);
  checked.add_flag("--json", line.json, "Print JSON instead of text");
  checked.callback([to_check, &line] { check(line, to_check->files, to_check->run); });

  group.add_subcommand("schema", "Print the JSON Schema for strategy files")
      .example("tally strategy schema > strategy.schema.json")
      .callback([] { std::cout << strategy_schema() << '\n'; });

  Command ran = group.add_subcommand("run",
                                     "Run a strategy over price bars and print its signals. No orders are simulated; use `tally "
                                     "backtest` for that.");
  ran.example("tally strategy run my-strategy.yaml --bars main=btc.csv --out intents.csv")
      .example("tally strategy run my-strategy.yaml --bars main=generate:BTC-USD:5000:1");
  const auto to_run = std::make_shared<RunAsked>();
  ran.add_option("FILE", to_run->file, "Strategy file (YAML or JSON)").required();
  ran.add_option("--bars", to_run->bars,
                 "Price bars in the strategy's timeframe, as ROLE=FILE. ROLE is the name that the strategy file gives to the "
                     "product. Use "
                 "ROLE=generate:PRODUCT:COUNT:SEED for synthetic bars");
  ran.add_option("--product", to_run->products, "Product to trade for a product name in the strategy file, as ROLE=PRODUCT "
      "(default: that name)");
  ran.add_option("--param", to_run->params, "Override a parameter, as NAME=VALUE. May be repeated.");
  ran.add_option("--side", to_run->side, "Price to use if the file contains quotes (default: mid)").one_of({"bid", "ask", "mid"});
  ran.add_option("--stamp", to_run->stamp, "Whether timestamps mark the open or the end of a bar (default: open)")
      .one_of({"open", "end"});
  ran.add_option("--run-id", to_run->run_id, "Run id to write next to each signal");
  ran.add_option("--out", to_run->out, "CSV file to write (default: standard output)");
  ran.add_flag("--json", line.json, "Print the intents as JSON. With --out, print the summary as JSON.");
  add_table_options(ran, to_run->words);
  ran.callback([to_run, &line] { run(line, *to_run); });

  add_running_strategy_commands(group, line);
}

}  // namespace tally
