// Property tests of trading halts over random account histories. After a halt at any moment, only orders that the venue already
// had may open positions in the halted scope. In the end no order is open, and the books balance. Signals from before trading is
// resumed open no positions either.
#include <cstdlib>

#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/scopes.hpp"
#include "tests/actors/account/history.hpp"
#include "tests/actors/account/laws.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/seed_rotation.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// Tracks the quantity that each intent opened, and by which orders. No order after the journal offset `stop` may open a position
// for a signal up to the offset `signals_until`.
class HaltedEntryChecker {
 public:
  HaltedEntryChecker(Stage& rig, std::set<SubscriptionId> stopped, Offset stop, Offset signals_until = ~Offset{})
      : stopped_(std::move(stopped)), stop_(stop), signals_until_(signals_until) {
    for_each_entry(rig.journal(), rig.shard(), 1, rig.journal().end(rig.shard()), [&](const Entry& entry) { read(entry); });
  }
  const std::string& broken() const { return broken_; }

 private:
  struct IntentProgress {
    Quantity close;
    Quantity filled_quantity;
    Offset signal_offset = 0;
  };

  void read(const Entry& entry) {
    for (const Event& event : entry.events) {
      if (const auto* signal = get_if<SignalReceived>(&event.body)) signals_[signal->key] = entry.offset;
      if (const auto* created = get_if<IntentCreated>(&event.body))
        intents_[created->intent] = {created->close, {}, signals_[created->signal]};
      if (const auto* order = get_if<OrderCommanded>(&event.body)) commanded_[order->order] = entry.offset;
      if (const auto* split = get_if<FillSplit>(&event.body))
        apply_allocations(split->rows, commanded_.at(split->order) > stop_, "order " + std::string(split->order.text()));
      if (const auto* cross = get_if<InternalNettingSettled>(&event.body))
        apply_allocations(cross->rows, entry.offset > stop_, "a cross at " + std::to_string(entry.offset));
    }
  }

  void apply_allocations(const std::vector<SplitRow>& rows, bool after, const std::string& what) {
    for (const SplitRow& row : rows) {
      IntentProgress& progress = intents_.at(row.intent);
      progress.filled_quantity += row.quantity;
      if (after && progress.signal_offset <= signals_until_ && abs(progress.filled_quantity) > abs(progress.close) &&
          stopped_.contains(row.intent.subscription))
        broken_ = what + " opened for " + text_of(row.intent) + " after the stop at " + std::to_string(stop_);
    }
  }

  std::set<SubscriptionId> stopped_;
  Offset stop_;
  Offset signals_until_;
  std::map<IdempotencyKey, Offset> signals_;
  std::map<IntentId, IntentProgress> intents_;
  std::map<ClientOrderId, Offset> commanded_;
  std::string broken_;
};

void run(std::uint64_t seed) {
  HistoryOptions options;
  options.operators = false;
  History history(seed, options);
  Laws laws(history.rig);
  const int before = 50 + static_cast<int>(seed * 7 % 300);
  for (int step = 0; step < before; ++step) history.step();
  const TradingScope scope = history.some_scope();
  const auto members = subscriptions_in(history.rig.state<RiskAuthority>(history.rig.shard().text()), scope);
  history.rig.submit(HaltTrading{IdempotencyKey("stop"), OperatorId("eve"), "stop", scope});
  const Offset stop = history.rig.journal().end(history.rig.shard());
  if (seed % 2 == 0) history.flatten(scope);
  for (int step = 0; step < 150; ++step) history.step();
  INFO("TALLY_SEED=" << seed << ", stopped " << text_of(scope));
  REQUIRE(laws.broken() == "");
  history.settle();
  REQUIRE(laws.broken() == "");
  REQUIRE(laws.unfinished() == "");
  REQUIRE(HaltedEntryChecker(history.rig, {members.begin(), members.end()}, stop).broken() == "");
  REQUIRE(history.rig.venue.open_orders().empty());
  REQUIRE(laws.replay_differs() == "");
}

void run_rearmed(std::uint64_t seed) {
  HistoryOptions options;
  options.operators = false;
  History history(seed, options);
  Laws laws(history.rig);
  Stage& rig = history.rig;
  for (int step = 0; step < 50 + static_cast<int>(seed * 7 % 300); ++step) history.step();
  const TradingScope scope = history.some_scope();
  const auto members = subscriptions_in(rig.state<RiskAuthority>(rig.shard().text()), scope);
  rig.submit(HaltTrading{IdempotencyKey("stop"), OperatorId("eve"), "stop", scope});
  const Offset stop = rig.journal().end(rig.shard());
  for (int step = 0; step < static_cast<int>(seed % 20); ++step) history.step();
  rig.submit(RequestRearm{IdempotencyKey("ask"), OperatorId("eve"), "seen", scope});
  const std::uint64_t request = rig.state<RiskAuthority>(rig.shard().text()).rearm_count;
  const Offset signals_until = rig.journal().end(rig.shard());
  rig.submit(ConfirmRearm{IdempotencyKey("arm"), OperatorId("eve"), request});
  for (int step = 0; step < 150; ++step) history.step();
  history.settle();
  INFO("TALLY_SEED=" << seed << ", stopped " << text_of(scope));
  REQUIRE(laws.broken() == "");
  REQUIRE(laws.unfinished() == "");
  REQUIRE(HaltedEntryChecker(rig, {members.begin(), members.end()}, stop, signals_until).broken() == "");
  REQUIRE(laws.replay_differs() == "");
}

}  // namespace

TEST_CASE("Signals from before a halt is lifted open no positions afterwards", "[histories]") {
  for (const std::uint64_t seed : seed_rotation::history_seeds(200)) run_rearmed(seed);
}

TEST_CASE("After a halt at any moment, only orders already sent open positions, no order stays open, and the books balance",
          "[histories]") {
  for (const std::uint64_t seed : seed_rotation::history_seeds(200))
    if (seed_rotation::includes(seed)) run(seed);
}
