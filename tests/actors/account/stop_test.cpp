// Stop means stop, over random lives of a whole account: after a stop at any moment nothing of its scope opens but what the venue
// made of orders that it had before, nothing works in the end, and the books are exact. Nor does what was signalled before
// openings were armed again.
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

// What was opened of each intent, and by which orders. Nothing may open by an order after `stop` for signals up to `heard`.
class Openings {
 public:
  Openings(Stage& rig, std::set<SubscriptionId> stopped, Offset stop, Offset heard = ~Offset{})
      : stopped_(std::move(stopped)), stop_(stop), heard_(heard) {
    for_each_entry(rig.journal(), rig.shard(), 1, rig.journal().end(rig.shard()), [&](const Entry& entry) { read(entry); });
  }
  const std::string& broken() const { return broken_; }

 private:
  struct Wish {
    Quantity close;
    Quantity got;
    Offset heard = 0;
  };

  void read(const Entry& entry) {
    for (const Event& event : entry.events) {
      if (const auto* signal = std::get_if<SignalReceived>(&event.body)) signals_[signal->key] = entry.offset;
      if (const auto* created = std::get_if<IntentCreated>(&event.body))
        wishes_[created->intent] = {created->close, {}, signals_[created->signal]};
      if (const auto* order = std::get_if<OrderCommanded>(&event.body)) commanded_[order->order] = entry.offset;
      if (const auto* split = std::get_if<FillSplit>(&event.body))
        take(split->rows, commanded_.at(split->order) > stop_, "order " + std::string(split->order.text()));
      if (const auto* cross = std::get_if<InternalNettingSettled>(&event.body))
        take(cross->rows, entry.offset > stop_, "a cross at " + std::to_string(entry.offset));
    }
  }

  void take(const std::vector<SplitRow>& rows, bool after, const std::string& what) {
    for (const SplitRow& row : rows) {
      Wish& wish = wishes_.at(row.intent);
      wish.got += row.quantity;
      if (after && wish.heard <= heard_ && abs(wish.got) > abs(wish.close) && stopped_.contains(row.intent.subscription))
        broken_ = what + " opened for " + text_of(row.intent) + " after the stop at " + std::to_string(stop_);
    }
  }

  std::set<SubscriptionId> stopped_;
  Offset stop_;
  Offset heard_;
  std::map<IdempotencyKey, Offset> signals_;
  std::map<IntentId, Wish> wishes_;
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
  REQUIRE(Openings(history.rig, {members.begin(), members.end()}, stop).broken() == "");
  REQUIRE(history.rig.venue.open_orders().empty());
  REQUIRE(laws.replay_differs() == "");
}

void run_rearmed(std::uint64_t seed) {
  HistoryOptions options;
  options.operators = false;
  History history(seed, options);
  Laws laws(history.rig);
  Stage& rig = history.rig;
  rig.restart();  // from here on by the newest rules
  for (int step = 0; step < 50 + static_cast<int>(seed * 7 % 300); ++step) history.step();
  const TradingScope scope = history.some_scope();
  const auto members = subscriptions_in(rig.state<RiskAuthority>(rig.shard().text()), scope);
  rig.submit(HaltTrading{IdempotencyKey("stop"), OperatorId("eve"), "stop", scope});
  const Offset stop = rig.journal().end(rig.shard());
  for (int step = 0; step < static_cast<int>(seed % 20); ++step) history.step();
  rig.submit(RequestRearm{IdempotencyKey("ask"), OperatorId("eve"), "seen", scope});
  const std::uint64_t request = rig.state<RiskAuthority>(rig.shard().text()).rearm_count;
  const Offset heard = rig.journal().end(rig.shard());
  rig.submit(ConfirmRearm{IdempotencyKey("arm"), OperatorId("eve"), request});
  for (int step = 0; step < 150; ++step) history.step();
  history.settle();
  INFO("TALLY_SEED=" << seed << ", stopped " << text_of(scope));
  REQUIRE(laws.broken() == "");
  REQUIRE(laws.unfinished() == "");
  REQUIRE(Openings(rig, {members.begin(), members.end()}, stop, heard).broken() == "");
  REQUIRE(laws.replay_differs() == "");
}

}  // namespace

TEST_CASE("What was signalled before openings are armed again opens nothing afterwards") {
  if (const char* seed = std::getenv("TALLY_SEED")) return run_rearmed(std::strtoull(seed, nullptr, 10));
  for (std::uint64_t seed = 1; seed <= 200; ++seed) run_rearmed(seed);
}

TEST_CASE(
    "After a stop at any moment nothing opens that the venue did not have before, nothing works in the end, books are exact") {
  if (const char* seed = std::getenv("TALLY_SEED")) return run(std::strtoull(seed, nullptr, 10));
  for (std::uint64_t seed = 1; seed <= 200; ++seed)
    if (seed_rotation::includes(seed)) run(seed);
}
