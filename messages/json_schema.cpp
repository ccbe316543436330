// JSON Schema (draft 2020-12), derived like the codec: what the schema accepts, message_from_json accepts, except that a
// schema cannot say how large a decimal may be.
#include "messages/catalog.hpp"
#include "messages/json.hpp"
#include "messages/json_codec.hpp"

namespace tally {
namespace {

namespace json = boost::json;
using namespace shape;

constexpr std::string_view dialect = "https://json-schema.org/draft/2020-12/schema";

json::object text_schema(std::string pattern, std::string_view description) {
  return {{"type", "string"}, {"pattern", std::move(pattern)}, {"description", description}};
}

const std::string name_pattern = "[A-Za-z0-9._:/@-]{0," + std::to_string(Symbol::length_max) + "}";
const std::string count_pattern = "(0|[1-9][0-9]{0,19})";

template <class T>
json::object schema_of(json::object& definitions);

// The templates only fill tables, because they are instantiated for every message and field.
struct FieldSchema {
  std::string_view name;
  json::object (*schema)(json::object& definitions);
  bool required;
};

template <Described T>
constexpr auto field_schemas = [] {
  std::array<FieldSchema, member_count<T>> fields{};
  std::size_t position = 0;
  for_each_member<T>([&](auto member) {
    using Field = member_type<T, decltype(member)>;
    fields[position] = {member.name, schema_of<Field>, position < required_members<T>() && !is_optional<Field>};
    ++position;
  });
  return fields;
}();

json::object members_schema(std::span<const FieldSchema> fields, json::object& definitions, json::object properties = {},
                            json::array required = {}) {
  for (const FieldSchema& field : fields) {
    properties.emplace(field.name, field.schema(definitions));
    if (field.required) required.emplace_back(field.name);
  }
  return {{"type", "object"},
          {"properties", std::move(properties)},
          {"required", std::move(required)},
          {"additionalProperties", false}};
}

// A message inside another is its fields alone, under a name of its own.
template <Described T>
json::object nested_schema(json::object& definitions) {
  std::string name(type_name<T>());
  if constexpr (requires { T::about; }) name += ".fields";
  else if constexpr (requires { T::schema_name; }) name = T::schema_name;
  if (!definitions.contains(name)) {
    definitions.emplace(name, nullptr);  // taken, should it hold itself
    definitions[name] = members_schema(field_schemas<T>, definitions);
  }
  return {{"$ref", "#/$defs/" + name}};
}

template <Enumeration E>
json::object enumeration_schema() {
  json::array names;
  boost::mp11::mp_for_each<boost::describe::describe_enumerators<E>>([&](auto e) { names.emplace_back(e.name); });
  return {{"type", "string"}, {"enum", std::move(names)}, {"description", type_name<E>()}};
}

template <class T>
json::object schema_of(json::object& definitions) {
  if constexpr (std::same_as<T, bool>) return {{"type", "boolean"}};
  else if constexpr (std::same_as<T, std::string>) return {{"type", "string"}};
  else if constexpr (std::same_as<T, IntentId>)
    return text_schema("^" + name_pattern + "#" + count_pattern + "$", "subscription#number");
  else if constexpr (std::same_as<T, BatchId>)
    return text_schema("^" + name_pattern + "#w?" + count_pattern + "$",
                       "product#number, with a w before the number for a withdrawal batch");
  else if constexpr (std::same_as<T, EntityRef>) {
    std::string kinds;
    boost::mp11::mp_for_each<boost::describe::describe_enumerators<EntityKind>>(
        [&](auto e) { kinds += (kinds.empty() ? "" : "|") + std::string(e.name); });
    return text_schema("^(" + kinds + ")/" + name_pattern + "$", "kind/key of an entity");
  } else if constexpr (AnyDecimal<T>) {
    return text_schema("^[+-]?[0-9]+(\\.[0-9]{1," + std::to_string(T::scale) + "}0*)?$",
                       "exact decimal of scale " + std::to_string(T::scale));
  } else if constexpr (Name<T>) return text_schema("^" + name_pattern + "$", "name");
  else if constexpr (AnyToken<T>) return text_schema("^[!-~]{0," + std::to_string(T::length_max) + "}$", "id");
  else if constexpr (Enumeration<T>) return enumeration_schema<T>();
  else if constexpr (std::same_as<T, Time>) return {{"type", "integer"}, {"description", "UTC nanoseconds since 1970"}};
  else if constexpr (std::same_as<T, Direction>)
    return {{"type", "integer"}, {"enum", json::array{-1, 0, 1}}, {"description", "-1 short, 0 flat, 1 long"}};
  else if constexpr (Number<T>) {
    return {{"type", "integer"}, {"minimum", std::numeric_limits<T>::min()}, {"maximum", std::numeric_limits<T>::max()}};
  } else if constexpr (AnyOptional<T> || AnyIndirect<T>) return schema_of<typename T::value_type>(definitions);
  else if constexpr (Sequence<T>) return {{"type", "array"}, {"items", schema_of<typename T::value_type>(definitions)}};
  else return nested_schema<T>(definitions);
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

struct MessageSchema {
  std::string_view name;
  const About& about;
  std::span<const FieldSchema> fields;
};

constexpr auto message_schemas = []<class... M>(boost::mp11::mp_list<M...>) {
  return std::array{MessageSchema{type_name<M>(), M::about, field_schemas<M>}...};
}(Types{});

json::object message_schema(const MessageSchema& message, json::object& definitions) {
  const About& about = message.about;
  json::object envelope{{"message", {{"const", message.name}}},
                        {"schema_version", {{"type", "integer"}, {"minimum", 1}, {"maximum", about.version}}}};
  json::object schema = members_schema(message.fields, definitions, std::move(envelope), {"message"});
  schema.emplace("title", message.name);
  schema.emplace("x-number", about.number);
  schema.emplace("x-layer", enumerator_name(about.layer));
  schema.emplace("x-topic", about.topic);
  schema.emplace("x-idempotency-key", words(about.key));
  return schema;
}

json::value schema_of_one(std::string_view name) {
  const auto message = std::ranges::find(message_schemas, name, &MessageSchema::name);
  if (message == message_schemas.end()) throw JsonError("$: unknown message '" + std::string(name.substr(0, 48)) + "'");
  json::object definitions;
  json::object schema = message_schema(*message, definitions);
  schema.emplace("$schema", dialect);
  if (!definitions.empty()) schema.emplace("$defs", std::move(definitions));
  return schema;
}

json::value schema_of_all() {
  json::object definitions;
  for (const MessageSchema& message : message_schemas) definitions.emplace(message.name, message_schema(message, definitions));
  json::array choice;
  for (const CatalogRow& row : catalog()) choice.push_back(json::object{{"$ref", "#/$defs/" + std::string(row.name)}});
  return {
      {"$schema", dialect}, {"title", "Messages of Tallystick"}, {"oneOf", std::move(choice)}, {"$defs", std::move(definitions)}};
}

}  // namespace

json::value json_schema(std::string_view name) { return name.empty() ? schema_of_all() : schema_of_one(name); }

}  // namespace tally
