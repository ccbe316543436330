// Fuzz target for the body of a webhook alert, and for the idempotency keys that are derived from it.
#include "app/gateway/api/webhook_alert.hpp"
#include "messages/json_text.hpp"
#include "node/core/failure.hpp"
#include "tests/system/fuzz/inputs.hpp"
#include "tests/system/fuzz/laws.hpp"
#include "tests/system/fuzz/targets.hpp"

namespace tally::fuzz {

bool check_webhook(std::string_view input) {
  boost::json::value body;
  WebhookAlert alert;
  if (!accepts<JsonError>([&] { body = parse_json_text(input); })) return false;
  const bool has_token = accepts<BadRequest>([&] { token_in_alert(body); });
  if (!accepts<BadRequest>([&] { alert = parse_alert(body); })) return false;
  expect(!alert.product.empty() && std::abs(alert.direction.value) <= 1, "an alert has a product and a direction");
  expect(alert.direction.value != 0 || (!alert.stop_loss_ratio && alert.ratio_error.empty()), "no stop ratio blocks an exit");

  constexpr std::int64_t at_ms = 1'700'000'000'000;
  const Time now{at_ms * ns_per_ms};
  SignalRow opposite{};
  opposite.offset = 7;
  WebhookAlert earlier = alert;
  if (alert.side) earlier.side = alert.side == Side::buy ? Side::sell : Side::buy;
  opposite.key = key_for_alert(earlier, {}, now);
  opposite.direction = Direction{static_cast<std::int8_t>(alert.direction.value > 0 ? -1 : 1)};
  expect(key_for_alert(alert, {&opposite, 1}, now) != opposite.key, "a change of direction is no duplicate");
  const auto transition = decode_transition_key(relayed_key_for_alert(alert, at_ms));
  expect(alert.previous ? transition && transition->from == *alert.previous && transition->to == alert.direction : !transition,
         "a key records exactly the alert's transition");
  return has_token;
}

}  // namespace tally::fuzz
