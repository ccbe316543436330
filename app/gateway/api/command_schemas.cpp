// Derives the OpenAPI request schemas of commands and signals from the JSON Schemas of their messages.
#include "app/gateway/api/command_schemas.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "messages/catalog.hpp"
#include "messages/json.hpp"

namespace tally {
namespace {

namespace json = boost::json;

constexpr std::string_view message_definitions = "#/$defs/", component_schemas = "#/components/schemas/";

// Responses encode times and large integers differently, so a struct that occurs in both needs a second name.
std::string input_schema_name(std::string_view definition) {
  return std::string(definition.substr(0, definition.find('.'))) + "Input";
}

void adapt_to_openapi(json::value& schema) {
  json::object& object = schema.as_object();
  if (json::value* reference = object.if_contains("$ref"))
    *reference = std::string(component_schemas) + input_schema_name(reference->as_string().subview(message_definitions.size()));
  if (const json::value* type = object.if_contains("type"); type && *type == "integer" && !object.contains("enum"))
    object["format"] = "int64";
  if (json::value* items = object.if_contains("items")) adapt_to_openapi(*items);
  if (json::value* properties = object.if_contains("properties"))
    for (auto& property : properties->as_object()) adapt_to_openapi(property.value());
}

void make_optional_property(json::object& schema, std::string_view name) {
  json::array& required = schema.at("required").as_array();
  required.erase(std::remove(required.begin(), required.end(), json::value(name)), required.end());
}

void remove_property(json::object& schema, std::string_view name) {
  make_optional_property(schema, name);
  schema.at("properties").as_object().erase(name);
}

// The server sets `by`, and takes a missing `key` from the Idempotency-Key header or generates it (see parse_api_command).
json::object command_schema(std::string_view name, json::object& schemas) {
  json::value message = json_schema(name);
  if (json::value* definitions = message.as_object().if_contains("$defs"))
    for (auto& definition : definitions->as_object()) {
      adapt_to_openapi(definition.value());
      schemas[input_schema_name(definition.key())] = definition.value();
    }
  adapt_to_openapi(message);
  json::object schema{{"type", "object"},
                      {"properties", message.at("properties")},
                      {"required", message.at("required")},
                      {"additionalProperties", false}};
  schema.at("properties").as_object()["message"] = json::object{{"type", "string"}, {"enum", json::array{name}}};
  remove_property(schema, "by");
  make_optional_property(schema, "key");
  return schema;
}

void add_command_union(json::object& schemas, const std::string& name, bool with_account) {
  json::array choices;
  json::object mapping;
  for (const CatalogRow& row : catalog()) {
    if (row.about.speaker != Speaker::person || row.name == "ClosePeriod") continue;  // only the server computes ClosePeriod
    json::object schema = command_schema(row.name, schemas);
    if (with_account) {
      schema.at("properties").as_object()["account"] = json::object{{"type", "string"}};
      schema.at("required").as_array().emplace_back("account");
    }
    const std::string member = std::string(row.name) + name, reference = std::string(component_schemas) + member;
    schemas[member] = std::move(schema);
    choices.push_back(json::object{{"$ref", reference}});
    mapping[row.name] = reference;
  }
  schemas[name] = json::object{{"oneOf", std::move(choices)},
                               {"discriminator", json::object{{"propertyName", "message"}, {"mapping", std::move(mapping)}}}};
}

}  // namespace

void add_command_schemas(json::object& schemas) {
  add_command_union(schemas, "Command", false);
  add_command_union(schemas, "AccountCommand", true);
  json::object signal = command_schema("SendSignal", schemas);
  remove_property(signal, "message");
  make_optional_property(signal, "source");  // defaults to the provider's own source
  schemas["SignalRequest"] = std::move(signal);
}

}  // namespace tally
