// Reads topics as one consumer does: from where it is told or where its cursor stands, row by row, and acknowledges what it was
// told is done with. An entry is done with when the row after it comes, or when the node says that all up to there was sent.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "node/views/topics/topic_access.hpp"

namespace tally {

struct TopicWanted {
  std::string topics;       // patterns, with commas between them
  std::string from;         // "start", "end", an offset of the one log, or a time; empty: as the cursor says, else `otherwise`
  std::string shard;        // empty: TopicAccess::logs()
  std::string cursor;       // empty: none
  bool until_end = true;
};

// Where reading begins, by log. Throws Failure. With a cursor it is made, or found where it stands.
struct TopicStart {
  std::string topics;                         // normalized
  std::vector<TopicPlace> places;
  std::map<Symbol, std::uint64_t> epochs;     // of the cursor
};
TopicStart topic_start(TopicAccess& access, const TopicWanted& wanted, const std::string& otherwise);

// "start", "end", an offset or a time, as the offset before the first one that is read. Throws Failure.
Offset offset_before(const Journal& journal, Symbol log, const std::string& from, std::size_t logs);

enum class TopicEnd { all, enough, cut_off, other_history, went_away };

// Hands lines to `show` until an end; false from it: enough, after the rest of the entry. `flush` is called before something is
// acknowledged: what was shown must have gone where it goes; false: it did not, and nothing is acknowledged any more.
struct TopicSink {
  std::function<bool(const std::string& line, const boost::json::object& row)> show;
  std::function<bool()> flush;
};
// `done`: how far each log was read; to go on from.
TopicEnd read_topics(TopicAccess& access, const TopicWanted& wanted, const TopicStart& start, const TopicSink& sink,
                     std::map<Symbol, Offset>& done);

}  // namespace tally
