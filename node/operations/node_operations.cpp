#include "node/operations/node_operations.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <mutex>

#include "messages/codes.hpp"
#include "messages/json.hpp"
#include "node/core/account_choice.hpp"
#include "node/core/failure.hpp"
#include "node/operations/health_monitor.hpp"
#include "node/operations/journal_operations.hpp"
#include "node/core/request_fields.hpp"
#include "node/operations/model_operations.hpp"
#include "node/operations/price_history_operation.hpp"
#include "node/strategies/rule_lines.hpp"
#include "node/strategies/strategy_runner.hpp"
#include "node/venue/bar_tape.hpp"
#include "node/views/position_mismatches.hpp"
#include "node/views/present_prices.hpp"
#include "persistence/atomic_file.hpp"
#include "strategy/engine/default_sizing.hpp"
#include "node/strategies/strategy_file.hpp"

namespace tally {
namespace {

namespace json = boost::json;

// A signal to thousands of subscriptions has a cascade of megabytes, which would hold up the links between nodes: whoever wants
// the rest of it reads the log.
constexpr std::size_t events_answered_max = 1'000;

Symbol shard_at(const AccountNode& node, const json::object& request) {
  const Symbol shard(text_at(request, "shard"));
  if (shard != node.account() && (shard != node.venue() || node.venue_is_remote()))
    throw NotFound("this node has no shard '" + std::string(shard.text()) + "'");
  return shard;
}

json::object time(AccountNode& node) {
  const ClockDiscipline::Status status = node.time().status();
  return {{"mode", shape::enumerator_name(node.time().mode())},
          {"now", status.now.ns},
          {"offset_ns", status.offset_ns},
          {"slept_ns", status.slept_ns},
          {"sleeps", status.sleeps},
          {"steps_forward", status.steps_forward},
          {"steps_back", status.steps_back}};
}

json::object submit(AccountNode& node, const json::object& request) {
  const json::value* message = request.if_contains("message");
  if (!message) throw BadRequest("the request's field 'message' is missing");
  const Outcome outcome = node.command(message_from_json(*message), text_at(request, "producer"));
  throw_if_not_recorded(outcome);
  json::array cascade;
  json::object answer{{"offset", outcome.offset}};
  std::size_t events = 0;
  for (const EntryPtr& entry : outcome.cascade) {
    events += entry->events.size();
    if (!cascade.empty() && events > events_answered_max) {
      answer["through"] = outcome.cascade.back()->offset;
      break;
    }
    cascade.push_back(to_json(*entry, node.account()));
  }
  json::array waits;
  for (const Waiting& waiting : outcome.waits)
    waits.push_back(json::object{{"entity", text_of(waiting.entity)}, {"entry", waiting.entry}});
  answer["cascade"] = std::move(cascade);
  answer["waits"] = std::move(waits);
  answer["notes"] = json::array(outcome.notes.begin(), outcome.notes.end());
  return answer;
}

json::object tree(AccountNode& node, const json::object& request) {
  json::array rows;
  for (const TreeRow& row : node.node().tree(shard_at(node, request)))
    rows.push_back(json::object{{"path", row.path},
                                {"state", row.state},
                                {"restarts", row.restarts},
                                {"stream_version", row.stream_version},
                                {"mailbox", row.mailbox},
                                {"last_input", row.last_input}});
  return {{"rows", std::move(rows)}};
}

StrategyRunner& strategies_of(AccountNode& node) {
  if (!node.strategies()) throw NotFound("the node's profile lists no strategies. Add one under strategies, then run tally config apply");
  return *node.strategies();
}

json::object strategies(AccountNode& node) {
  json::array rows;
  for (const StrategyStatus& status : strategies_of(node).status()) {
    json::array roles;
    for (const auto& [bound, direction] : status.roles)
      roles.push_back(json::object{{"role", bound.role}, {"product", bound.product.text()}, {"direction", direction.value}});
    json::array mistakes(status.mistakes.begin(), status.mistakes.end());
    json::object row{{"strategy", status.strategy.text()},
                     {"version", status.version},
                     {"running", status.running},
                     {"file", status.file},
                     {"roles", std::move(roles)},
                     {"withheld_switched_off", status.counts.withheld_switched_off},
                     {"withheld_rate_limit", status.counts.withheld_rate_limit},
                     {"withheld_stop", status.counts.withheld_stop},
                     {"withheld_by_model", status.withheld_by_model},
                     {"late_bars", status.counts.late_bars},
                     {"bars_without_price", status.counts.bars_without_price},
                     {"other_bars", status.other_bars},
                     {"late_openings", status.late_openings},
                     {"missed_trades", status.missed_trades},
                     {"state", status.progress.state_name()},
                     {"detail", status.progress.text},
                     {"mistakes", std::move(mistakes)}};
    if (const auto& program = status.progress.program)
      if (const std::optional<bool> stops = strategy::rules_have_stops(program->definition)) {
        const SubscriptionTerms terms = strategy::default_sizing(*stops);
        row["default_sizing"] = json::object{{"risk_fraction", terms.risk_fraction.text()}, {"stop_required", terms.stop_required}};
      }
    if (status.moment.ns != INT64_MIN) row["moment"] = status.moment.ns;
    rows.push_back(std::move(row));
  }
  return {{"strategies", std::move(rows)}, {"trouble", strategies_of(node).trouble()}};
}

// The file as it is now. What runs is another text where the version has mistakes, or the file was not looked at since.
json::object strategy_source(AccountNode& node, const json::object& request) {
  const std::string name = text_at(request, "strategy");
  const std::vector<StrategyStatus> all = strategies_of(node).status();
  const auto status = std::ranges::find(all, name, [](const StrategyStatus& one) { return one.strategy.text(); });
  if (status == all.end()) throw NotFound("strategy '" + name + "' is not running on this node. See tally strategy list");
  const std::optional<std::string> text = strategy_file_text(status->file);
  if (!text) throw NotFound(status->file + " can no longer be read. The version already loaded keeps running");
  json::object lines;
  for (const auto& [role, rules] : rule_lines(*text)) {
    json::object of_role;
    for (const auto& [rule, line] : rules) of_role[rule] = line;
    lines[role] = std::move(of_role);
  }
  return {{"file", status->file},
          {"text", *text},
          {"version", status->version},
          {"taken", status->mistakes.empty()},
          {"lines", std::move(lines)}};
}

json::object switch_strategy(AccountNode& node, const json::object& request) {
  const SignalSourceId strategy(text_at(request, "strategy"));
  const bool running = text_at(request, "to") == "on";
  if (strategies_of(node).switch_strategy(strategy, running, IdempotencyKey(text_at(request, "key")),
                                          OperatorId(text_at(request, "by"))))
    return {};
  throw NotFound("strategy '" + std::string(strategy.text()) + "' is not running on this node. See tally strategy list");
}

// The interlock: nothing is broken on purpose, and no drill is held, where it is not certain that the venue is a simulated one.
void refuse_real_venue(const AccountNode& node) {
  if (!node.venue_is_simulated())
    throw Denied("NOT_SIMULATED: drills and injected faults need a venue that identifies itself as simulated");
}

json::object fail(AccountNode& node, const json::object& request) {
  refuse_real_venue(node);
  node.node().inject_fault(node.account(), entity_of(text_at(request, "entity")),
                           static_cast<std::uint32_t>(number_at(request, "times")), text_at(request, "cause"));
  return {};
}

json::object crash_actor(AccountNode& node, const json::object& request) {
  refuse_real_venue(node);
  const std::string name = text_at(request, "entity");
  const CrashReport report = node.node().crash(node.account(), entity_of(name), "crash test by " + text_at(request, "by"));
  using Result = CrashReport::Result;
  if (report.result == Result::unknown_entity)
    throw NotFound("no actor is named '" + name + "'. Choose one from the list of actors");
  if (report.result == Result::entity_stopped) throw Denied("the actor " + name + " has already stopped. Resume it first");
  if (report.result == Result::busy) throw TryAgain("another crash test is running. Try again in a moment");
  if (report.result == Result::interrupted)
    throw OutcomeUnknown("the account restarted or changed its leader during the crash test. Try again");
  return {{"snapshot", report.snapshot},       {"entries_read", report.entries},    {"events_replayed", report.events},
          {"duration_us", report.duration_us}, {"state_bytes", report.state_bytes}, {"state_equal", report.state_equal}};
}

// What a drill does to the account stands in its journal, beside everything else that happened to it.
json::object drill(AccountNode& node, const json::object& request) {
  refuse_real_venue(node);
  static constexpr std::array<std::pair<std::string_view, Code>, 4> rules{{{"begun", Code::DRILL_BEGUN},
                                                                           {"fault", Code::DRILL_FAULT},
                                                                           {"healed", Code::DRILL_HEALED},
                                                                           {"verdict", Code::DRILL_VERDICT}}};
  const std::string what = text_at(request, "what");
  const auto rule = std::find_if(rules.begin(), rules.end(), [&](const auto& row) { return row.first == what; });
  if (rule == rules.end()) throw BadRequest("the field 'what' of a drill record must be begun, fault, healed or verdict");
  const Outcome outcome = node.record(rule->second, Severity::info, text_at(request, "drill"), text_at(request, "text"));
  throw_if_not_recorded(outcome);
  return {{"offset", outcome.offset}};
}

// What people and the console have to say of an account stands in its journal, beside everything else that happened to it. Only words
// that no rule of the account goes by.
json::object note(AccountNode& node, const json::object& request) {
  const std::string rule = text_at(request, "rule"), severity = text_at(request, "severity");
  if (!rule.starts_with("CONSOLE_")) throw BadRequest("the field 'rule' of an alert from the console must start with CONSOLE_");
  const Severity level = severity == "info" ? Severity::info : severity == "critical" ? Severity::critical : Severity::warning;
  const Outcome outcome = node.record(rule, level, text_at(request, "subject"), text_at(request, "text"));
  throw_if_not_recorded(outcome);
  return {{"offset", outcome.offset}};
}

json::object show(AccountNode& node, const json::object& request) {
  const json::value* listed = request.if_contains("bars");
  if (!listed || !listed->is_array()) throw BadRequest("the request's field 'bars' must be an array");
  if (node.venue_is_remote()) throw BadRequest("the venue runs as a separate process. Send it the bars with tally venue bars");
  std::vector<BarObserved> bars;
  for (const json::value& value : listed->get_array()) {
    const Message message = message_from_json(value);
    const auto* bar = get_if<BarObserved>(&message);
    if (!bar) throw BadRequest("the request's field 'bars' must contain only price bars (BarObserved messages)");
    bars.push_back(*bar);
  }
  std::vector<BarQuoted> quotes;
  if (const json::value* quoted = request.if_contains("quotes")) {
    if (!quoted->is_array()) throw BadRequest("the request's field 'quotes' must be an array");
    for (const json::value& value : quoted->get_array()) {
      const Message message = message_from_json(value);
      if (!std::holds_alternative<BarQuoted>(message)) throw BadRequest("the request's field 'quotes' must contain only BarQuoted");
      quotes.push_back(std::get<BarQuoted>(message));
    }
  }
  std::vector<ProductId> closed;  // those that have no bar in this request have none at this time
  if (const json::value* products = request.if_contains("closes_step_of")) {
    if (!products->is_array() || !std::ranges::all_of(products->get_array(), &json::value::is_string))
      throw BadRequest("the request's field 'closes_step_of' must be an array of product names");
    for (const json::value& product : products->get_array()) closed.emplace_back(std::string_view(product.get_string()));
  }
  std::mutex mutex;
  std::optional<Outcome> refused;
  node.play(bars, quotes, text_at(request, "source"), [&](const Outcome& outcome) {
    std::lock_guard lock(mutex);
    if (!outcome.accepted) refused = outcome;
  });
  node.settle();
  if (refused) throw_if_not_recorded(*refused);
  if (closed.empty() || bars.empty()) return {};
  node.tape().close_step(closed, bars.front().closed_at);
  node.settle();
  return {};
}

}  // namespace

ControlServer::Operations node_operations(AccountNode& node, std::function<void()> stop,
                                          const std::optional<DataDirectory>& data) {
  ControlServer::Operations operations;
  operations["ping"] = [&node](const json::object&) {
    return json::object{{"accounts", json::array{node.account().text()}},
                        {"account", node.account().text()},
                        {"venue", node.venue_is_remote() ? "" : node.venue().text()},
                        {"pid", ::getpid()},
                        {"now", node.time().now().ns}};
  };
  operations["current"] = [](const json::object&) { return json::object{{"reached", json::object{}}}; };   // nobody else has more
  operations["health"] = [monitor = std::make_shared<HealthMonitor>(node, data)](const json::object& request) {
    if (request.contains("current")) monitor->catch_up();
    return health_json(monitor->report());
  };
  operations["time"] = [&node](const json::object&) { return time(node); };
  operations["prices"] = [&node](const json::object& request) {
    return prices_json(node.current_marks(request.contains("refresh")));
  };
  operations["price_history"] = price_history_operation(node.profile().venue_reach.address);
  operations["submit"] = [&node](const json::object& request) { return submit(node, request); };
  operations["mismatches"] = [&node](const json::object&) {
    ShardReading reading(node.journal(), node.account());
    return mismatches_json(position_mismatches(reading));
  };
  operations["tree"] = [&node](const json::object& request) { return tree(node, request); };
  operations["state"] = [&node](const json::object& request) {
    return json::object{{"state", node.node().state_of(shard_at(node, request), entity_of(text_at(request, "entity")))}};
  };
  add_journal_operations(operations, node.journal());
  operations["show"] = [&node](const json::object& request) { return show(node, request); };
  operations["strategies"] = [&node](const json::object&) { return strategies(node); };
  operations["strategy_source"] = [&node](const json::object& request) { return strategy_source(node, request); };
  operations["strategy_switch"] = [&node](const json::object& request) { return switch_strategy(node, request); };
  operations["strategy_reload"] = [&node](const json::object&) {
    strategies_of(node).reload();
    return strategies(node);
  };
  add_model_operations(operations, node);
  operations["fail"] = [&node](const json::object& request) { return fail(node, request); };
  operations["crash"] = [&node](const json::object& request) { return crash_actor(node, request); };
  operations["drill"] = [&node](const json::object& request) { return drill(node, request); };
  operations["note"] = [&node](const json::object& request) { return note(node, request); };
  operations["stop"] = [stop = std::move(stop)](const json::object&) {
    stop();
    return json::object{};
  };
  for (auto& [name, operation] : operations)
    operation = [&node, does = std::move(operation)](const json::object& request) {
      if (request.contains("account")) chosen_account({node.account()}, text_at(request, "account"));
      return does(request);
    };
  return operations;
}

}  // namespace tally
