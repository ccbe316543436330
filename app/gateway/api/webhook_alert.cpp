#include "app/gateway/api/webhook_alert.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cctype>
#include <charconv>
#include <cmath>
#include <map>

#include "node/storage/users/secret.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

constexpr std::size_t alert_stem_max = 32;  // leaves room in an idempotency key for "~", a direction and 19 digits

// "Market_Position" and "marketPosition" both become "marketposition".
std::string folded_word(std::string_view text) {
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
  const std::string wanted = folded_word(name);
  for (const auto& field : object)
    if (const std::string given = folded_word(field.key()); given == wanted || given == "strategy." + wanted)
      return alert_value_text(field.value(), name);
  return {};
}

// Common TradingView templates put the strategy's fields into an object named "strategy".
std::string alert_field(const boost::json::value& body, std::string_view name) {
  if (!body.is_object()) throw BadRequest("the alert message must be a JSON object with the fields token, product and action");
  std::string text = field_in(body.get_object(), name);
  for (const auto& field : body.get_object())
    if (text.empty() && field.value().is_object() && folded_word(field.key()) == "strategy")
      text = field_in(field.value().get_object(), name);
  if (text.find("{{") != std::string::npos)
    throw BadRequest("$." + std::string(name) +
                     ": the charting site did not replace the placeholder. Check its spelling. The {{strategy...}} placeholders "
                     "work only in alerts that are created from a strategy");
  return text;
}

// The position after the order takes precedence over the order's side, because a "sell" may close a long or open a short.
Direction alert_direction(const boost::json::value& body) {
  static const std::map<std::string_view, std::int8_t> directions{{"buy", 1},    {"long", 1}, {"1", 1},    {"sell", -1},
                                                                  {"short", -1}, {"-1", -1},  {"flat", 0}, {"close", 0},
                                                                  {"exit", 0},   {"0", 0}};
  for (const char* name : {"market_position", "action", "order_action"}) {
    const std::string word = folded_word(alert_field(body, name));
    if (word.empty()) continue;
    if (const auto found = directions.find(word); found != directions.end()) return {found->second};
    throw BadRequest("$." + std::string(name) +
                     ": must be buy, long or 1 to go long; sell, short or -1 to go short; or flat, close, exit or 0 to close");
  }
  throw BadRequest("$.action: required field is missing. Send long, short or flat in action or in market_position");
}

// Plotted values arrive with up to 17 digits, or as NaN while an indicator warms up.
std::optional<Ratio> alert_stop_ratio(const boost::json::value& body) {
  const std::string text = folded_word(alert_field(body, "stop_loss_ratio"));
  if (text.empty() || text == "nan" || text == "na" || text == "null") return std::nullopt;
  double ratio = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), ratio);
  if (error != std::errc() || end != text.data() + text.size() || !(std::abs(ratio) < 1e9))
    throw BadRequest("$.stop_loss_ratio: must be a fraction of the price with a decimal point, such as 0.02 for 2 %");
  return Ratio::from_units(std::llround(ratio * static_cast<double>(Ratio::whole(1).units())));
}

bool fits_key(std::string_view text, std::size_t length_max) {
  return !text.empty() && text.size() <= length_max && std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

// The prefix of the keys that are derived from the sender's key, or from the minute if there is none.
std::string alert_stem(const WebhookAlert& alert, Time now) {
  if (alert.key.empty()) return "hook-" + std::to_string(now.ns / (60 * ns_per_s)) + '~';
  return (fits_key(alert.key, alert_stem_max) ? alert.key : hash_of_secret(alert.key).substr(0, alert_stem_max)) + '~';
}

IdempotencyKey derived_key(const WebhookAlert& alert, Time now, std::uint64_t number) {
  const char direction = alert.direction.value > 0 ? 'L' : alert.direction.value < 0 ? 'S' : 'F';
  return IdempotencyKey(alert_stem(alert, now) + direction + std::to_string(number));
}

// Zero for any other key. Offsets have fewer digits, and nanoseconds have more.
std::int64_t relay_time_in(std::string_view key) {
  constexpr std::size_t digits = 13;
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
  alert.direction = alert_direction(body);
  alert.key = alert_field(body, "key");
  if (alert.direction.value != 0) alert.stop_loss_ratio = alert_stop_ratio(body);  // a bad ratio must not block an exit
  return alert;
}

IdempotencyKey key_for_alert(const WebhookAlert& alert, std::span<const SignalRow> history, Time now) {
  const std::string stem = alert_stem(alert, now);
  const auto same_key = [&](const SignalRow& signal) {
    return signal.key.text() == alert.key || signal.key.text().starts_with(stem);
  };
  const auto repeats = [&](const SignalRow& signal) {
    return same_key(signal) && signal.direction == alert.direction && signal.stop_loss_ratio == alert.stop_loss_ratio;
  };
  if (!history.empty() && repeats(history.front())) return history.front().key;
  if (!history.empty() && !alert.key.empty() && !same_key(history.front()))
    if (const auto earlier = std::ranges::find_if(history, repeats); earlier != history.end()) return earlier->key;
  if (fits_key(alert.key, IdempotencyKey::length_max) && std::ranges::none_of(history, same_key))
    return IdempotencyKey(alert.key);
  return derived_key(alert, now, history.empty() ? 0 : history.front().offset);
}

IdempotencyKey unique_key_for_alert(const WebhookAlert& alert, Time now) {
  return derived_key(alert, now, static_cast<std::uint64_t>(now.ns));
}

IdempotencyKey relayed_key_for_alert(const WebhookAlert& alert, std::int64_t at_ms) {
  return derived_key(alert, Time{at_ms * ns_per_ms}, static_cast<std::uint64_t>(at_ms));
}

IdempotencyKey relayed_key_for_alert(const WebhookAlert& alert, std::int64_t at_ms, std::span<const SignalRow> history,
                                     bool is_current) {
  constexpr std::int64_t overtaking_ms_max = 120'000;  // beyond the proxy's retries, its clock must have been set back
  const auto is_recorded = [&](const IdempotencyKey& key) { return std::ranges::count(history, key, &SignalRow::key) > 0; };
  IdempotencyKey own = relayed_key_for_alert(alert, at_ms);
  if (history.empty() || is_recorded(own)) return own;
  if (IdempotencyKey usual = key_for_alert(alert, history, Time{at_ms * ns_per_ms}); is_current && is_recorded(usual))
    return usual;
  if (const std::int64_t lead = relay_time_in(history.front().key.text()) - at_ms; lead > 0 && lead <= overtaking_ms_max)
    throw Denied("denied OVERTAKEN: a later signal for this product arrived first, and stays in force. Check the position");
  return own;
}

}  // namespace tally
