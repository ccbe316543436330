#include "node/broker/live_profile.hpp"

#include <yaml-cpp/yaml.h>

#include <boost/json/serialize.hpp>

#include "files/yaml_document.hpp"
#include "node/config/profile.hpp"

namespace tally {
namespace {

// A JSON string is a valid YAML scalar.
std::string quoted_yaml_scalar(std::string_view value) { return boost::json::serialize(boost::json::string_view(value)); }

// Sets `key` in a top-level section, or at the top level if `section` is null. A missing key is inserted before the first one.
std::string with_yaml_value(std::string text, const char* section, const std::string& key, const std::string& scalar) {
  const YAML::Node root = yaml_root(text, "the profile");
  const YAML::Node parent = section ? root[section] : root;
  if (const YAML::Node value = parent[key]) {
    const auto begin = static_cast<std::size_t>(value.Mark().pos);
    const bool quoted = text.at(begin) == '"' || text.at(begin) == '\'';
    return text.replace(begin, quoted ? text.find(text[begin], begin + 1) + 1 - begin : value.Scalar().size(), scalar);
  }
  const YAML::Mark first = parent.begin()->first.Mark();
  const bool is_flow = parent.Style() == YAML::EmitterStyle::Flow;
  const std::string separator = is_flow ? ", " : '\n' + std::string(static_cast<std::size_t>(first.column), ' ');
  return text.insert(static_cast<std::size_t>(first.pos), key + ": " + scalar + separator);
}

}  // namespace

std::string live_profile_text(const std::string& paper, const std::string& name, const BrokerConfig& broker,
                              const std::filesystem::path& data_directory) {
  read_profile_text(paper, name);  // so that all required sections exist
  std::string text = with_yaml_value(paper, nullptr, "clock", "live");
  text = with_yaml_value(std::move(text), "account", "account", quoted_yaml_scalar(broker.account.text()));
  text = with_yaml_value(std::move(text), "venue", "venue", quoted_yaml_scalar(broker.venue.text()));
  text = with_yaml_value(std::move(text), "venue", "address", quoted_yaml_scalar(broker.listen));
  text = with_yaml_value(std::move(text), "storage", "dataDirectory", quoted_yaml_scalar(data_directory.string()));
  const Profile live = read_profile_text(text, name + " (changed for the broker)");
  if (live.clock != ClockChoice::live || live.account.account != broker.account || live.venue.venue != broker.venue ||
      live.venue_reach.address != broker.listen)
    throw ProfileError(name +
                       ": cannot change the clock, account and venue automatically. Write them as plain values, without YAML "
                       "anchors or escapes");
  return text;
}

}  // namespace tally
