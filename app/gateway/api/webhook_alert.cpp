// Parses a webhook alert from a charting site such as TradingView, and derives the idempotency key of its signal.
//
// A derived key consists of a prefix that ends in "~", a letter for the direction or side, and a number (a journal offset or a
// time). If the alert also names the previous position, the key has two letters: "abc~FL1700000000000" is a transition from flat
// to long. If the reverse proxy relayed the alert, the number is the proxy's receive time in milliseconds.
#include "app/gateway/api/webhook_alert.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cctype>
#include <charconv>
#include <cmath>
#include <map>

#include "actors/signal/stop_ratio.hpp"
#include "node/client/unreadable_ratio.hpp"
#include "node/storage/secret.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

constexpr std::size_t alert_key_prefix_max = 32;  // leaves room in an idempotency key for "~", a direction and 19 digits
constexpr std::int64_t side_retry_ns = 15 * ns_per_s;

// "Market_Position" and "marketPosition" both become "marketposition".
std::string normalized_alert_word(std::string_view text) {
  std::string word;
  for (const unsigned char c : text)
    if (c != '_' && c != ' ') word += static_cast<char>(std::tolower(c));
  return word;
}

// A string without surrounding blanks, or a number in its shortest form. Empty for null.
std::string alert_value_text(const boost::json::value& value, std::string_view name) {
  if (value.is_null()) return {};
  if (value.is_double()) {
    std::array<char, 32> digits{};
    return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), value.get_double()).ptr};
  }
  if (value.is_number()) return boost::json::serialize(value);
  if (!value.is_string()) throw BadRequest("$." + std::string(name) + ": expected a string or a number");
  const std::string_view text = value.get_string();
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  if (first == std::string_view::npos) return {};
  return std::string(text.substr(first, text.find_last_not_of(" \t\r\n") - first + 1));
}

std::string field_in(const boost::json::object& object, std::string_view name) {
  if (const boost::json::value* exact = object.if_contains(name)) return alert_value_text(*exact, name);
  const std::string wanted = normalized_alert_word(name);
  for (const auto& field : object)
    if (const std::string given = normalized_alert_word(field.key()); given == wanted || given == "strategy." + wanted)
      return alert_value_text(field.value(), name);
  return {};
}

// Common TradingView templates put the strategy's fields into an object named "strategy".
std::string alert_field(const boost::json::value& body, std::string_view name) {
  if (!body.is_object()) throw BadRequest("the alert message must be a JSON object with the fields token, product and action");
  std::string text = field_in(body.get_object(), name);
  for (const auto& field : body.get_object())
    if (text.empty() && field.value().is_object() && normalized_alert_word(field.key()) == "strategy")
      text = field_in(field.value().get_object(), name);
  if (text.find("{{") != std::string::npos)
    throw BadRequest("$." + std::string(name) +
                     ": the charting site did not replace the placeholder. Check its spelling. The {{strategy...}} placeholders "
                     "work only in alerts that are created from a strategy");
  return text;
}

std::optional<Direction> direction_field_in(const boost::json::value& body, const char* name) {
  static const std::map<std::string_view, std::int8_t> directions{{"buy", 1},    {"long", 1}, {"1", 1},    {"sell", -1},
                                                                  {"short", -1}, {"-1", -1},  {"flat", 0}, {"close", 0},
                                                                  {"exit", 0},   {"0", 0}};
  const std::string word = normalized_alert_word(alert_field(body, name));
  if (word.empty()) return std::nullopt;
  if (const auto found = directions.find(word); found != directions.end()) return Direction{found->second};
  throw BadRequest("$." + std::string(name) +
                   ": must be long or 1 to go long, short or -1 to go short, flat, close, exit or 0 to close, or buy or sell");
}

// The position after the order takes precedence over the order's side, because a "sell" may close a long or open a short.
void read_alert_direction(const boost::json::value& body, WebhookAlert& alert) {
  for (const char* name : {"market_position", "action", "order_action"}) {
    const auto direction = direction_field_in(body, name);
    if (!direction) continue;
    const std::string word = normalized_alert_word(alert_field(body, name));
    if (word == "buy" || word == "sell") alert.side = word == "buy" ? Side::buy : Side::sell;
    alert.direction = alert.side == Side::sell ? Direction{} : *direction;
    return;
  }
  throw BadRequest("$.action: required field is missing. Send long, short or flat in action or in market_position");
}

// The previous position turns a side into a transition. A sale from flat stays a side, because only a position opens a short.
void apply_previous_position(WebhookAlert& alert) {
  if (!alert.side || !alert.previous) return;
  const bool buys = alert.side == Side::buy;
  if (!buys && alert.previous->value == 0) return alert.previous.reset();
  alert.direction = {static_cast<std::int8_t>(std::clamp(alert.previous->value + (buys ? 1 : -1), -1, 1))};
  alert.side.reset();
}

// Plotted values arrive with up to 17 digits, or as NaN while an indicator warms up.
std::optional<Ratio> alert_stop_ratio(const boost::json::value& body) {
  const std::string text = normalized_alert_word(alert_field(body, "stop_loss_ratio"));
  if (text.empty() || text == "nan" || text == "na" || text == "null") return std::nullopt;
  double ratio = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), ratio);
  if (error != std::errc() || end != text.data() + text.size() || !(std::abs(ratio) < 1e9))
    throw BadRequest("$.stop_loss_ratio: must be a fraction of the price with a decimal point, such as 0.02 for 2 %");
  return Ratio::from_units(std::llround(ratio * static_cast<double>(Ratio::whole(1).units())));
}

// A bad stop ratio must not block an exit, including the exit half of a reversal.
void read_alert_ratio(const boost::json::value& body, WebhookAlert& alert) {
  try {
    alert.stop_loss_ratio = alert_stop_ratio(body);
  } catch (const BadRequest& error) {
    alert.stop_loss_ratio = unreadable_stop_ratio;
    alert.ratio_error = error.what();
  }
  if (alert.direction.value != 0) return;
  if (!is_stop_loss_ratio(alert.stop_loss_ratio)) alert.remarks.emplace_back(stop_ratio_ignored);
  alert.stop_loss_ratio.reset();
  alert.ratio_error.clear();
}

bool fits_key(std::string_view text, std::size_t length_max) {
  return !text.empty() && text.size() <= length_max && std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

// The prefix of the keys that are derived from the sender's key, or from the minute if there is none.
std::string alert_key_prefix(const WebhookAlert& alert, Time now) {
  if (alert.key.empty()) return "hook-" + std::to_string(now.ns / (60 * ns_per_s)) + '~';
  return (fits_key(alert.key, alert_key_prefix_max) ? alert.key : hash_of_secret(alert.key).substr(0, alert_key_prefix_max)) +
         '~';
}

// Short, flat and long. The lower case marks a transition's entry with a bad stop ratio.
constexpr std::string_view direction_letters = "SFLsfl";
constexpr std::size_t relay_time_digits = 13;

char direction_letter(Direction direction, bool has_bad_ratio = false) {
  return direction_letters[direction.value + (has_bad_ratio ? 4 : 1)];
}

// Either side can become a flat signal, so only the key tells which one it was.
std::string derived_key_start(const WebhookAlert& alert, Time now) {
  return alert_key_prefix(alert, now) + (!alert.side ? direction_letter(alert.direction) : alert.side == Side::buy ? 'B' : 'X');
}

IdempotencyKey derived_key(const WebhookAlert& alert, Time now, std::uint64_t number) {
  return IdempotencyKey(derived_key_start(alert, now) + std::to_string(number));
}

// Extracts the proxy's receive time from a key, or returns 0. Keys that end in an offset have fewer digits, and those that end in
// nanoseconds have more.
std::int64_t relay_time_from_key(std::string_view key) {
  constexpr std::size_t digits = relay_time_digits;
  std::int64_t at_ms = 0;
  if (key.size() > digits + 2 && key[key.size() - digits - 2] == '~')
    std::from_chars(key.data() + key.size() - digits, key.data() + key.size(), at_ms);
  return at_ms;
}

}  // namespace

std::string token_in_alert(const boost::json::value& body) {
  std::string token = alert_field(body, "token");
  if (token.empty())
    throw BadRequest("$.token: required field is missing. Create a signal provider's token with `tally user token`");
  return token;
}

WebhookAlert parse_alert(const boost::json::value& body) {
  WebhookAlert alert;
  alert.product = alert_field(body, "product");
  if (alert.product.empty()) alert.product = alert_field(body, "ticker");
  if (alert.product.empty()) throw BadRequest("$.product: required field is missing. Send the product's name, such as BTC-USD");
  read_alert_direction(body, alert);
  alert.key = alert_field(body, "key");
  try {
    alert.previous = direction_field_in(body, "prev_market_position");
  } catch (const BadRequest&) {  // an error in this field must not block an exit
    alert.remarks.emplace_back("prev_market_position was ignored, because it is not long, short or flat");
  }
  apply_previous_position(alert);
  read_alert_ratio(body, alert);
  return alert;
}

IdempotencyKey key_for_alert(const WebhookAlert& alert, std::span<const SignalRow> history, Time now) {
  const std::string key_prefix = alert_key_prefix(alert, now);
  const auto same_key = [&](const SignalRow& signal) {
    return signal.key.text() == alert.key || signal.key.text().starts_with(key_prefix);
  };
  const auto repeats = [&](const SignalRow& signal) {
    // A repeated side is not idempotent, so one without a key is also recognized just after its minute has ended.
    if (alert.side)
      return signal.key.text().starts_with(derived_key_start(alert, now)) ||
             signal.key.text().starts_with(derived_key_start(alert, now + -side_retry_ns));
    // An alert with a bad stop ratio is recorded only as an exit.
    if (!is_stop_loss_ratio(alert.stop_loss_ratio)) return same_key(signal) && signal.direction.value == 0;
    return same_key(signal) && signal.direction == alert.direction && signal.stop_loss_ratio == alert.stop_loss_ratio;
  };
  if (!history.empty() && repeats(history.front())) return history.front().key;
  if (!history.empty() && !alert.key.empty() && !same_key(history.front()))
    if (const auto earlier = std::ranges::find_if(history, repeats); earlier != history.end()) return earlier->key;
  if (!alert.side && fits_key(alert.key, IdempotencyKey::length_max) && std::ranges::none_of(history, same_key))
    return IdempotencyKey(alert.key);
  return derived_key(alert, now, history.empty() ? 0 : history.front().offset);
}

IdempotencyKey unique_key_for_alert(const WebhookAlert& alert, Time now) {
  return derived_key(alert, now, static_cast<std::uint64_t>(now.ns));
}

IdempotencyKey relayed_key_for_alert(const WebhookAlert& alert, std::int64_t at_ms) {
  const Time at{at_ms * ns_per_ms};
  if (!alert.previous) return derived_key(alert, at, static_cast<std::uint64_t>(at_ms));
  std::string time = std::to_string(at_ms);
  time.insert(0, relay_time_digits - std::min(time.size(), relay_time_digits), '0');
  return IdempotencyKey((alert.key.empty() ? "hook~" : alert_key_prefix(alert, at)) + direction_letter(*alert.previous) +
                        direction_letter(alert.direction, !is_stop_loss_ratio(alert.stop_loss_ratio)) + time);
}

IdempotencyKey relayed_key_for_alert(const WebhookAlert& alert, std::int64_t at_ms, std::span<const SignalRow> history,
                                     bool is_current) {
  const auto is_recorded = [&](const IdempotencyKey& key) { return std::ranges::count(history, key, &SignalRow::key) > 0; };
  IdempotencyKey relayed_key = relayed_key_for_alert(alert, at_ms);
  if (history.empty() || is_recorded(relayed_key)) return relayed_key;
  if (IdempotencyKey direct_key = key_for_alert(alert, history, Time{at_ms * ns_per_ms}); is_current && is_recorded(direct_key))
    return direct_key;
  deny_if_superseded(at_ms, history.front());
  return relayed_key;
}

std::optional<Transition> decode_transition_key(const IdempotencyKey& key) {
  const std::string_view text = key.text();
  const std::size_t key_prefix = text.rfind('~') + 1;
  if (key_prefix == 0 || key_prefix > alert_key_prefix_max + 1 || text.size() != key_prefix + 2 + relay_time_digits)
    return std::nullopt;
  const std::size_t from = direction_letters.find(text[key_prefix]), to = direction_letters.find(text[key_prefix + 1]);
  std::int64_t at_ms = 0;
  if (from >= 3 || to == std::string_view::npos ||
      std::from_chars(text.begin() + key_prefix + 2, text.end(), at_ms).ptr != text.end())
    return std::nullopt;
  const auto direction = [](std::size_t letter) { return Direction{static_cast<std::int8_t>(static_cast<int>(letter % 3) - 1)}; };
  return Transition{std::string(text.substr(0, key_prefix)), direction(from), direction(to), to >= 3, at_ms};
}

void deny_as_superseded() {
  throw Denied("denied OVERTAKEN: a later signal for this product arrived first, and stays in force. Check the position");
}

// If the newest signal is ahead by more than reordering_window_ms, the proxy's clock was set back, and the alert is accepted.
void deny_if_superseded(std::int64_t at_ms, const SignalRow& newest) {
  const auto transition = decode_transition_key(newest.key);
  const std::int64_t newest_ahead_ms = (transition ? transition->at_ms : relay_time_from_key(newest.key.text())) - at_ms;
  if (newest_ahead_ms > 0 && newest_ahead_ms <= reordering_window_ms) deny_as_superseded();
}

}  // namespace tally
