#include "node/venue/venue_protocol.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "actors/host/live/build_version.hpp"
#include "messages/hex.hpp"
#include "messages/json.hpp"
#include "messages/json_codec.hpp"
#include "messages/json_text.hpp"
#include "messages/stored.hpp"
#include "node/core/failure.hpp"
#include "node/core/release_check.hpp"

namespace tally::venue_protocol {
namespace {

namespace json = boost::json;

const json::value& field(const json::object& line, std::string_view key) {
  const json::value* value = line.if_contains(key);
  if (!value) throw BadLine(std::string(key) + " is missing");
  return *value;
}

std::string text_in(const json::object& line, std::string_view key) {
  const json::value& value = field(line, key);
  if (!value.is_string()) throw BadLine(std::string(key) + " must be a string");
  return std::string(value.get_string());
}

std::uint64_t number_in(const json::object& line, std::string_view key) {
  const json::value& value = field(line, key);
  if (value.is_uint64()) return value.get_uint64();
  if (!value.is_int64() || value.get_int64() < 0) throw BadLine(std::string(key) + " must be a whole number");
  return static_cast<std::uint64_t>(value.get_int64());
}

bool flag_in(const json::object& line, std::string_view key) {
  const json::value& value = field(line, key);
  if (!value.is_bool()) throw BadLine(std::string(key) + " must be true or false");
  return value.get_bool();
}

bool flag_in(const json::object& line, std::string_view key, bool if_absent) {
  return line.contains(key) ? flag_in(line, key) : if_absent;
}

json::array bars_out(const std::vector<BarObserved>& bars) {
  json::array out;
  for (const BarObserved& bar : bars) out.push_back(to_json(Message(bar)));
  return out;
}

std::vector<BarObserved> bars_in(const json::object& line) {
  const json::value& listed = field(line, "bars");
  if (!listed.is_array() || listed.get_array().empty()) throw BadLine("the request's field 'bars' must be a non-empty array");
  std::vector<BarObserved> bars;
  for (const json::value& one : listed.get_array()) {
    const Message message = message_from_json(one);
    const auto* bar = get_if<BarObserved>(&message);
    if (!bar) throw BadLine("the request's field 'bars' must contain only price bars (BarObserved messages)");
    const bool apart = std::any_of(bars.begin(), bars.end(), [&](const BarObserved& other) {
      return other.product == bar->product || other.closed_at != bar->closed_at;
    });
    if (apart) throw BadLine("bars in one request must have the same close time and different products");
    bars.push_back(*bar);
  }
  return bars;
}

// Stored bytes in hexadecimal digits: a tape is read by the million, and no number of it may change on the way.
json::array entries_out(const std::vector<std::shared_ptr<const Entry>>& entries) {
  json::array out;
  std::vector<std::byte> bytes;
  for (const auto& entry : entries) {
    bytes.clear();
    store_entry(*entry, bytes);
    out.emplace_back(to_hex(bytes));
  }
  return out;
}

std::vector<std::shared_ptr<const Entry>> entries_in(const json::object& line) {
  const json::value& listed = field(line, "entries");
  if (!listed.is_array()) throw BadLine("the request's field 'entries' must be an array");
  std::vector<std::shared_ptr<const Entry>> entries;
  for (const json::value& one : listed.get_array()) {
    const auto bytes = one.is_string() ? from_hex(std::string_view(one.get_string())) : std::nullopt;
    if (!bytes) throw BadLine("the request's field 'entries' must contain only hexadecimal text");
    entries.push_back(std::make_shared<const Entry>(read_entry(*bytes)));
  }
  return entries;
}

template <class Fields>
json::object line_with(const char* op, const Fields& fields) {
  json::object line{{"op", op}};
  json_codec::write_members(fields, line);
  return line;
}

// Fields other than those of the struct, such as "op", are ignored.
template <class Fields>
Fields fields_in(const json::object& line) {
  json::object known;
  for (const std::string_view name : json_codec::field_names<Fields>)
    if (const json::value* value = line.if_contains(name)) known[name] = *value;
  Fields fields;
  json_codec::read(json::value(std::move(known)), JsonPath{}, fields);
  return fields;
}

constexpr std::string_view venue_process_name = "the broker or venue process";

Failed failed_in(const json::object& line) {
  const std::string error = text_in(line, "error");
  // A process that does not check releases expects a protocol number in the login instead.
  if (error == "protocol is missing") return {release_mismatch(venue_process_name, unstated_release, build_version), true};
  return {error, flag_in(line, "login_refused", false)};
}

Login login_in(const json::object& line) {
  if (const std::string why = release_mismatch(venue_process_name, build_version, release_in(line)); !why.empty())
    throw LoginRefused(why);
  Login login;
  login.account = AccountId(text_in(line, "account"));
  if (login.account.empty()) throw BadLine("the request's field 'account' must not be empty");
  login.node = text_in(line, "node");
  login.term = number_in(line, "term");
  if (line.if_contains("after")) login.after = number_in(line, "after");
  login.cancel_on_disconnect = flag_in(line, "cancel_on_disconnect");
  if (line.if_contains("created")) login.created.ns = static_cast<std::int64_t>(number_in(line, "created"));
  login.lock_step = flag_in(line, "lock_step", false);
  return login;
}

Send send_in(const json::object& line) {
  Send send{number_in(line, "number"), message_from_json(field(line, "message"))};
  if (std::holds_alternative<PlacementDecided>(send.message) || std::holds_alternative<JournalExtracted>(send.message)) return send;
  if (!std::holds_alternative<OrderCommanded>(send.message) && !std::holds_alternative<OrderCancelCommanded>(send.message) &&
      !std::holds_alternative<OrderChangeCommanded>(send.message) && !std::holds_alternative<VenueStateRequested>(send.message))
    throw BadLine("a venue accepts only orders, order changes, cancels and state requests");
  return send;
}

std::optional<BrokerTermsReported> terms_in(const json::object& line) {
  if (!line.contains("terms")) return std::nullopt;
  const Message message = message_from_json(field(line, "terms"));
  if (const auto* terms = get_if<BrokerTermsReported>(&message)) return *terms;
  throw BadLine("terms must be a BrokerTermsReported message");
}

Show show_in(const json::object& line) {
  Show show{number_in(line, "number"), text_in(line, "source"), bars_in(line), flag_in(line, "closes_step", false),
            flag_in(line, "lock_step", false)};
  if (const json::value* quotes = line.if_contains("quotes")) json_codec::read(*quotes, JsonPath(), show.quotes);
  return show;
}

Ready ready_in(const json::object& line) {
  Ready ready{number_in(line, "number")};
  if (line.contains("open_at")) ready.open_at = Time{static_cast<std::int64_t>(number_in(line, "open_at"))};
  return ready;
}

struct ObjectOf {
  json::object operator()(const Step& step) const {
    json::object line{{"op", "step"}, {"number", step.number}};
    if (!step.bars.empty()) line["bars"] = bars_out(step.bars);
    return line;
  }
  json::object operator()(const Ready& ready) const {
    json::object line{{"op", "ready"}, {"number", ready.number}};
    if (ready.open_at) line["open_at"] = ready.open_at->ns;
    return line;
  }
  json::object operator()(const Login& login) const {
    json::object out{{"op", "login"}, {release_key, build_version}, {"account", login.account.text()}, {"node", login.node},
                     {"term", login.term}, {"cancel_on_disconnect", login.cancel_on_disconnect}};
    if (login.after) out["after"] = *login.after;
    if (login.created.ns > 0) out["created"] = login.created.ns;
    if (login.lock_step) out["lock_step"] = true;
    return out;
  }
  json::object operator()(const Send& send) const {
    return {{"op", "send"}, {"number", send.number}, {"message", to_json(send.message)}};
  }
  json::object operator()(const Show& show) const {
    json::object line{{"op", "show"}, {"number", show.number}, {"source", show.source}, {"bars", bars_out(show.bars)}};
    if (show.closes_step) line["closes_step"] = true;
    if (show.lock_step) line["lock_step"] = true;
    if (!show.quotes.empty()) line["quotes"] = json_codec::write(show.quotes);
    return line;
  }
  json::object operator()(const ReadTape& read) const { return {{"op", "tape"}, {"from", read.from}}; }
  json::object operator()(const AskAudit&) const { return {{"op", "audit"}}; }
  json::object operator()(const AskStanding&) const { return {{"op", "standing"}}; }
  json::object operator()(const Ping&) const { return {{"op", "ping"}}; }
  json::object operator()(const BarQuery& query) const { return line_with("history", query); }
  json::object operator()(const ClockQuery&) const { return {{"op", "clock"}}; }
  json::object operator()(const HoursQuery&) const { return {{"op", "hours"}}; }
  json::object operator()(const QuoteQuery& query) const { return {{"op", "quote"}, {"product", query.product.text()}}; }

  json::object operator()(const Welcome& welcome) const {
    json::object line{{"op", "welcome"}, {"session", welcome.session}, {"venue", welcome.venue}, {"end", welcome.end},
                      {"simulated", welcome.simulated}};
    if (!welcome.allows_short) line["allows_short"] = false;
    if (!welcome.allows_credit) line["allows_credit"] = false;
    if (welcome.terms) line["terms"] = to_json(Message(*welcome.terms));
    return line;
  }
  json::object operator()(const Taken& taken) const {
    json::object line{{"op", "taken"}, {"number", taken.number}, {"accepted", taken.accepted}, {"refusal", taken.refusal}};
    if (!taken.accepted) line[refusal_code_key] = taken.code;
    return line;
  }
  json::object operator()(const Report& report) const {
    return {{"op", "report"}, {"number", report.number}, {"message", to_json(report.message)}};
  }
  json::object operator()(const Bars& bars) const {
    return {{"op", "bars"}, {"number", bars.number}, {"bars", bars_out(bars.bars)}};
  }
  json::object operator()(const Taped& taped) const {
    return {{"op", "taped"},
            {"venue", taped.venue},
            {"entries", entries_out(taped.entries)},
            {"through", taped.through},
            {"end", taped.end}};
  }
  json::object operator()(const Kicked& kicked) const { return {{"op", "kicked"}, {"by", kicked.by}}; }
  json::object operator()(const Pong& pong) const { return {{"op", "pong"}, {"number", pong.number}}; }
  json::object operator()(const Failed& failed) const {
    json::object line{{"op", "failed"}, {"error", failed.error}};
    if (failed.login_refused) line["login_refused"] = true;
    return line;
  }
  json::object operator()(const Audited& audited) const { return {{"op", "audited"}, {"audit", json::parse(audited.json)}}; }
  json::object operator()(const HistoryReply& reply) const { return line_with("history", reply); }
  json::object operator()(const ClockReply& reply) const { return line_with("clock", reply); }
  json::object operator()(const HoursReply& reply) const { return line_with("hours", reply); }
  json::object operator()(const QuoteReply& reply) const { return line_with("quote", reply); }
  json::object operator()(const BarProgress& progress) const { return line_with("bar_progress", progress); }
};

ToVenue to_venue_of(const json::object& line) {
  const std::string op = text_in(line, "op");
  if (op == "login") return login_in(line);
  if (op == "send") return send_in(line);
  if (op == "show") return show_in(line);
  if (op == "ready") return ready_in(line);
  if (op == "tape") return ReadTape{number_in(line, "from")};
  if (op == "audit") return AskAudit{};
  if (op == "standing") return AskStanding{};
  if (op == "ping") return Ping{};
  if (op == "history") return fields_in<BarQuery>(line);
  if (op == "clock") return ClockQuery{};
  if (op == "hours") return HoursQuery{};
  if (op == "quote") return QuoteQuery{ProductId(text_in(line, "product"))};
  throw BadLine("unknown op '" + op + "'");
}

FromVenue from_venue_of(const json::object& line) {
  const std::string op = text_in(line, "op");
  if (op == "welcome")
    return Welcome{number_in(line, "session"), text_in(line, "venue"), number_in(line, "end"),
                   flag_in(line, "simulated", false), flag_in(line, "allows_short", true), flag_in(line, "allows_credit", true),
                   terms_in(line)};
  if (op == "taken") {
    const bool accepted = flag_in(line, "accepted");
    return Taken{number_in(line, "number"), accepted, text_in(line, "refusal"), accepted ? "" : text_in(line, "refusal_code")};
  }
  if (op == "report") return Report{number_in(line, "number"), message_from_json(field(line, "message"))};
  if (op == "bars") return Bars{number_in(line, "number"), bars_in(line)};
  if (op == "taped")
    return Taped{text_in(line, "venue"), entries_in(line), number_in(line, "through"), number_in(line, "end")};
  if (op == "step") return Step{number_in(line, "number"), line.contains("bars") ? bars_in(line) : std::vector<BarObserved>()};
  if (op == "kicked") return Kicked{text_in(line, "by")};
  if (op == "pong") return Pong{number_in(line, "number")};
  if (op == "failed") return failed_in(line);
  if (op == "audited") return Audited{json::serialize(field(line, "audit"))};
  if (op == "history") return fields_in<HistoryReply>(line);
  if (op == "clock") return fields_in<ClockReply>(line);
  if (op == "hours") return fields_in<HoursReply>(line);
  if (op == "quote") return fields_in<QuoteReply>(line);
  if (op == "bar_progress") return fields_in<BarProgress>(line);
  throw BadLine("unknown op '" + op + "'");
}

// `parse` gives a JSON value; whatever is wrong becomes a BadLine.
template <class Parse, class Read>
auto read_line(Parse parse, Read read) {
  try {
    const json::value value = parse();
    if (!value.is_object()) throw BadLine("each line must be one JSON object");
    return read(value.get_object());
  } catch (const BadLine&) {
    throw;
  } catch (const std::exception& error) {
    throw BadLine(error.what());
  }
}

}  // namespace

std::string text_of(const ToVenue& said) { return json::serialize(std::visit(ObjectOf{}, said)); }
std::string text_of(const FromVenue& said) { return json::serialize(std::visit(ObjectOf{}, said)); }

ToVenue read_to_venue(std::string_view line) {
  return read_line([&] { return parse_json_text(line); }, to_venue_of);
}

// A venue's records may be longer than what parse_json_text takes; the socket bounds the line.
FromVenue read_from_venue(std::string_view line) {
  return read_line([&] { return json::parse(line); }, from_venue_of);
}

}  // namespace tally::venue_protocol
