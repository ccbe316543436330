// Test fixture for investment plans (model portfolios). The products A to D cost 100, and the plan `main` has 60 % in A and 40 %
// in B. Its signal source is long in both.
#pragma once

#include "actors/treasury/plans/plans.hpp"
#include "tests/actors/groups/multi_product_account.hpp"

namespace tally::account {

struct PlanAccount : MultiProductAccount {
  const OperatorId ada{"ada"};
  const InvestorId bob{"bob"};
  const PlanId main{"main"};

  PlanAccount() : MultiProductAccount(10'000) {
    for (const char* product : {"A", "B", "C", "D"}) {
      submit(share(product));
      price(product, "100");
    }
    REQUIRE(submit(SetPlan{key(), ada, {main, {part("A", "0.6"), part("B", "0.4")}}}).empty());
    signal("A", 1, "0.1");
    signal("B", 1, "0.1");
  }

  PlanPart part(const char* product, const char* weight, std::int64_t leverage = 1) const {
    return {source, {ProductId(product)}, Ratio::parse(weight), terms(leverage)};
  }
  PlanPart rotation(const char* weight) const {
    return {source, {ProductId("B"), ProductId("C"), ProductId("D")}, Ratio::parse(weight), terms(), 2};
  }
  std::string change(std::vector<PlanPart> parts, bool waits = false) {
    return submit(SetPlan{key(), ada, {main, std::move(parts), waits}, PlanAction::change});
  }
  std::string run(Message command) {
    std::string denial = submit(std::move(command));
    wait_seconds(2);  // lets a rotation group finish collecting its signals
    return denial;
  }
  // Adds an investor to the plan with a deposit of `amount`.
  std::string add(const char* name, std::int64_t amount) {
    return run(FollowPlan{key(), ada, InvestorId(name), main, Money::whole(amount)});
  }
  std::string deposit(std::int64_t amount) { return run(DepositFunds{key(), bob, Money::whole(amount)}); }
  std::string rebalance() { return run(RebalanceInvestors{key(), ada, {}, main}); }
  std::string undo_deposit(std::uint64_t number) { return run(ReverseBooking{key(), ada, BookingKind::deposit, number, "typo"}); }
  // Sets a new price, records it and confirms it as an operator.
  void move(const char* product, const std::string& to) {
    price(product, to);
    submit(ChargeFees{key(), ada});  // records the current marks as a side effect
    submit(ConfirmPrice{key(), ada, ProductId(product)});
  }
  void set_market(const char* product, bool open, std::int64_t notional_min = 0) {
    submit(InstrumentReported{ProductId(product),
                              AccountId(rig.shard()),
                              treasury().markets.at(ProductId(product)).terms.lot,
                              Price::parse("0.01"),
                              {},
                              {},
                              Money::whole(notional_min),
                              open,
                              "",
                              rig.now});
  }
  void make_dated(const char* product) {
    ProductDefined future = share(product);
    future.contract = ContractTerms{ContractKind::future, rig.now + 90 * ns_per_day};
    submit(future);
  }
  // Adds a subscription to A that belongs to no plan.
  void add_outsider() { submit(subscription("A", 5'000)); }
  void move_subscription(InvestorId investor, SubscriptionId name, const char* product) {
    REQUIRE(submit(ChangeSubscription{key(), name, investor, terms(), {}, ProductId(product)}).empty());
  }
  void resume() {
    submit(RequestRearm{key(), ada, "test", {}});
    REQUIRE(submit(ConfirmRearm{key(), ada, rig.last<RearmRequested>().request}).empty());
    wait_seconds(2);
  }
  void pass(int seconds) {
    for (int i = 0; i < seconds; i += 5) wait_seconds(5);
  }

  const Investor::State& books(const char* name = "bob") { return rig.state<Investor>(name); }
  const TreasuryState& treasury() { return rig.state<Treasury>(rig.shard().text()); }
  // Describes the investor's positions and free cash, for example "60 A, 40 B, 0 free".
  std::string holds(const char* name = "bob") {
    std::string text;
    for (const auto& [subscription, holding] : books(name).holdings)
      if (holding.stake.position != Quantity{})
        text += holding.stake.position.text() + ' ' + std::string(holding.product.text()) + ", ";
    return text + (books(name).unallotted - pooled_cash(books(name))).text() + " free";
  }
  std::size_t orders() const { return rig.all<OrderCommanded>().size(); }

  void check_settled() {
    CHECK(treasury().plans.waiting.empty());
    CHECK(treasury().plans.rebalances.empty());
    for (const SubscriptionBook& book : treasury().subscriptions)
      CHECK_FALSE(is_resizing(of(std::string(book.subscription.text()))));
    check_books();
  }
};

}  // namespace tally::account
