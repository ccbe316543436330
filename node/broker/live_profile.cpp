// Derives the profile of a live account from the text of a paper account's profile.
#include "node/broker/live_profile.hpp"

#include "node/config/profile.hpp"
#include "node/config/yaml_keys.hpp"

namespace tally {

std::string live_profile_text(const std::string& paper, const std::string& name, const BrokerConfig& broker,
                              const std::filesystem::path& data_directory) {
  const ServiceSettings service = read_profile_text(paper, name).service;
  std::string text = with_yaml_value(paper, {"clock"}, "live");
  text = with_yaml_value(text, {"account", "account"}, std::string(broker.account.text()));
  text = with_yaml_value(text, {"venue", "venue"}, std::string(broker.venue.text()));
  text = with_yaml_value(text, {"storage", "dataDirectory"}, data_directory.string());
  text = service.runs_broker() ? with_yaml_value(text, {"service", "broker"}, "broker.yaml")
                               : with_yaml_value(text, {"venue", "address"}, broker.listen);
  if (!service.synthetic_bars.empty()) text = with_yaml_value(text, {"service", "syntheticBars"}, std::nullopt);
  const Profile live = read_profile_text(text, name + " (changed for the broker)");
  if (live.clock != ClockChoice::live || live.account.account != broker.account || live.venue.venue != broker.venue ||
      (!service.runs_broker() && live.venue_reach.address != broker.listen))
    throw ProfileError(name +
                       ": cannot change the clock, account and venue automatically. Write them as plain values, without YAML "
                       "anchors or escapes");
  return text;
}

}  // namespace tally
