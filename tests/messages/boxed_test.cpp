// Tests of boxed message fields, which are stored on the heap but behave like values.
#include "messages/boxed.hpp"

#include "messages/earlier_versions.hpp"
#include "messages/stored_codec.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("A copy of a message does not share its boxed fields") {
  BookFact original;
  original.fact->symbol = "OLD";
  BookFact copy = original;
  copy.fact->symbol = "NEW";
  CHECK(original.fact->symbol == "OLD");
}

TEST_CASE("A message can be decoded into one that was moved from") {
  BookFact message;
  message.fact->symbol = "NEW";
  const std::vector<std::byte> bytes = store_state(message);
  const BookFact moved = std::move(message);
  stored::read_payload(BookFact::about.version, bytes, message);  // NOLINT(bugprone-use-after-move)
  CHECK(*message.fact == *moved.fact);
}

TEST_CASE("An empty boxed field does not raise the version in which a message is stored") {
  SubscriptionUpdated updated;
  StrategyVersionAdopted adopted;
  CHECK(oldest_version(updated).version == 1);
  CHECK(oldest_version(adopted).version == 1);
  updated.ceiling.emplace();
  adopted.extensions.emplace();
  CHECK(oldest_version(updated).version == 3);
  CHECK(oldest_version(adopted).version == 3);
}
