#include "node/broker/read_binance_settings.hpp"

namespace tally {
namespace {

void check_rules(const YamlSection& section, const BinanceRules& rules) {
  const auto range = [&](const char* key, std::int64_t value, std::int64_t least, std::int64_t most) {
    if (value < least || value > most)
      section.refuse("rules", std::string(key) + " must be between " + std::to_string(least) + " and " + std::to_string(most));
  };
  range("recvWindowMs", rules.recv_window_ms, 1, 60'000);  // the range that Binance allows
  range("weightPerMinute", rules.weight_per_minute, 100, 1'000'000);
  for (const auto& [key, ms] : {std::pair{"answerWithinMs", rules.answer_within_ms},
                                {"believeAfterMs", rules.believe_after_ms},
                                {"lookEveryMs", rules.look_every_ms},
                                {"askWithinMs", rules.ask_within_ms},
                                {"instrumentsEveryMs", rules.instruments_every_ms},
                                {"backoffMs", rules.backoff_ms},
                                {"backoffMsMax", rules.backoff_ms_max},
                                {"connectWithinMs", rules.connect_within_ms},
                                {"pingAfterMs", rules.ping_after_ms},
                                {"pongWithinMs", rules.pong_within_ms},
                                {"connectionAgeMsMax", rules.connection_age_ms_max}})
    range(key, ms, 1, 86'400'000);
  if (rules.backoff_ms_max < rules.backoff_ms) section.refuse("rules", "backoffMsMax must not be below backoffMs");
}

}  // namespace

BinanceSettings read_binance_settings(YamlSection section) {
  BinanceSettings settings;
  section.fill(settings, {"products", "rules"});
  YamlSection rules = section.optional_section("rules");
  rules.fill_optional(settings.rules);
  rules.finish();
  section.finish();
  if (settings.currency.empty()) section.refuse("currency", "must be the account currency as the venue spells it, e.g. USDT");
  if (settings.key_file.empty()) section.refuse("keyFile", "must not be empty");
  if (settings.hosts.api_host.empty() || settings.hosts.rest_host.empty())
    section.refuse("hosts", "apiHost and restHost must not be empty");
  check_rules(section, settings.rules);
  return settings;
}

}  // namespace tally
