// Tests that the backtest fast path disables itself for every field and risk rule that it does not explicitly support.
#include "actors/host/backtest/fast_path/coverage.hpp"

#include <set>

#include "messages/formats.hpp"
#include "tests/actors/fast_path/world.hpp"

using namespace tally;
using namespace tally::backtest;
using fast_path::sets_only;

namespace {

// Values that constrain the test worlds, for each type that a limit can have. A limit of a new type needs an overload.
std::vector<std::optional<Quantity>> tight_values(const std::optional<Quantity>&) { return {Quantity::whole(20), std::nullopt}; }
std::vector<std::optional<Money>> tight_values(const std::optional<Money>&) { return {Money::whole(900), Money::whole(30'000)}; }
std::vector<std::optional<Ratio>> tight_values(const std::optional<Ratio>&) {
  return {Ratio::parse("0.01"), Ratio::parse("0.3")};
}
std::vector<std::optional<std::int64_t>> tight_values(const std::optional<std::int64_t>&) { return {0, 1}; }
std::vector<std::int64_t> tight_values(std::int64_t) { return {1}; }
std::vector<bool> tight_values(bool value) { return {!value}; }

}  // namespace

TEST_CASE("The fast path lists exactly the entry rules and alerts of the risk authority") {
  std::set<std::string_view> rules;
  for (const OpeningRule& rule : opening_rules()) rules.insert(rule.id);
  for (const NamedRule& rule : alert_rules()) rules.insert(rule.id);
  INFO("Backtests are slow until fast_path/coverage.cpp lists the new rule. See docs/internals/contributing.md.");
  std::set<std::string_view> covered;
  for (const Code code : fast_path::covered_rules()) covered.insert(text_of(code));
  CHECK(covered == rules);
  CHECK(fast_path::covered_rules_version == newest_rules);
}

TEST_CASE("An entry rule or alert that the fast path does not list is reported as uncovered") {
  CHECK(fast_path::first_uncovered(opening_rules(), alert_rules()).empty());
  OpeningRule entry_rule = opening_rules().front();
  entry_rule.id = "NO_ENTRIES_ON_FRIDAYS";
  CHECK(fast_path::first_uncovered({&entry_rule, 1}, alert_rules()) == "NO_ENTRIES_ON_FRIDAYS");
  const NamedRule alert{"CONCENTRATION", ""};
  CHECK(fast_path::first_uncovered(opening_rules(), {&alert, 1}) == "CONCENTRATION");
}

TEST_CASE("A field that is not handled must have its default value") {
  RiskState state;
  state.cash = Money::whole(5);
  CHECK(sets_only<"cash keys">(state));
  CHECK_FALSE(sets_only<"peak keys">(state));

  SECTION("a flag whose default is true, in a nested struct") { state.limits.allow_short = false; }
  SECTION("an optional") { state.limits.position_max = Quantity{}; }
  SECTION("a container") { state.rejections.emplace_back(); }
  SECTION("an enumeration") { state.picker_key = PickerKey::account_and_source; }
  SECTION("a name") { state.back_on = SignalSourceId("crossing"); }
  CHECK_FALSE(sets_only<"cash keys">(state));
}

TEST_CASE("Each risk limit has the same effect on the fast path as in the entities") {
  const Place place;
  write_worlds(place);
  shape::for_each_member<RiskLimits>([&](auto member) {
    const std::string limit = member.name;
    const auto initial = RiskLimits{}.*member.pointer;
    bool changed_a_result = false;
    for (const std::uint64_t seed : {1, 2, 3, 4}) {
      World world(place, seed);
      const RunOutput unconstrained = world.run(RunMode::fast_path);
      for (const auto& value : tight_values(initial)) {
        CAPTURE(limit, seed);
        world.config().profile.limits.*member.pointer = value;
        const RunOutput by_entities = world.run(RunMode::entities);
        CHECK(difference(by_entities, world.run(RunMode::fast_path)) == "");
        changed_a_result = changed_a_result || by_entities.lines != unconstrained.lines;
      }
    }
    CAPTURE(limit);
    if (shape::is_optional<std::remove_const_t<decltype(initial)>>) CHECK(changed_a_result);
  });
}

TEST_CASE("A backtest with the fast path turned off gives every input to the entities, with the same result") {
  const Place place;
  write_worlds(place);
  std::uint64_t fast_inputs = 0;
  for (const std::uint64_t seed : {1, 2, 3, 4}) {
    World world(place, seed);
    const RunOutput with = world.run(RunMode::fast_path);
    world.config().fast_path = false;
    const RunOutput without = world.run(RunMode::fast_path);
    CHECK(without.fast_inputs == 0);
    CHECK(difference(with, without) == "");
    fast_inputs += with.fast_inputs;
  }
  CHECK(fast_inputs > 0);
}
