#include "gateway/api/api_description.hpp"

#include <boost/json.hpp>
#include <functional>
#include <map>

#include "gateway/api/action.hpp"

namespace tally {
namespace {

namespace json = boost::json;
using api::Type;
using api::TypePtr;

// Named types, indexed by name.
using NamedTypes = std::map<std::string, TypePtr>;

void collect(const TypePtr& type, NamedTypes& found) {
  if (!type) return;
  if (!type->name.empty() && !found.emplace(type->name, type).second) return;
  for (const api::Member& member : type->members) collect(member.type, found);
  collect(type->element, found);
}

NamedTypes all_types() {
  NamedTypes found;
  for (const Read& read : reads()) collect(read.row, found);
  for (const Action& action : actions()) collect(action.takes, found), collect(action.gives, found);
  return found;
}

json::object text_schema(const char* description) { return {{"type", "string"}, {"description", description}}; }

json::object schema_of(const TypePtr& type) {
  if (!type->name.empty()) return {{"$ref", "#/components/schemas/" + type->name}};
  switch (type->kind) {
    case Type::Kind::text:
      return {{"type", "string"}};
    case Type::Kind::decimal:
      return text_schema("An exact decimal number, encoded as a string");
    case Type::Kind::whole:
      return text_schema("A 64-bit integer, encoded as a string");
    case Type::Kind::time:
      return {{"type", "string"}, {"format", "date-time"}};
    case Type::Kind::number:
      return {{"type", "integer"}};
    case Type::Kind::flag:
      return {{"type", "boolean"}};
    case Type::Kind::list:
      return {{"type", "array"}, {"items", schema_of(type->element)}};
    case Type::Kind::map:
      return {{"type", "object"}, {"additionalProperties", schema_of(type->element)}};
    default:
      return {};
  }
}

json::object definition_of(const Type& type) {
  if (type.kind == Type::Kind::words) return {{"type", "string"}, {"enum", json::array(type.words.begin(), type.words.end())}};
  json::object properties;
  json::array required;
  for (const api::Member& member : type.members) {
    properties.emplace(member.name, schema_of(member.type));
    if (!member.optional) required.emplace_back(member.name);
  }
  return {{"type", "object"}, {"properties", std::move(properties)}, {"required", std::move(required)}};
}

json::array path_parameters(std::string_view path) {
  json::array out;
  for (std::size_t open = path.find('{'); open != std::string_view::npos; open = path.find('{', open + 1))
    out.push_back(json::object{{"name", path.substr(open + 1, path.find('}', open) - open - 1)},
                               {"in", "path"},
                               {"required", true},
                               {"schema", {{"type", "string"}}}});
  return out;
}

json::object query_parameter(const std::string& name, const std::string& what) {
  return {{"name", name}, {"in", "query"}, {"description", what}, {"schema", {{"type", "string"}}}};
}

json::object answer_of(const TypePtr& type) {
  json::object ok{{"description", "The request succeeded"}};
  if (type) ok["content"] = json::object{{"application/json", {{"schema", schema_of(type)}}}};
  return {{"200", std::move(ok)},
          {"default",
           {{"description", "The request failed (RFC 9457 problem details)"},
            {"content", {{"application/problem+json", {{"schema", {{"$ref", "#/components/schemas/Problem"}}}}}}}}}};
}

std::string full_path(const Read& read) { return "/v1/accounts/{account}" + (read.path.empty() ? "" : '/' + read.path); }

json::object operation_of(const Read& read) {
  json::array parameters = path_parameters(full_path(read));
  if (!read.now_only) parameters.push_back(query_parameter("at", "Return the state as of this journal offset or ISO 8601 time"));
  if (read.list) parameters.push_back(query_parameter("limit", "Maximum number of rows"));
  for (const Parameter& parameter : read.parameters) parameters.push_back(query_parameter(parameter.name, parameter.what));
  json::object row{{"offset", {{"type", "string"}}}, {"at", {{"type", "string"}, {"format", "date-time"}}}};
  row["stale"] = json::object{{"type", "boolean"},
                              {"description", "True if the node is unreachable, so that the data is the last known state"}};
  if (read.list)
    row["rows"] = json::object{{"type", "array"}, {"items", schema_of(read.row)}};
  else
    row["row"] = schema_of(read.row);
  json::object answers = answer_of(nullptr);
  answers.at("200").as_object()["content"] =
      json::object{{"application/json", {{"schema", {{"type", "object"}, {"properties", std::move(row)}}}}}};
  return {{"summary", read.what}, {"parameters", std::move(parameters)}, {"responses", std::move(answers)}};
}

json::object operation_of(const Action& action) {
  json::object operation{
      {"summary", action.what}, {"parameters", path_parameters(action.path)}, {"responses", answer_of(action.gives)}};
  if (action.takes)
    operation["requestBody"] = json::object{{"content", {{"application/json", {{"schema", schema_of(action.takes)}}}}}};
  if (action.whom == Access::anybody) operation["security"] = json::array{};
  return operation;
}

// ---- TypeScript ----

std::string script_type(const TypePtr& type) {
  if (!type->name.empty()) return type->name;
  switch (type->kind) {
    case Type::Kind::decimal:
      return "Decimal";
    case Type::Kind::whole:
      return "Whole";
    case Type::Kind::time:
      return "Instant";
    case Type::Kind::text:
      return "string";
    case Type::Kind::number:
      return "number";
    case Type::Kind::flag:
      return "boolean";
    case Type::Kind::list:
      return script_type(type->element) + "[]";
    case Type::Kind::map:
      return "Record<string, " + script_type(type->element) + ">";
    default:
      return "unknown";
  }
}

std::string script_definition(const Type& type) {
  std::string text = "\nexport ";
  if (type.kind == Type::Kind::words) {
    text += "type " + type.name + " = ";
    for (const std::string& word : type.words) text += (&word == &type.words.front() ? "\"" : " | \"") + word + '"';
    return text + ";\n";
  }
  text += "interface " + type.name + " {\n";
  for (const api::Member& member : type.members)
    text += "  " + member.name + (member.optional ? "?: " : ": ") + script_type(member.type) + ";\n";
  return text + "}\n";
}

// ---- Markdown ----

const char* roles_of_read(const Read& read) {
  switch (read.seen) {
    case Visibility::by_investors:
      return "operator, auditor, investor (own data)";
    case Visibility::by_providers:
      return "operator, auditor, provider (own data)";
    case Visibility::by_both:
      return "operator, auditor, investor or provider (own data)";
    default:
      return "operator, auditor";
  }
}

const char* roles_of_action(const Action& action) {
  switch (action.whom) {
    case Access::anybody:
      return "no login required";
    case Access::everybody:
      return "any user";
    case Access::all_seeing:
      return "operator, auditor";
    case Access::some:
      return "operator, investor or provider (own data)";
    default:
      return "operator";
  }
}

}  // namespace

json::object openapi() {
  json::object paths;
  const auto add = [&](const std::string& path, const char* verb, json::object operation) {
    if (!paths.contains(path)) paths[path] = json::object{};
    paths[path].as_object()[verb] = std::move(operation);
  };
  for (const Read& read : reads()) add(full_path(read), "get", operation_of(read));
  for (const Action& action : actions())
    add(action.path, action.verb == "GET" ? "get" : action.verb == "POST" ? "post" : "delete", operation_of(action));
  json::object schemas;
  for (const auto& [name, type] : all_types()) schemas[name] = definition_of(*type);
  schemas["Problem"] = json::object{{"type", "object"},
                                    {"properties",
                                     {{"title", {{"type", "string"}}},
                                      {"status", {{"type", "integer"}}},
                                      {"detail", {{"type", "string"}}},
                                      {"rule", {{"type", "string"}}},
                                      {"kind", {{"type", "string"}}}}}};
  return {{"openapi", "3.1.0"},
          {"info", {{"title", "Tallystick"}, {"version", "1"}}},
          {"paths", std::move(paths)},
          {"components",
           {{"schemas", std::move(schemas)}, {"securitySchemes", {{"token", {{"type", "http"}, {"scheme", "bearer"}}}}}}},
          {"security", json::array{json::object{{"token", json::array{}}}}}};
}

std::string typescript_of_api() {
  std::string text =
      "// The API's types. Generated by tools/regenerate from the server's route tables. Do not edit.\n\n"
      "export type Decimal = string;  // exact decimal, such as \"-0.318\"\n"
      "export type Whole = string;    // 64-bit integer\n"
      "export type Instant = string;  // ISO 8601 in UTC, with up to nanosecond precision\n";
  for (const auto& [name, type] : all_types()) text += script_definition(*type);
  text += "\n// The paths that can be read or watched, with their row types.\nexport interface Reads {\n";
  for (const Read& read : reads()) text += "  \"" + read.path + "\": " + script_type(read.row) + (read.list ? "[]" : "") + ";\n";
  return text + "}\n";
}

std::string markdown_of_api() {
  std::string text =
      "# HTTP API reference\n\n"
      "This page lists every endpoint and the roles that may use it. See [Console and API](../console-and-api.md) for\n"
      "authentication and examples. The OpenAPI document is served at `/v1/openapi.json`.\n\n"
      "`tools/regenerate` generates this page from the server's route tables. Do not edit it.\n\n"
      "## Account data\n\n"
      "Send a `GET` request to these paths under `/v1/accounts/{account}/`.\n\n"
      "| path | returns | roles |\n| --- | --- | --- |\n";
  for (const Read& read : reads()) {
    std::string query;
    for (const Parameter& parameter : read.parameters) query += (query.empty() ? "?" : "&") + parameter.name + '=';
    text += "| `" + (read.path.empty() ? "(empty path)" : read.path) + query + "` | " + read.what + " | " + roles_of_read(read) +
            " |\n";
  }
  text += "\n## Commands and other endpoints\n\n| endpoint | description | roles |\n| --- | --- | --- |\n";
  for (const Action& action : actions())
    text += "| `" + action.verb + ' ' + action.path + "` | " + action.what + " | " + roles_of_action(action) + " |\n";
  return text;
}

}  // namespace tally
