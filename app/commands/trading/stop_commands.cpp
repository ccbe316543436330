// The emergency commands: tally halt and tally flatten.
#include <boost/json.hpp>
#include <iostream>

#include "actors/risk_authority/scopes.hpp"
#include "app/commands/account_notice.hpp"
#include "app/commands/trading/scope_options.hpp"
#include "app/commands/submit.hpp"
#include "app/terminal_user.hpp"
#include "messages/shape.hpp"
#include "node/client/stopping.hpp"
#include "node/core/control/line_socket.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct StopOptions {
  std::shared_ptr<ScopeOptions> scope;
  std::string reason, key;
  std::int64_t wait_s = 10;
  bool yes = false;
};

json::object scope_json(const TradingScope& scope) {
  return {{"kind", boost::describe::enum_to_string(scope.kind, "?")}, {"name", scope.name.text()}};
}

std::chrono::milliseconds stop_command_timeout(const StopOptions& options) { return std::chrono::seconds(options.wait_s); }

json::array remarks_json(const std::vector<std::string>& remarks) { return json::array(remarks.begin(), remarks.end()); }

void print_remarks(const CommandLine& line, const std::vector<std::string>& remarks) {
  for (const std::string& remark : remarks) std::cout << for_same_account(remark, line.where) << '\n';
}

// Returns a sentence that explains how the unfinished work continues after this command exits.
std::string unfinished_work_hint(const CommandLine& line, const char* activity, bool is_entity_stopped) {
  if (!LineSocket::connect(data_directory(line.where).socket()))
    return std::string("No node is running. Start tallyd to continue ") + activity + '.';
  return std::string("The node will continue ") + activity +
         for_same_account(is_entity_stopped ? " after you resume the stopped entity (see `tally tree`)." : ".", line.where);
}

std::unique_ptr<NodeAccess> open_account_to_stop(const CommandLine& line) try {
  return open_account(line.where);
} catch (const std::exception& error) {
  if (exit_code_of(error) != exit_busy) throw;
  throw CommandFailed(exit_busy, "TRADING WAS NOT STOPPED: " + std::string(error.what()) + ". Then repeat this command.");
}

void print_orders(const CommandLine& line, const HaltTrading& halt, const Stopped& stopped) {
  Table table({{"ORDER"}, {"PRODUCT"}, {"SIDE"}, {"QUANTITY", true}, {"FILLED", true}, {"STATUS"}});
  json::array rows;
  std::size_t open_count = 0;
  for (const auto& [id, order] : stopped.orders) {
    const std::string status = order.outcome.empty() ? "still works" : order.outcome;
    if (order.outcome.empty()) ++open_count;
    table.row({std::string(id.text()), std::string(order.product.text()), std::string(shape::enumerator_name(order.side)),
               order.quantity.text(), order.filled.text(), order.outcome.empty() ? "open" : status});
    rows.push_back(json::object{{"order", id.text()},
                                {"product", order.product.text()},
                                {"side", shape::enumerator_name(order.side)},
                                {"quantity", order.quantity.text()},
                                {"filled", order.filled.text()},
                                {"now", status}});
  }
  if (line.json)
    return print_json(json::object{{"key", halt.key.text()},
                                   {"scope", scope_json(halt.scope)},
                                   {"note", stopped.note},
                                   {"working", open_count},
                                   {"orders", std::move(rows)},
                                   {"remarks", remarks_json(stopped.remarks)}});
  std::cout << "New entries are halted for " << text_of(halt.scope) << ". Exits are still allowed.\n";
  if (!stopped.note.empty()) std::cout << stopped.note << '\n';
  if (stopped.orders.empty())
    std::cout << "There were no open entry orders.\n";
  else
    table.print(std::cout, on_terminal());
  print_remarks(line, stopped.remarks);
  const std::string scope = halt.scope.kind == ScopeKind::account
                                ? std::string()
                                : " --" + std::string(boost::describe::enum_to_string(halt.scope.kind, "?")) + " " +
                                      std::string(halt.scope.name.text());
  std::cout << "To resume: " << command_for_same_account("tally risk resume" + scope + " --reason TEXT", line.where) << '\n';
}

void run_halt_command(const CommandLine& line, const StopOptions& options) {
  const HaltTrading halt{key_or_fresh(options.key), parsed<OperatorId>(line.by, "--by"), options.reason,
                         scope_of(*options.scope)};
  const auto node = open_account_to_stop(line);
  const Stopped stopped = stop_trading(*node, halt, line.producer(), stop_command_timeout(options));
  print_orders(line, halt, stopped);
  if (!stopped.all)
    throw CommandFailed(exit_failed, "new entries are halted, but some entry orders are still open. " +
                                         unfinished_work_hint(line, "cancelling them", stopped.waits) +
                                         for_same_account(" Check with `tally order list --open`.", line.where));
}

void print_positions(const CommandLine& line, const FlattenPositions& command, const Flattened& flattened) {
  Table table({{"SUBSCRIPTION"}, {"PRODUCT"}, {"POSITION", true}, {"REMAINING", true}});
  json::array rows;
  for (const auto& [id, position] : flattened.positions) {
    table.row({std::string(id.text()), std::string(position.product.text()), position.held.text(), position.left.text()});
    rows.push_back(json::object{{"subscription", id.text()},
                                {"product", position.product.text()},
                                {"held", position.held.text()},
                                {"left", position.left.text()},
                                {"closed", is_closed(position)}});
  }
  if (line.json)
    return print_json(json::object{{"key", command.key.text()},
                                   {"scope", scope_json(command.scope)},
                                   {"positions", std::move(rows)},
                                   {"remarks", remarks_json(flattened.remarks)}});
  if (flattened.positions.empty())
    std::cout << "There were no open positions.\n";
  else
    table.print(std::cout, on_terminal());
  for (const auto& [id, position] : flattened.positions)
    if (position.left != Quantity{} && is_closed(position))
      std::cout << id.text() << " keeps " << position.left.text() << ' ' << position.product.text()
                << " as dust, which is too small to trade.\n";
  print_remarks(line, flattened.remarks);
}

bool confirm_flatten(const TradingScope& scope, const ClosedPositions& positions) {
  for (const auto& [id, position] : positions)
    std::cerr << "  " << id.text() << " holds " << position.held.text() << ' ' << position.product.text() << '\n';
  std::cerr << "Close all positions of " << text_of(scope) << " at market now? Type yes to confirm: ";
  std::string answer;
  std::getline(std::cin, answer);
  return answer == "yes";
}

void run_flatten_command(const CommandLine& line, const StopOptions& options) {
  const FlattenPositions command{key_or_fresh(options.key), parsed<OperatorId>(line.by, "--by"), options.reason,
                                 scope_of(*options.scope)};
  if (!options.yes && !can_prompt())
    throw CommandFailed(exit_usage,
                        "cannot ask for confirmation: stdin is not a terminal. Pass --yes to close the positions at market.");
  auto node = open_account_to_stop(line);
  const ClosedPositions held = positions_held(*node, command.scope);
  if (!options.yes) {
    node.reset();  // release the data directory, so that a node can start while the prompt waits
    if (!confirm_flatten(command.scope, held)) throw CommandFailed(exit_failed, "not confirmed. No positions were closed.");
    node = open_account_to_stop(line);
  }
  const Flattened flattened = flatten_positions(*node, command, held, line.producer(), stop_command_timeout(options));
  print_positions(line, command, flattened);
  if (!flattened.all)
    throw CommandFailed(exit_failed, "some positions are still open. " +
                                         unfinished_work_hint(line, "closing them", flattened.waits) +
                                         for_same_account(" Check with `tally statement`.", line.where));
}

std::shared_ptr<StopOptions> add_options(Command command, CommandLine& line, const char* reason) {
  auto options = std::make_shared<StopOptions>();
  options->scope = add_scope(command);
  options->reason = reason;
  command.add_option("--reason", options->reason, "Reason to record in the journal").shows_default();
  command
      .add_option("--timeout,--wait", options->wait_s,
                  "Seconds to wait for the venue before reporting the orders or positions that remain open")
      .within(0, 86'400)
      .shows_default();
  add_key(command, line, options->key);
  return options;
}

}  // namespace

void add_stop_commands(Command app, CommandLine& line) {
  Command halt = add_account_command(app, "halt",
                                     "Stop opening new positions and cancel open entry orders. Existing positions are kept. Use "
                                     "`tally flatten` to close open positions.",
                                     line);
  halt.alias("stop").example("tally halt").example("tally halt --strategy crossing --reason 'bad market data'");
  const auto halt_options = add_options(halt, line, "no reason given");
  halt.callback([halt_options, &line] { run_halt_command(line, *halt_options); });

  Command close = add_account_command(app, "flatten",
                                      "Close positions with market orders. All positions of the account are closed unless you "
                                      "pass --investor, --strategy, --source or --subscription. The command asks for "
                                      "confirmation first.",
                                      line);
  close.example("tally flatten").example("tally flatten --investor ann --yes");
  const auto flatten_options = add_options(close, line, "flatten");
  close.add_flag("--yes", flatten_options->yes, "Do not ask for confirmation");
  close.callback([flatten_options, &line] { run_flatten_command(line, *flatten_options); });
}

}  // namespace tally
