// What one follower of topics is sent: lines of JSON, made of the committed entries of one or several logs, a piece at a time.
//
//   {"shard": ..., "offset": ..., "event": ..., "topic": ..., "body": ...}   an event (messages/event_line.hpp)
//   the same with "row": N                               what is read out of that event, e.g. PositionUpdated of a FillSplit
//   {"reached": {SHARD: OFFSET, ...}}    all that is asked for up to there was sent; after the last committed entry,
//                                        and now and then
//   {"gap": {"shard": ..., "from": ..., "to": ..., "why": ...}}   the last line, one a log: the follower was cut off, entries
//                                        from..to were not sent, or not as a whole
//   {"end": true}                        the last line of a stream that ends with what is there
//
// Pure but for the journal that it reads: time goes in. Laws
//  - What waits for the follower is at most waiting_max and one entry's lines. No iterator is held between two pieces.
//  - A follower that takes nothing for `patience` while something waits is cut off: all that waits but a line that was begun is
//    dropped, and gap markers take its place.
//  - A follower that takes little is only slow: nothing is dropped, since the log has it.
#pragma once

#include <chrono>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "messages/topics.hpp"
#include "node/views/topics/computed_rows.hpp"
#include "persistence/entry_mark.hpp"
#include "persistence/journal.hpp"

namespace tally {

struct TopicStreamSettings {
  std::size_t waiting_max = std::size_t{256} << 10;   // bytes
  std::size_t piece = 256;                            // entries that one call of fill() looks at, of each log
  std::chrono::milliseconds patience{10'000};
  std::chrono::milliseconds linger{60'000};           // who was cut off may still come for its markers
  std::vector<IndicatorSetting> indicators{};         // that the profile names: of which there are events
};

// Where a follower begins: after `offset` of a log. `mark`: state_hash of that entry, where it is known; 0: not.
struct TopicPlace {
  Symbol shard;
  Offset offset = 0;
  std::uint64_t mark = 0;
};

// 0 where there is no such entry, or it is not committed.
std::uint64_t entry_mark(const Journal& journal, Symbol shard, Offset offset);

class TopicStream {
 public:
  using Clock = std::chrono::steady_clock;

  // `until_end`: ends with what is committed when it is first filled.
  TopicStream(TopicFilter filter, std::vector<TopicPlace> places, bool until_end, TopicStreamSettings settings,
              Clock::time_point now);

  // Adds lines of what is committed. True where there is more that could be added at once. Throws JournalDamaged.
  bool fill(const Journal& journal, Clock::time_point now);
  std::string_view waiting() const { return std::string_view(out_).substr(taken_); }
  void took(std::size_t bytes, Clock::time_point now);

  // Nothing more will come: everything was taken, or nobody takes it any more.
  bool over(Clock::time_point now) const;
  bool cut_off() const { return cut_at_.has_value(); }

 private:
  struct Log {
    Symbol shard;
    Offset next;               // to be looked at
    std::uint64_t mark;        // of the entry before it
    Offset last = 0;           // where it ends, of one that ends
    Offset said = 0;           // with "reached"
    bool checked = false;
    std::shared_ptr<ComputedRows> computed{};   // of entries up to `folded`; null where none are asked for
    Offset folded = 0;
  };
  struct Line {
    std::size_t end;           // in out_
    std::size_t log;           // in logs_
    Offset offset;             // of the entry
  };
  static constexpr std::size_t no_log = SIZE_MAX;

  bool fill_from(const Journal& journal, std::size_t at);
  bool check_mark(const Journal& journal, std::size_t at);
  bool fold_before(const Journal& journal, Log& log) const;
  void add_line(std::string line, std::size_t log, Offset offset);
  void say_reached();
  void cut_off(const Journal& journal, Clock::time_point now);

  const TopicFilter filter_;
  const TopicStreamSettings settings_;
  bool positions_ = false;  // PositionUpdated is wanted
  std::vector<Log> logs_;
  bool until_end_;
  bool begun_ = false;
  bool ended_ = false;                               // the last line is in out_
  std::string out_;                                  // lines that wait; of the first, `taken_` bytes were taken
  std::size_t taken_ = 0;
  std::deque<Line> lines_;
  Clock::time_point took_at_;                        // or nothing waited
  std::optional<Clock::time_point> cut_at_;
};

}  // namespace tally
