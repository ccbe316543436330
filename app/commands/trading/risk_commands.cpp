#include <algorithm>
#include <boost/json.hpp>
#include <iostream>
#include <set>

#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/scopes.hpp"
#include "app/commands/account_notice.hpp"
#include "app/commands/current_reads.hpp"
#include "app/commands/row_table.hpp"
#include "app/commands/trading/scope_options.hpp"
#include "app/commands/submit.hpp"
#include "files/time_text.hpp"
#include "messages/money_text.hpp"
#include "node/core/risk_text.hpp"
#include "node/views/present_prices.hpp"
#include "node/views/risk_usage.hpp"
#include "node/views/statement.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

namespace json = boost::json;

OperatorId operator_of(const CommandLine& line) { return parsed<OperatorId>(line.by, "--by"); }

std::string confirmation_command(const CommandLine& line, const RiskState& state) {
  return command_for_same_account("tally risk resume --confirm " + std::to_string(state.rearm_count), line.where);
}

void print_budgets(const RiskUsage& usage, Money unit) {
  const auto or_none = [unit](const std::optional<Money>& amount) { return amount ? money_text(*amount, unit) : "none"; };
  const ListColumns<SourceExposure> columns{
      {{std::string("SOURCE, budgets ") + (usage.budgets_on ? "on" : "off")}, &SourceExposure::source},
      {{"OPEN", true}, &SourceExposure::open_positions},
      {{"PENDING", true}, &SourceExposure::pending_positions},
      {{"NOTIONAL", true}, [&](const auto& row) { return money_text(row.exposure, unit); }},
      {{"WEIGHT", true}, [](const auto& row) { return row.weight ? row.weight->text() : "none"; }},
      {{"BUDGET", true}, [&](const auto& row) { return or_none(row.budget); }},
      {{"REMAINING", true}, [&](const auto& row) { return or_none(row.remaining); }}};
  row_table(usage.sources, columns).print(std::cout, on_terminal());
}

// As it would judge now: at the newest prices.
RiskState at_present_prices(const RiskState& state, const OpenedJournal& opened, const Where& where) {
  RiskState now = state;
  std::set<ProductId> held;
  for (const auto& [product, risk] : state.products)
    if (risk.position != Quantity{}) held.insert(product);
  for (const MarkCaptured& mark : present_prices(opened, where, held)) RiskAuthority::evolve(now, mark);
  return now;
}

void show(const CommandLine& line) {
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, opened.account);
  const RiskState state = at_present_prices(reading.state<RiskAuthority>(opened.account), opened, line.where);
  const AccountBooks books = present_books(opened, line.where, reading);
  const RiskState valued = risk_at_marks(reading.state<RiskAuthority>(opened.account), books);
  const RiskUsage usage = risk_usage(valued);
  if (line.json) {
    json::value all = state_json(state);
    all.as_object()["usage"] = state_json(usage);
    return print_json(all);
  }
  const Money unit = books.account.minimum_unit;
  Table standing({{"RISK STATUS"}, {""}});
  standing.row({"new entries", !state.halts.empty()                         ? "halted"
                            : state.pause                                ? "paused until 00:00 UTC"
                            : state.armed && !state.scoped_halts.empty() ? "allowed, except as listed"
                            : state.armed                                ? "allowed"
                                          : "blocked until a reconciliation finds no new break"});
  for (const auto& [rule, halt] : state.halts)
    standing.row({"  halted by", std::string(rule.text()) + ": " + halt.reason +
                                     (halt.by.empty() ? "" : " (" + std::string(halt.by.text()) + ")")});
  if (state.pause) standing.row({"  paused by", state.pause->reason});
  for (const auto& [product, jump] : state.jumps)
    standing.row({"unconfirmed price", std::string(product.text()) + ' ' + jump.to.text() + ", after " + jump.from.text()});
  for (const auto& [scope, halt] : state.scoped_halts)
    standing.row({"  halted: " + text_of(scope), halt.reason + " (" + std::string(halt.by.text()) + ")"});
  for (const SignalSourceId strategy : state.switched_off)
    standing.row({"  switched off", "strategy " + std::string(strategy.text())});
  if (state.rearm_pending)
    standing.row({"  resume pending", confirmation_command(line, state)});
  standing.row({"cash", money_text(state.cash, unit)});
  standing.row({"equity", money_text(usage.equity, unit)});
  standing.row({"peak equity", money_text(valued.peak, unit)});
  standing.row({"equity at start of day", money_text(valued.day_start, unit)});
  standing.row({"drawdown", usage.drawdown.text()});
  standing.row({"daily loss", money_text(usage.daily_loss, unit)});
  standing.row({"gross exposure", money_text(usage.gross_exposure, unit)});
  const EquityLimits& fractions = state.equity_limits;
  if (fractions.daily_loss_fraction_max) standing.row({"daily loss limit now", money_text(*usage.daily_loss_limit, unit)});
  if (fractions.gross_notional_fraction_max) standing.row({"gross exposure limit now", money_text(*usage.gross_limit, unit)});
  if (fractions.order_notional_fraction_max) standing.row({"order limit now", money_text(*usage.order_limit, unit)});
  standing.row({"open positions", std::to_string(state.totals.open)});
  standing.row({"positions being opened", std::to_string(state.totals.pending)});
  standing.print(std::cout, on_terminal());
  std::cout << '\n';
  Table limits({{"LIMIT, version " + std::to_string(state.limits_version)}, {"VALUE", true}});
  for (const auto& [name, value] : limits_as_text(state.limits, fractions, state.picker_key)) limits.row({name, value});
  limits.print(std::cout, on_terminal());
  std::cout << '\n';
  if (asks_by_source(state) || !usage.sources.empty()) {
    print_budgets(usage, unit);
    std::cout << '\n';
  }
  Table products({{"PRODUCT"}, {"POSITION", true}, {"MARK", true}, {"MARKED AT"}, {"RESERVATIONS", true}});
  for (const auto& [product, risk] : state.products)
    products.row({std::string(product.text()), risk.position.text(), risk.mark_at.ns == 0 ? "-" : risk.mark.text(),
                  risk.mark_at.ns == 0 ? "-" : iso_time(risk.mark_at),
                  std::to_string(std::ranges::count_if(risk.reservations, [](const Reservation& one) { return !one.over(); }))});
  products.print(std::cout, on_terminal());
}

void set(const CommandLine& line, const std::vector<std::string>& assignments, const std::string& key) {
  ChangeLimits command{key_or_fresh(key), operator_of(line), {}};
  try {
    for (const std::string& assignment : assignments) set_limit(command, assignment);
  } catch (const std::invalid_argument& error) {
    throw CommandFailed(exit_usage, error.what());
  }
  submit_and_print(line, *open_node(line.where), command);
}

struct BudgetAsked {
  std::vector<std::string> assignments;
  bool on = false, off = false, others_none = false;
  std::string key;
};

void budget(const CommandLine& line, const BudgetAsked& asked) {
  ChangeBudgets command{key_or_fresh(asked.key), operator_of(line)};
  if (asked.on || asked.off) command.on = asked.on;
  command.others_none = asked.others_none;
  try {
    for (const std::string& assignment : asked.assignments) command.budgets.push_back(budget_change(assignment));
  } catch (const std::invalid_argument& error) {
    throw CommandFailed(exit_usage, error.what());
  }
  if (!command.on && !command.others_none && command.budgets.empty())
    throw CommandFailed(exit_usage, "nothing to change. Specify SOURCE=WEIGHT, --on, --off or --others-none.");
  submit_and_print(line, command);
}

struct ResumeOptions {
  std::string reason, key;
  std::optional<std::uint64_t> confirm;
  bool reset_peak = false, yes = false;
};

// The second key follows from the first, so that a retry completes or repeats the same resume.
void resume_at_once(const CommandLine& line, NodeAccess& node, const RequestRearm& request) {
  const auto [answer, repeated] = submit_once(node, request, line.producer());
  require_booked(answer, request);
  const IdempotencyKey key("confirm-" + std::to_string(fingerprint_of(request.key.text())));
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events)
      if (const auto* requested = get_if<RearmRequested>(&event.body))
        return submit_and_print(line, node, ConfirmRearm{key, request.by, requested->request});
  throw CommandFailed(exit_failed, "nothing was resumed, because this --key was used before. Run the command without it.");
}

void rearm(const CommandLine& line, const ResumeOptions& options, const TradingScope& scope) {
  if (options.confirm && options.reset_peak)
    throw CommandFailed(exit_usage, "--reset-peak belongs to the request. Pass it with --reason, and confirm without it.");
  if (options.confirm) return submit_and_print(line, ConfirmRearm{key_or_fresh(options.key), operator_of(line), *options.confirm});
  const auto node = open_account(line.where);
  const RequestRearm request{key_or_fresh(options.key), operator_of(line), options.reason, scope, options.reset_peak};
  if (options.yes) return resume_at_once(line, *node, request);
  submit_and_print(line, *node, request);
  ShardReading reading(*node->journal(), node->account());
  const RiskState& state = reading.state<RiskAuthority>(node->account());
  if (!line.json && state.rearm_pending)
    std::cout << "New entries stay halted until you confirm: " << confirmation_command(line, state) << '\n';
}

}  // namespace

void add_risk_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "risk", "Show and change risk limits, and halt or resume trading");
  group.example("tally risk show")
      .example("tally risk set maxOpenPositions=3");
  Command show_command = add_account_command(group, "show", "Show halts, equity, risk limits and positions", line);
  show_command.example("tally risk show");
  show_command.callback([current = add_current(show_command), &line] {
    await_current(*current, line.where);
    show(line);
  });

  struct Asked {
    std::vector<std::string> assignments;
    std::string reason, key;
  };
  const auto asked = std::make_shared<Asked>();
  Command set_command =
      add_account_command(group, "set",
                          "Change risk limits. Limits that you omit keep their values. If you set a limit to none, all orders "
                              "that would open a position are denied, unless a fraction of equity stands in for it.", line);
  set_command.example("tally risk set positionMax=10 maxOpenPositions=3")
      .example("tally risk set dailyLossMax=none dailyLossFractionMax=0.03");
  set_command
      .add_option("LIMIT=VALUE", asked->assignments,
                  "Limits to change, e.g. positionMax=10 maxOpenPositions=3 tradepickerKey=account_and_source")
      .required();
  add_key(set_command, line, asked->key);
  set_command.callback([asked, &line] { set(line, asked->assignments, asked->key); });

  Command budget_command = add_account_command(group, "budget",
                                               "Set an exposure budget for each signal source. A budget is a fraction of the "
                                                   "account's maximum gross exposure (the limit grossNotionalMax). Sources that "
                                                   "you omit keep their budgets. While budgets are "
                                               "on, a source without a budget cannot enter positions. Exits are always allowed.",
                                               line);
  budget_command.example("tally risk budget crossing=0.4 breakout=0.3 --on");
  const auto budgets = std::make_shared<BudgetAsked>();
  budget_command.add_option("SOURCE=WEIGHT", budgets->assignments,
                            "Budgets to set, e.g. crossing=0.4 breakout=0.3. The value none removes a budget.");
  budget_command.add_flag("--on", budgets->on, "Start enforcing budgets");
  budget_command.add_flag("--off", budgets->off, "Stop enforcing budgets, but keep their values");
  budget_command.add_flag("--others-none", budgets->others_none, "Remove the budgets of all sources that you do not list");
  add_key(budget_command, line, budgets->key);
  budget_command.callback([budgets, &line] {
    if (budgets->on && budgets->off) throw CommandFailed(exit_usage, "--on and --off cannot be used together. Pass only one.");
    budget(line, *budgets);
  });

  Command halt = add_account_command(
      group, "halt",
      "Stop opening new positions and cancel open entry orders. Exits are still allowed. Unlike `tally halt`, this command does "
      "not wait for the cancellations.", line);
  halt.example("tally risk halt --reason 'bad market data'")
      .example("tally risk halt --investor ann --reason 'requested by the investor'");
  halt.add_option("--reason", asked->reason, "Reason to record in the journal").required();
  add_key(halt, line, asked->key);
  const auto halted = add_scope(halt);
  halt.callback([asked, halted, &line] {
    submit_and_print(line, HaltTrading{key_or_fresh(asked->key), operator_of(line), asked->reason, scope_of(*halted)});
  });

  Command rearm_command = add_account_command(
      group, "resume",
      "Resume trading after a halt. Resuming takes two steps: request it with --reason, then pass the printed number to "
          "--confirm. If you halted only one investor, strategy or source, pass the same option here.", line);
  rearm_command.example("tally risk resume --reason 'market data is back'")
      .example("tally risk resume --confirm 1")
      .example("tally risk resume --yes --reset-peak --reason 'drawdown reviewed'");
  const auto resume = std::make_shared<ResumeOptions>();
  rearm_command.add_option("--reason", resume->reason, "Reason to record in the journal");
  rearm_command.add_option("--confirm", resume->confirm, "Number of the resume request to confirm");
  rearm_command.add_flag("--yes", resume->yes, "Request and confirm in one step");
  rearm_command.add_flag("--reset-peak", resume->reset_peak,
                         "After a drawdown halt, measure the drawdown from the current equity. Requires --reason.");
  const auto rearmed = add_scope(rearm_command);
  add_key(rearm_command, line, resume->key);
  rearm_command.callback([resume, rearmed, &line] { rearm(line, *resume, scope_of(*rearmed)); });
}

}  // namespace tally
