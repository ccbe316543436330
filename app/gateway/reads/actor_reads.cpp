// API reads for an account's actors: their status, state and restart history.
#include <boost/json.hpp>

#include "app/gateway/reads/read.hpp"
#include "app/gateway/reads/reader_text.hpp"
#include "app/gateway/reads/tree_reads.hpp"
#include "messages/catalog.hpp"
#include "messages/event_line.hpp"
#include "messages/json.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

struct ActorRow {
  EntityRef entity;
  EntityKind kind = EntityKind::none;
  std::string key;
  // One of running, passive, restarting, stopped, "at rest" (for a past moment) or unknown (there is no leader).
  std::string state;
  std::uint64_t restarts = 0;
  std::uint64_t version = 0;  // the sequence number of its last event
  std::uint64_t mailbox = 0;
  Offset last_input = 0;
  std::vector<Offset> waiting;  // the journal entries that are queued while the actor is stopped
};
BOOST_DESCRIBE_STRUCT(ActorRow, (), (entity, kind, key, state, restarts, version, mailbox, last_input, waiting))

struct ActorDecision {
  Offset offset = 0;
  Time at;
  std::string message;
  boost::json::value body;
  std::string trigger{};  // the input that began its cascade. Empty for investors, because it may be another investor's
};
BOOST_DESCRIBE_STRUCT(ActorDecision, (), (offset, at, message, body, trigger))

struct ActorState {
  EntityRef entity;
  boost::json::value state;
  bool stopped = false;              // the actor waits for an operator
  std::vector<Offset> waiting;       // the journal entries queued since it stopped
  std::vector<RestartRow> restarts;  // newest last
  std::optional<ActorDecision> last_decision{};
};
BOOST_DESCRIBE_STRUCT(ActorState, (), (entity, state, stopped, waiting, restarts, last_decision))

// Adds the states and mailboxes that only the leader knows. Without a leader, the states stay unknown.
void add_live_states(Keyed<ActorRow>& rows, const RemoteJournal& node, const std::string& account) {
  const auto tree = leader_tree_rows(node, account);
  if (!tree) return;
  std::map<std::string, const TreeRow*> live;
  for (const TreeRow& row : *tree) live[entity_name_of(row, account)] = &row;
  for (auto& [name, row] : rows) {
    const auto found = live.find(name);
    if (row.state != "stopped") row.state = found == live.end() ? "running" : found->second->state;
    if (found != live.end()) row.mailbox = found->second->mailbox;
  }
}

// The journal entries that are queued for a stopped actor. Null if the actor is not stopped.
const std::vector<Offset>* entries_queued_for(QueryContext& query, const EntityRef& entity) {
  const auto& stopped = query.account.states().core().stopped;
  const auto found = stopped.find(entity);
  return found == stopped.end() ? nullptr : &found->second;
}

Keyed<ActorRow> actors(QueryContext& query) {
  Keyed<ActorRow> rows;
  const auto kind = query.parameters.given("kind");
  const Principal viewer = tree_viewer(query);
  for (const auto& [entity, actor_record] : query.account.happenings().lives()) {
    if (kind && *kind != shape::enumerator_name(entity.kind)) continue;
    if (!may_see_entity(viewer, query.account.states(), entity)) continue;
    const std::vector<Offset>* waiting = entries_queued_for(query, entity);
    ActorRow row{entity,
                 entity.kind,
                 std::string(entity.key.text()),
                 query.now ? "unknown" : "at rest",
                 actor_record.restarts,
                 actor_record.version,
                 waiting ? waiting->size() : 0,
                 actor_record.last_input,
                 waiting ? *waiting : std::vector<Offset>{}};
    if (waiting) row.state = "stopped";
    rows.emplace_back(text_of(entity), std::move(row));
  }
  const std::string account(query.account.account().text());
  if (query.release) query.release();
  if (query.now) add_live_states(rows, query.node, account);
  return rows;
}

// Empty while the node is down, so that the last known state can still be read.
std::optional<ActorDecision> last_decision_of(const QueryContext& query, Symbol account, const RecentActivity::Life& life) {
  if (life.decision_entry == 0 || life.decision_entry > query.node.end(account)) return std::nullopt;
  try {
    const EntryPtr entry = query.node.read(account, life.decision_entry, 1).at(0);
    const Event& event = entry->events.at(life.decision_event);
    if (!may_see_own_event(query.who, event)) return std::nullopt;
    ActorDecision decision{entry->offset, entry->at, std::string(row_of(event.body).name),
                           to_json(redacted_for(query.who, event.body))};
    if (query.sees_all())
      decision.trigger = row_of(query.node.read(account, entry->correlation, 1).at(0)->events.back().body).name;
    return decision;
  } catch (const Unreachable&) {
    return std::nullopt;
  }
}

Keyed<ActorState> state(QueryContext& query) {
  const EntityRef entity =
      visible_actor(query.who, query.account, query.parameters.text("kind") + '/' + query.parameters.text("key"));
  const std::vector<Offset>* waiting = entries_queued_for(query, entity);
  const RecentActivity::Life life = query.account.happenings().lives().at(entity);
  const Symbol account = query.account.account();
  ActorState row{entity, query.account.states().state_json_of(entity), waiting != nullptr, {}, {}};
  if (waiting) row.waiting = *waiting;
  for (const RestartRow& restart : life.last) row.restarts.push_back(redacted_for(query.who, restart));
  if (query.release) query.release();
  row.last_decision = last_decision_of(query, account, life);
  return {{"", std::move(row)}};
}

}  // namespace

std::vector<Read> actor_reads() {
  const Parameter kind{"kind", "Filter by actor kind, such as subscription"};
  const Parameter investor{"investor", "Only the actors of this investor"};
  return {
      read_of<ActorRow>("actors", "Actors and their status", Visibility::by_investors, true, actors, {kind, investor})
          .refreshed_every(1'000),
      read_of<ActorState>("actors/{kind}/{key}", "State and restart history of an actor", Visibility::by_investors, false, state),
  };
}

}  // namespace tally
