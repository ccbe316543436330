#include "node/views/topics/topic_reader.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <charconv>

#include "files/time_text.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

namespace json = boost::json;

// One consumer's acknowledgements: what is done with, what of it was said.
class Acknowledging {
 public:
  Acknowledging(TopicAccess& access, const TopicWanted& wanted, const TopicStart& start, const TopicSink& sink,
                std::map<Symbol, Offset>& done)
      : access_(access), cursor_(wanted.cursor), start_(start), sink_(sink), done_(done) {
    for (const TopicPlace& place : start.places)
      said_[place.shard] = done_[place.shard] = std::max(done_[place.shard], place.offset);
  }

  void up_to(Symbol shard, Offset offset) {
    Offset& done = done_[shard];
    done = std::max(done, offset);
  }

  // `at_once`: it is on the node's disk when this returns.
  void say(bool at_once) {
    if (!sink_.flush() || cursor_.empty()) return;
    for (const auto& [shard, done] : done_) {
      if (done <= said_[shard]) continue;
      const std::uint64_t epoch = start_.epochs.at(shard);
      if (at_once)
        access_.ask({{"op", "topic_ack"}, {"name", cursor_}, {"shard", shard.text()}, {"epoch", epoch}, {"offset", done}});
      else access_.acknowledge(cursor_, shard, epoch, done);
      said_[shard] = done;
    }
  }

 private:
  TopicAccess& access_;
  const std::string& cursor_;
  const TopicStart& start_;
  const TopicSink& sink_;
  std::map<Symbol, Offset>& done_;
  std::map<Symbol, Offset> said_;
};

std::vector<Symbol> logs_wanted(const TopicAccess& access, const TopicWanted& wanted) {
  if (wanted.shard.empty()) return access.logs();
  const Symbol shard(wanted.shard);
  const auto all = access.journal().shards();
  if (std::find(all.begin(), all.end(), shard) == all.end()) throw NotFound("unknown shard '" + wanted.shard + "'");
  return {shard};
}

}  // namespace

Offset offset_before(const Journal& journal, Symbol log, const std::string& from, std::size_t logs) {
  if (from == "start") return 0;
  if (from == "end") return journal.committed(log);
  Offset offset = 0;
  const auto [end, error] = std::from_chars(from.data(), from.data() + from.size(), offset);
  if (error == std::errc() && end == from.data() + from.size()) {
    if (logs > 1)
      throw BadRequest("an offset applies to a single shard (the journal of one account or venue). Specify it with --shard, e.g. "
                       "--shard " + std::string(log.text()));
    if (offset == 0) throw BadRequest("offsets start at 1");
    return offset - 1;
  }
  try {
    return journal.offset_at(log, time_of_iso(from)) - 1;
  } catch (const TimeError&) {
    throw BadRequest("'" + from + "' is not a valid position: expected start, end, an offset, or a time such as "
                     "2026-01-02T03:04:05Z");
  }
}

TopicStart topic_start(TopicAccess& access, const TopicWanted& wanted, const std::string& otherwise) {
  TopicStart start;
  try {
    start.topics = topic_filter_of(wanted.topics).text();
  } catch (const std::invalid_argument& error) {
    throw BadRequest(error.what());
  }
  const std::vector<Symbol> logs = logs_wanted(access, wanted);
  for (const Symbol log : logs) {
    const std::string& from = wanted.from.empty() ? otherwise : wanted.from;
    TopicPlace place{log, offset_before(access.journal(), log, from, logs.size()), 0};
    if (!wanted.cursor.empty()) {
      const json::object row = access.ask({{"op", "topic_open"},
                                           {"name", wanted.cursor},
                                           {"shard", log.text()},
                                           {"topics", start.topics},
                                           {"offset", place.offset}});
      if (!row.at("made").as_bool() && !wanted.from.empty())
        throw Refused("cursor '" + wanted.cursor + "' is already at offset " +
                      std::to_string(row.at("offset").to_number<Offset>()) +
                      " of " + std::string(log.text()) + ". Omit --from, or move the cursor with tally topic seek");
      place.offset = row.at("offset").to_number<Offset>();
      place.mark = row.at("mark").to_number<std::uint64_t>();
      start.epochs[log] = row.at("epoch").to_number<std::uint64_t>();
    }
    start.places.push_back(place);
  }
  return start;
}

TopicEnd read_topics(TopicAccess& access, const TopicWanted& wanted, const TopicStart& start, const TopicSink& sink,
                     std::map<Symbol, Offset>& done) {
  Acknowledging acknowledging(access, wanted, start, sink, done);
  access.begin(start.topics, start.places, wanted.until_end);
  std::pair<Symbol, Offset> entry;   // of the last row
  bool enough = false;
  while (const auto line = access.next()) {
    const json::value parsed = json::parse(*line);
    const json::object& row = parsed.as_object();
    if (const json::value* reached = row.if_contains("reached")) {
      for (const auto& [shard, offset] : reached->as_object())
        acknowledging.up_to(Symbol(std::string_view(shard)), offset.to_number<Offset>());
      acknowledging.say(enough);
      if (enough) return TopicEnd::enough;
    } else if (row.contains("end")) {
      acknowledging.say(true);
      return enough ? TopicEnd::enough : TopicEnd::all;
    } else if (const json::value* gap = row.if_contains("gap")) {
      const bool other = gap->at("why").as_string().starts_with("another history");
      sink.show(*line, row);
      if (other) return TopicEnd::other_history;
      acknowledging.say(true);
      while (const auto more = access.next()) sink.show(*more, json::parse(*more).as_object());
      sink.flush();
      return TopicEnd::cut_off;
    } else {
      const std::pair<Symbol, Offset> of{Symbol(std::string_view(row.at("shard").as_string())),
                                         row.at("offset").to_number<Offset>()};
      if (of != entry) {
        acknowledging.up_to(of.first, of.second - 1);
        if (entry.second != 0) acknowledging.up_to(entry.first, entry.second);
        if (enough) {
          acknowledging.say(true);
          return TopicEnd::enough;
        }
        entry = of;
      }
      enough |= !sink.show(*line, row);
    }
  }
  acknowledging.say(false);
  return TopicEnd::went_away;
}

}  // namespace tally
