// Random histories of an account with protective stops. The sources a and b have stops, and c has none.
#include <iostream>
#include <random>

#include "messages/json.hpp"
#include "tests/actors/account/protected_account.hpp"
#include "tests/persistence/simulation/seeds.hpp"

using namespace tally;
using namespace tally::account;

namespace {

using Situations = std::map<std::string, int>;

class StopHistory : public ProtectedAccount {
 public:
  StopHistory(std::uint64_t seed, Situations& seen) : random_(seed), seen_(seen) {}

  void run() {
    if (below(3) == 0) submit(ProductDefined{product, Quantity::whole(1), Price::parse("0.01"), 1, one_cent, 200});
    blocks_opposite = below(2) == 0;
    if (below(3) != 0) report_broker_terms();
    report_instrument(0);
    for (const char* name : names) join(name, 30 + below(200));
    protect("a");
    protect("b", "2");
    for (int round = 0; round < 8; ++round) {
      for (int steps = 5 + below(25); steps > 0; --steps) step();
      check_at_rest();
      if (stops().empty()) continue;
      rare_event();
      check_at_rest();
    }
    for (const char* source : sources) signal(source, 0);
    check_at_rest();
    REQUIRE(rig.venue.open_orders().empty());
    REQUIRE(at_broker() == Quantity{});
    check_journal();
    pool.check_replay();
  }

 private:
  static constexpr std::array names{"a1", "a2", "a3", "b1", "b2", "c1"};
  static constexpr std::array sources{"a", "b", "c"};

  int below(int bound) { return static_cast<int>(random_() % static_cast<std::uint64_t>(bound)); }
  const char* any_of(const auto& list) { return list[random_() % list.size()]; }
  Price moved(int percent) {
    return Price::from_units(rig.market[product].mark.units() * (100 + percent) / 1'000'000'000 * 10'000'000);
  }

  void move_price() {
    const std::size_t before = reports.size();
    const int percent = below(3) == 0 ? 40 : 100;
    move_market(moved(below(11) - 5), percent);
    for (std::size_t i = before; i < reports.size(); ++i) {
      const auto& fill = std::get<ExecutionReported>(reports[i]);
      if (fill.leaves_quantity > Quantity{}) ++seen_["partial fill"];
      for (const Message& request : rig.to_venue)
        if (const auto* cancel = get_if<OrderCancelCommanded>(&request); cancel && cancel->order == fill.order)
          ++seen_["trigger during a cancel"];
    }
    show_price();
  }

  void step() {
    const int kind = below(100);
    const char* source = any_of(sources);
    const char* name = any_of(names);
    if (kind < 20) {
      input(signal_of(source, std::min(below(4) - 1, 1), "0.03"));
    } else if (kind < 34) {
      move_price();
    } else if (kind < 52) {
      take_request();
    } else if (kind < 72) {
      deliver_report();
    } else if (kind < 80) {
      fill_orders(below(2) == 0 ? 50 : 100);
    } else if (kind < 86) {
      wait(1);
    } else if (kind < 90) {
      input(WithdrawFunds{pool.key(), InvestorId(name), Money::whole(100 + below(500)), true});
      if (!stops().empty()) ++seen_["withdrawal"];
    } else if (kind < 92) {
      input(EnterLate{pool.key(), OperatorId("ada"), SubscriptionId(name)});
    } else if (kind < 94) {
      rig.advance(20 * ns_per_s);
    } else if (kind < 96) {
      restart();
      ++seen_["failover"];
    } else if (kind < 97) {
      ignores_cancels = true;
    } else if (kind < 99) {
      (kind == 97 ? rejects_stops : rejects_orders) = "no";
    } else {
      input(instruction("a", "0"));
      input(instruction("a", "1"));
    }
  }

  void expire_stop() {
    submit(rig.venue.expire(stops().front().order, rig.now));
    wait(20);
    ++seen_["expiry"];
  }

  void crash_during_outage() {
    const Quantity before = at_broker();
    move_market(moved(stops().front().side == Side::sell ? -12 : 12));
    const Quantity after = at_broker();
    rig.now = rig.now + ns_per_day;
    restart();
    check_at_rest();
    std::map<SubscriptionId, Money> due;
    for (const char* name : names)
      due[SubscriptionId(name)] = pool.of(name).income + notional(Price::parse("0.1"), pool.of(name).position);
    submit(BookFact{pool.key(), OperatorId("ada"),
                    AccountFact{.effective_at = rig.now, .product = product, .per_unit = Money::parse("0.1")}});
    for (const char* name : names) REQUIRE(pool.of(name).income == due[SubscriptionId(name)]);
    if (after != before) ++seen_["dividend after a fill in an outage"];
  }

  // Trades while the market is reported closed. The test broker accepts the orders and even fills them.
  void trade_while_closed() {
    const std::size_t cancels = rig.all<OrderCancelCommanded>().size();
    close_market(100);
    input(signal_of(below(2) == 0 ? "a" : "b", 0));
    if (rig.all<OrderCancelCommanded>().size() > cancels) ++seen_["queued exit"];
    for (int steps = below(20); steps > 0; --steps) step();
  }

  void rare_event() {
    const int kind = below(6);
    const Offset backup = rig.journal().end(rig.shard());
    const ClientOrderId first = stops().front().order;
    if (kind <= 1) expire_stop();
    if (kind == 1) {
      restart(backup);
      // A broker process resends the final status of an order that the restored journal shows as open.
      reports.emplace_back(rig.venue.expire(first, rig.now));
      ++seen_["restored backup"];
    }
    if (kind == 2) crash_during_outage();
    if (kind == 4) trade_while_closed();
    if (kind != 3) return;
    if (below(2) == 0) submit(rig.venue.cancel(stops().front().order, rig.now));
    const bool forward = rig.market[product].mark > Price::whole(70);
    split(forward ? 3 : 1, 2);
    ++seen_["split"];
  }

  void check_at_rest() {
    ignores_cancels = false;
    rejects_stops = rejects_orders = "";
    for (int round = 0; round < 2; ++round) {
      wait(150);
      show_price();
      submit(RequestReconciliation{pool.key(), "operator"});
    }
    // The retry of a pending entry may be in its netting window.
    for (int round = 0; round < 3 && rig.state<NettingBook>(product.text()).window; ++round) wait(1);
    Quantity net, protectable, shown, rests;
    const std::vector<ProtectedPosition> protections = rows();
    for (const std::string name : names) {
      CAPTURE(name);
      const Subscription::State& state = pool.of(name.c_str());
      net += state.position;
      REQUIRE((!unwanted(state) && outstanding(state) == Quantity{} && !state.withdrawal));
      const auto row = std::ranges::find(protections, SubscriptionId(name), &ProtectedPosition::subscription);
      REQUIRE((row != protections.end()) == (name != "c1" && state.position != Quantity{}));
      if (row == protections.end()) continue;
      REQUIRE((row->position == state.position && row->level && !row->triggered && !row->unrested_since));
      REQUIRE(sign(rig.market[product].mark - *row->level) == sign(state.position));
      if (sign(state.position) == sign(at_broker())) protectable += abs(state.position);
      if (row->watched != Quantity{}) ++seen_["opposite sources"];
      shown += row->resting;
    }
    for (const OrderCommanded& stop : stops()) rests += stop.quantity;
    REQUIRE(net.text() == at_broker().text());
    REQUIRE(rests.text() == std::min(protectable, abs(net)).text());
    REQUIRE(rests.text() == shown.text());
    REQUIRE(pool.treasury().drifts.empty());
  }

  // Checks that after a stop has triggered, an entry in the same direction follows a new signal or operator command.
  void check_journal() {
    std::map<SignalSourceId, Time> opened;
    std::map<std::pair<SignalSourceId, int>, Time> stopped;
    for_each_entry(rig.journal(), rig.shard(), 1, rig.journal().end(rig.shard()), [&](const Entry& entry) {
      for (const Event& event : entry.events) {
        if (const auto* sent = get_if<SendSignal>(&event.body); sent && sent->direction.value != 0)
          opened[sent->source] = entry.at;
        if (const auto* late = get_if<EnterLate>(&event.body))
          opened[SignalSourceId(late->subscription.text().substr(0, 1))] = entry.at;
        if (const auto* stop = get_if<StopTriggered>(&event.body)) {
          stopped[{stop->source, stop->direction.value}] = stop->at;
          if (!stop->batch) ++seen_["watched trigger"];
        }
        if (const auto* alert = get_if<AlertTriggered>(&event.body)) ++seen_[std::string(alert->rule.text())];
        if (const auto* stalled = get_if<OrderStalled>(&event.body); stalled && stalled->batch.kind == BatchKind::stop)
          ++seen_["stalled cancel"];
        const auto* batch = get_if<NettingBatchFormed>(&event.body);
        if (!batch) continue;
        for (const BatchRow& row : batch->rows)
          if (opened[row.source] < stopped[{row.source, sign(row.open)}])
            FAIL(text_of(row.intent) << " reopens a stopped position");
      }
    });
  }

  std::mt19937_64 random_;
  Situations& seen_;
};

void print_history(const scenario::Stage& rig) {
  for_each_entry(rig.journal(), rig.shard(), 1, rig.journal().end(rig.shard()), [](const Entry& entry) {
    for (const Event& event : entry.events) std::cout << entry.offset << ' ' << to_json(event.body) << '\n';
  });
}

}  // namespace

TEST_CASE("No stop sells more than its owners hold, and no orphan remains, in random histories", "[histories]") {
  const std::uint64_t only = simulation::number_from("TALLY_SEED", 0);
  const std::uint64_t first = seed_rotation::first_seed();
  const std::uint64_t count = only != 0 ? 1 : simulation::number_from("TALLY_SIMULATION_SEEDS", 60);
  Situations seen;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    INFO("Repeat with TALLY_SEED=" << seed);
    StopHistory history(seed, seen);
    try {
      history.run();
    } catch (...) {
      if (only != 0) print_history(history.rig);
      throw;
    }
  }
  if (count < 60) return;
  for (const char* situation : {"trigger during a cancel", "partial fill", "opposite sources", "withdrawal", "split", "expiry",
                                "dividend after a fill in an outage", "failover", "restored backup", "watched trigger",
                                "ORPHAN_STOP", "stalled cancel", "STOP_REFUSED", "queued exit"}) {
    INFO(situation);
    CHECK(seen[situation] >= 3);
  }
}
