#include <boost/json.hpp>
#include <iostream>

#include "app/commands/command_line.hpp"
#include "app/gateway/api/api_description.hpp"
#include "messages/catalog.hpp"
#include "messages/json.hpp"
#include "messages/reference.hpp"
#include "messages/shape.hpp"

namespace tally {
namespace {

void describe_api(const std::string& form) {
  if (form == "openapi") return print_json(openapi());
  std::cout << (form == "typescript" ? typescript_of_api() : markdown_of_api());
}

void schema(const CommandLine& line, const std::string& name, bool reference) {
  if (reference) {
    std::cout << message_reference();
    return;
  }
  if (!name.empty() && !find_type(name))
    throw CommandFailed(exit_not_found, "there is no message '" + name + "'. `tally schema --list` lists all messages.");
  if (line.json || !name.empty()) return print_json(json_schema(name));
  Table table({{"NUMBER", true}, {"MESSAGE"}, {"VERSION", true}, {"LAYER"}, {"TOPIC"}, {"KEY"}});
  for (const CatalogRow& row : catalog())
    table.row({std::to_string(row.about.number), std::string(row.name), std::to_string(row.about.version),
               std::string(shape::enumerator_name(row.about.layer)), std::string(row.about.topic), std::string(row.about.key)});
  table.print(std::cout, on_terminal());
}

}  // namespace

void add_schema_commands(Command app, CommandLine& line) {
  Command command = app.add_subcommand("schema", "List the message types or print their JSON Schema");
  command.example("tally schema OrderFilled")
      .example("tally schema --api openapi");
  struct Asked {
    std::string name;
    std::string api;
    bool reference = false;
    bool list = true;
  };
  const auto asked = std::make_shared<Asked>();
  command.add_option("NAME", asked->name, "Message type whose schema is printed, e.g. OrderFilled");
  command.add_flag("--reference", asked->reference, "Print the message reference as Markdown");
  command.add_option("--api", asked->api,
                     "Print the description of the HTTP API in this format").one_of({"openapi", "typescript", "markdown"});
  command.add_flag("--list", asked->list, "List all message types (the default)");
  command.add_flag("--json", line.json, "Print the schemas of all messages as JSON");
  command.callback([asked, &line] {
    if (!asked->api.empty()) return describe_api(asked->api);
    schema(line, asked->name, asked->reference);
  });
}

}  // namespace tally
