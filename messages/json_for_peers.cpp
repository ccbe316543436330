// JSON for another Tallystick process, which may run an earlier release. A message that uses no newer field is written in its
// older schema version, so that the peer accepts it.
#include "messages/json_for_peers.hpp"

#include "messages/formats.hpp"
#include "messages/type_table.hpp"

namespace tally {
namespace {

constexpr std::uint16_t oldest_peer_format = 6;

void remove_unused_version(const Message& message, boost::json::object& body) {
  const std::uint16_t format = std::max(format_of(message), oldest_peer_format);
  if (format >= newest_format) return;
  const CatalogRow& row = row_of(message);
  std::uint16_t version = row.about.version;
  while (format_of(row.about.number, version) > format) --version;
  if (version == row.about.version) return;
  body["schema_version"] = version;
  const std::size_t earlier_fields = row.about.earlier[version - 1].fields;
  for (const std::string_view name : type_table::type_of(row).names.subspan(earlier_fields)) body.erase(name);
}

}  // namespace

boost::json::value to_peer_json(const Message& message) {
  boost::json::value body = to_json(message);
  remove_unused_version(message, body.as_object());
  return body;
}

boost::json::value to_peer_json(const Entry& entry, Symbol shard) {
  boost::json::value written = to_json(entry, shard);
  boost::json::array& events = written.as_object().at("events").as_array();
  for (std::size_t i = 0; i < events.size(); ++i)
    remove_unused_version(entry.events[i].body, events[i].as_object().at("body").as_object());
  return written;
}

}  // namespace tally
