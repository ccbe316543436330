// Tests that queries about one fact (a corporate action or payment) use a cached index instead of reading the whole journal.
#include "node/account/fact_history.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/samples.hpp"
#include "tests/node/starts/counted_reads.hpp"

using namespace tally;

TEST_CASE("A second query about a fact reads only its bookings and the new entries") {
  const Symbol account("acct-1");
  CountedReads journal(std::make_shared<MemoryJournal>());
  const auto append = [&](const std::vector<Message>& messages) {
    const auto entry = std::make_shared<Entry>(samples::entry_at(account, journal.end(account) + 1));
    for (const Message& message : messages) entry->events.push_back({{}, 0, message});
    const EntryPtr finished = entry;
    journal.append(account, entry->offset, std::span(&finished, 1));
  };
  const auto payment = [](std::uint64_t fact, std::int64_t amount) {
    CashAttributed paid;
    paid.fact = fact;
    paid.broker_cash = Money::whole(amount);
    return paid;
  };
  FactRecorded recorded;
  recorded.key = IdempotencyKey("first");
  recorded.fact->effective_at = Time{7};
  append({recorded, payment(1, 10), payment(2, 500), payment(1, 20)});
  samples::append_up_to(journal, account, 2'000);
  CHECK(fact_shares(journal, account, 1).broker_cash() == Money::whole(30));
  CHECK(journal.entries() >= 2'000);

  append({payment(1, -5)});
  CHECK(fact_shares(journal, account, 1).broker_cash() == Money::whole(25));
  CHECK(fact_shares(journal, account, 3).broker_cash() == Money{});
  CHECK(recorded_fact_time(journal, account, "first") == Time{7});
  CHECK_FALSE(recorded_fact_time(journal, account, "other").has_value());
  CHECK(journal.entries() < 20);

  BookFact undated;
  undated.key = recorded.key = IdempotencyKey("undated");
  undated.undated = true;
  append({undated, recorded});
  CHECK_FALSE(recorded_fact_time(journal, account, "undated").has_value());
}
