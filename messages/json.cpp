#include "messages/json.hpp"

#include <boost/json/serialize.hpp>

#include "messages/catalog.hpp"
#include "messages/hex.hpp"
#include "messages/json_codec.hpp"
#include "messages/json_text.hpp"

namespace tally {
namespace {

namespace json = boost::json;
using json_codec::read;
using json_codec::read_number;
using json_codec::read_string;

std::vector<std::byte> bytes_of_hex(std::string_view text, const JsonPath& path) {
  if (text.size() % 2 != 0) path.refuse("must be an even number of hexadecimal digits");
  auto bytes = from_hex(text);
  if (!bytes) path.refuse("must be lower-case hexadecimal digits");
  return *std::move(bytes);
}

const json::object& object_at(const json::value& value, const JsonPath& path) {
  if (!value.is_object()) path.refuse("must be an object");
  return value.get_object();
}

const json::value& field_at(const json::object& object, std::string_view name, const JsonPath& path) {
  const json::value* field = object.if_contains(json::string_view(name.data(), name.size()));
  if (!field) (path / name).refuse("missing");
  return *field;
}

void refuse_other_fields(const json::object& object, const JsonPath& path, std::initializer_list<std::string_view> known) {
  json_codec::refuse_unknown_fields(object, path, {}, known);
}

template <class T>
T required(const json::object& object, std::string_view name, const JsonPath& path) {
  T value{};
  read(field_at(object, name, path), path / name, value);
  return value;
}

// ---- messages ----

constexpr std::string_view message_key = "message";
constexpr std::string_view version_key = "schema_version";

template <class... M>
consteval bool no_field_has_an_envelope_key(std::type_identity<boost::mp11::mp_list<M...>>) {
  for (const auto names : {std::span<const std::string_view>(shape::field_names<M>)...})
    for (const std::string_view name : names)
      if (name == message_key || name == version_key) return false;
  return true;
}
static_assert(no_field_has_an_envelope_key(std::type_identity<shape::Types>{}), "a field has the name of an envelope key");

template <class M>
void read_fields(const json::value& value, const JsonPath& path, void* body) {
  json_codec::read_members(value, path, *static_cast<M*>(body), {message_key, version_key});
}

template <class M>
void write_fields(const void* body, json::object& out) {
  json_codec::write_members(*static_cast<const M*>(body), out);
}

struct FieldCodec {
  void (*read)(const json::value&, const JsonPath&, void* body);
  void (*write)(const void* body, json::object&);
};

// By alternative; Opaque has none of its own.
constexpr auto codecs = []<class... M>(boost::mp11::mp_list<M...>) {
  return std::array{FieldCodec{}, FieldCodec{read_fields<M>, write_fields<M>}...};
}(shape::Types{});

Message read_opaque(const json::object& object, const JsonPath& path) {
  refuse_other_fields(object, path, {message_key, "number", version_key, "bytes"});
  Opaque opaque{required<std::uint16_t>(object, "number", path), required<std::uint16_t>(object, version_key, path), {}};
  if (opaque.number == 0) (path / "number").refuse("must be at least 1");
  if (opaque.version == 0) (path / version_key).refuse("must be at least 1");
  opaque.bytes = bytes_of_hex(read_string(field_at(object, "bytes", path), path / "bytes"), path / "bytes");
  return opaque;
}

Message read_message_json(const json::value& value, const JsonPath& path) {
  const json::object& object = object_at(value, path);
  const std::string_view type = read_string(field_at(object, message_key, path), path / message_key);
  if (type == "Opaque") return read_opaque(object, path);
  const CatalogRow* row = find_type(type);
  if (!row) (path / message_key).refuse("unknown message '" + std::string(type.substr(0, 48)) + "'");
  if (const json::value* version = object.if_contains(version_key)) {
    const auto number = read_number<std::uint16_t>(*version, path / version_key);
    if (number == 0) (path / version_key).refuse("must be at least 1");
    if (number > row->about.version)
      (path / version_key)
          .refuse("is newer than version " + std::to_string(row->about.version) + ", the newest that this program supports");
  }
  Message message;
  codecs[row->alternative].read(value, path, message.reset(row->alternative));
  return message;
}

// ---- entries ----

json::object event_json(const Event& event) {
  const CatalogRow& row = row_of(event.body);
  json::object out;
  out.emplace("stream", text_of(event.stream));
  out.emplace("stream_sequence", event.stream_sequence);
  out.emplace("layer", shape::enumerator_name(row.about.layer));
  out.emplace("topic", row.about.topic);
  out.emplace("idempotency_key", as_utf8(idempotency_key(event.body)));
  out.emplace("body", to_json(event.body));
  return out;
}

// Layer, topic and idempotency key follow from the message, so they are not read.
Event event_from_json(const json::value& value, const JsonPath& path) {
  const json::object& object = object_at(value, path);
  refuse_other_fields(object, path, {"stream", "stream_sequence", "layer", "topic", "idempotency_key", "body"});
  return {required<EntityRef>(object, "stream", path), required<std::uint64_t>(object, "stream_sequence", path),
          read_message_json(field_at(object, "body", path), path / "body")};
}

}  // namespace

json::value to_json(const Message& message) {
  json::object out;
  const CatalogRow& row = row_of(message);
  out.emplace(message_key, row.name);
  if (const auto* opaque = get_if<Opaque>(&message)) {
    out.emplace("number", opaque->number);
    out.emplace(version_key, opaque->version);
    out.emplace("bytes", to_hex(opaque->bytes));
  } else {
    out.emplace(version_key, row.about.version);
    codecs[row.alternative].write(message.address(), out);
  }
  return out;
}

json::value to_json(const Entry& entry, Symbol shard) {
  json::object out;
  out.emplace("shard", shard.text());
  out.emplace("offset", entry.offset);
  out.emplace("term", entry.term);
  out.emplace("causation", entry.causation);
  out.emplace("correlation", entry.correlation);
  out.emplace("at", entry.at.ns);
  out.emplace("recorded_at", entry.recorded_at.ns);
  out.emplace("producer", as_utf8(entry.producer));
  json::array events;
  for (const Event& event : entry.events) events.push_back(event_json(event));
  out.emplace("events", std::move(events));
  return out;
}

Message message_from_json(const json::value& value) { return read_message_json(value, JsonPath{}); }

Message message_from_json_text(std::string_view text) { return message_from_json(parse_json_text(text)); }

Entry entry_from_json(const json::value& value) {
  const JsonPath path;
  const json::object& object = object_at(value, path);
  refuse_other_fields(object, path,
                      {"shard", "offset", "term", "causation", "correlation", "at", "recorded_at", "producer", "events"});
  Entry entry;
  required<Symbol>(object, "shard", path);
  entry.offset = required<Offset>(object, "offset", path);
  entry.term = required<std::uint64_t>(object, "term", path);
  entry.causation = required<Offset>(object, "causation", path);
  entry.correlation = required<Offset>(object, "correlation", path);
  entry.at = required<Time>(object, "at", path);
  entry.recorded_at = required<Time>(object, "recorded_at", path);
  entry.producer = required<std::string>(object, "producer", path);
  const json::value& events = field_at(object, "events", path);
  const JsonPath events_path = path / "events";
  if (!events.is_array()) events_path.refuse("must be an array");
  for (const json::value& event : events.get_array())
    entry.events.push_back(event_from_json(event, events_path / entry.events.size()));
  return entry;
}

}  // namespace tally
