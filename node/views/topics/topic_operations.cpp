#include "node/views/topics/topic_operations.hpp"

#include <boost/json.hpp>

#include "files/wall_time.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"
#include "node/views/topics/topic_stream.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct Place {
  std::string name;
  std::string shard;
};

Place place_in(const json::object& request) {
  Place place{text_at(request, "name"), text_at(request, "shard")};
  if (!is_cursor_name(place.name)) throw BadRequest("a cursor name must be at most 64 letters, digits, '-', '_' or '.'");
  return place;
}

// The mark of what is acknowledged: of entries that this node knows to be committed.
std::uint64_t mark_of(const Journal& journal, const Place& place, Offset offset) {
  const Symbol shard(place.shard);
  if (offset > journal.committed(shard))
    throw NotFound(place.shard + " ends at offset " + std::to_string(journal.committed(shard)) + " on this node");
  return entry_mark(journal, shard, offset);
}

json::object row_of(const TopicCursor& cursor, const Journal& journal) {
  const Offset committed = journal.committed(Symbol(cursor.shard));
  return {{"name", cursor.name},     {"shard", cursor.shard},
          {"topics", cursor.topics}, {"epoch", cursor.epoch},
          {"offset", cursor.offset}, {"mark", cursor.mark},
          {"committed", committed},  {"behind", committed > cursor.offset ? committed - cursor.offset : 0},
          {"at", cursor.at.ns}};
}

json::object open(const Journal& journal, CursorKeeper& cursors, const json::object& request) {
  const Place place = place_in(request);
  const TopicFilter filter = topic_filter_of(text_at(request, "topics"));
  if (const auto known = cursors.find(place.name, place.shard)) {
    if (known->topics != filter.text())
      throw Refused("cursor '" + place.name + "' follows the topics " + known->topics +
                    ". Request the same topics, or remove it with tally topic delete");
    json::object row = row_of(*known, journal);
    row["made"] = false;
    return row;
  }
  const Offset offset = number_at(request, "offset");
  TopicCursor wanted{place.name, place.shard, 1, false, offset, mark_of(journal, place, offset), filter.text(), wall_time()};
  json::object row = row_of(cursors.make(std::move(wanted)), journal);
  row["made"] = true;
  return row;
}

json::object list(const Journal& journal, const CursorKeeper& cursors) {
  json::array rows;
  for (const TopicCursor& cursor : cursors.cursors()) rows.push_back(row_of(cursor, journal));
  return {{"cursors", std::move(rows)}};
}

}  // namespace

void add_topic_operations(ControlServer::Operations& operations, const Journal& journal, CursorKeeper& cursors) {
  operations["topic_open"] = [&](const json::object& request) { return open(journal, cursors, request); };
  operations["topic_cursors"] = [&](const json::object&) { return list(journal, cursors); };
  operations["topic_move"] = [&](const json::object& request) {
    const Place place = place_in(request);
    const Offset offset = number_at(request, "offset");
    cursors.move(place.name, place.shard, offset, mark_of(journal, place, offset), wall_time());
    return json::object{};
  };
  operations["topic_drop"] = [&](const json::object& request) {
    const Place place = place_in(request);
    cursors.drop(place.name, place.shard, wall_time());
    return json::object{};
  };
  operations["topic_ack"] = [&](const json::object& request) {
    const Place place = place_in(request);
    const Offset offset = number_at(request, "offset");
    cursors.acknowledge(place.name, place.shard, number_at(request, "epoch"), offset, mark_of(journal, place, offset),
                        wall_time());
    cursors.await_disk();
    return json::object{};
  };
}

}  // namespace tally
