// How far named consumers of topics are: one row a name and shard. Pure.
//
// Every node has the table and passes on what changes; two that were apart merge, and end with the same rows whatever came first
// (docs/internals/decisions/0026-cursors-merge.md): of two rows of one place the one of the later epoch counts, in one epoch the one that
// is further. Moving or dropping a cursor begins an epoch; whatever was acknowledged in an older one changes nothing.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/ids.hpp"

namespace tally {

struct TopicCursor {
  std::string name;
  std::string shard;
  std::uint64_t epoch = 1;
  bool gone = false;         // dropped; the row stays for a while, so that it does not come back from a node that was away
  Offset offset = 0;         // of the last entry that the consumer has done with; 0: none
  std::uint64_t mark = 0;    // state_hash of that entry's stored bytes: says whether a log still is the one that was read
  std::string topics;        // TopicFilter::text()
  Time at;                   // of the last change, for people
  bool operator==(const TopicCursor&) const = default;
};

class CursorTable {
 public:
  static constexpr std::size_t cursors_max = 256;    // that are not gone; one more is refused
  static constexpr std::size_t rows_max = 512;     // with those that are gone, and what other nodes took meanwhile

  const TopicCursor* find(std::string_view name, std::string_view shard) const;   // nullptr: none, or gone
  // The new row, or nullopt: there are too many.
  std::optional<TopicCursor> make(TopicCursor wanted);
  // Sets it where a person says, or drops it. False: there is none.
  bool move(std::string_view name, std::string_view shard, Offset offset, std::uint64_t mark, Time at);
  bool drop(std::string_view name, std::string_view shard, Time at);
  // False: it changes nothing, because it is of another epoch or no further than what is known.
  bool acknowledge(std::string_view name, std::string_view shard, std::uint64_t epoch, Offset offset, std::uint64_t mark,
                   Time at);

  // A row of another node, or of the disk. False where it changes nothing.
  bool merge(const TopicCursor& row);

  std::vector<TopicCursor> rows() const;      // ascending by name and shard, those that are gone included
  std::vector<TopicCursor> cursors() const;   // without them

 private:
  using Place = std::pair<std::string, std::string>;

  TopicCursor* row_at(std::string_view name, std::string_view shard);
  void forget_the_oldest();

  std::map<Place, TopicCursor> rows_;
};

// Letters, digits, - _ . and at most 64 of them.
bool is_cursor_name(std::string_view name);

// As JSON text, and back; a row that cannot be read throws std::runtime_error.
std::string cursors_text(const std::vector<TopicCursor>& rows);
std::vector<TopicCursor> cursors_of(const std::string& text);

}  // namespace tally
