// The actors behind an account: what each is doing, what it knows, what it heard and said, and what restarted it.
#include <boost/json.hpp>

#include "gateway/reads/read.hpp"
#include "gateway/reads/reader_text.hpp"
#include "messages/catalog.hpp"
#include "messages/event_line.hpp"
#include "messages/json.hpp"
#include "messages/topics.hpp"

namespace tally {
namespace {

struct ActorRow {
  EntityRef entity;
  EntityKind kind = EntityKind::none;
  std::string key;
  std::string state;  // running, passive, restarting, stopped; at rest: of a past moment
  std::uint64_t restarts = 0;
  std::uint64_t version = 0;  // of what it decided
  std::uint64_t mailbox = 0;
  Offset last_input = 0;
  std::vector<Offset> waiting;  // entries that it has not taken, where it is stopped
};
BOOST_DESCRIBE_STRUCT(ActorRow, (), (entity, kind, key, state, restarts, version, mailbox, last_input, waiting))

struct ActorState {
  EntityRef entity;
  boost::json::value state;
  bool stopped = false;              // it waits for an operator
  std::vector<Offset> waiting;       // entries that it has not taken since
  std::vector<RestartRow> restarts;  // newest last
};
BOOST_DESCRIBE_STRUCT(ActorState, (), (entity, state, stopped, waiting, restarts))

struct HistoryRow {
  Offset offset = 0;
  std::uint32_t number = 0;
  Time at;
  bool said = false;  // by the actor itself; else it heard it
  std::string message;
  std::string topic;
  boost::json::value body;
};
BOOST_DESCRIBE_STRUCT(HistoryRow, (), (offset, number, at, said, message, topic, body))

// What a running node adds to what the journal says, by entity.
std::map<std::string, boost::json::object> live_rows(const QueryContext& query) {
  std::map<std::string, boost::json::object> rows;
  if (!query.now) return rows;
  try {
    const std::string account(query.account.account().text());
    const boost::json::object answer = query.node.ask({{"op", "tree"}, {"shard", account}}, account);
    for (const boost::json::value& row : answer.at("rows").as_array()) {
      const std::string path(row.at("path").as_string());
      const std::size_t kind = path.rfind('/', path.rfind('/') - 1);  // keys may hold slashes, but entities here do not
      if (kind != std::string::npos) rows[path.substr(kind + 1)] = row.as_object();
    }
  } catch (const Failure&) {  // nobody leads it: the journal has to do
  }
  return rows;
}

// Entries that a stopped one has not taken; null where it is not stopped.
const std::vector<Offset>* waiting_for(QueryContext& query, const EntityRef& entity) {
  const auto& stopped = query.account.states().core().stopped;
  const auto found = stopped.find(entity);
  return found == stopped.end() ? nullptr : &found->second;
}

Keyed<ActorRow> actors(QueryContext& query) {
  Keyed<ActorRow> rows;
  const auto live = live_rows(query);
  const auto kind = query.named.given("kind");
  for (const auto& [entity, life] : query.account.happenings().lives()) {
    if (kind && *kind != shape::enumerator_name(entity.kind)) continue;
    if (!may_see_entity(query.who, query.account.states(), entity)) continue;
    const std::vector<Offset>* waiting = waiting_for(query, entity);
    ActorRow row{entity,
                 entity.kind,
                 std::string(entity.key.text()),
                 query.now ? "running" : "at rest",
                 life.restarts,
                 life.version,
                 waiting ? waiting->size() : 0,
                 life.last_input,
                 waiting ? *waiting : std::vector<Offset>{}};
    const std::string name = text_of(entity);
    if (const auto found = live.find(name); found != live.end()) {
      row.state = std::string(found->second.at("state").as_string());
      row.mailbox = found->second.at("mailbox").to_number<std::uint64_t>();
    }
    if (waiting) row.state = "stopped";
    rows.emplace_back(name, std::move(row));
  }
  return rows;
}

// As it was named, where there is such an entity and the one who asks may know of it. What nobody has is not made.
EntityRef named_entity(QueryContext& query) {
  const std::string name = query.named.text("kind") + '/' + query.named.text("key");
  for (const auto& [entity, life] : query.account.happenings().lives())
    if (text_of(entity) == name && may_see_entity(query.who, query.account.states(), entity)) return entity;
  throw NotFound("no actor (server component) is named '" + name + "'. Choose a name from the list of actors");
}

Keyed<ActorState> state(QueryContext& query) {
  const EntityRef entity = named_entity(query);
  const std::vector<Offset>* waiting = waiting_for(query, entity);
  std::vector<RestartRow> restarts;
  for (const RestartRow& restart : query.account.happenings().lives().at(entity).last)
    restarts.push_back(for_reader(query.who, restart));
  return {{"",
           {entity, query.account.states().state_json_of(entity), waiting != nullptr, waiting ? *waiting : std::vector<Offset>{},
            std::move(restarts)}}};
}

std::vector<Offset> newest_entries(const QueryContext& query, const EntityRef& entity, std::size_t count) {
  std::vector<Offset> offsets;
  const std::string account(query.account.account().text());
  const boost::json::object said =
      query.node.ask({{"op", "history"}, {"shard", account}, {"entity", text_of(entity)}, {"count", count}}, account);
  for (const boost::json::value& offset : said.at("offsets").as_array()) offsets.push_back(offset.to_number<Offset>());
  return offsets;
}

Keyed<HistoryRow> history(QueryContext& query) {
  const EntityRef entity = named_entity(query);
  Keyed<HistoryRow> rows;
  const std::size_t limit = query.named.number("limit", 50, 200);
  const std::vector<Offset> offsets = newest_entries(query, entity, query.now ? limit : 1'000);
  for (auto offset = offsets.rbegin(); offset != offsets.rend() && rows.size() < limit; ++offset) {
    if (*offset > query.account.offset()) continue;
    for (const EntryPtr& entry : query.node.read(query.account.account(), *offset, 1))
      for (std::uint32_t number = 0; number < entry->events.size(); ++number) {
        const Event& event = entry->events[number];
        const bool said = event.stream == entity;
        if (!said && (!query.sees_all() || event.stream.kind == entity.kind)) continue;  // inputs may concern other investors
        if (!may_see_event(query.who, query.account.states(), event)) continue;
        rows.push_back({std::to_string(entry->offset) + '.' + std::to_string(number),
                        {entry->offset, number, entry->at, said, std::string(row_of(event.body).name),
                         std::string(topic_of(event.body)), to_json(for_reader(query.who, event.body))}});
      }
  }
  return rows;
}

}  // namespace

std::vector<Read> actor_reads() {
  const Parameter kind{"kind", "Filter by actor kind, such as subscription"};
  return {
      read_of<ActorRow>("actors", "Actors and their status", Visibility::by_investors, true, actors, {kind}).each(1'000),
      read_of<ActorState>("actors/{kind}/{key}", "State and restart history of an actor", Visibility::by_investors, false, state),
      read_of<HistoryRow>("actors/{kind}/{key}/history", "Messages that an actor received and emitted, newest first",
                          Visibility::by_investors, true, history),
  };
}

}  // namespace tally
