// Prepares a rehearsal, which replays a backtest's bars through a live node and a mock broker. It runs the reference backtests,
// and writes plan.json for the Python driver.
#include "app/drill/rehearsal_plan.hpp"

#include <yaml-cpp/yaml.h>

#include <boost/json.hpp>
#include <fstream>
#include <iostream>
#include <set>
#include <sstream>

#include "app/backtest/config/account_copy.hpp"
#include "app/backtest/config/broker_model.hpp"
#include "app/backtest/prices/market_feed.hpp"
#include "app/backtest/inputs/scheduled_inputs.hpp"
#include "app/drill/rehearsal_life.hpp"
#include "app/exit_code.hpp"
#include "files/time_text.hpp"
#include "files/yaml_document.hpp"
#include "market/bars/timeframe.hpp"
#include "messages/json.hpp"
#include "persistence/atomic_file.hpp"

namespace tally::drill {
namespace {

constexpr std::ptrdiff_t default_rehearsal_steps = 22;  // a month of daily bars
constexpr std::size_t rehearsal_bars_max = 1'000'000;

// Every scalar becomes a string, so that decimals stay exact.
boost::json::value json_of_yaml(const YAML::Node& node) {
  if (node.IsScalar()) return boost::json::string(node.Scalar());
  if (node.IsSequence()) {
    boost::json::array items;
    for (const YAML::Node& item : node) items.push_back(json_of_yaml(item));
    return items;
  }
  if (!node.IsMap()) return nullptr;
  boost::json::object entries;
  for (const auto& entry : node) entries[entry.first.Scalar()] = json_of_yaml(entry.second);
  return entries;
}

boost::json::value json_of_yaml_file(const std::filesystem::path& file) {
  return json_of_yaml(yaml_root(yaml_text_of(file), file.string()));
}

void refuse_unrehearsable(const backtest::Config& config) {
  for (const auto& [used, feature] : {std::pair{!config.signal_files.empty(), "signal files"},
                                      {!config.contracts.empty(), "chains of futures or options"},
                                      {!config.books.empty(), "order books"},
                                      {config.has_held_parts() || (config.subscriptions.empty() && config.groups.empty()),
                                       "plans with held parts or without subscriptions"},
                                      {!config.rates.empty(), "foreign currencies"},
                                      {!config.sweep.empty() || config.walk_forward, "sweeps or walk-forward tests"},
                                      {config.timeframe_ns > ns_per_day, "bars longer than a day"},
                                      {config.timeframe_ns < 60 * ns_per_s, "bars shorter than a minute"}})
    if (used)
      throw CommandFailed(exit_usage, std::string("a rehearsal does not support ") + feature +
                                          ". Rehearse without them. See docs/reference/rehearsal.md#limits");
}

std::vector<BarObserved> bars_with_warm_up(backtest::Config config) {
  config.from.reset();
  backtest::MarketFeed feed(config);
  backtest::MarketChunk all;
  if (!feed.next(all, rehearsal_bars_max + 1))
    throw CommandFailed(exit_failed, "no bars in the selected period. Check --from and --until.");
  if (all.bars.size() > rehearsal_bars_max)
    throw CommandFailed(exit_usage, "a rehearsal reads at most 1,000,000 bars. Use shorter files, or pass --until.");
  return std::move(all.bars);
}

Time default_rehearsal_start(const std::vector<BarObserved>& bars) {
  std::set<Time> opens;
  for (const BarObserved& bar : bars) opens.insert(bar.opened_at);
  return *std::prev(opens.end(), std::min(default_rehearsal_steps, std::ssize(opens)));
}

backtest::BrokerModel model_of_broker(RehearsedBroker broker, const std::vector<BarObserved>& bars) {
  constexpr std::int64_t shortest_closure_ns = 1'800 * ns_per_s;  // as in python/tallystick/rehearsal/market.py
  backtest::BrokerModel model{broker.has_quotes};
  std::map<ProductId, Time> closes;
  for (const BarObserved& bar : bars) {
    Time& close = closes.try_emplace(bar.product, bar.opened_at).first->second;
    if (bar.opened_at - close >= shortest_closure_ns) {
      model.with_sessions.insert(bar.product);
      if (!broker.queues_while_closed) model.closures[{bar.product, close}] = bar.opened_at;
    }
    close = bar.closed_at;
  }
  return model;
}

// The times at which each weekly or monthly strategy is evaluated.
boost::json::object rehearsed_period_ends(const backtest::Config& config, const std::vector<BarObserved>& observed) {
  boost::json::object all;
  for (const backtest::StrategyChoice& choice : config.strategies) {
    if (choice.program->anchor_ns <= config.timeframe_ns) continue;
    const auto anchor = bars::Timeframe::of_strategy(choice.program->definition.anchor, choice.program->definition.zone);
    std::set<std::int64_t> ends;
    for (const BarObserved& bar : observed) ends.insert(anchor.bucket_of(bar.opened_at.ns + config.timeframe_ns / 2).end);
    all[choice.source().text()] = boost::json::array(ends.begin(), ends.end());
  }
  return all;
}

boost::json::object rehearsal_plan(const backtest::Config& config, const std::vector<BarObserved>& bars) {
  boost::json::array rows, facts, strategies, commands;
  for (const BarObserved& bar : bars)
    rows.push_back(boost::json::array{bar.product.text(), bar.opened_at.ns, bar.open.text(), bar.high.text(), bar.low.text(),
                                      bar.close.text(), bar.volume.text()});
  for (const backtest::ScheduledFact& scheduled : config.facts)
    facts.push_back(to_json(BookFact{{}, {}, scheduled.fact}).at("fact"));
  for (const backtest::StrategyChoice& choice : config.strategies) {
    const auto listed = std::ranges::find(config.profile.strategies, choice.file, &StrategySetting::file);
    const StrategySetting setting = listed == config.profile.strategies.end() ? StrategySetting{} : *listed;
    strategies.push_back(boost::json::object{{"file", std::filesystem::absolute(choice.file).string()},
                                             {"document", json_of_yaml_file(choice.file)},
                                             {"entry_expiry_bars", setting.entry_expiry_bars}});
  }
  for (const AddSubscription& add : config.subscriptions) commands.push_back(to_json(add));
  for (const AddGroup& add : config.groups) commands.push_back(to_json(add));
  return {{"start", config.from->ns},  {"bar_length", config.timeframe_ns},   {"bars", std::move(rows)},
          {"facts", std::move(facts)}, {"strategies", std::move(strategies)}, {"commands", std::move(commands)}};
}

// The commands that set whatever an operator may have changed since the profile was written.
boost::json::array rehearsed_settings(const backtest::Config& config) {
  Profile profile = config.profile;
  const OperatorId by("rehearsal");
  boost::json::array commands;
  if (!profile.fees.empty()) commands.push_back(to_json(SetFeeTerms{IdempotencyKey("fees"), by, profile.fees}));
  if (const auto protection = protection_command(profile, IdempotencyKey("protection"))) commands.push_back(to_json(*protection));
  if (!config.account) return commands;
  for (const ChangeSubscription& change : config.member_changes) commands.push_back(to_json(change));
  profile.limits.mark_age_ms_max = read_profile(config.profile_file).limits.mark_age_ms_max;  // a backtest lifts this limit
  commands.push_back(to_json(limits_command(profile, IdempotencyKey("limits"), by)));
  if (const auto budgets = budgets_command(profile, IdempotencyKey("budgets"), by)) commands.push_back(to_json(*budgets));
  return commands;
}

// Returns the bar closes with no trade in the adjacent bars. At any other close, a live order could fill before a scheduled
// command, which cannot happen in the backtest. The last bars are left out, so that a command's own orders can fill.
std::vector<Time> closes_without_nearby_trades(const std::vector<BarObserved>& bars, Time from,
                                               const std::filesystem::path& trades_file) {
  std::set<Time> trades;
  std::ifstream rows(trades_file);
  std::string row;
  for (std::getline(rows, row); std::getline(rows, row);) trades.insert(time_of_iso(row.substr(0, row.find(','))));
  std::set<std::pair<Time, Time>> distinct;
  for (const BarObserved& bar : bars)
    if (bar.opened_at >= from) distinct.emplace(bar.opened_at, bar.closed_at);
  const std::vector<std::pair<Time, Time>> steps(distinct.begin(), distinct.end());
  std::vector<Time> closes;
  for (std::size_t i = 0; i + 2 < steps.size(); ++i)
    if (trades.lower_bound(steps[i].first) == trades.lower_bound(steps[i + 1].second)) closes.push_back(steps[i].second);
  return closes;
}

void run_backtest_into(const std::filesystem::path& directory, backtest::Asked options) {
  options.out = directory;
  options.json = true;
  options.words.say = [](const std::string&) {};  // the notes on the input files have already been printed
  if (backtest::run_backtest(options) != exit_done) throw CommandFailed(exit_interrupted, "the backtest was interrupted");
}

// Keeps the backtest's summary out of the drill's report.
class DiscardedOutput {
 public:
  DiscardedOutput() : original_(std::cout.rdbuf(&discarded_)) {}
  ~DiscardedOutput() { std::cout.rdbuf(original_); }

 private:
  std::stringbuf discarded_;
  std::streambuf* original_;
};

}  // namespace

void prepare_rehearsal(backtest::Asked options, RehearsedBroker broker, const std::filesystem::path& profile,
                       bool with_scripted_investor, const std::filesystem::path& directory) {
  const DiscardedOutput discarded;
  options.mode = "full";
  options.out = directory / "backtest";
  backtest::Config config = backtest::resolved_config(options);
  refuse_unrehearsable(config);
  backtest::load_scheduled_inputs(config);
  const std::vector<BarObserved> bars = bars_with_warm_up(config);
  if (!config.from) {
    config.from = default_rehearsal_start(bars);
    options.from = exact_iso_time(*config.from);
  }
  boost::json::object plan = rehearsal_plan(config, bars);
  plan["period_ends"] = rehearsed_period_ends(config, bars);
  plan["of_account"] = config.account.has_value();
  plan["profile"] = json_of_yaml_file(config.account ? config.profile_file : profile);
  plan["settings"] = rehearsed_settings(config);
  plan["allows_short"] = config.profile.venue_reach.allow_short;
  plan["allows_credit"] = config.profile.venue_reach.allow_credit;
  const backtest::BrokerSection terms = config.broker_terms.value_or(backtest::BrokerSection{});
  broker.has_quotes = broker.has_quotes && terms.quotes;
  plan["has_quotes"] = broker.has_quotes;
  boost::json::object& sizes = plan["sizes"].emplace_object();
  for (const backtest::ProductAtBroker& one : terms.products)
    sizes[one.product.text()] = {one.quantity_min.text(), one.quantity_max.text(), one.notional_min.text(),
                                 one.notional_max.text()};

  options.amend = [](backtest::Config& plain) {
    plain.plans.clear();  // the rehearsed account gets only their subscriptions
    if (plain.account) plain = backtest::without_account_terms(plain);
  };
  run_backtest_into(directory / "plain", options);
  std::vector<std::pair<Time, Message>> investor_commands;
  if (with_scripted_investor)
    investor_commands =
        scripted_investor_commands(config, closes_without_nearby_trades(bars, *config.from, directory / "plain" / "trades.csv"));
  boost::json::array& scheduled = plan["life"].emplace_array();
  for (const auto& [at, command] : investor_commands) scheduled.push_back(boost::json::array{at.ns, to_json(command)});

  options.amend = [&](backtest::Config& reference) {
    reference.plans.clear();
    reference.commands = investor_commands;
  };
  options.broker = std::make_shared<backtest::BrokerModel>(model_of_broker(broker, bars));
  options.resume_after = "0";  // as the simulated operator does
  run_backtest_into(directory / "backtest", options);
  write_file_atomically(directory / "plan.json", boost::json::serialize(plan));
}

}  // namespace tally::drill
