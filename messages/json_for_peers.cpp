#include "messages/json_for_peers.hpp"

#include "messages/formats.hpp"
#include "messages/shape.hpp"

namespace tally {
namespace {

void remove_unused_version(const Message& message, boost::json::object& body) {
  if (format_of(message) >= newest_format) return;
  visit_message(
      [&]<class M>(const M&) {
        if constexpr (!std::same_as<M, Opaque>) {
          if constexpr (M::about.since == newest_format && M::about.version > 1) {
            body["schema_version"] = M::about.version - 1;
            std::size_t position = 0;
            shape::for_each_member<M>([&](auto member) {
              if (++position > M::about.earlier[M::about.version - 2].fields) body.erase(member.name);
            });
          }
        }
      },
      message);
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
