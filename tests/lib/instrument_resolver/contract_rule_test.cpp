// Tests of contract selection for a strategy that trades an underlying. Futures are selected daily, and options at each entry.
#include <rapidcheck.h>

#include "market/instrument_resolver/contract_rule.hpp"
#include "tests/lib/instrument_resolver/chains.hpp"

using namespace tally;
using namespace tally::instruments;
using namespace tally::instruments::test;

namespace {

const Zone new_york("America/New_York");
const Day december = day_of("2013-12-20"), march = day_of("2014-03-21");
const std::string december_name = "ES-2013-12-20", march_name = "ES-2014-03-21", june_name = "ES-2014-06-20";

Time at(std::string_view date, std::int64_t hours = 12) { return {new_york.start_of(day_of(date)) + hours * 3'600 * ns_per_s}; }

FutureChain on(std::string_view date, std::int64_t volume_december, std::int64_t volume_march) {
  const auto row = [](Day expiry, std::int64_t volume) {
    return FutureRow{expiry, price("1800"), contracts(volume), contracts(volume)};
  };
  return {"ES", day_of(date), {row(march, volume_march), row(december, volume_december), row(day_of("2014-06-20"), 1)}};
}

FutureRule roll(std::string_view text) {
  FutureRule rule;
  read_roll(text, rule);
  return rule;
}

std::string name_of(const Answer& answer) {
  if (const auto* found = get_if<InstrumentResolved>(&answer)) return found->instrument;
  return std::string(std::get<InstrumentRejected>(answer).rule_id.text());
}

FutureContracts futures(const FutureRule& rule, std::vector<FutureChain> chains) {
  return FutureContracts("ES", "roll=" + roll_text(rule), rule, new_york, {}, std::move(chains));
}

}  // namespace

TEST_CASE("A roll by volume selects the next future from the day on which it has more volume, and never rolls back") {
  const FutureContracts rule =
      futures(roll("volume"), {on("2013-12-11", 9, 1), on("2013-12-12", 4, 5), on("2013-12-13", 7, 5), on("2013-12-16", 2, 5)});
  CHECK(name_of(rule.meant(at("2013-12-11"))) == december_name);
  CHECK(rule.stays(december_name, at("2013-12-11")));
  CHECK(name_of(rule.meant(at("2013-12-12", 0))) == march_name);
  CHECK_FALSE(rule.stays(december_name, at("2013-12-12", 0)));
  CHECK(name_of(rule.meant(at("2013-12-13"))) == march_name);
  CHECK(rule.read_at(at("2013-12-15")) == march_name);  // a Sunday uses Friday's chain
}

TEST_CASE("A stale chain selects no contract, and a held contract is kept until its last day") {
  const FutureContracts rule = futures(roll("volume"), {on("2013-12-10", 9, 1)});
  CHECK(rule.read_at(at("2013-12-14")) == december_name);
  CHECK(name_of(rule.meant(at("2013-12-15"))) == "CHAIN_INCOMPLETE");
  CHECK(name_of(rule.meant(at("2013-12-09"))) == "CHAIN_INCOMPLETE");
  CHECK(rule.stays(december_name, at("2013-12-19")));
  CHECK_FALSE(rule.stays(december_name, at("2013-12-20", 0)));
  CHECK(rule.ends(december_name, at("2013-12-20", 0)));
}

TEST_CASE("No future is selected on its last trading day, regardless of volume") {
  const FutureContracts rule = futures(roll("volume"), {on("2013-12-19", 9, 1), on("2013-12-20", 9, 1)});
  CHECK(name_of(rule.meant(at("2013-12-19"))) == december_name);
  CHECK(name_of(rule.meant(at("2013-12-20"))) == march_name);
}

TEST_CASE("A rule for the second future stays one contract behind the front one") {
  FutureRule second = roll("days:2");
  second.behind = 1;
  const FutureContracts rule =
      futures(second, {on("2013-12-11", 9, 1), on("2013-12-12", 9, 1), on("2013-12-13", 9, 1), on("2013-12-17", 9, 1)});
  CHECK(name_of(rule.meant(at("2013-12-13"))) == march_name);
  CHECK(name_of(rule.meant(at("2013-12-17"))) == march_name);
  CHECK(name_of(rule.meant(at("2013-12-18"))) == june_name);
}

TEST_CASE("A held option is kept until its roll day, regardless of the minimum days for a new one") {
  OptionRule call = rule("otm:1");
  call.expiry = expiry_rule_of("monthly,min-days:14,roll:5");
  const auto chains = [](Time moment) {
    OptionChain now = chain();
    now.at = now.underlying_at = moment;
    now.today = new_york.day_number(moment.ns);
    for (OptionRow& row : now.rows) row.quoted_at = moment;
    return now;
  };
  const OptionContracts contracts("ABC", "otm:1", call, new_york, {}, chains);
  CHECK(name_of(contracts.meant(at("2014-06-05"))) == "ABC-2014-06-21-C-105");
  CHECK(name_of(contracts.meant(at("2014-06-09"))) == "ABC-2014-07-19-C-105");
  CHECK(contracts.stays("ABC-2014-06-21-C-105", at("2014-06-15")));
  CHECK_FALSE(contracts.stays("ABC-2014-06-21-C-105", at("2014-06-16")));
  CHECK_FALSE(contracts.ends("ABC-2014-06-21-C-105", at("2014-06-19")));
  CHECK(contracts.ends("ABC-2014-06-21-C-105", at("2014-06-20")));  // the expiry is a Saturday, so Friday is the last trading day
}

TEST_CASE("An option is never bought on its last day of trading") {
  OptionRule call = rule("atm");
  const OptionContracts contracts("ABC", "atm", call, new_york, {}, [](Time moment) {
    OptionChain now = chain();
    now.at = now.underlying_at = moment;
    now.today = new_york.day_number(moment.ns);
    for (OptionRow& row : now.rows) row.quoted_at = moment;
    return now;
  });
  CHECK(name_of(contracts.meant(at("2014-06-19"))) == "ABC-2014-06-21-C-100");
  CHECK(name_of(contracts.meant(at("2014-06-20"))) == "ABC-2014-07-19-C-100");
}

TEST_CASE("For any chains, the selection never rolls back, and a selected contract is neither rolled nor on its last day") {
  REQUIRE(rc::check([] {
    std::vector<FutureChain> chains;
    const Day first = day_of("2013-12-01");
    for (Day day = first; day < first + 40; ++day) {
      if (*rc::gen::inRange(0, 4) == 0) continue;
      FutureChain chain{"ES", day, {}};
      for (const char* expiry : {"2013-12-20", "2014-03-21", "2014-06-20"})
        if (day_of(expiry) >= day && *rc::gen::inRange(0, 9) != 0)
          chain.rows.push_back({day_of(expiry), price("1800"), contracts(*rc::gen::inRange(0, 9)), {}});
      chains.push_back(std::move(chain));
    }
    const FutureContracts rule = futures(roll(*rc::gen::element<std::string>("volume", "days:0", "days:5")), chains);
    std::string before;
    for (Day day = first; day < first + 50; ++day) {
      const Time now{new_york.start_of(day)};
      const auto name = rule.read_at(now);
      RC_ASSERT(name.has_value() == std::holds_alternative<InstrumentResolved>(rule.meant(now)));
      if (!name) continue;
      RC_ASSERT(*name == name_of(rule.meant(now)));
      RC_ASSERT(*name >= before);
      RC_ASSERT(rule.stays(*name, now));
      RC_ASSERT(!rule.ends(*name, now));
      before = *name;
    }
  }));
}
