#include "node/broker/broker_clock.hpp"

#include "actors/host/live/time_authority.hpp"
#include "node/broker/read_binance_settings.hpp"
#include "venues/binance_spot/connection.hpp"
#include "venues/binance_spot/instrument.hpp"
#include "venues/binance_spot/requests.hpp"

namespace tally {

std::unique_ptr<ClockPoller> poll_broker_clock(const BrokerConfig& config) {
  // A program that constructs the adapter itself may leave the section empty.
  if (YamlSection section = config.settings; config.broker != "binance" || !section.has("hosts")) return nullptr;
  auto hosts = read_binance_settings(config.settings).hosts;
  if (!hosts.ca_file.empty()) hosts.ca_file = (config.folder / hosts.ca_file).string();
  const auto paused_until_ns = std::make_shared<std::atomic<std::int64_t>>(0);
  const auto request = [hosts, paused_until_ns](const std::stop_token&) -> ClockReply {
    constexpr std::int64_t timeout_ms = 2'000;
    if (boot_clock_ns() < *paused_until_ns) return {QueryStatus::try_again, "rate limited"};
    try {
      const auto body = binance_spot::fetch(hosts, binance_spot::http({binance_spot::Call::time}, {}, {}), timeout_ms);
      const auto reply = binance_spot::read_body(body, wall_clock());
      if (reply.status == 418 || reply.status == 429) *paused_until_ns = boot_clock_ns() + 120 * ns_per_s;
      if (!reply.good()) return {QueryStatus::try_again, reply.text};
      const auto ms = reply.result.as_object().at("serverTime").to_number<std::int64_t>();
      return {QueryStatus::ok, "", Time{std::clamp<std::int64_t>(ms, 0, INT64_MAX / ns_per_ms) * ns_per_ms}};
    } catch (const std::exception& error) {
      return {QueryStatus::try_again, error.what()};
    }
  };
  auto poller = std::make_unique<ClockPoller>("", request, std::chrono::seconds(60));
  poller->sync_if_unverified();
  return poller;
}

}  // namespace tally
