// The trace of an intent distinguishes an order that was never sent from one that the venue rejected.
#include "node/views/trace.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/account_story.hpp"

using namespace tally;

namespace {

// The trace of an entry whose order ends with `rule` as soon as it is commanded.
IntentTrace trace_of_order_ended_by(const char* rule) {
  AccountStory story;
  story.minute("42000", "475");
  story.deposit("ada", "100000");
  story.subscribe("ada-spy", "ada", "trend", "SPY", "50000");
  story.signal("trend", "SPY", 1);
  for (int i = 0; i < 3; ++i) story.minute("42000", "475");

  MemoryJournal edited;
  std::optional<OrderRejected> ended;
  for_each_entry(story.journal(), story.account(), 1, story.journal().committed(story.account()), [&](const Entry& entry) {
    if (ended) return;
    Entry copy = entry;
    for (const Event& event : entry.events)
      if (const auto* order = get_if<OrderCommanded>(&event.body)) {
        ended = OrderRejected{order->order, order->batch, order->quantity, RuleId(rule), "test"};
        copy.events.push_back({event.stream, event.stream_sequence + 1, *ended});
      }
    edited.append(story.account(), copy);
  });
  REQUIRE(ended.has_value());
  return traces(edited, story.account(), std::nullopt).at(0);
}

}  // namespace

TEST_CASE("A trace does not report an unsent order as rejected by the venue") {
  constexpr std::size_t venue_events = 4;  // stage S05
  const IntentTrace unsent = trace_of_order_ended_by("SEND_REFUSED");
  CHECK(unsent.provider_callback == "none");
  CHECK(unsent.stages.at(venue_events).records.empty());

  const IntentTrace rejected = trace_of_order_ended_by("VENUE_REJECTED");
  CHECK(rejected.provider_callback == "rejected");
  CHECK(rejected.stages.at(venue_events).records.size() == 1);
}
