// Commands for the trained models that filter the entry signals of a running node's strategies.
#include "app/commands/strategies/advice_commands.hpp"

#include <boost/json.hpp>
#include <iostream>

#include "app/commands/strategies/model_text.hpp"
#include "app/commands/submit.hpp"
#include "files/time_text.hpp"
#include "node/core/control/control_client.hpp"

namespace tally {
namespace {

namespace json = boost::json;

json::object query_models(const CommandLine& line, const json::object& request) {
  ControlClient node = running_node(data_directory(line.where), "models are managed by a running tallyd");
  node.about(line.where.account);
  return node.ask(request);
}

std::string cell_at(const json::object& row, std::string_view key) {
  const json::value* value = row.if_contains(key);
  return value ? std::string(value->as_string()) : "-";
}

void print_models(const CommandLine& line, const json::object& response) {
  Table table({{"MODEL"}, {"FILE"}, {"LABEL"}, {"MODE"}, {"PRODUCT"}, {"CONFIDENCE", true}, {"SINCE"}, {"ADOPTED BY"}});
  for (const json::value& value : response.at("models").as_array()) {
    const json::object& row = value.as_object();
    const std::string file = cell_at(row, "hash").substr(0, 12) + (row.at("here").as_bool() ? "" : " (file missing)");
    const std::string label = cell_at(row, "label"), mode = cell_at(row, "mode");
    if (row.at("products").as_array().empty())
      table.row({cell_at(row, "model"), file, label, mode, "-", "-", "-", cell_at(row, "by")});
    for (const json::value& product : row.at("products").as_array()) {
      const json::value* since = product.as_object().if_contains("since");
      table.row({cell_at(row, "model"), file, label, mode, cell_at(product.as_object(), "product"),
                 cell_at(product.as_object(), "confidence"), since ? iso_time(Time{since->to_number<std::int64_t>()}) : "-",
                 cell_at(row, "by")});
    }
  }
  print(line, response.at("models"), table);
  if (line.json) return;
  for (const json::value& model : response.at("models").as_array()) {
    std::cout << '\n' << cell_at(model.as_object(), "model") << '\n';
    for (const std::string& sentence : model_status_sentences(model.as_object())) std::cout << "  " << sentence << '\n';
  }
  if (const std::string problem(response.at("trouble").as_string()); !problem.empty())
    std::cerr << "note: bars are not being evaluated: " << problem << '\n';
}

struct ModelChangeOptions {
  std::string model, to, reason, key;
  bool shadow = false, live = false;
};

void change_model(const CommandLine& line, const ModelChangeOptions& options, json::object request) {
  request["key"] = key_or_fresh(options.key).text();
  request["by"] = line.by;
  request["reason"] = options.reason;
  print_models(line, query_models(line, request));
}

void adopt(const CommandLine& line, const ModelChangeOptions& options) {
  const std::size_t equals = options.model.find('=');
  if (equals == 0 || equals == std::string::npos || equals + 1 == options.model.size())
    throw CommandFailed(exit_usage, "'" + options.model + "' is not in the form NAME=HASH, e.g. calm=a1b2c3");
  if (options.shadow && options.live) throw CommandFailed(exit_usage, "--shadow and --live cannot be combined. Pass only one");
  change_model(line, options,
               {{"op", "model_adopt"},
                {"model", options.model.substr(0, equals)},
                {"hash", options.model.substr(equals + 1)},
                {"to", options.live ? "live" : "shadow"}});
}

Command add_model_change_command(Command group, CommandLine& line, const std::string& name, const std::string& description,
                                 ModelChangeOptions& options) {
  Command command = add_account_command(group, name, description, line);
  command
      .add_option(
          name == "adopt" ? "MODEL" : "NAME", options.model,
          name == "adopt"
              ? "NAME=HASH: the name used in a strategy's damper (model filter) setting and a prefix of the model's hash, e.g. "
                "calm=a1b2c3"
              : "Model name, as used in a strategy's damper (model filter) setting")
      .required();
  return command;
}

}  // namespace

void add_advice_commands(Command group, CommandLine& line) {
  const auto options = std::make_shared<ModelChangeOptions>();
  const auto finish = [&](Command command, auto handler) {
    command.add_option("--reason", options->reason, "Reason to record in the journal");
    add_key(command, line, options->key);
    command.callback([options, &line, handler] { handler(line, *options); });
  };

  Command adopted = add_model_change_command(
      group, line, "adopt",
      "Deploy a model to filter the entry signals of a node's strategies. Exits with code 3 if the model's evaluation showed no "
      "edge",
      *options);
  adopted.add_flag("--shadow", options->shadow, "Record the model's predictions without blocking entry signals (default)");
  adopted.add_flag("--live", options->live, "Let the model block entry signals, starting with the next bar");
  adopted.example("tally model adopt calm=a1b2c3 --shadow");
  finish(adopted, adopt);

  add_account_command(group, "list",
                      "List deployed models, their predictions, the entry signals they blocked and the effect on returns", line)
      .example("tally model list")
      .callback([&line] {
        print_models(line, query_models(line, {{"op", "models"}}));
      });

  Command switched = add_model_change_command(
      group, line, "switch", "Set a model's mode. In the mode off, the model stops blocking entry signals from the next bar on",
      *options);
  switched.add_option("TO", options->to, "New mode: off, shadow (only record predictions) or live (block entry signals)")
      .required()
      .one_of({"off", "shadow", "live"});
  switched.example("tally model switch calm live");
  switched.example("tally model switch calm off --reason 'feature drift'");
  finish(switched, [](const CommandLine& command_line, const ModelChangeOptions& chosen) {
    change_model(command_line, chosen, {{"op", "model_switch"}, {"model", chosen.model}, {"to", chosen.to}});
  });

  Command rolled_back =
      add_model_change_command(group, line, "rollback", "Restore the model previously deployed under this name", *options);
  rolled_back.example("tally model rollback calm");
  finish(rolled_back, [](const CommandLine& command_line, const ModelChangeOptions& chosen) {
    change_model(command_line, chosen, {{"op", "model_rollback"}, {"model", chosen.model}});
  });
}

}  // namespace tally
