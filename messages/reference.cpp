#include "messages/reference.hpp"

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <map>

#include "messages/catalog.hpp"
#include "messages/json.hpp"
#include "messages/topics.hpp"
#include "messages/type_table.hpp"

namespace tally {
namespace {

using type_table::Kind;
using type_table::Type;

// The event list that the signal trader's specification asks for by name.
constexpr std::array<std::string_view, 17> signal_trader_events{
    "SignalReceived", "IntentCreated",       "IntentReleased",          "OrderSubmitted",   "OrderRejected",
    "OrderAccepted",  "OrderFilled",         "InternalNettingSettled",  "PositionUpdated",  "InvestorLedgerUpdated",
    "BufferAdjusted", "SubscriptionUpdated", "SignalForcedFlatHandled", "MidPriceCaptured", "AlertTriggered",
    "RiskApproved",   "RiskRejected"};

constexpr std::string_view opening =
    "# Messages\n\n"
    "`tally schema --reference` generates this list of all commands and events, and `tally schema NAME` prints a JSON Schema.\n"
    "The comments in `messages/` explain each message. [Stored bytes](../internals/formats/stored-bytes.md) describes the encoding.\n\n"
    "In JSON, a message is one object with `message` (its name), `schema_version` and its fields. Decimals, ids and\n"
    "enumerators are strings. Times are integers (UTC nanoseconds). You may omit a field that is optional or has a default.\n"
    "Unless its section differs, a message has version 1 and the idempotency key `key`.\n"
    "★ marks the core events on the path from signal to ledger.\n";

// Fields that many messages share. The page states their types once.
struct CommonField {
  std::string_view name;
  std::string_view type;
  bool operator==(const CommonField&) const = default;
};
constexpr CommonField common_fields[] = {
    {"account", "AccountId"}, {"amount", "Money"}, {"at", "Time"}, {"batch", "BatchId"}, {"by", "OperatorId"},
    {"currency", "text"}, {"execution", "ExecutionId"}, {"fee", "Money"}, {"investor", "InvestorId"},
    {"key", "IdempotencyKey"}, {"mark", "Price"}, {"minimum_unit", "Money"}, {"number", "uint64"},
    {"order", "ClientOrderId"}, {"price", "Price"}, {"product", "ProductId"}, {"quantity", "Quantity"}, {"reason", "text"},
    {"rule", "RuleId"}, {"source", "SignalSourceId"}, {"subscription", "SubscriptionId"}, {"venue", "VenueId"},
};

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

std::string tagged(const Type& type) {
  const std::string name(without_tag(type.name));
  if (type.kind == Kind::decimal || name.ends_with("Hash")) return name;
  return name + (name == "Idempotency" ? "Key" : "Id");
}

// Descriptions of the structs and enumerations that fields are made of, by name; filled as they are met.
using Parts = std::map<std::string, std::string, std::less<>>;

std::string field_list(const Type& type, const boost::json::object& defaults, Parts& parts);

std::string anchor(std::string_view name) {
  std::string lower(name);
  std::transform(lower.begin(), lower.end(), lower.begin(),
                 [](unsigned char c) { return static_cast<char>(c >= 'A' && c <= 'Z' ? c + 32 : c); });
  return "[" + std::string(name) + "](#" + lower + ")";
}

std::string enumerators(const Type& type) {
  std::string text;
  for (std::size_t i = 0; i < type.names.size(); ++i)
    text += (text.empty() ? "`" : ", `") + std::string(type.names[i]) + "` " + std::to_string(type.numbers[i]);
  return text + "\n";
}

std::string type_text(const Type& type, Parts& parts) {
  const std::string name(type.name);
  switch (type.kind) {
    case Kind::boolean: return "boolean";
    case Kind::text: return "text";
    case Kind::direction: return "-1, 0 or 1";
    case Kind::intent_id:
    case Kind::batch_id:
    case Kind::entity_ref:
    case Kind::time:
    case Kind::symbol: return name;
    case Kind::decimal:
    case Kind::id:
    case Kind::token: return tagged(type);
    case Kind::signed_integer: return "int" + std::to_string(type.size);
    case Kind::unsigned_integer: return "uint" + std::to_string(type.size);
    case Kind::optional: return type_text(*type.element, parts) + ", optional";
    case Kind::list: return "list of " + type_text(*type.element, parts);
    case Kind::message: break;
    case Kind::enumeration:
    case Kind::structure:
      if (!parts.contains(name))
        parts[name] = type.kind == Kind::enumeration ? enumerators(type) : field_list(type, type.defaults(), parts);
  }
  return anchor(name);
}

std::string field_list(const Type& type, const boost::json::object& defaults, Parts& parts) {
  std::string text;
  for (std::size_t i = 0; i < type.fields.size(); ++i) {
    std::string notes = type_text(*type.fields[i], parts);
    if (std::ranges::count(common_fields, CommonField{type.names[i], notes}) > 0) notes.clear();
    if (const boost::json::value* value = defaults.if_contains(type.names[i]); value && !type.is_required(i))
      notes += (notes.empty() ? "default `" : ", default `") + boost::json::serialize(*value) + "`";
    text += (i == 0 ? "`" : ",\n`") + std::string(type.names[i]) + "`";
    if (!notes.empty()) text += " (" + notes + ")";
  }
  return text + "\n";
}

std::string key_text(std::string_view key) {
  std::string text = "`";
  for (char c : key) text += c == ' ' ? std::string("` + `") : std::string(1, c);
  return text + "`";
}

std::string section(std::string_view name, const About& about, const std::string& fields) {
  const bool marked = std::find(signal_trader_events.begin(), signal_trader_events.end(), name) != signal_trader_events.end();
  std::string text = "\n### " + std::string(name) + "\n\nNumber " + std::to_string(about.number);
  if (about.version != 1) text += ", version " + std::to_string(about.version);
  text += ", topic `" + std::string(about.topic) + "`";
  if (std::string_view(about.key) != "key") text += ", idempotency key " + key_text(about.key);
  return text + (marked ? ". ★\n\n" : ".\n\n") + fields;
}

std::string message_fields(const CatalogRow& row, Parts& parts) {
  Message defaults;
  defaults.reset(row.alternative);
  return field_list(type_table::type_of(row), to_json(defaults).as_object(), parts);
}

}  // namespace

std::string message_reference() {
  Parts parts;
  std::string page(opening);
  page += "\n## Common fields\n\nThese fields have the following types, unless a message states another.\n\n";
  page += "| Field | Type |\n|---|---|\n";
  for (const CommonField& field : common_fields)
    page += "| `" + std::string(field.name) + "` | " + std::string(field.type) + " |\n";
  for (const LayerText& layer : layers) {
    page += "\n## " + std::string(layer.title) + "\n\n" + std::string(layer.text) + "\n";
    for (const CatalogRow& row : catalog())
      if (row.about.layer == layer.layer) page += section(row.name, row.about, message_fields(row, parts));
  }
  page += "\n## Topics\n\nRead these with `tally topic`. See [Topics](api-clients.md#topics).\n\n| Topic | Messages |\n|---|---|\n";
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
