#include "node/operations/entity_history.hpp"

#include <set>

#include "actors/programs.hpp"
#include "app/job/scenarios/play.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

// By reading everything.
std::vector<Offset> scanned(const Journal& journal, Symbol shard, const EntityRef& entity) {
  const auto routing = account_program().routing(shard);
  std::vector<Delivery> deliveries;
  std::vector<Offset> found;
  for_each_entry(journal, shard, 1, journal.end(shard), [&](const Entry& entry) {
    routing->deliveries_of(entry, entity, deliveries);
    bool concerned = !deliveries.empty();
    for (const Event& event : entry.events) concerned |= event.stream == entity;
    if (concerned) found.push_back(entry.offset);
  });
  return found;
}

}  // namespace

TEST_CASE("An entity's history is every entry that it heard or said something in, the newest ones asked for") {
  scenario::Play play;
  play.open_account();
  play.signal(1);
  const ClientOrderId order = play.send_order();
  play.stage.submit(play.stage.venue.fill(order, Quantity::whole(2), Price::whole(100), 1, play.stage.now));
  const Journal& journal = play.stage.journal();
  const Symbol shard = play.stage.shard();
  EntityHistory history(journal);
  history.keep_up();
  for (const char* name :
       {"subscription/sub", "netting_book/FIXTURE", "risk_authority/fixture", "investor/ivy", "signal/FIXTURE"}) {
    CAPTURE(name);
    const std::vector<Offset> all = scanned(journal, shard, entity_of(name));
    CHECK(history.newest(shard, entity_of(name), 1'000) == all);
    if (all.size() > 2) CHECK(history.newest(shard, entity_of(name), 2) == std::vector<Offset>(all.end() - 2, all.end()));
  }
  CHECK(history.newest(shard, entity_of("subscription/sub"), 1'000).size() == 4);
  CHECK(history.newest(shard, entity_of("subscription/nobody"), 10).empty());
}

TEST_CASE("That an entity stopped is a part of its history, with the input that it failed on") {
  const Symbol shard("fixture");
  const EntityRef book = entity_of("netting_book/SPY");
  MemoryJournal journal;
  const auto append = [&](Message message) {
    auto entry = std::make_shared<Entry>();
    entry->offset = journal.end(shard) + 1;
    entry->events.push_back({{}, 0, std::move(message)});
    const EntryPtr shared = std::move(entry);
    journal.append(shard, shared->offset, {&shared, 1}, Commit::now);
  };
  append(EntityStopped{book, 7, 3, "cause", {7}});
  append(EntityStopped{entity_of("netting_book/BTC-USD"), 8, 3, "cause", {8}});
  append(InputQuarantined{book, 7, "cause"});
  CHECK(EntityHistory(journal).newest(shard, book, 10) == std::vector<Offset>{1, 3});
}
