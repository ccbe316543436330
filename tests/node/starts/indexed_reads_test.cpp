// Reads whose cost follows the size of their result: each gives the same result as a read of the whole journal.
#include <boost/json.hpp>

#include "messages/json_codec.hpp"
#include "node/views/shard_statistics.hpp"
#include "node/views/signal_history.hpp"
#include "node/views/trace.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/actors/account/history.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/starts/counted_reads.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

// A random account history in a journal that counts its reads.
struct RandomJournal {
  RandomJournal(std::uint64_t seed, const account::HistoryOptions& options) : history(seed, options) {}

  void grow_to(Offset entries) {
    const Journal& source = history.rig.journal();
    while (source.end(shard) < entries) history.step();
    for_each_entry(source, shard, journal.end(shard) + 1, source.end(shard),
                   [&](const Entry& entry) { memory->append(shard, entry); });
  }

  void append(Message message) {
    Entry entry = *memory->read(shard, memory->end(shard), 1).at(0);
    ++entry.offset;
    entry.events = {Event{{}, 0, std::move(message)}};
    memory->append(shard, entry);
  }

  account::History history;
  const Symbol shard = history.rig.shard();
  const std::shared_ptr<MemoryJournal> memory = std::make_shared<MemoryJournal>();
  CountedReads journal{memory};
  const TemporaryDirectory directory;
};

template <class T>
std::string json_text(const T& value) {
  return boost::json::serialize(state_json(value));
}

// Events that the random history lacks, each long after the intent that it concerns.
void append_late_events(RandomJournal& account) {
  const std::vector<IntentTrace> all = traces(account.journal, account.shard, std::nullopt);
  const IntentTrace& oldest = *std::ranges::find_if(all, [](const IntentTrace& trace) { return !trace.orders.empty(); });
  const SubscriptionId subscription = all.back().intent.subscription;
  for (const std::string& subject : {text_of(oldest.intent), std::string(subscription.text())}) {
    AlertTriggered alert;
    alert.subject = subject;
    account.append(alert);
  }
  OrderChangeCommanded change;
  change.order = oldest.orders.front();
  change.product = oldest.product;
  account.append(change);
  PositionsConverted converted;
  converted.rows.emplace_back().subscription = subscription;
  converted.rows.back().after = Quantity::whole(1);
  account.append(converted);
  PositionsSettled settled;
  settled.rows.emplace_back().subscription = subscription;
  settled.rows.back().quantity = Quantity::whole(1);
  account.append(settled);
}

}  // namespace

TEST_CASE("A trace through the index equals the trace of the whole journal") {
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    RandomJournal account(seed, {.entity_failures = true, .odd_facts = true, .spot = seed % 3 == 0});
    account.grow_to(2'500);
    append_late_events(account);
    const TraceIndex index{account.directory.path(), seed <= 3 ? 1U : 37U};
    const std::vector<IntentTrace> all = traces(account.journal, account.shard, std::nullopt);
    REQUIRE(all.size() > 20);
    for (const IntentTrace& whole : all) {
      CAPTURE(seed, text_of(whole.intent));
      REQUIRE(json_text(indexed_trace(account.journal, account.shard, whole.intent, index).at(0)) == json_text(whole));
    }
    CHECK(indexed_trace(account.journal, account.shard, {all.front().intent.subscription, 1'000'000}, index).empty());
  }
}

TEST_CASE("An old trace, the newest signals and the statistics read no more entries in a longer journal") {
  RandomJournal account(7, {});
  const TraceIndex index{account.directory.path(), 64};
  std::vector<std::uint64_t> entries_read;
  for (const Offset entries : {4'000U, 12'000U}) {
    account.grow_to(entries);
    const IntentId intent = traces(account.journal, account.shard, std::nullopt).at(0).intent;
    for (int call = 0; call < 2; ++call) {  // the first one extends the cache
      account.journal.entries();
      REQUIRE(indexed_trace(account.journal, account.shard, intent, index).size() == 1);
      REQUIRE(signal_history(account.journal, account.directory.path(), account.shard, 5).size() == 5);
      REQUIRE(shard_statistics(account.journal, account.shard).events > entries);
    }
    entries_read.push_back(account.journal.entries());
  }
  CHECK(entries_read[0] < 1'000);
  CHECK(entries_read[1] <= entries_read[0] + index.entries_per_block);
}

TEST_CASE("Cached signals and statistics equal those of the whole journal") {
  RandomJournal account(8, {});
  for (const Offset entries : {500U, 6'000U, 6'200U, 9'000U}) {
    account.grow_to(entries);
    std::vector<RecordedSignal> all;
    std::uint64_t events = 0;
    for_each_entry(account.journal, account.shard, 1, account.journal.end(account.shard), [&](const Entry& entry) {
      events += entry.events.size();
      for (const Event& event : entry.events)
        if (const auto* signal = get_if<SignalReceived>(&event.body)) all.push_back({entry.offset, *signal});
    });
    for (const std::size_t last : {3U, 0U, 1U, 100U, 1'000'000U}) {
      CAPTURE(entries, last);
      const auto listed = signal_history(account.journal, account.directory.path(), account.shard, last);
      REQUIRE(listed.size() == (last == 0 ? all.size() : std::min(last, all.size())));
      for (std::size_t i = 0; i < listed.size(); ++i)
        REQUIRE(json_text(listed[i]) == json_text(all[all.size() - listed.size() + i]));
    }
    const ShardStatistics statistics = shard_statistics(account.journal, account.shard);
    CHECK(statistics.events == events);
    CHECK(statistics.events_by_type.at("SignalReceived") == all.size());
    CHECK(statistics.first == account.journal.read(account.shard, 1, 1).at(0)->at);
  }
}
