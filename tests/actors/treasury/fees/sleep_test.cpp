// A property of fees: the same days cost the same, whether the node was awake or learned of them afterwards in any order.
#include <random>

#include "tests/actors/treasury/accounting/fact_account.hpp"
#include "tests/support/seed_rotation.hpp"

using namespace tally;
using namespace tally::account;

namespace {

struct MissedEvent {
  enum Kind : std::uint8_t { midnight, fill, split, dividend } kind = midnight;
  Time at;
  Price price;  // after the event
};

// Ann and Bob hold 10,000 shares each, and Bob's exit is at the broker. The month ends with the second midnight.
struct SleepingAccount : FactAccount {
  SleepingAccount() {
    days(28);
    for (const char* name : {"ann", "bob"}) {
      join(name, capital);
      signal(name, 1);
      deposit(name, 100'000);
    }
    const InvestorId manager("manager");
    REQUIRE(submit(SetFeeTerms{key(),
                               OperatorId("ada"),
                               {{FactKind::management_fee, Ratio::parse("0.0365"), manager, {}, {}, 1},
                                {FactKind::performance_fee, Ratio::parse("0.2"), manager, {}, {}, 1}}})
                .empty());
    broker_fills = broker_responds = false;
    signal("bob", 0);
  }

  void receive(const MissedEvent& event) {
    if (event.kind == MissedEvent::midnight) {
      const Time day_end = *treasury().day_end;
      rig.submit(ClosingMarksAwaited{day_end});
      rig.submit(DeadlineReached{{EntityKind::treasury, rig.shard()}, "day", day_end});
    } else if (event.kind == MissedEvent::fill) {
      rig.submit(rig.venue.fill(rig.venue.open_orders().front(), Quantity::whole(10'000), event.price, 1, event.at));
    } else {
      AccountFact news = event.kind == MissedEvent::split ? split(4, 1) : dividend("2");
      news.effective_at = event.at;
      std::optional<std::vector<FactHolder>> holders;  // a node reads those of a late fact from its journal
      if (of("ann").position != Quantity::whole(10'000))
        holders.emplace(1, FactHolder{InvestorId("ann"), SubscriptionId("ann"), Quantity::whole(10'000)});
      rig.submit(BookFact{key(), {}, news, holders, true});
    }
  }
  void record_close(const MissedEvent& event) {
    if (event.kind == MissedEvent::midnight) rig.submit(ClosingMarksRecorded{event.at, {{product, event.price, event.at}}});
  }
  void wake_at(const MissedEvent& event) {
    rig.now = event.at + ns_per_s;
    rig.market[product].mark = event.price;
  }
  std::string fees() {
    std::string text = "paid: " + rig.state<Investor>("manager").unallotted.text();
    for (const char* name : {"ann", "bob"})
      text += ", " + got(name, FactKind::management_fee).text() + ' ' + got(name, FactKind::performance_fee).text();
    return text;
  }
};

std::vector<MissedEvent> random_missed_days(Time first_midnight, std::mt19937_64& random) {
  using enum MissedEvent::Kind;
  std::vector<MissedEvent::Kind> kinds{fill, dividend, split};
  for (int day = 0; day < 3; ++day)
    kinds.insert(kinds.begin() + static_cast<std::ptrdiff_t>(random() % (kinds.size() + 1)), midnight);
  std::vector<MissedEvent> events;
  Time at = first_midnight + -ns_per_day;
  for (const MissedEvent::Kind kind : kinds) {
    at = kind == midnight ? Time{(at.ns / ns_per_day + 1) * ns_per_day} : at + ns_per_day / 4;
    const bool is_split = kind == split || std::ranges::count(events, split, &MissedEvent::kind) > 0;
    events.push_back({kind, at, Price::whole(static_cast<std::int64_t>(24 + random() % 6) * (is_split ? 1 : 4))});
  }
  return events;
}

}  // namespace

TEST_CASE("Sleep changes no fee, in whichever order midnights, fills and facts arrive", "[histories]") {
  for (const std::uint64_t seed : seed_rotation::history_seeds(120)) {
    std::mt19937_64 random(seed);
    SleepingAccount awake, asleep;
    const std::vector<MissedEvent> events = random_missed_days(*awake.treasury().day_end, random);
    std::vector<MissedEvent> arrivals = events;
    std::ranges::shuffle(arrivals, random);
    std::string happened, arrived;
    for (const MissedEvent& event : events) {
      happened += "mfsd"[event.kind];
      awake.wake_at(event);
      awake.receive(event);
      awake.record_close(event);
    }
    asleep.wake_at(events.back());
    for (const MissedEvent& event : arrivals) {
      arrived += "mfsd"[event.kind];
      asleep.receive(event);
    }
    for (const MissedEvent& event : events) asleep.record_close(event);

    const MissedEvent next_day{MissedEvent::midnight, *awake.treasury().day_end, events.back().price};
    for (SleepingAccount* account : {&awake, &asleep}) {
      account->wake_at(next_day);
      account->receive(next_day);
      account->record_close(next_day);
    }
    CAPTURE(seed, happened, arrived);
    CHECK(awake.rig.state<Investor>("manager").unallotted > Money{});
    // A fill that is reported after a later split is a drift, and no fee is charged until an operator has assigned it.
    const bool has_drift = arrived.find('s') < arrived.find('f');
    CHECK(asleep.treasury().drifts.empty() != has_drift);
    CHECK_THAT(asleep.fees(), Catch::Matchers::StartsWith(has_drift ? "paid: 0," : awake.fees()));
  }
}
