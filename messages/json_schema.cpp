// JSON Schema (draft 2020-12), derived like the codec: what the schema accepts, message_from_json accepts, except that a
// schema cannot say how large a decimal may be.
#include "messages/catalog.hpp"
#include "messages/json.hpp"
#include "messages/shape.hpp"
#include "messages/type_table.hpp"

namespace tally {
namespace {

namespace json = boost::json;
using namespace shape;
using type_table::Kind;
using type_table::Type;

constexpr std::string_view dialect = "https://json-schema.org/draft/2020-12/schema";

json::object text_schema(std::string pattern, std::string_view description) {
  return {{"type", "string"}, {"pattern", std::move(pattern)}, {"description", description}};
}

const std::string name_pattern = "[A-Za-z0-9._:/@-]{0," + std::to_string(Symbol::length_max) + "}";
const std::string count_pattern = "(0|[1-9][0-9]{0,19})";

json::object schema_of(const Type& type, json::object& definitions);

json::object members_schema(const Type& type, json::object& definitions, json::object properties = {}, json::array required = {}) {
  for (std::size_t i = 0; i < type.fields.size(); ++i) {
    properties.emplace(type.names[i], schema_of(*type.fields[i], definitions));
    if (type.is_required(i)) required.emplace_back(type.names[i]);
  }
  return {{"type", "object"},
          {"properties", std::move(properties)},
          {"required", std::move(required)},
          {"additionalProperties", false}};
}

// A message inside another is its fields alone, under a name of its own.
json::object nested_schema(const Type& type, json::object& definitions) {
  const std::string name = type.kind == Kind::message ? std::string(type.name) + ".fields" : std::string(type.schema_name);
  if (!definitions.contains(name)) {
    definitions.emplace(name, nullptr);  // taken, should it hold itself
    definitions[name] = members_schema(type, definitions);
  }
  return {{"$ref", "#/$defs/" + name}};
}

json::object integer_schema(const Type& type) {
  const std::uint64_t all_bits = std::numeric_limits<std::uint64_t>::max() >> (64 - type.size);
  if (type.kind == Kind::unsigned_integer) return {{"type", "integer"}, {"minimum", 0U}, {"maximum", all_bits}};
  const auto maximum = static_cast<std::int64_t>(all_bits / 2);
  return {{"type", "integer"}, {"minimum", -maximum - 1}, {"maximum", maximum}};
}

json::object schema_of(const Type& type, json::object& definitions) {
  const std::string size = std::to_string(type.size);
  switch (type.kind) {
    case Kind::boolean: return {{"type", "boolean"}};
    case Kind::text: return {{"type", "string"}};
    case Kind::intent_id: return text_schema("^" + name_pattern + "#" + count_pattern + "$", "subscription#number");
    case Kind::batch_id:
      return text_schema("^" + name_pattern + "#[wsm]?" + count_pattern + "$",
                         "product#number, with a w before the number for a withdrawal batch, an s for a stop, or an m for a move");
    case Kind::entity_ref: {
      std::string kinds;
      for (const std::string_view kind : enumerator_names<EntityKind>) kinds.append(kinds.empty() ? "" : "|").append(kind);
      return text_schema("^(" + kinds + ")/" + name_pattern + "$", "kind/key of an entity");
    }
    case Kind::decimal: return text_schema("^[+-]?[0-9]+(\\.[0-9]{1," + size + "}0*)?$", "exact decimal of scale " + size);
    case Kind::symbol:
    case Kind::id: return text_schema("^" + name_pattern + "$", "name");
    case Kind::token: return text_schema("^[!-~]{0," + size + "}$", "id");
    case Kind::enumeration:
      return {{"type", "string"}, {"enum", json::array(type.names.begin(), type.names.end())}, {"description", type.name}};
    case Kind::time: return {{"type", "integer"}, {"description", "UTC nanoseconds since 1970"}};
    case Kind::direction:
      return {{"type", "integer"}, {"enum", json::array{-1, 0, 1}}, {"description", "-1 short, 0 flat, 1 long"}};
    case Kind::signed_integer:
    case Kind::unsigned_integer: return integer_schema(type);
    case Kind::optional: return schema_of(*type.element, definitions);
    case Kind::list: return {{"type", "array"}, {"items", schema_of(*type.element, definitions)}};
    case Kind::structure:
    case Kind::message: break;
  }
  return nested_schema(type, definitions);
}

json::array words(std::string_view text) {
  json::array out;
  while (!text.empty()) {
    const auto word = text.substr(0, text.find(' '));
    out.emplace_back(word);
    text.remove_prefix(std::min(text.size(), word.size() + 1));
  }
  return out;
}

json::object message_schema(const CatalogRow& message, json::object& definitions) {
  const About& about = message.about;
  json::object envelope{{"message", {{"const", message.name}}},
                        {"schema_version", {{"type", "integer"}, {"minimum", 1}, {"maximum", about.version}}}};
  json::object schema = members_schema(type_table::type_of(message), definitions, std::move(envelope), {"message"});
  schema.emplace("title", message.name);
  schema.emplace("x-number", about.number);
  schema.emplace("x-layer", enumerator_name(about.layer));
  schema.emplace("x-topic", about.topic);
  schema.emplace("x-idempotency-key", words(about.key));
  return schema;
}

json::value schema_of_one(std::string_view name) {
  const CatalogRow* message = find_type(name);
  if (!message) throw JsonError("$: unknown message '" + std::string(name.substr(0, 48)) + "'");
  json::object definitions;
  json::object schema = message_schema(*message, definitions);
  schema.emplace("$schema", dialect);
  if (!definitions.empty()) schema.emplace("$defs", std::move(definitions));
  return schema;
}

json::value schema_of_all() {
  json::object definitions;
  for (const Type* type : type_table::message_types())
    definitions.emplace(type->name, message_schema(*find_type(type->name), definitions));
  json::array choice;
  for (const CatalogRow& row : catalog()) choice.push_back(json::object{{"$ref", "#/$defs/" + std::string(row.name)}});
  return {
      {"$schema", dialect}, {"title", "Messages of Tallystick"}, {"oneOf", std::move(choice)}, {"$defs", std::move(definitions)}};
}

}  // namespace

json::value json_schema(std::string_view name) { return name.empty() ? schema_of_all() : schema_of_one(name); }

}  // namespace tally
