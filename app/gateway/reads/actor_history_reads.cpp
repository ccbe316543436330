// The messages of one actor, and the timeline of all actors of one investor.
#include <algorithm>
#include <boost/json.hpp>

#include "actors/programs.hpp"
#include "app/gateway/reads/history_query.hpp"
#include "app/gateway/reads/reader_text.hpp"
#include "messages/catalog.hpp"
#include "messages/event_line.hpp"
#include "messages/json.hpp"
#include "messages/never_refused.hpp"
#include "messages/topics.hpp"

namespace tally {
namespace {

constexpr std::size_t actor_messages_default = 50;

struct HistoryRow {
  Offset offset = 0;
  std::uint32_t number = 0;
  Time at;
  bool said = false;  // the actor emitted the message
  std::string message;
  std::string topic;
  boost::json::value body;
  std::string cursor;
  bool delivered = false;  // the actor received it; the same journal entry can hold messages for others
};
BOOST_DESCRIBE_STRUCT(HistoryRow, (), (offset, number, at, said, message, topic, body, cursor, delivered))

// An event of one of the investor's actors, or a change of their ledger. The message "Fill" has a FillRow as its body, and
// "LedgerChange" a LedgerChangeRow.
struct TimelineRow {
  Offset offset = 0;
  std::uint32_t number = 0;
  Time at;
  EntityRef entity;
  std::string message;
  std::string topic;
  boost::json::value body;
  std::string cursor;
};
BOOST_DESCRIBE_STRUCT(TimelineRow, (), (offset, number, at, entity, message, topic, body, cursor))

// Returns up to `count` events that the selected actors emitted, omitting those that the caller may not see.
std::vector<TimelineRow> emitted_events(const HistoryRequest& request, std::size_t count) {
  const Principal& who = request.context.who;
  std::vector<TimelineRow> rows;
  HistoryQuery filter = request.filter;
  do {
    filter.limit = count - rows.size();
    const HistoryPage<IndexedEvent> page = request.index->page<IndexedEvent>(filter);
    for (const IndexedEvent& row : page.rows)
      if (const Event event = row.event(); may_see_own_event(who, event))
        rows.push_back({row.offset, row.number, row.at, row.entity, std::string(row_of(event.body).name),
                        std::string(topic_of(event.body)), to_json(redacted_for(who, event.body)), row.cursor});
    filter.cursor = page.next;
  } while (rows.size() < count && !filter.cursor.empty());
  return rows;
}

bool is_accrual(const LedgerChangeRow& change) {
  constexpr FactKind accrued_kinds[] = {FactKind::management_fee, FactKind::performance_fee, FactKind::provider_share,
                                        FactKind::interest, FactKind::borrow_fee};
  return change.cash == Money{} && change.quantity == Quantity{} &&
         std::ranges::any_of(accrued_kinds, [&](FactKind kind) { return change.kind == shape::enumerator_name(kind); });
}

// Whether the message only accrues fees or interest, and so charges and pays nothing.
bool is_accrual(const Message& message) {
  if (const auto* cash = get_if<CashAttributed>(&message))
    return cash->fact == 0 && std::ranges::all_of(cash->rows, [](const CashRow& row) { return row.cash == Money{}; });
  if (const auto* fees = get_if<FeesAssessed>(&message))
    return std::ranges::all_of(fees->rows, [](const FeeBalance& row) { return row.charged == Money{}; });
  return holds_one_of<AccrualsRecorded, DayAccrued>(message);
}

// Up to `filter.limit` changes.
std::vector<LedgerChangeRow> ledger_changes(const HistoryRequest& request, HistoryQuery filter) {
  const std::size_t count = filter.limit;
  const bool skips_accruals = request.context.parameters.flag("skip_accruals");
  if (skips_accruals) filter.limit = page_rows_max;
  std::vector<LedgerChangeRow> rows;
  do {
    const HistoryPage<LedgerChangeRow> page = request.index->page<LedgerChangeRow>(filter);
    for (const LedgerChangeRow& row : page.rows)
      if (rows.size() < count && !(skips_accruals && is_accrual(row))) rows.push_back(row);
    filter.cursor = page.next;
  } while (rows.size() < count && !filter.cursor.empty());
  return rows;
}

// Truncates `rows` to the page size and sets the next cursor. The caller fetches one extra row to detect a next page.
template <class Row>
Keyed<Row> first_page(const HistoryRequest& request, std::vector<Row> rows) {
  const std::size_t limit = request.filter.limit;
  if (rows.size() > limit) {
    rows.resize(limit);
    if (limit > 0) request.context.next = rows.back().cursor;
  }
  Keyed<Row> keyed;
  for (Row& row : rows) keyed.emplace_back(row.cursor, std::move(row));
  return keyed;
}

Keyed<TimelineRow> investor_timeline(QueryContext& query) {
  const std::string investor = *query.investor();
  if (std::ranges::none_of(query.account.happenings().lives(), [&](const auto& actor) {
        return actor.first.kind == EntityKind::investor && actor.first.key.text() == investor;
      }))
    throw NotFound("investor '" + investor + "' not found. An investor exists from their first deposit on");
  const HistoryRequest request(query);
  HistoryQuery filter_with_extra_row = request.filter;
  ++filter_with_extra_row.limit;
  std::vector<TimelineRow> rows = emitted_events(request, filter_with_extra_row.limit);
  for (const FillRow& fill : request.index->page<FillRow>(filter_with_extra_row).rows)
    rows.push_back({fill.offset,
                    fill.number,
                    fill.at,
                    {EntityKind::subscription, fill.subscription.symbol()},
                    "Fill",
                    "",
                    api::json_of(fill),
                    fill.cursor});
  for (const LedgerChangeRow& change : ledger_changes(request, filter_with_extra_row)) {
    const EntityRef owner = change.subscription.empty() ? EntityRef{EntityKind::investor, change.investor.symbol()}
                                                        : EntityRef{EntityKind::subscription, change.subscription.symbol()};
    rows.push_back({change.offset, RowPosition::of_cursor(change.cursor).row, change.at, owner, "LedgerChange", "",
                    api::json_of(change), change.cursor});
  }
  std::ranges::sort(rows, std::greater<>(), [](const TimelineRow& row) { return RowPosition::of_cursor(row.cursor); });
  return first_page(request, std::move(rows));
}

// Returns the offsets of the journal entries that concern an actor, newest first, from the node's index.
std::vector<Offset> entries_of_actor(const HistoryRequest& request, const EntityRef& entity, EntryRange range,
                                     std::size_t count) {
  const std::string account(request.account.text());
  const boost::json::object response = request.context.node.ask(
      {{"op", "history"}, {"shard", account}, {"entity", text_of(entity)}, {"count", count}, {"upto", range.last}}, account);
  std::vector<Offset> offsets;
  for (const boost::json::value& value : response.at("offsets").as_array())
    if (const auto offset = value.to_number<Offset>(); offset >= range.first && offset <= range.last) offsets.push_back(offset);
  std::ranges::reverse(offsets);
  return offsets;
}

// Whether the entry has an accrual, and the actor emits and receives nothing else in it.
bool only_accrues(const Entry& entry, const EntityRef& entity, const std::vector<Delivery>& deliveries) {
  bool has_accrual = false;
  for (std::uint32_t number = 0; number < entry.events.size(); ++number) {
    const Event& event = entry.events[number];
    if (is_accrual(event.body))
      has_accrual = true;
    else if (event.stream == entity || std::ranges::count(deliveries, number, &Delivery::event) > 0)
      return false;
  }
  return has_accrual;
}

// Up to `count` messages that the actor emitted or received. Events of other actors of the same kind are skipped, because they
// only happen to be in the same journal entry.
std::vector<HistoryRow> all_messages(const HistoryRequest& request, const EntityRef& entity, std::size_t count) {
  std::vector<HistoryRow> rows;
  const auto routing = account_program().routing(request.account);
  const bool skips_accruals = request.context.parameters.flag("skip_accruals");
  std::vector<Delivery> deliveries;
  for (EventRange range(request); range.entries.first <= range.entries.last;) {
    const std::vector<Offset> offsets = entries_of_actor(request, entity, range.entries, count + 1);
    for (const Offset offset : offsets) {
      const EntryPtr entry = request.context.node.read(request.account, offset, 1).at(0);
      routing->deliveries_of(*entry, entity, deliveries);
      if (skips_accruals && only_accrues(*entry, entity, deliveries)) continue;
      for (std::uint32_t number = range.first_event(*entry); number < entry->events.size(); ++number) {
        const Event& event = entry->events[number];
        if (event.stream != entity && event.stream.kind == entity.kind) continue;
        rows.push_back({offset, number, entry->at, event.stream == entity, std::string(row_of(event.body).name),
                        std::string(topic_of(event.body)), to_json(redacted_for(request.context.who, event.body)),
                        RowPosition{offset, number}.cursor(), std::ranges::count(deliveries, number, &Delivery::event) > 0});
        if (rows.size() == count) return rows;
      }
    }
    if (offsets.size() <= count) break;
    range.entries.last = offsets.back() - 1;
  }
  return rows;
}

// An investor gets only what the actor emitted, because its inputs may concern other investors.
Keyed<HistoryRow> actor_history(QueryContext& query) {
  const EntityRef entity =
      visible_actor(query.who, query.account, query.parameters.text("kind") + '/' + query.parameters.text("key"));
  HistoryRequest request(query, actor_messages_default);
  const std::size_t count = request.filter.limit + 1;
  if (query.sees_all()) return first_page(request, all_messages(request, entity, count));
  request.filter.name = text_of(entity);
  request.filter.investor.reset();
  std::vector<HistoryRow> rows;
  for (TimelineRow& row : emitted_events(request, count))
    rows.push_back({row.offset, row.number, row.at, true, std::move(row.message), std::move(row.topic), std::move(row.body),
                    std::move(row.cursor)});
  return first_page(request, std::move(rows));
}

}  // namespace

std::vector<Read> actor_history_reads() {
  const Parameter skip_accruals{"skip_accruals", "If true, leave out the daily accruals of fees and interest"};
  return {
      read_of<HistoryRow>("actors/{kind}/{key}/history", "Messages that an actor received and emitted, newest first",
                          Visibility::by_investors, true, actor_history, history_parameters({skip_accruals}))
          .paged(),
      read_of<TimelineRow>("investors/{investor}/timeline", "An investor's ledger changes and their actors' events, newest first",
                           Visibility::by_investors, true, investor_timeline, history_parameters({skip_accruals}))
          .paged(),
  };
}

}  // namespace tally
