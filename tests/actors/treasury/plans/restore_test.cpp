// Tests of an account that continues from a backup: its hold, its lost fills, and how it resumes.
#include "actors/netting_book/protection.hpp"
#include "messages/stop_order_id.hpp"
#include "tests/actors/treasury/plans/restored_account.hpp"

using namespace tally;

namespace {

using account::RestoredAccount;

// The backup knows Bob's 60 A, with a stop at 90.
struct RestoredStops : RestoredAccount {
  const ProductId product{"A"};

  RestoredStops() {
    submit(SetInstructions{key(), ada, {{source, Ratio::whole(1)}}});
    pass(10);
    back_up();
  }

  std::vector<OrderCommanded> stops() {
    std::vector<OrderCommanded> found;
    for (const auto& [id, order] : rig.venue.orders())
      if (order.open && order.command.batch.product == product) found.push_back(order.command);
    return found;
  }
  std::string resting() {
    Quantity sum;
    for (const OrderCommanded& stop : stops()) sum += stop.quantity;
    return sum.text();
  }
};

}  // namespace

TEST_CASE_METHOD(RestoredAccount, "A restored account without differences resumes by itself, also with a pending deposit") {
  add("cy", 5'000);
  back_up();
  const std::size_t alerts_before = rig.all<AlertTriggered>().size();
  restore();
  CHECK(rig.all<RestoreEnded>().size() == 1);
  CHECK(rig.all<AlertTriggered>().size() == alerts_before);
  *balance += Money::whole(5'000);
  reconcile();
  CHECK(holds("cy") == "30 A, 20 B, 0 free");
}

TEST_CASE_METHOD(RestoredAccount, "A restored account with a surplus only exits, also after a restart") {
  *balance += Money::whole(5'000);
  restore();
  restart();
  settle();
  CHECK(run(WithdrawFunds{key(), ann, Money::whole(100)}) == "RESTORE_INCOMPLETE");
  CHECK(rebalance() == "RESTORE_INCOMPLETE");
  CHECK(record("bob", -10'001, today()) == "INSUFFICIENT_CASH");
  signal("A", -1, "0.1");
  CHECK(holds() == "40 B, 0 free");
  CHECK(record("cy", 5'000, "2099-01-01") == "AMENDMENT_INVALID");
  CHECK(record("cy", 5'000, today()) == "");
  reconcile();
  CHECK(holds("cy") == "-30 A, 20 B, 0 free");  // the lost node had not invested it
  check_books();
}

TEST_CASE_METHOD(RestoredAccount, "Lost purchases keep their prices and dates, and are not made again") {
  const bool backup_has_deposit = GENERATE(false, true);
  const std::string date = today();
  set_market("A", !backup_has_deposit);
  pay_in("cy", 5'000);
  if (backup_has_deposit) back_up();
  set_market("A", true);
  pass(10);
  const Time bought_at = of("cy-source-A").lots.begin()->opened_at;
  wait_seconds(9 * 86'400L);
  price("A", "95");
  restore();
  set_market("A", true);
  if (!backup_has_deposit) REQUIRE(record("cy", 5'000, date) == "");
  assign_all_to("cy");
  pass(10);
  CHECK_FALSE(is_on_hold());
  CHECK(holds("cy") == "30 A, 20 B, 0 free");
  CHECK(of("cy-source-A").cash == Money{});
  CHECK(of("cy-source-A").lots.begin()->opened_at == bought_at);
  CHECK(of("cy-source-A").stop_loss_ratio == Ratio::parse("0.1"));
  check_settled();
}

TEST_CASE_METHOD(RestoredAccount, "An exit does not repeat a lost sale that a lost purchase hides") {
  pay_out("bob", 5'000);
  pay_in("cy", GENERATE(5'000, 8'000));
  const Quantity of_newcomer = of("cy-source-A").position;
  restore();
  signal("A", 0);
  pass(120);
  CHECK(position("bob-source-A") == "30");
  CHECK(rig.venue.position(ProductId("A")) == of_newcomer);
  CHECK(is_on_hold());
}

TEST_CASE_METHOD(RestoredStops, "The lost node's stop rests until the last fill is assigned, and is then replaced") {
  const std::string date = today();
  pay_out("bob", 2'500);
  pay_in("cy", 5'000);
  pass(10);
  REQUIRE(resting() == "75");
  const ClientOrderId lost_stop = stops().front().order;
  restore();
  pass(900);
  reconcile();
  CHECK(why_exit_needs_node(rig.state<NettingBook>("A")) == nullptr);
  CHECK_FALSE(protected_positions(rig.state<NettingBook>("A")).at(0).unrested_since);
  REQUIRE(record("cy", 5'000, date) == "");
  for (const LostFill& lost : open_fills()) {
    if (lost.product == product) {
      REQUIRE(resting() == "75");
      REQUIRE(stops().front().order == lost_stop);
    }
    REQUIRE(run(assignment(lost, lost.quantity > Quantity{} ? "cy" : "bob")) == "");
    pass(10);
  }
  CHECK(is_on_hold());  // Bob's payout is still missing
  REQUIRE(resting() == "75");
  CHECK(stops().front().order != lost_stop);
  REQUIRE(record("bob", -2'500, date) == "");
  reconcile();
  CHECK_FALSE(is_on_hold());
  check_books();
}

TEST_CASE_METHOD(RestoredStops, "If the lost node's stop fills during the hold, each holder sells their own shares") {
  const std::string date = today();
  pay_out("bob", 2'500);
  pay_in("cy", 5'000);
  pass(10);
  restore();
  pass(60);
  REQUIRE(resting() == "75");
  fill(stops().front().order, Quantity::whole(75));
  pass(60);
  REQUIRE(record("cy", 5'000, date) == "");
  for (const LostFill& lost : open_fills()) {
    ResolveDrift resolve = assignment(lost, lost.quantity > Quantity{} ? "cy" : "bob");
    if (is_stop_id(lost.order.text())) {
      resolve.investor = {};
      resolve.shares = {{SubscriptionId("bob-source-A"), Quantity::whole(-45), {}},
                        {SubscriptionId("cy-source-A"), Quantity::whole(-30), {}}};
    }
    REQUIRE(run(resolve) == "");
  }
  REQUIRE(record("bob", -2'500, date) == "");
  reconcile();
  pass(600);
  CHECK_FALSE(is_on_hold());
  CHECK(position("bob-source-A") == "0");
  CHECK(position("cy-source-A") == "0");
  CHECK(rig.venue.position(product) == Quantity{});
  CHECK(resting() == "0");
  check_books();
}

TEST_CASE_METHOD(RestoredStops, "A position that the broker shows before its fill opens no cash drift during the hold") {
  signal("A", 0);
  pass(10);
  back_up();
  signal("A", 1, "0.1");
  pass(10);
  restore();
  pass(60);
  const OrderCommanded stop = stops().front();
  const ExecutionReported sale = rig.venue.fill(stop.order, stop.quantity, Price::whole(89), 1, rig.now);
  rig.submit(RequestReconciliation{key(), "operator"});
  VenueStateReported early = rig.venue.state(std::get<VenueStateRequested>(rig.to_venue.back()), rig.now);
  rig.to_venue.clear();
  early.executions.clear();
  early.cash = *reconciliation().balance + notional(sale.last_price, sale.last_quantity);
  rig.submit(early);
  rig.submit(sale);
  pass(60);
  assign_all_to("bob");
  reconcile();
  CHECK(reconciliation().drifts.empty());
  CHECK_FALSE(is_on_hold());
}

TEST_CASE_METHOD(RestoredStops, "An exit during the hold cancels the lost node's stop first") {
  pay_in("cy", 5'000);
  pass(10);
  restore();
  pass(60);
  REQUIRE(resting() == "90");
  signal("A", 0);
  pass(60);
  CHECK(resting() == "0");
  CHECK(position("bob-source-A") == "0");
  CHECK(rig.venue.position(product) == Quantity::whole(30));  // Cy's shares
}

TEST_CASE_METHOD(RestoredStops, "Without the lost node's stop, one rests for the known position less the lost sales") {
  pay_out("bob", 2'500);
  pay_in("cy", 5'000);
  pass(10);
  rig.venue.cancel(stops().front().order, rig.now);
  restore();
  pass(60);
  CHECK(resting() == "45");
  CHECK(std::string(protected_positions(rig.state<NettingBook>("A")).at(0).note).ends_with("until that trade is assigned"));
}

TEST_CASE_METHOD(RestoredStops, "After a lost exit and entry, the lost node's stop protects the new position") {
  signal("A", 0);
  pass(10);
  signal("A", 1, "0.1");
  pass(10);
  restore();
  pass(60);
  CHECK(resting() == "60");
  const bool falls = GENERATE(false, true);
  if (falls) price("A", "89");  // and the stop does not fill
  pass(120);
  CHECK(resting() == "60");
  CHECK(rig.venue.position(product) == Quantity::whole(60));
  assign_all_to("bob");
  pass(120);
  CHECK(resting() == (falls ? "0" : "60"));
  CHECK(rig.venue.position(product) == Quantity::whole(falls ? 0 : 60));
}

TEST_CASE_METHOD(RestoredAccount, "During the hold, a fill without an order is listed, and is critical only as a liquidation") {
  pay_in("cy", 5'000);
  restore();
  const std::size_t listed = open_fills().size();
  const std::string cause = GENERATE("a fill of the order 7", "liquidation");
  rig.submit(
      VenueFactReported{ExecutionId("leg"), {}, ProductId("A"), Quantity::whole(-1), Price::whole(100), {}, "", cause, rig.now});
  CHECK(open_fills().size() == listed + 1);
  const std::vector<AlertTriggered> raised = rig.all<AlertTriggered>();
  const auto alert = std::ranges::find(raised, RuleId("VENUE_FACT"), &AlertTriggered::rule);
  REQUIRE(alert != raised.end());
  CHECK(alert->severity == (cause == "liquidation" ? Severity::critical : Severity::info));
}

TEST_CASE_METHOD(RestoredAccount, "The hold lasts until recorded payments that cancel out are confirmed") {
  const std::string date = today();
  pay_in("cy", 2'500);
  pay_out("bob", 2'500);
  const Quantity held = rig.venue.position(ProductId("A"));
  restore();
  REQUIRE(record("cy", 2'500, date) == "");
  REQUIRE(record("bob", -2'500, date) == "");
  for (const LostFill& lost : open_fills()) REQUIRE(run(assignment(lost, lost.quantity > Quantity{} ? "cy" : "bob")) == "");
  reconcile();
  REQUIRE(is_on_hold());
  const auto open = rig.state<Transfers>(rig.shard().text()).open;
  for (const auto& [number, transfer] : open) run(AdvanceTransfer{key(), ada, number, TransferAction::confirm});
  reconcile();
  pass(120);
  CHECK_FALSE(is_on_hold());
  CHECK(rig.venue.position(ProductId("A")) == held);
  check_books();
}

TEST_CASE_METHOD(RestoredAccount, "An open order of the lost node holds back the same exit") {
  unfilled.insert("A");
  signal("A", 0);
  restore();
  signal("A", 0);
  CHECK(rig.venue.open_orders().size() == 1);
  CHECK(is_on_hold());
  unfilled.clear();
  pass(10);
  assign_all_to("bob");
  pass(120);
  CHECK_FALSE(is_on_hold());
  CHECK(rig.venue.position(ProductId("A")) == Quantity{});
}

TEST_CASE_METHOD(RestoredAccount, "A position whose entry signal is lost is not sold when it gets its owner") {
  signal("A", 0);
  back_up();
  pass(5);
  signal("A", 1, "0.1");
  restore();
  assign_all_to("bob");
  signal("A", 1, "0.1");
  CHECK(holds() == "60 A, 40 B, 0 free");
  CHECK(rig.venue.execution_count() == 4);
}

TEST_CASE_METHOD(RestoredAccount, "The hold continues if a newcomer's purchases go to somebody who could not pay for them") {
  pay_in("cy", 5'000);
  restore();
  record("cy", 5'000, today());
  assign_all_to("bob");
  CHECK(is_on_hold());
  CHECK(reconciliation().restore->unfunded == std::vector{bob});
  for (const LostFillAssigned& wrong : rig.all<LostFillAssigned>())
    REQUIRE(run(ReverseBooking{key(), ada, BookingKind::drift, wrong.drift, "typo"}) == "");
  assign_all_to("cy");
  CHECK_FALSE(is_on_hold());
  CHECK(holds("cy") == "30 A, 20 B, 0 free");
  CHECK(holds() == "60 A, 40 B, 0 free");
}

TEST_CASE_METHOD(RestoredAccount, "A newcomer follows a source that has left since, and buys only what the lost node did not") {
  set_market("B", GENERATE(false, true));
  const bool reverses = GENERATE(false, true);
  pay_in("cy", 5'000);
  restore();
  set_market("B", true);
  signal("A", reverses ? -1 : 0, "0.1");
  record("cy", 5'000, today());
  assign_all_to("cy");
  pass(120);
  for (const char* name : {"bob-source-A", "cy-source-A"})  // the hold has blocked the entry, as a halt does
    if (reverses && of(name).position == Quantity{}) CHECK(run(EnterLate{key(), ada, SubscriptionId(name)}) == "");
  CHECK(holds("cy") == (reverses ? "-30 A, 20 B, 0 free" : "20 B, 0 free"));
  CHECK(holds() == (reverses ? "-60 A, 40 B, 0 free" : "40 B, 0 free"));
  check_settled();
}

TEST_CASE_METHOD(RestoredAccount, "A deposit is invested after all if the purchases that had spent it are undone") {
  pay_in("dee", 5'000);
  *balance += Money::whole(5'000);
  restore();
  record("cy", 5'000, today());
  submit(KeepCash{key(), ada, InvestorId("dee"), IdempotencyKey("kept")});
  run(AmendBooks{IdempotencyKey("kept"), ada, BookingKind::deposit, InvestorId("dee"), Money::whole(5'000), today()});
  run(FollowPlan{key(), ada, InvestorId("dee"), main});
  assign_all_to("cy");
  REQUIRE_FALSE(is_on_hold());
  const std::size_t trades = rig.venue.execution_count();
  const bool is_wrong = GENERATE(false, true);
  for (const LostFillAssigned& assigned : rig.all<LostFillAssigned>())
    REQUIRE(run(ReverseBooking{key(), ada, BookingKind::drift, assigned.drift, "typo"}) == "");
  run(FollowPlan{key(), ada, InvestorId("dee"), main});
  assign_all_to(is_wrong ? "dee" : "cy");
  pass(120);
  CHECK_FALSE(is_on_hold());
  CHECK(holds("cy") == "30 A, 20 B, 0 free");
  CHECK(holds("dee") == (is_wrong ? "30 A, 20 B, 0 free" : "5000 free"));
  CHECK(rig.venue.execution_count() == trades + (is_wrong ? 2 : 0));
  check_settled();
}

TEST_CASE_METHOD(RestoredAccount, "A later deposit does not count as spent when an undo starts the hold again") {
  pay_in("bob", 5'000);
  restore();
  record("bob", 5'000, today());
  assign_all_to("bob");
  pass(10);
  REQUIRE(run(ReverseBooking{key(), ada, BookingKind::drift, rig.last<LostFillAssigned>().drift, "typo"}) == "");
  pay_in("bob", 5'000);
  assign_all_to("bob");
  pass(120);
  CHECK(holds() == "120 A, 80 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(RestoredAccount, "Lost payouts of one day pay the performance fees that they paid on the lost node") {
  pay_in("cy", 80'000);
  pay_in("bob", 50'000);
  const InvestorId manager("manager");
  REQUIRE(submit(SetFeeTerms{key(),
                             ada,
                             {{FactKind::management_fee, Ratio::parse("0.02"), manager},
                              {FactKind::performance_fee, Ratio::parse("0.2"), manager}}}) == "");
  price("A", "110");
  wait_seconds(86'400);
  back_up();
  const std::string date = today();
  for (const char* name : {"bob", "cy"}) pay_out(name, 20'000);
  wait_seconds(2 * 86'400L);
  const auto fees = [&] {
    std::vector<std::string> rows;
    for (const auto& [investor, owed] : treasury().fees.balances)
      for (const FeeLine& line : owed.lines) rows.push_back(whole_units(line.balance.high_water_mark, one_cent).whole.text());
    return std::pair(rows, equity_of(treasury(), treasury().account_index.at(manager)).text());
  };
  const auto expected = fees();
  const std::vector<FillSplit> splits = rig.all<FillSplit>();
  restore();
  for (const char* name : {"bob", "cy"}) REQUIRE(record(name, -20'000, date) == "");
  for (const LostFill& fill : open_fills()) {
    const BatchId batch = rig.venue.orders().at(fill.order).command.batch;
    REQUIRE(run(assignment(fill, std::ranges::find(splits, batch, &FillSplit::batch)->rows.front().investor.text())) == "");
  }
  CHECK_FALSE(is_on_hold());
  CHECK(fees() == expected);
}

TEST_CASE_METHOD(RestoredAccount, "The fee terms of a profile are accepted during the hold") {
  *balance += Money::whole(5'000);
  restore();
  REQUIRE(is_on_hold());
  CHECK(submit(SetFeeTerms{key(), ada, {{FactKind::performance_fee, Ratio::parse("0.2"), InvestorId("manager")}}}) == "");
  CHECK(submit(ChargeFees{key(), ada}) == "RESTORE_INCOMPLETE");
}

TEST_CASE_METHOD(RestoredAccount, "No alert prints a command that gives a lost sale to the subscription whose exit waits") {
  rejected.insert("A");
  signal("A", 0);
  back_up();
  rejected.clear();
  pass(120);
  rejected.insert("A");
  restore();
  pass(120);
  REQUIRE(open_fills().size() == 1);
  for (const AlertTriggered& alert : rig.all<AlertTriggered>()) CHECK(alert.text.find("drift resolve") == std::string::npos);
}

TEST_CASE_METHOD(RestoredAccount, "A lost entry after a lost exit or stop gets a stop from its own price") {
  submit(SetInstructions{key(), ada, {{source, Ratio::whole(1)}}});
  const auto resting_stop = [&] {
    for (const auto& [id, order] : rig.venue.orders())
      if (order.open && order.command.batch.product == ProductId("A")) return order.command;
    return OrderCommanded{};
  };
  back_up();
  if (GENERATE(false, true)) pay_in("bob", 1'000);  // which replaces the stop order
  if (GENERATE(false, true))
    signal("A", 0);
  else
    fill(resting_stop().order, resting_stop().quantity);
  pass(10);
  move("A", "85");
  signal("A", 1, "0.1");
  const OrderCommanded expected = resting_stop();
  pass(10);
  restore();
  if (*balance > Money::whole(20'000)) record("bob", 1'000, today());
  assign_all_to("bob");
  pass(60);
  CHECK(of("bob-source-A").position == expected.quantity);
  CHECK(resting_stop().stop == expected.stop);
}

TEST_CASE_METHOD(RestoredAccount, "Without a balance, only the operator ends a restore that has lost fills") {
  pay_out("bob", 5'000);
  balance.reset();
  trades_move_balance = false;
  restore();
  assign_all_to("bob");
  CHECK(is_on_hold());
  record("bob", -5'000, today());
  reconcile();
  CHECK(holds() == "30 A, 20 B, 0 free");
}

TEST_CASE_METHOD(RestoredAccount, "A withdrawal that waited in the backup is not paid again") {
  for (const char* product : {"A", "B"}) set_market(product, false);
  run(WithdrawFunds{key(), bob, Money::whole(5'000), true});
  back_up();
  const auto open_markets = [&] {
    for (const char* product : {"A", "B"}) set_market(product, true);
    pass(10);
  };
  open_markets();
  *balance -= Money::whole(5'000);
  restore();
  open_markets();
  pass(GENERATE(0, 600));
  assign_all_to("bob");
  pass(120);
  CHECK(rig.all<WithdrawalSettled>().empty());
  CHECK(record("bob", -5'000, today()) == "");
  reconcile();
  CHECK_FALSE(is_on_hold());
  CHECK(holds() == "30 A, 20 B, 0 free");
  check_settled();
}

TEST_CASE("A lost fill is assigned once, in order and at its own price, and an undo brings it back with its fee") {
  RestoredAccount club(1'000);
  club.signal("A", 0);
  club.price("A", "102");
  club.signal("A", 1, "0.1");
  const Money cash = club.treasury().accounts.back().cash;
  club.restore();
  const std::vector<LostFill> fills = club.open_fills();
  REQUIRE(fills.size() == 2);
  ResolveDrift priced = club.assignment(fills[0], "bob"), ownerless = club.assignment(fills[0], "bob");
  priced.price = Price::whole(101);
  ownerless.investor.reset();
  for (const ResolveDrift& wrong : {priced, ownerless, club.assignment(fills[1], "bob"), club.assignment(fills[0], "ann")})
    CHECK(club.run(wrong) == "RESOLUTION_REFUSED");
  const ResolveDrift right = club.assignment(fills[0], "bob");
  for (int attempt = 0; attempt < 2; ++attempt) CHECK(club.run(right) == "");
  CHECK(club.run(club.assignment(fills[0], "bob")) == "DRIFT_UNKNOWN");
  club.assign_all_to("bob");
  CHECK_FALSE(club.is_on_hold());

  CHECK(club.run(ReverseBooking{club.key(), club.ada, BookingKind::drift, club.rig.last<LostFillAssigned>().drift, "typo"}) ==
        "");
  CHECK(club.is_on_hold());
  CHECK(club.open_fills().size() == 1);
  club.assign_all_to("bob");
  CHECK_FALSE(club.is_on_hold());
  CHECK(club.treasury().accounts.back().cash == cash);
  CHECK(club.reconciliation().drifts.empty());
  club.check_settled();
}

TEST_CASE_METHOD(RestoredAccount, "A new investor's dated deposit needs a second operator") {
  SetTransferPolicy policy{key(), ada, {}};
  policy.policy.enabled = true;
  policy.policy.approval_above = Money::whole(1'000'000);
  REQUIRE(submit(policy) == "");
  CHECK(record("cy", 5'000, "2024-01-01") == "");
  CHECK_FALSE(knows(InvestorId("cy")));
  CHECK(run(AdvanceTransfer{key(), OperatorId("olga"), rig.last<TransferUpdated>().transfer.number, TransferAction::approve}) ==
        "");
  CHECK(local_date_text(treasury(), rig.last<InvestorLedgerUpdated>().value_at.value_or(Time{})) == "2024-01-01");
}

TEST_CASE_METHOD(RestoredAccount, "A lost reinvestment is no rebalance, and spends no kept cash") {
  const DepositFunds kept{key(), bob, Money::whole(5'000)};
  submit(KeepCash{key(), ada, bob, kept.key});
  *balance += kept.amount;
  run(kept);
  reconcile();
  for (const char* product : {"A", "B"}) {
    AccountFact dividend{FactKind::dividend, rig.now, ProductId(product)};
    dividend.per_unit = Money::whole(1);
    REQUIRE(run(BookFact{key(), ada, dividend}) == "");
  }
  *balance += Money::whole(100);
  reconcile();
  back_up();
  run(ReinvestIncome{key(), ada, main});
  reconcile();
  const std::string before = holds();
  REQUIRE(before == "61 A, 40 B, 5000 free");
  restore();
  assign_all_to("bob");
  pass(10);
  CHECK_FALSE(is_on_hold());
  CHECK(holds() == before);
  check_settled();
}
