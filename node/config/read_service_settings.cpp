// Parses the profile's `service` section, which lists the child processes that tallyd runs for an account.
#include "node/config/read_service_settings.hpp"

#include <algorithm>
#include <fstream>

#include "market/bars/timeframe.hpp"

namespace tally {
namespace {

std::string read_service_file(YamlSection& section, const std::string& key) {
  auto file = section.value<std::string>(key);
  if (file.empty()) section.refuse(key, "must name a configuration file");
  return file;
}

void read_service_broker(YamlSection& section, Profile& profile) {
  const std::string broker = read_service_file(section, "broker");
  if (!profile.venue_reach.address.empty())
    section.refuse("broker", "cannot be combined with venue.address, which names a process that you start. Remove one of them");
  if (profile.clock != ClockChoice::live) section.refuse("broker", "trades in real time. Set `clock: live`");
  profile.service.simulated_broker = broker == "simulated";
  if (!profile.service.simulated_broker) profile.service.broker_file = broker;
  profile.venue_reach.address = "127.0.0.1:0";
}

void read_synthetic_bars(YamlSection& section, Profile& profile) {
  const std::string& interval = profile.service.synthetic_bars = section.value<std::string>("syntheticBars");
  if (!profile.service.simulated_broker) section.refuse("syntheticBars", "needs `broker: simulated`");
  if (!profile.feeds.empty()) section.refuse("syntheticBars", "cannot be combined with feeds. Remove one of them");
  try {
    const std::int64_t length = bars::bar_length_of(interval);
    if (length < ns_per_s || length % ns_per_s != 0 || 3'600 * ns_per_s % length != 0)
      section.refuse("syntheticBars", "must divide an hour into whole seconds, such as 5s or 1m");
  } catch (const bars::TimeframeError& error) {
    section.refuse("syntheticBars", error.what());
  }
}

}  // namespace

void read_service_settings(YamlSection& top, Profile& profile) {
  if (!top.has("service")) return;
  YamlSection section = top.section("service");
  if (section.has("broker")) read_service_broker(section, profile);
  if (section.has("syntheticBars")) read_synthetic_bars(section, profile);
  if (section.has("feeds")) {
    YamlSection feeds = section.section("feeds");
    for (const std::string& name : feeds.keys()) {
      profile.service.feed_files[name] = read_service_file(feeds, name);
      if (std::ranges::find(profile.feeds, name, &FeedSetting::feed) == profile.feeds.end())
        feeds.refuse(name, "is not the name of an entry in the profile's `feeds` list. Add that entry");
    }
  }
  if (section.has("console")) profile.service.console = section.value<bool>("console");
  if (section.has("notifier")) profile.service.notifier_file = read_service_file(section, "notifier");
  if (section.has("barsMaxMb")) {
    const auto megabytes = section.value<std::int64_t>("barsMaxMb");
    if (megabytes < 1 || megabytes > 1'000'000) section.refuse("barsMaxMb", "must be from 1 to 1000000");
    profile.service.bars_max_mb = static_cast<std::uint64_t>(megabytes);
  }
  section.finish();
}

// Sets the paths of this node's market data recordings (tapes) and the address of its broker process.
void locate_service(Profile& profile, const DataDirectory& data) {
  for (FeedSetting& feed : profile.feeds)
    if (profile.service.feed_files.contains(feed.feed)) feed.tape = std::filesystem::absolute(data.path / feed.tape).string();
  if (!profile.service.runs_broker()) return;
  std::ifstream file(ServiceDirectory(data, profile.account.account.symbol()).broker_address());
  if (std::string address; file >> address) profile.venue_reach.address = address;
}

}  // namespace tally
