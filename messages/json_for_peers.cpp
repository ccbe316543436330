#include "messages/json_for_peers.hpp"

#include "messages/formats.hpp"
#include "messages/type_table.hpp"

namespace tally {
namespace {

void remove_unused_version(const Message& message, boost::json::object& body) {
  if (format_of(message) >= newest_format) return;
  const CatalogRow& row = row_of(message);
  if (row.about.since != newest_format || row.about.version == 1) return;
  body["schema_version"] = row.about.version - 1;
  const std::size_t earlier_fields = row.about.earlier[row.about.version - 2].fields;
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
