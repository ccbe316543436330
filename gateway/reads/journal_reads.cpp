// The journal itself: what happened, newest first, and of one entry what caused it and what followed.
#include <boost/json.hpp>

#include "gateway/reads/read.hpp"
#include "gateway/reads/reader_text.hpp"
#include "messages/catalog.hpp"
#include "messages/json.hpp"
#include "messages/topics.hpp"

namespace tally {
namespace {

struct EventRow {
  Offset offset = 0;
  std::uint32_t number = 0;
  Time at;
  std::string producer;  // who handed it in; empty: an actor decided it
  Offset causation = 0;
  Offset correlation = 0;
  std::optional<EntityRef> stream;
  std::string message;
  std::string topic;
  boost::json::value body;
};
BOOST_DESCRIBE_STRUCT(EventRow, (), (offset, number, at, producer, causation, correlation, stream, message, topic, body))

struct EntryStory {
  std::vector<EventRow> events;    // of the entry, at most events_max
  std::vector<EventRow> causes;    // from the outside input that began it to the entry before
  std::vector<EventRow> followed;  // what was decided because of it; one event of each entry
  std::uint64_t events_in_all = 0;
  bool more_followed = false;
};
BOOST_DESCRIBE_STRUCT(EntryStory, (), (events, causes, followed, events_in_all, more_followed))

constexpr std::size_t events_max = 200, followed_max = 100;
constexpr Offset looked_through = 20'000;   // a rare topic may have no more in them
constexpr Offset followed_through = 1'024;  // what an entry causes stands soon after it

EventRow row_of(const Principal& who, const Entry& entry, std::uint32_t number) {
  const Event& event = entry.events[number];
  EventRow row{entry.offset,
               number,
               entry.at,
               entry.producer,
               entry.causation,
               entry.correlation,
               {},
               std::string(tally::row_of(event.body).name),
               std::string(topic_of(event.body)),
               to_json(for_reader(who, event.body))};
  if (event.stream.kind != EntityKind::none) row.stream = event.stream;
  return row;
}

// All of them: the node answers as much as is good for it at a time.
std::vector<EntryPtr> entries_between(const QueryContext& query, Offset from, Offset to) {
  std::vector<EntryPtr> all;
  while (from <= to) {
    const auto piece = query.node.read(query.account.account(), from, to - from + 1);
    if (piece.empty()) break;
    all.insert(all.end(), piece.begin(), piece.end());
    from = all.back()->offset + 1;
  }
  return all;
}

Keyed<EventRow> entries(QueryContext& query) {
  Keyed<EventRow> rows;
  const Offset last = query.account.offset();
  const std::size_t limit = query.limit();
  const auto topic = query.named.given("topic");
  std::optional<TopicFilter> filter;
  try {
    if (topic) filter = topic_filter_of(*topic);
  } catch (const std::invalid_argument& error) {
    throw BadRequest(std::string("topic: ") + error.what());
  }
  const Offset before = query.named.number("before", last + 1, UINT64_MAX);
  for (Offset to = std::min(last, before - 1), looked = 0; to > 0 && rows.size() < limit && looked < looked_through;) {
    const Offset from = to > 256 ? to - 255 : 1;
    const std::vector<EntryPtr> piece = entries_between(query, from, to);
    for (auto entry = piece.rbegin(); entry != piece.rend() && rows.size() < limit; ++entry)
      for (std::uint32_t number = 0; number < (*entry)->events.size(); ++number)
        if (!filter || filter->takes((*entry)->events[number].body))
          rows.emplace_back(std::to_string((*entry)->offset) + '.' + std::to_string(number), row_of(query.who, **entry, number));
    looked += to - from + 1;
    to = from - 1;
  }
  return rows;
}

EntryPtr entry_at(const QueryContext& query, Offset offset) {
  const auto found = query.node.read(query.account.account(), offset, 1);
  return found.empty() ? nullptr : found.front();
}

// An actor's step may have decided much: what began a chain is its first event.
std::vector<EventRow> causes_of(const QueryContext& query, const Entry& entry) {
  std::vector<EventRow> causes;
  for (Offset offset = entry.causation; offset != 0 && causes.size() < followed_max;) {
    const EntryPtr cause = entry_at(query, offset);
    if (!cause || cause->events.empty()) break;
    causes.insert(causes.begin(), row_of(query.who, *cause, 0));
    offset = cause->causation;
  }
  return causes;
}

Keyed<EntryStory> story(QueryContext& query) {
  const Offset last = query.account.offset();
  const Offset offset = query.named.number("entry", 0, UINT64_MAX);
  const EntryPtr entry = offset == 0 || offset > last ? nullptr : entry_at(query, offset);
  if (!entry)
    throw NotFound("journal entry " + std::to_string(offset) + " not found. The last journal entry is number " +
                   std::to_string(last));
  EntryStory story;
  story.events_in_all = entry->events.size();
  for (std::uint32_t number = 0; number < std::min(entry->events.size(), events_max); ++number)
    story.events.push_back(row_of(query.who, *entry, number));
  story.causes = causes_of(query, *entry);
  for (const EntryPtr& later : entries_between(query, offset + 1, std::min(last, offset + followed_through))) {
    if (later->causation != offset || later->events.empty()) continue;
    story.more_followed = story.followed.size() == followed_max;
    if (story.more_followed) break;
    story.followed.push_back(row_of(query.who, *later, 0));
  }
  return {{"", std::move(story)}};
}

}  // namespace

std::vector<Read> journal_reads() {
  return {
      read_of<EventRow>(
          "entries", "Journal entries, newest first", Visibility::by_nobody_else, true, entries,
          {{"topic", "Filter by topic pattern, such as order.*"}, {"before", "Return only entries before this offset"}}),
      read_of<EntryStory>("entries/{entry}", "A journal entry with its causes and effects", Visibility::by_nobody_else, false,
                          story)
          .each(1'000),
  };
}

}  // namespace tally
