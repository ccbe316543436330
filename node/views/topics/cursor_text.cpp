#include <boost/json.hpp>

#include "messages/json_text.hpp"
#include "node/views/topics/cursor_table.hpp"

namespace tally {
namespace json = boost::json;

std::string cursors_text(const std::vector<TopicCursor>& rows) {
  json::array out;
  for (const TopicCursor& row : rows)
    out.push_back(json::object{{"name", row.name},
                               {"shard", row.shard},
                               {"epoch", row.epoch},
                               {"gone", row.gone},
                               {"offset", row.offset},
                               {"mark", row.mark},
                               {"topics", row.topics},
                               {"at", row.at.ns}});
  return json::serialize(json::object{{"format", 1}, {"cursors", std::move(out)}});
}

std::vector<TopicCursor> cursors_of(const std::string& text) {
  const json::value parsed = parse_json_text(text);
  if (parsed.at("format").to_number<int>() != 1)
    throw std::runtime_error("the cursors were written by another version of Tallystick. Install that version");
  std::vector<TopicCursor> rows;
  const auto text_of = [](const json::object& row, const char* name) { return std::string(row.at(name).as_string()); };
  for (const json::value& value : parsed.at("cursors").as_array()) {
    const json::object& row = value.as_object();
    rows.push_back({text_of(row, "name"), text_of(row, "shard"), row.at("epoch").to_number<std::uint64_t>(),
                    row.at("gone").as_bool(), row.at("offset").to_number<Offset>(), row.at("mark").to_number<std::uint64_t>(),
                    text_of(row, "topics"), Time{row.at("at").to_number<std::int64_t>()}});
    if (!is_cursor_name(rows.back().name)) throw std::runtime_error("invalid cursor name");
  }
  return rows;
}

}  // namespace tally
