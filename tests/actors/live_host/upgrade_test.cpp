// Tests of a live shard's first start on a journal that older rules have written.
#include "actors/host/deterministic/deterministic_host.hpp"
#include "actors/host/live/node.hpp"
#include "actors/host/shard/inlet.hpp"
#include "actors/programs.hpp"
#include "messages/formats.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("An upgrade records its start before the deadlines that fell due while the node was off") {
  static constexpr Time noon{20'000 * ns_per_day + ns_per_day / 2};
  const Symbol name("main");
  const auto journal = std::make_shared<MemoryJournal>();
  DeterministicHost old(account_program(), name, [&](Entry entry) {
    if (auto* started = get_if<ShardStarted>(&entry.events.back().body)) started->rules = newest_rules - 1;
    journal->append(name, entry);
  });
  old.submit(ShardStarted{"a", "old", noon}, noon);
  AccountConfigured account{AccountId(name), VenueId("broker"), "USD", one_cent};
  account.interest = {{"", Ratio::parse("0.04")}};
  old.submit(account, noon);
  const Offset old_end = journal->end(name);

  Node node{"a", journal, std::make_shared<TimeAuthority>(TimeAuthority::Mode::live, [] {
              return ClockReadings{noon.ns + ns_per_day, 0, 0, true};
            })};
  ShardOptions options;
  options.shard = name;
  options.program = &account_program();
  node.start_shard(options);
  node.submit_for(name, AlertTriggered{RuleId("NOTE"), Severity::info, "", "", {}}, "test").get();

  std::vector<Message> inputs;
  for_each_entry(*journal, name, old_end + 1, journal->end(name), [&](const Entry& entry) {
    if (entry.is_input()) inputs.push_back(entry.events.back().body);
  });
  const auto* started = get_if<ShardStarted>(&inputs.at(0));
  REQUIRE(started != nullptr);
  CHECK(started->rules == newest_rules);
  CHECK(std::ranges::any_of(inputs, [](const Message& input) { return std::holds_alternative<DeadlineReached>(input); }));
}

TEST_CASE("A broker's report can wait behind the start, although it usually goes first") {
  struct Input {
    Message message;
  };
  const bool with_reports = GENERATE(false, true);
  Inlet<Input> inlet(2);
  REQUIRE(inlet.offer({ShardStarted{}}));
  REQUIRE(inlet.offer({ExecutionReported{}}));
  const std::optional<Input> first = inlet.next(with_reports);
  CHECK((first && std::holds_alternative<ShardStarted>(first->message)) == !with_reports);
}
