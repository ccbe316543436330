#include "messages/reference.hpp"

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <map>

#include "messages/catalog.hpp"
#include "messages/json_codec.hpp"
#include "messages/topics.hpp"

namespace tally {
namespace {

using namespace shape;

// The event list that the signal trader's specification asks for by name.
constexpr std::array<std::string_view, 17> signal_trader_events{
    "SignalReceived", "IntentCreated",       "IntentReleased",          "OrderSubmitted",   "OrderRejected",
    "OrderAccepted",  "OrderFilled",         "InternalNettingSettled",  "PositionUpdated",  "InvestorLedgerUpdated",
    "BufferAdjusted", "SubscriptionUpdated", "SignalForcedFlatHandled", "MidPriceCaptured", "AlertTriggered",
    "RiskApproved",   "RiskRejected"};

constexpr std::string_view opening =
    "# Messages\n\n"
    "This page lists every command and event. It is generated from the structs in `messages/` by\n"
    "`tally schema --reference > docs/reference/messages.md`, and a test checks that it is current. The comment above each\n"
    "struct explains the message. [Stored bytes](../internals/formats/stored-bytes.md) describes the binary encoding, and\n"
    "`tally schema NAME` prints the JSON Schema.\n\n"
    "In JSON, a message is one object with `message` (its name), `schema_version` and its fields. Decimals, ids and\n"
    "enumerators are strings. Times are integers (UTC nanoseconds). You may omit a field that has a default.\n"
    "★ marks the core events on the path from signal to ledger.\n";

struct LayerText {
  Layer layer;
  std::string_view title;
  std::string_view text;
};
constexpr LayerText layers[] = {
    {Layer::command, "Commands and other inputs",
     "Requests and reports from outside the account. Recording one does not accept it."},
    {Layer::intent, "Intent", "Signals, and the intents that subscriptions derive from them."},
    {Layer::risk, "Risk", "Risk approvals, denials, limits and halts."},
    {Layer::execution, "Execution", "Batches, orders and the broker's responses."},
    {Layer::ledger, "Ledger", "Cash and positions of investors and subscriptions."},
    {Layer::market, "Market", "Market data."},
    {Layer::system, "System", "Configuration, time, alerts and supervision."},
};

// "struct PriceTag" names a Price, "struct InvestorTag" an InvestorId.
std::string_view without_tag(std::string_view name) { return name.substr(0, name.size() - std::string_view("Tag").size()); }

template <class Tag, class Rep, int Scale>
std::string tagged(std::type_identity<Decimal<Tag, Rep, Scale>>) {
  return std::string(without_tag(type_name<Tag>()));
}
template <class Tag>
std::string tagged(std::type_identity<Id<Tag>>) {
  return std::string(without_tag(type_name<Tag>())) + "Id";
}
template <class Tag, std::size_t Capacity>
std::string tagged(std::type_identity<Token<Tag, Capacity>>) {
  const std::string name(without_tag(type_name<Tag>()));
  return name.ends_with("Hash") ? name : name + (std::same_as<Token<Tag, Capacity>, IdempotencyKey> ? "Key" : "Id");
}

// Tables of the structs and enumerations that fields are made of, by name; filled as they are met.
using Parts = std::map<std::string, std::string, std::less<>>;

template <Described T>
std::string fields_table(Parts& parts);

std::string anchor(std::string_view name) {
  std::string lower(name);
  std::transform(lower.begin(), lower.end(), lower.begin(),
                 [](unsigned char c) { return static_cast<char>(c >= 'A' && c <= 'Z' ? c + 32 : c); });
  return "[" + std::string(name) + "](#" + lower + ")";
}

template <Enumeration E>
std::string enumerators() {
  std::string text;
  boost::mp11::mp_for_each<boost::describe::describe_enumerators<E>>([&](auto e) {
    text += (text.empty() ? "`" : ", `") + std::string(e.name) + "` " + std::to_string(static_cast<std::uint64_t>(e.value));
  });
  return text + "\n";
}

template <class T>
std::string type_text(Parts& parts) {
  if constexpr (std::same_as<T, bool>) return "true or false";
  else if constexpr (std::same_as<T, std::string>) return "text";
  else if constexpr (std::same_as<T, Direction>) return "-1, 0 or 1";
  else if constexpr (std::same_as<T, IntentId> || std::same_as<T, BatchId> || std::same_as<T, EntityRef> || std::same_as<T, Time> ||
                     std::same_as<T, Symbol>)
    return std::string(type_name<T>());
  else if constexpr (AnyDecimal<T> || Name<T> || AnyToken<T>) return tagged(std::type_identity<T>{});
  else if constexpr (Number<T>)
    return (std::is_signed_v<T> ? "integer, " : "integer ≥ 0, ") + std::to_string(8 * sizeof(T)) + " bits";
  else if constexpr (AnyOptional<T>) return type_text<typename T::value_type>(parts) + ", optional";
  else if constexpr (AnyIndirect<T>) return type_text<typename T::value_type>(parts);
  else if constexpr (Sequence<T>) return "list of " + type_text<typename T::value_type>(parts);
  else if constexpr (requires { T::about; }) return anchor(type_name<T>());
  else {
    const std::string name(type_name<T>());
    if (!parts.contains(name)) {
      if constexpr (Enumeration<T>) parts[name] = enumerators<T>();
      else parts[name] = fields_table<T>(parts);
    }
    return anchor(name);
  }
}

// What the fields hold where nothing was said.
template <Described T>
boost::json::object defaults_of() {
  if constexpr (requires { T::about; }) return to_json(Message(T{})).as_object();
  else {
    boost::json::object defaults;
    json_codec::write_members(T{}, defaults);
    return defaults;
  }
}

struct FieldText {
  std::string_view name;
  std::string (*type)(Parts&);
  bool required;
};

std::string table_of(std::span<const FieldText> fields, const boost::json::object& defaults, Parts& parts) {
  std::string table = "| Field | Type | Default |\n|---|---|---|\n";
  for (const FieldText& field : fields) {
    const boost::json::value* value = field.required ? nullptr : defaults.if_contains(field.name);
    const std::string fallback = field.required ? "" : value ? "`" + boost::json::serialize(*value) + "`" : "absent";
    table += "| `" + std::string(field.name) + "` | " + field.type(parts) + " | " + fallback + " |\n";
  }
  return table;
}

template <Described T>
std::string fields_table(Parts& parts) {
  static constexpr auto fields = [] {
    std::array<FieldText, member_count<T>> texts{};
    std::size_t position = 0;
    for_each_member<T>([&](auto member) {
      using Field = member_type<T, decltype(member)>;
      texts[position] = {member.name, type_text<Field>, position < required_members<T>() && !is_optional<Field>};
      ++position;
    });
    return texts;
  }();
  return table_of(fields, defaults_of<T>(), parts);
}

std::string key_text(std::string_view key) {
  std::string text = "`";
  for (char c : key) text += c == ' ' ? std::string("` + `") : std::string(1, c);
  return text + "`";
}

std::string section(std::string_view name, const About& about, const std::string& fields) {
  const bool marked = std::find(signal_trader_events.begin(), signal_trader_events.end(), name) != signal_trader_events.end();
  return "\n### " + std::string(name) + "\n\nNumber " + std::to_string(about.number) + ", version " +
         std::to_string(about.version) + ", topic `" + std::string(about.topic) + "`, idempotency key " + key_text(about.key) +
         (marked ? ". ★\n\n" : ".\n\n") + fields;
}

// By alternative; Opaque has no table.
constexpr auto message_tables = []<class... M>(boost::mp11::mp_list<M...>) {
  return std::array<std::string (*)(Parts&), sizeof...(M) + 1>{nullptr, fields_table<M>...};
}(Types{});

}  // namespace

std::string message_reference() {
  Parts parts;
  std::string page(opening);
  for (const LayerText& layer : layers) {
    page += "\n## " + std::string(layer.title) + "\n\n" + std::string(layer.text) + "\n";
    for (const CatalogRow& row : catalog())
      if (row.about.layer == layer.layer) page += section(row.name, row.about, message_tables[row.alternative](parts));
  }
  page += "\n## Topics\n\nRead these with `tally topic`. See [Topics](topics.md).\n\n| Topic | Messages |\n|---|---|\n";
  for (const TopicRow& row : topics()) {
    page += "| `" + std::string(row.topic) + "` |";
    for (const std::string_view name : row.messages)
      page += " " + (name == "Opaque" ? "messages of types unknown to this version" : anchor(name));
    page += " |\n";
  }
  page += "\n## Parts\n\nStructs and enumerations used in message fields. Each enumerator is listed with its stored number.\n";
  for (const auto& [name, text] : parts) page += "\n### " + name + "\n\n" + text;
  return page;
}

}  // namespace tally
