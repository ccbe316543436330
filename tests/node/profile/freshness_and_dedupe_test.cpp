// The profile keys dedupe.ttlDays and fluss.freshness.price, from the file to their effect.
#include "actors/signal/signal.hpp"
#include "node/config/profile.hpp"
#include "node/views/indicator_tables/price_table.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/ended.hpp"
#include "tests/support/places.hpp"

using namespace tally;

namespace {

Profile profile_with(const std::string& ttl_days, const std::string& more = "") {
  std::string text = content_of(TALLY_SOURCE_DIR "/cfg/default.yaml");
  const std::string key = "ttlDays: ";
  text.replace(text.find(key) + key.size(), 1, ttl_days);
  return read_profile_text(text + more, "p.yaml");
}

bool remembers_signal_key(const Profile& profile, std::int64_t days) {
  Signal::State state;
  Signal::evolve(state, profile.products.front());
  SignalReceived signal;
  signal.source = SignalSourceId("trend");
  signal.key = IdempotencyKey("first");
  Signal::evolve(state, signal);
  signal.key = IdempotencyKey("second");
  signal.received_at = Time{days * ns_per_day};
  Signal::evolve(state, signal);
  return state.answered.find({Symbol("trend"), IdempotencyKey("first")}) != nullptr;
}

Time at_second(std::int64_t second) { return {second * ns_per_s}; }

BarObserved minute_bar(std::int64_t minute) {
  const Price price = Price::whole(100 + minute);
  return {ProductId("X"), price, price, price, price, Quantity::whole(1), at_second(60 * minute), at_second(60 * minute + 60)};
}

}  // namespace

TEST_CASE("Signal keys are remembered for dedupe.ttlDays") {
  for (const std::int64_t days : {1, 7, 30}) {
    const Profile profile = profile_with(std::to_string(days));
    CHECK(remembers_signal_key(profile, days));
    CHECK_FALSE(remembers_signal_key(profile, days + 1));
  }
  CHECK_THROWS_WITH(profile_with("366"), ContainsSubstring("between 1 and 365"));
}

TEST_CASE("fluss.freshness.price is a duration or a range") {
  const auto bound = [](const std::string& text) {
    return profile_with("7", "\nfluss: {freshness: {price: " + text + "}}\n").price_freshness_ns;
  };
  CHECK(bound("10s") == 10 * ns_per_s);
  CHECK(bound("5-15s") == 15 * ns_per_s);
  CHECK_THROWS_WITH(bound("soon"), ContainsSubstring("fluss.freshness.price"));
}

TEST_CASE("A merged bar whose last minute is missing appears within the freshness bound, and only once") {
  PriceTable table("5m");
  table.limit_staleness(10 * ns_per_s);
  for (std::int64_t minute = 0; minute < 4; ++minute) {
    CHECK(table.advance_to(minute_bar(minute).closed_at).empty());
    CHECK(table.take(minute_bar(minute)).empty());
  }
  CHECK(table.advance_to(at_second(309)).empty());
  const auto rows = table.advance_to(at_second(310));
  REQUIRE(rows.size() == 1);
  CHECK(rows[0].close == Price::whole(103));
  CHECK(table.take(minute_bar(4)).empty());
}

TEST_CASE("The freshness bound does not cut a backlog of bars short") {
  PriceTable table("5m");
  table.limit_staleness(10 * ns_per_s);
  for (std::int64_t minute = 0; minute < 5; ++minute) {
    CHECK(table.advance_to(at_second(9'000 + minute)).empty());
    CHECK(table.take(minute_bar(minute)).size() == (minute == 4 ? 1U : 0U));
  }
}
