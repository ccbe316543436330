// Generates the OpenAPI document from the two endpoint tables. A Read is a query of account data, and an Action is any other
// endpoint.
#include <algorithm>
#include <boost/json.hpp>

#include "app/gateway/api/action.hpp"
#include "app/gateway/api/api_description.hpp"
#include "app/gateway/api/command_schemas.hpp"
#include "app/gateway/api/operation_id.hpp"

namespace tally {
namespace {

namespace json = boost::json;
using api::Type;
using api::TypePtr;

json::object schema_reference(const std::string& name) { return {{"$ref", "#/components/schemas/" + name}}; }

json::object text_schema(const char* description) { return {{"type", "string"}, {"description", description}}; }

json::object schema_of(const TypePtr& type) {
  if (!type->name.empty()) return schema_reference(type->name);
  switch (type->kind) {
    case Type::Kind::text:
      return {{"type", "string"}};
    case Type::Kind::decimal:
      return text_schema("An exact decimal number, encoded as a string");
    case Type::Kind::int64_string:
      return text_schema("A 64-bit integer, encoded as a string");
    case Type::Kind::time:
      return {{"type", "string"}, {"format", "date-time"}};
    case Type::Kind::number:
      return {{"type", "integer"}};
    case Type::Kind::boolean:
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
  if (type.kind == Type::Kind::enumeration)
    return {{"type", "string"}, {"enum", json::array(type.enumerators.begin(), type.enumerators.end())}};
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

json::object query_parameter(const std::string& name, const std::string& description) {
  return {{"name", name}, {"in", "query"}, {"description", description}, {"schema", {{"type", "string"}}}};
}

void add_paging_parameters(json::array& parameters, bool has_default) {
  const std::string default_text = has_default ? "one page" : "all rows";
  parameters.push_back(json::object{{"name", "limit"},
                                    {"in", "query"},
                                    {"description", "Maximum number of rows (default: " + default_text + ")"},
                                    {"schema", {{"type", "integer"}, {"minimum", 0}, {"maximum", page_rows_max}}}});
  parameters.push_back(query_parameter("cursor", "Continue after the previous page. Pass the value of its field `next`"));
}

json::object next_cursor_schema() { return text_schema("The cursor of the next page. Absent on the last page"); }

json::object content_of_type(const char* media_type, json::object schema) {
  json::object content;
  content[media_type].emplace_object()["schema"] = std::move(schema);
  return content;
}

json::object responses_of(int status, json::object content) {
  json::object responses;
  json::object headers;
  for (const char* name : {"Tally-Node", "Tally-Leader", "Tally-Data-Age-Ms"})
    headers[name] = json::object{{"schema", {{"type", "string"}}}};
  responses[std::to_string(status)] =
      json::object{{"description", "The request succeeded"}, {"headers", std::move(headers)}, {"content", std::move(content)}};
  responses["default"] = json::object{{"description", "The request failed (RFC 9457 problem details)"},
                                      {"content", content_of_type("application/problem+json", schema_reference("Problem"))}};
  return responses;
}

std::string full_path(const Read& read) { return "/v1/accounts/{account}" + (read.path.empty() ? "" : '/' + read.path); }

json::object operation_of(const Read& read) {
  json::array parameters = path_parameters(full_path(read));
  if (!read.has_no_history)
    parameters.push_back(query_parameter("at", "Return the state as of this journal offset or ISO 8601 time"));
  if (read.list) add_paging_parameters(parameters, read.pages_itself || read.default_limit > 0);
  for (const Parameter& parameter : read.parameters) parameters.push_back(query_parameter(parameter.name, parameter.what));
  json::object body{{"offset", {{"type", "string"}}}, {"at", {{"type", "string"}, {"format", "date-time"}}}};
  body["stale"] =
      json::object{{"type", "boolean"}, {"description", "True if the data is the last known state and may be out of date"}};
  if (read.list) {
    body["rows"] = json::object{{"type", "array"}, {"items", schema_of(read.row)}};
    body["next"] = next_cursor_schema();
  } else {
    body["row"] = schema_of(read.row);
  }
  json::object schema{
      {"type", "object"}, {"properties", std::move(body)}, {"required", json::array{"offset", "at", read.list ? "rows" : "row"}}};
  return {{"operationId", operation_id("GET", full_path(read), read.list)},
          {"summary", read.what},
          {"parameters", std::move(parameters)},
          {"responses", responses_of(200, content_of_type("application/json", std::move(schema)))}};
}

// Returns the schema of an action's request body. Command endpoints parse their bodies as messages, so the table has no struct
// for them.
json::object request_schema_of(const Action& action, const std::string& id) {
  if (id == "submitCommand") return schema_reference("Command");
  if (id == "submitAccountCommand") return schema_reference("AccountCommand");
  if (id == "sendSignal") return schema_reference("SignalRequest");
  return schema_of(action.request_type);
}

json::object operation_of(const Action& action) {
  const std::string id = operation_id(action.verb, action.path, action.is_list());
  json::array parameters = path_parameters(action.path);
  if (action.is_list()) add_paging_parameters(parameters, action.pages_itself);
  for (const Parameter& parameter : action.parameters) parameters.push_back(query_parameter(parameter.name, parameter.what));
  if (action.response_type && action.response_type->name == "CommandTold" && action.access != Access::no_login)
    parameters.push_back(json::object{{"name", "Idempotency-Key"},
                                      {"in", "header"},
                                      {"description", "A retry with the same key returns the first outcome, and applies nothing"},
                                      {"schema", {{"type", "string"}}}});
  json::object content = id.starts_with("download")
                             ? content_of_type("*/*", {{"type", "string"}, {"format", "binary"}})
                             : content_of_type("application/json", action.response_type ? schema_of(action.response_type)
                                                                                        : json::object{{"type", "object"}});
  json::object operation{{"operationId", id},
                         {"summary", action.description},
                         {"parameters", std::move(parameters)},
                         {"responses", responses_of(action.status, std::move(content))}};
  if (action.request_type) {
    const bool required =
        action.request_type->members.empty() || !std::ranges::all_of(action.request_type->members, &api::Member::optional);
    operation["requestBody"] =
        json::object{{"required", required}, {"content", content_of_type("application/json", request_schema_of(action, id))}};
  }
  if (action.access == Access::no_login) operation["security"] = json::array{};
  return operation;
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
  for (const auto& [name, type] : named_api_types()) schemas[name] = definition_of(*type);
  for (const Action& action : actions())
    if (action.is_list()) schemas.at(action.response_type->name).at("properties").as_object()["next"] = next_cursor_schema();
  add_command_schemas(schemas);
  schemas["Problem"] = json::object{{"type", "object"},
                                    {"properties",
                                     {{"title", {{"type", "string"}}},
                                      {"status", {{"type", "integer"}}},
                                      {"detail", {{"type", "string"}}},
                                      {"rule", {{"type", "string"}}},
                                      {"kind", {{"type", "string"}}},
                                      {"line", {{"type", "integer"}}},
                                      {"notice", schema_reference("Notice")}}}};
  return {{"openapi", "3.1.0"},
          {"info", {{"title", "Tallystick"}, {"version", "1"}}},
          {"paths", std::move(paths)},
          {"components",
           {{"schemas", std::move(schemas)}, {"securitySchemes", {{"token", {{"type", "http"}, {"scheme", "bearer"}}}}}}},
          {"security", json::array{json::object{{"token", json::array{}}}}}};
}

}  // namespace tally
