// An account for tests of entries and exits that cannot trade at once.
#pragma once

#include "tests/actors/groups/multi_product_account.hpp"

namespace tally::account {

// Subscription A has 10,000 and trades A. The products B and C are for a group or a roll. All cost 100.
struct EntryAccount : MultiProductAccount {
  const OperatorId ada{"ada"};

  EntryAccount() : MultiProductAccount(30'000) {
    for (const char* product : {"A", "B", "C"}) {
      submit(share(product));
      price(product, "100");
    }
    submit(subscription("A", 10'000));
  }

  // Builds a signal whose entry may be retried for `seconds`.
  SendSignal timed(const char* product, std::int8_t direction, std::int64_t seconds = 86'400) {
    return {key(), source, ProductId(product), {direction}, {}, false, EntryWindow{rig.now, rig.now + seconds * ns_per_s}};
  }
  void set_open(const char* product, bool open) {
    submit(InstrumentReported{
        ProductId(product), AccountId(rig.shard()), Quantity::whole(1), Price::parse("0.01"), {}, {}, {}, open, "", rig.now});
  }
  // Sends a long signal while the market is closed, which leaves a pending entry.
  void defer_long() {
    set_open("A", false);
    submit(timed("A", 1));
    REQUIRE(of("A").pending);
  }
  void halt_and_resume(const TradingScope& scope) {
    submit(HaltTrading{key(), ada, "test", scope});
    submit(RequestRearm{key(), ada, "test", scope});
    REQUIRE(submit(ConfirmRearm{key(), ada, rig.last<RearmRequested>().request}).empty());
  }
  void set_active(bool active) {
    ChangeSubscription change{key(), SubscriptionId("A"), ann, terms()};
    change.terms.active = active;
    submit(change);
  }
  void add_group() {
    submit(AddGroup{key(), GroupId("g"), ann, source, {ProductId("B"), ProductId("C")}, Money::whole(10'000), 1, terms()});
  }
  void add_bob(const char* of_source) {
    const InvestorId bob("bob");
    submit(DepositFunds{key(), bob, Money::whole(5'000)});
    submit(AddSubscription{key(), SubscriptionId("bob"), bob, SignalSourceId(of_source), ProductId("A"), Money::whole(5'000),
                           terms()});
  }
  void split_in_two(const char* product = "A") {
    AccountFact split{FactKind::split, rig.now, ProductId(product)};
    split.new_shares = 2;
    split.old_shares = 1;
    rig.submit(BookFact{key(), ada, split});
    price(product, "50");
  }
  // Passes the newest order to the broker, without an acknowledgement or a fill.
  ClientOrderId take_order() {
    const OrderCommanded order = rig.last<OrderCommanded>();
    std::erase_if(rig.to_venue, [](const Message& effect) { return std::holds_alternative<OrderCommanded>(effect); });
    rig.venue.take(order);
    return order.order;
  }
  void reject_as_lost(const ClientOrderId& order) {
    ExecutionReported report = rig.venue.cancel(order, rig.now);
    rig.to_venue.clear();  // there is nothing to cancel
    report.type = ExecutionType::rejected;
    report.text = "NOT_AT_VENUE: the broker has no record of it";
    rig.submit(report);
  }
  std::size_t orders() const { return rig.all<OrderCommanded>().size(); }
};

}  // namespace tally::account
