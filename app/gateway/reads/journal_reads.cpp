// API reads for the journal: its events, newest first, and one entry with its causes and effects.
#include <boost/json.hpp>
#include <ranges>

#include "app/gateway/reads/history_query.hpp"
#include "app/gateway/reads/reader_text.hpp"
#include "messages/catalog.hpp"
#include "messages/json.hpp"
#include "messages/topics.hpp"

namespace tally {
namespace {

struct EventRow {
  Offset offset = 0;
  std::uint32_t number = 0;
  Time at;
  std::string producer;  // the external submitter, or empty if an actor emitted the event
  Offset causation = 0;
  Offset correlation = 0;
  std::optional<EntityRef> stream;
  std::string message;
  std::string topic;
  boost::json::value body;
  std::string cursor;
};
BOOST_DESCRIBE_STRUCT(EventRow, (), (offset, number, at, producer, causation, correlation, stream, message, topic, body, cursor))

// One journal entry with its causes and effects.
struct EntryStory {
  std::vector<EventRow> events;    // the entry's own events, at most events_max
  std::vector<EventRow> causes;    // the causal chain, from the external input to the direct cause
  std::vector<EventRow> followed;  // the direct effects: the first event of each entry that it caused
  std::uint64_t events_in_all = 0;
  bool more_followed = false;
};
BOOST_DESCRIBE_STRUCT(EntryStory, (), (events, causes, followed, events_in_all, more_followed))

constexpr std::size_t events_max = 200, related_entries_max = 100;
constexpr std::size_t scanned_events_max = 50'000;  // per page. At this limit, a short page is returned with a cursor.
constexpr Offset effect_search_entries = 1'024;     // how far to search for an entry's effects, which follow it closely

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
               to_json(redacted_for(who, event.body)),
               RowPosition{entry.offset, number}.cursor()};
  if (event.stream.kind != EntityKind::none) row.stream = event.stream;
  return row;
}

// Reads the whole range. The node may return fewer entries than requested, so this can take several requests.
std::vector<EntryPtr> read_entries(const HistoryRequest& request, Offset from, Offset to) {
  std::vector<EntryPtr> all;
  while (from <= to) {
    const auto chunk = request.context.node.read(request.account, from, to - from + 1);
    if (chunk.empty()) break;
    all.insert(all.end(), chunk.begin(), chunk.end());
    from = all.back()->offset + 1;
  }
  return all;
}

std::optional<TopicFilter> requested_topics(const RequestParameters& parameters) {
  const auto topic = parameters.given("topic");
  try {
    return topic ? std::optional(topic_filter_of(*topic)) : std::nullopt;
  } catch (const std::invalid_argument& error) {
    throw BadRequest(std::string("topic: ") + error.what());
  }
}

// Lists journal events, newest entry first. A page ends at an entry boundary, so that the `before` parameter can continue it. An
// entry is split only if it exceeds the page size on its own.
Keyed<EventRow> entries(QueryContext& query) {
  const HistoryRequest request(query);
  const std::optional<TopicFilter> topics = requested_topics(query.parameters);
  const std::size_t limit = request.filter.limit;
  const EventRange range(request);
  Offset to = std::min(range.entries.last, query.parameters.number("before", 0, UINT64_MAX) - 1);
  Keyed<EventRow> rows;
  // Entries can be large, so few are read at first.
  for (std::size_t scanned = 0, count = 8; to >= range.entries.first && limit > 0;
       count = std::min<std::size_t>(count * 2, 512)) {
    const Offset from = to - std::min<Offset>(count - 1, to - range.entries.first);
    const std::vector<EntryPtr> chunk = read_entries(request, from, to);
    for (const EntryPtr& entry : std::views::reverse(chunk)) {
      const std::size_t rows_before = rows.size();
      for (std::uint32_t number = range.first_event(*entry); number < entry->events.size(); ++number) {
        if (topics && !topics->takes(entry->events[number].body)) continue;
        if (rows.size() == limit) {
          if (rows_before > 0) rows.resize(rows_before);
          query.next = rows.back().second.cursor;
          return rows;
        }
        rows.emplace_back(event_key(entry->offset, number), row_of(query.who, *entry, number));
      }
      scanned += entry->events.size();
    }
    to = from - 1;
    if (scanned >= scanned_events_max && to >= range.entries.first) {
      query.next = EventRange::cursor_before(from);
      break;
    }
  }
  return rows;
}

EntryPtr entry_at(const HistoryRequest& request, Offset offset) {
  const auto found = request.context.node.read(request.account, offset, 1);
  return found.empty() ? nullptr : found.front();
}

// Follows the causal chain backwards. An entry may have many events, and is represented by its first.
std::vector<EventRow> causes_of(const HistoryRequest& request, const Entry& entry) {
  std::vector<EventRow> causes;
  for (Offset offset = entry.causation; offset != 0 && causes.size() < related_entries_max;) {
    const EntryPtr cause = entry_at(request, offset);
    if (!cause || cause->events.empty()) break;
    causes.insert(causes.begin(), row_of(request.context.who, *cause, 0));
    offset = cause->causation;
  }
  return causes;
}

Keyed<EntryStory> entry_with_causes_and_effects(QueryContext& query) {
  const HistoryRequest request(query);
  const Offset last = request.filter.upto;
  const Offset offset = query.parameters.number("entry", 0, UINT64_MAX);
  const EntryPtr entry = offset == 0 || offset > last ? nullptr : entry_at(request, offset);
  if (!entry)
    throw NotFound("journal entry " + std::to_string(offset) + " not found. The last journal entry is number " +
                   std::to_string(last));
  EntryStory detail;
  detail.events_in_all = entry->events.size();
  for (std::uint32_t number = 0; number < std::min(entry->events.size(), events_max); ++number)
    detail.events.push_back(row_of(query.who, *entry, number));
  detail.causes = causes_of(request, *entry);
  for (const EntryPtr& later : read_entries(request, offset + 1, std::min(last, offset + effect_search_entries))) {
    if (later->causation != offset || later->events.empty()) continue;
    detail.more_followed = detail.followed.size() == related_entries_max;
    if (detail.more_followed) break;
    detail.followed.push_back(row_of(query.who, *later, 0));
  }
  return {{"", std::move(detail)}};
}

}  // namespace

std::vector<Read> journal_reads() {
  return {
      read_of<EventRow>("entries", "Journal entries, newest first", Visibility::operators_and_auditors, true, entries,
                        history_parameters({{"topic", "Filter by topic pattern, such as order.*"},
                                            {"before", "Return only entries before this offset"}}))
          .paged(),
      read_of<EntryStory>("entries/{entry}", "A journal entry with its causes and effects", Visibility::operators_and_auditors,
                          false, entry_with_causes_and_effects)
          .refreshed_every(1'000),
  };
}

}  // namespace tally
