// Serializes an account mirror (the console's read-only copy of an account). A snapshot starts with a hash of its layout, so that
// one from another version is refused.
#include "app/gateway/mirror/mirror_snapshot.hpp"

#include "node/storage/cached_fold.hpp"
#include "persistence/sha256.hpp"
#include "persistence/wire.hpp"

namespace tally {

BOOST_DESCRIBE_STRUCT(RecentActivity::Life, (), (version, last_input, restarts, last, decision_entry, decision_event))

namespace {

struct StoredMirror {
  HostState entities;
  AccountBooks books;
  std::vector<OrderFold::Known> orders;
  std::map<AlertGroups::Key, AlertGroup> open_alerts;
  std::optional<AlertRow> last_alert;
  std::map<SubscriptionId, IntentRow> last_intents;
  std::map<EntityRef, RecentActivity::Life> lives;  // each actor's version and restart history
  RecentActivity::Decisions decisions;
  Time first_at;
  std::optional<Time> reconciled_at;
};
BOOST_DESCRIBE_STRUCT(StoredMirror, (),
                      (entities, books, orders, open_alerts, last_alert, last_intents, lives, decisions, first_at, reconciled_at))

// Increase the version in "mirror/N/" whenever the same journal would produce a different snapshot. Entities are versioned
// separately.
const std::string& stored_mirror_header() {
  static const std::string header = [] {
    std::string layout = "mirror/2/";
    kept_fold::add_layout<StoredMirror>(layout);
    std::string hash;
    wire::append_be(hash, state_hash(wire::bytes_of(layout)));
    return hash;
  }();
  return header;
}

}  // namespace

std::string MirrorSnapshot::store(MirrorState& state) {
  const RecentActivity& activity = state.activity;
  const Bytes bytes = store_state(StoredMirror{
      state.entities.snapshot(), state.books, state.orders.known(), activity.open_alerts_.groups(), activity.last_alert_,
      activity.last_intents_, activity.actor_histories_, activity.decisions_, state.first_at, activity.reconciled_at_});
  return stored_mirror_header() + std::string(wire::text_of(bytes));
}

void MirrorSnapshot::restore(std::string_view bytes, MirrorState& state) {
  if (!bytes.starts_with(stored_mirror_header())) throw StoredError("another version of Tallystick wrote its snapshots");
  auto stored = read_state<StoredMirror>(wire::bytes_of(bytes.substr(stored_mirror_header().size())));
  state.entities.restore(stored.entities);
  state.books = std::move(stored.books);
  state.orders.know(std::move(stored.orders));
  state.activity.open_alerts_.groups() = std::move(stored.open_alerts);
  state.activity.last_alert_ = std::move(stored.last_alert);
  state.activity.last_intents_ = std::move(stored.last_intents);
  state.activity.actor_histories_ = std::move(stored.lives);
  state.activity.decisions_ = std::move(stored.decisions);
  state.activity.reconciled_at_ = stored.reconciled_at;
  state.first_at = stored.first_at;
}

}  // namespace tally
