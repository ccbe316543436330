// The capital of each subscription after a restore. The run that lost nothing is the oracle.
#include "tests/actors/treasury/plans/restored_account.hpp"

using namespace tally;

namespace {

// Bob has 100,000 in a plan whose sources are long in A and B.
class LostCapital : public account::RestoredAccount {
 public:
  explicit LostCapital(const std::string& plan) : RestoredAccount(plan == "commissions" ? 200 : 0) {
    std::vector parts{part("A", "0.25"), plan == "group" ? rotation("0.5") : part("B", "0.25")};
    if (plan == "low risk") parts.front().terms.risk_fraction = Ratio::parse("0.04");
    if (plan == "low risk") lot_capital_ = Money::whole(300);
    if (plan != "no cash") REQUIRE(change(parts) == "");
    pay_in("bob", 90'000);
    rebalance();
    next_day();
  }

  void next_day() {
    wait_seconds(86'400);
    for (const char* product : {"A", "B"}) move(product, rig.market[ProductId(product)].mark.text());
  }
  void pay(const char* name, std::int64_t amount) {
    amount > 0 ? pay_in(name, amount) : pay_out(name, -amount);
    payments_.emplace_back(name, amount, today());
  }
  void turn(const char* product, std::int8_t direction) {
    signal(product, direction, "0.1");
    directions_[product] = direction;
    pass(10);
  }

  // The allocation rule passes the remainder of a lot from part to part, and no fill shows that.
  void check_recovery() {
    const auto expected = capitals();
    const std::vector<FillSplit> splits = rig.all<FillSplit>();
    const std::size_t trades = rig.venue.execution_count();
    restore();
    for (const auto& [name, amount, date] : payments_) REQUIRE(record(name, amount, date) == "");
    for (const auto& [product, direction] : directions_) signal(product, direction, "0.1");
    for (const LostFill& fill : open_fills()) {
      ResolveDrift command{key(), ada, fill.number, "restore", {}, {}};
      for (const SplitRow& row :
           std::ranges::find(splits, rig.venue.orders().at(fill.order).command.batch, &FillSplit::batch)->rows)
        command.shares.push_back({row.intent.subscription, row.quantity, {}});
      REQUIRE(run(command) == "");
    }
    reconcile();
    pass(60);
    REQUIRE_FALSE(is_on_hold());
    CHECK(rig.venue.execution_count() == trades);
    for (const auto& [name, capital] : capitals()) {
      CAPTURE(name, capital.text(), expected.at(name).text());
      CHECK(abs(capital - expected.at(name)) < lot_capital_);
    }
    check_settled();
  }

 private:
  // By group or subscription. An investor's name stands for the free cash.
  std::map<std::string, Money> capitals() {
    std::map<std::string, Money> found;
    for (const InvestorAccount& owner : treasury().accounts) {
      const Investor::State& state = rig.state<Investor>(owner.investor.text());
      found[std::string(owner.investor.text())] = state.unallotted - pooled_cash(state);
      for (const auto& [name, group] : state.groups) found[std::string(name.text())] = group.pool;
      for (const auto& [name, holding] : state.holdings)
        found[std::string(holding.group ? holding.group->text() : name.text())] +=
            equity(holding.stake, rig.market[holding.product].mark);
    }
    return found;
  }

  Money lot_capital_ = Money::whole(120);  // at the highest price
  std::vector<std::tuple<const char*, std::int64_t, std::string>> payments_;
  std::map<std::string, std::int8_t> directions_;
};

}  // namespace

TEST_CASE("A restore gives each subscription the capital that lost payments and rebalances gave it") {
  const std::string plan = GENERATE("half cash", "no cash", "low risk", "group", "commissions");
  const std::string flow = GENERATE("none", "payout", "large payout", "two payouts", "deposit", "newcomer", "rebalance",
                                    "payout and rebalance", "deposit and payout");
  const std::string since = GENERATE("nothing", "exit", "all exit", "reversal", "exit and entry");
  CAPTURE(plan, flow, since);
  LostCapital club(plan);
  club.back_up();
  club.next_day();
  club.move("A", "110");
  if (flow.starts_with("deposit")) club.pay("bob", 40'000);
  if (flow == "deposit and payout") club.next_day();
  if (flow.find("payout") != std::string::npos) club.pay("bob", flow == "large payout" ? -70'000 : -30'000);
  if (flow == "newcomer") club.pay("cy", 50'000);
  club.next_day();
  if (flow == "two payouts") club.pay("bob", -20'000);
  if (flow == "payout and rebalance") club.move("B", "85");
  if (flow.ends_with("rebalance")) club.rebalance();
  club.next_day();
  club.move("A", "119");
  if (since != "nothing") club.turn("A", since == "reversal" ? -1 : 0);
  if (since == "all exit") club.turn("B", 0);
  club.next_day();
  club.move("A", "112");
  if (since == "exit and entry") club.turn("A", 1);
  club.check_recovery();
}

TEST_CASE("A lost exit that leaves dust is no rebalance, so kept cash stays uninvested") {
  LostCapital club("half cash");
  club.rig.venue.trade_behind_our_back(ProductId("A"), Quantity::parse("-0.5"));
  *club.balance += Money::whole(50);
  club.reconcile();
  REQUIRE(club.run(ResolveDrift{club.key(), club.ada, club.rig.last<DriftDetected>().drift, "fee in kind",
                                SubscriptionId("bob-source-A"), Price::whole(100)}) == "");
  const DepositFunds kept{club.key(), club.bob, Money::whole(20'000)};
  club.submit(KeepCash{club.key(), club.ada, club.bob, kept.key});
  *club.balance += kept.amount;
  REQUIRE(club.run(kept) == "");
  club.reconcile();
  club.back_up();
  club.next_day();
  club.turn("A", 0);
  REQUIRE(club.position("bob-source-A") == "0.5");
  club.check_recovery();
}

TEST_CASE("A lost payout takes its share from the parts that are flat") {
  const std::string plan = GENERATE("half cash", "no cash", "group");
  const bool all_flat = GENERATE(true, false), enters = GENERATE(true, false);
  const std::int64_t amount = GENERATE(30'000, 70'000);
  CAPTURE(plan, all_flat, enters, amount);
  LostCapital club(plan);
  club.move("A", "115");
  club.turn("A", 0);
  if (all_flat) club.turn("B", 0);
  club.back_up();
  club.next_day();
  club.pay("bob", -amount);
  club.next_day();
  if (enters) club.turn("A", 1);
  club.next_day();
  club.move("A", "105");
  club.check_recovery();
}

TEST_CASE("A lost payout that sold none of the open positions takes only free cash") {
  LostCapital club("half cash");
  club.turn("A", 0);
  club.back_up();
  club.next_day();
  REQUIRE(club.run(WithdrawFunds{club.key(), club.bob, Money::whole(30'000)}) == "");
  *club.balance -= Money::whole(30'000);
  const std::string date = club.today();
  club.next_day();
  if (GENERATE(false, true)) club.turn("B", 0);
  const std::string expected = club.holds();
  club.restore();
  REQUIRE(club.record("bob", -30'000, date) == "");
  club.assign_all_to("bob");
  club.reconcile();
  CHECK_FALSE(club.is_on_hold());
  CHECK(club.holds() == expected);
}

TEST_CASE("A lost payout's sales are not taken for those of an earlier payout of free cash") {
  LostCapital club("half cash");
  REQUIRE(club.run(WithdrawFunds{club.key(), club.bob, Money::whole(10'000)}) == "");
  *club.balance -= Money::whole(10'000);
  club.reconcile();
  club.back_up();
  club.next_day();
  club.pay("bob", -50'000);
  club.next_day();
  club.turn("A", 0);
  club.check_recovery();
}

TEST_CASE("A lost payout or rebalance moves the capital also if the position exits during the hold") {
  const bool rebalances = GENERATE(false, true);
  CAPTURE(rebalances);
  LostCapital club("half cash");
  club.back_up();
  club.next_day();
  club.move("A", "120");  // so Bob has 105,000
  if (rebalances)
    club.rebalance();
  else
    club.pay_out("bob", 45'000);
  const std::string date = club.today();
  club.next_day();
  club.restore();
  club.turn("A", 0);
  if (!rebalances) REQUIRE(club.record("bob", -45'000, date) == "");
  club.assign_all_to("bob");
  club.reconcile();
  club.pass(120);
  REQUIRE_FALSE(club.is_on_hold());
  CHECK(club.position("bob-source-A") == "0");
  CHECK(abs(club.of("bob-source-A").cash - Money::whole(rebalances ? 26'250 : 15'000)) < Money::whole(120));
  club.check_settled();
}

TEST_CASE("A lost payout is taken only once if an undo starts the hold again") {
  LostCapital club("half cash");
  club.back_up();
  club.next_day();
  club.pay("bob", -40'000);
  club.next_day();
  club.move("A", "115");
  club.turn("A", 0);
  club.check_recovery();
  const std::string expected = club.holds();
  REQUIRE(club.run(ReverseBooking{club.key(), club.ada, BookingKind::drift, club.rig.last<LostFillAssigned>().drift, "typo"}) ==
          "");
  club.assign_all_to("bob");
  club.pass(60);
  CHECK_FALSE(club.is_on_hold());
  CHECK(club.holds() == expected);
}
