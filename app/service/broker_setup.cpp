// Loads and validates the configuration of the broker process that tallyd runs for an account. inspect_broker() also checks this
// machine's keys and adapter, and fingerprints the inputs, so that a change restarts the process.
#include "app/service/broker_setup.hpp"

#include <boost/json.hpp>
#include <set>
#include <sstream>

#include "actors/rules/keys/key_fingerprints.hpp"
#include "app/broker/adapter_install.hpp"
#include "app/broker/adapters.hpp"
#include "messages/json.hpp"
#include "messages/json_codec.hpp"
#include "node/broker/key_file.hpp"
#include "node/broker/read_binance_settings.hpp"
#include "node/broker/read_fix_settings.hpp"
#include "node/config/read_service_settings.hpp"
#include "node/core/piped_process.hpp"
#include "node/broker/external/external_settings.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

BrokerConfig simulated_broker_config(const Profile& profile) {
  const YamlSection no_settings("", "", YAML::Node(YAML::NodeType::Map));
  BrokerConfig config{"simulated", profile.venue.venue, profile.account.account, "", {}, profile.storage.disk_reserve_mb, {},
                      {},          no_settings};
  for (const ProductDefined& product : profile.products)
    config.products.push_back({product, std::string(product.product.text())});
  return config;
}

std::vector<FixLineSettings> fix_sessions_of(const BrokerConfig& config) {
  if (config.broker != "fix") return {};
  const FixSettings settings = read_fix_settings(config.settings, config.folder);
  std::vector<FixLineSettings> sessions{settings.orders};
  if (settings.drop_copy) sessions.push_back(*settings.drop_copy);
  if (settings.market_data) sessions.push_back(*settings.market_data);
  return sessions;
}

std::string secrets_of(const BrokerConfig& config) {
  std::string secrets;
  if (YamlSection section = config.settings; section.has("keyFile"))
    if (const auto file = section.value<std::string>("keyFile"); !file.empty()) secrets = read_key_file(config.folder / file);
  for (const FixLineSettings& session : fix_sessions_of(config))
    if (!session.password_file.empty()) secrets += read_key_file(session.password_file);
  return secrets;
}

// The same keys keep their fingerprint if they are typed again, in another order or with other comments and quotes.
std::optional<std::uint32_t> fingerprint_of_keys(std::string secrets) {
  std::erase_if(secrets, [](char c) { return c == '"' || c == '\''; });
  std::set<std::string> words;
  std::istringstream lines(secrets);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream rest(line);
    for (std::string word; rest >> word && !word.starts_with('#');) words.insert(word);
  }
  if (words.empty()) return std::nullopt;
  std::string text;
  for (const std::string& word : words) text += word + ' ';
  return static_cast<std::uint16_t>(fingerprint_of(text));
}

void require_adapter_program(const ExternalSettings& settings) {
  if (find_executable(settings.command.front(), settings.directory).empty())
    throw ProfileError("the adapter needs the program '" + settings.command.front() + "', which is not installed");
  for (const std::string& argument : settings.command)
    for (const char* extension : {".py", ".js", ".mjs", ".sh"})
      if (&argument != &settings.command.front() && argument.ends_with(extension) &&
          argument.find_first_of(" =") == std::string::npos && !std::filesystem::exists(settings.directory / argument))
        throw ProfileError("the adapter's script " + (settings.directory / argument).string() + " does not exist");
}

}  // namespace

BrokerConfig service_broker_config(const DataDirectory& data, const Profile& profile) {
  if (!profile.service.runs_broker())
    throw ProfileError(
        "tallyd runs no broker process for this account. Set service.broker in its profile, or specify the "
        "configuration of your own process with --config");
  const std::filesystem::path file = data.path / profile.service.broker_file;
  BrokerConfig config = profile.service.simulated_broker ? simulated_broker_config(profile) : read_broker_config(file, profile);
  if (config.account != profile.account.account || config.venue != profile.venue.venue)
    throw ProfileError(file.string() +
                       " does not match the profile. Set `account: " + std::string(profile.account.account.text()) +
                       "` and `venue: " + std::string(profile.venue.venue.text()) + "` in it");
  config.folder = std::filesystem::absolute(data.path);
  config.data_directory = ServiceDirectory(data, config.account.symbol()).broker().path;
  config.listen = profile.venue_reach.address;
  return config;
}

void validate_service_broker(const DataDirectory& data, const Profile& profile) {
  if (profile.service.broker_file.empty()) return;
  const BrokerConfig config = service_broker_config(data, profile);
  broker_kind(config.broker);
  fix_sessions_of(config);
  if (config.broker == "binance") read_binance_settings(config.settings);
  YamlSection section = config.settings;
  if (config.broker == "external" && (!section.has("adapter") || is_adapter_installed(section.value<std::string>("adapter"))))
    read_external_settings(config, KeyFileUse::ignore);
}

BrokerSetup inspect_broker(const DataDirectory& data, const Profile& profile) {
  BrokerSetup setup;
  try {
    const BrokerConfig config = service_broker_config(data, profile);
    setup.kind = config.broker;
    setup.is_pinned_session = !std::ranges::all_of(fix_sessions_of(config), &FixLineSettings::reset_on_logon);
    const std::string secrets = secrets_of(config);
    setup.keys = fingerprint_of_keys(secrets);
    std::string inputs = secrets + boost::json::serialize(json_codec::write(profile.feeds));
    inputs += config.venue.text();
    for (const BrokerProduct& product : config.products)
      inputs += product.symbol + boost::json::serialize(to_json(Message(product.defined)));
    if (profile.service.simulated_broker) {
      inputs += profile.service.synthetic_bars;
      for (const Message& setting : venue_configuration(profile)) inputs += boost::json::serialize(to_json(setting));
    } else {
      inputs += read_file(data.path / profile.service.broker_file);
      make_adapter(config, config.data_directory);  // parses the keys, and starts nothing
      if (config.broker == "external") require_adapter_program(read_external_settings(config, KeyFileUse::ignore));
    }
    setup.outdated_adapter = outdated_adapter_of(config);
    inputs += setup.outdated_adapter;  // an update restarts the process
    setup.inputs = std::to_string(fingerprint_of(inputs));
  } catch (const std::exception& error) {
    setup.missing = error.what();
  }
  return setup;
}

}  // namespace tally
