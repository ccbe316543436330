// Tests of exits that a restored account makes before its lost trades have owners.
#include "actors/subscription/lost_trades.hpp"
#include "messages/stop_order_id.hpp"
#include "tests/actors/treasury/plans/restored_account.hpp"

using namespace tally;

namespace {

// The backup knows 60 A of Bob and 30 A of Cy, with a stop at 90. The lost node has sold 15 of Cy's at 100, and the price is now
// 104. An exit holds those 15 back from Bob, because his is the first.
struct GuessedExit : account::RestoredAccount {
  const ProductId product{"A"};
  const std::string date = today();

  GuessedExit() {
    pay_in("cy", 5'000);
    submit(SetInstructions{key(), ada, {{source, Ratio::whole(1)}}});
    pass(10);
    back_up();
    pay_out("cy", 2'500);
    pass(10);
  }

  void restore_at_new_price() {
    restore();
    price("A", "104");
    pass(60);
  }
  // With `waits`, its entry can be pending for an hour.
  void send(std::int8_t direction, bool waits = true) {
    SendSignal sent{key(), source, product, {direction}, Ratio::parse("0.1")};
    if (waits) sent.window = EntryWindow{rig.now, rig.now + 3'600 * ns_per_s};
    run(sent);
  }
  std::vector<OrderCommanded> stops() {
    std::vector<OrderCommanded> found;
    for (const auto& [id, order] : rig.venue.orders())
      if (order.open && order.command.batch.product == product && is_stop_id(id.text())) found.push_back(order.command);
    return found;
  }
  // Sales go to Cy, and purchases to `buyer`.
  void assign(const char* buyer = "bob") {
    for (const LostFill& lost : open_fills()) REQUIRE(run(assignment(lost, lost.quantity > Quantity{} ? buyer : "cy")) == "");
  }
  void end_hold() {
    REQUIRE(record("cy", -2'500, date) == "");
    reconcile();
    pass(120);
    REQUIRE_FALSE(is_on_hold());
  }
  std::string positions() {
    return position("bob-source-A") + ' ' + position("cy-source-A") + ' ' + rig.venue.position(product).text();
  }
  void check_entered(int direction, const char* level) {
    Quantity sum, protected_quantity;
    for (const char* name : {"bob-source-A", "cy-source-A"}) {
      const Subscription::State& state = of(name);
      CAPTURE(name, state.position.text());
      CHECK(sign(state.position) == direction);
      CHECK(abs(notional(state.price, state.position)) + Money::whole(250) > virtual_capital(state, state.price));
      CHECK_FALSE(unwanted(state));
      sum += state.position;
    }
    CHECK(rig.venue.position(product) == sum);
    for (const OrderCommanded& stop : stops()) {
      CHECK(stop.stop == Price::parse(level));
      protected_quantity += stop.quantity;
    }
    CHECK(protected_quantity == abs(sum));
  }
};

}  // namespace

TEST_CASE_METHOD(GuessedExit, "A holder whom an exit has oversold is flat again after the assignment") {
  const std::string cause = GENERATE("flat", "reversed", "flat, then short", "stopped", "stopped, then short", "crossed");
  const bool buys = GENERATE(false, true);
  CAPTURE(cause, buys);
  if (buys) pay_in("bob", 2'000);
  pass(10);
  for (const OrderCommanded& stop : stops()) rig.venue.cancel(stop.order, rig.now);
  restore_at_new_price();
  if (cause.starts_with("flat")) send(0);
  if (cause.starts_with("stopped")) fill(stops().at(0).order, stops().at(0).quantity);
  if (cause == "crossed") price("A", "89");  // and the stop does not fill
  pass(120);
  const bool is_short = cause == "reversed" || cause.ends_with("short");
  if (is_short) send(-1);
  pass(60);
  REQUIRE(of("cy-source-A").position < Quantity::whole(15));
  const std::size_t trades = rig.venue.execution_count();
  if (buys) REQUIRE(record("bob", 2'000, date) == "");
  restart();
  assign();
  pass(120);
  CHECK(positions() == "0 0 0");
  CHECK(stops().empty());
  if (!buys) CHECK(rig.venue.execution_count() == trades);
  end_hold();
  if (is_short)
    check_entered(-1, "114.4");
  else
    CHECK(positions() == "0 0 0");
  check_books();
}

TEST_CASE_METHOD(GuessedExit, "An assigned lot that a rebalance moves in later is no leftover of the exit") {
  const Time bought_at = rig.now;
  restore_at_new_price();
  send(0);
  pass(120);
  assign();
  end_hold();
  Subscription::State state = of("cy-source-A");
  REQUIRE(wishes::has_exited_in_restore(state));
  LotsMoved moved;
  moved.move->quantity = Quantity::whole(10);
  moved.move->mark = Price::whole(104);
  moved.move->lots = {{Quantity::whole(10), Money::whole(1'000), ExecutionId("drift:1"), bought_at}};
  moved.move->signal = rig.all<SignalReceived>().front();
  moved.move->signal->direction = {1};
  Subscription::evolve(state, moved, Row{Subscription::row_of_receiver});
  CHECK(state.position == Quantity::whole(10));
  CHECK_FALSE(unwanted(state));
}

TEST_CASE_METHOD(GuessedExit, "After an oversold reversal, all holders have missed an entry that could not wait") {
  restore_at_new_price();
  send(-1, false);
  pass(60);
  REQUIRE(positions() == "15 0 0");
  assign();
  end_hold();
  CHECK(positions() == "0 0 0");
  for (const char* name : {"cy-source-A", "bob-source-A"}) {
    REQUIRE(of(name).missed);
    CHECK(of(name).missed->rule == Code::NOT_RECONCILED);
    CHECK(run(EnterLate{key(), ada, SubscriptionId(name)}) == "");
  }
  pass(60);
  check_entered(-1, "114.4");
  check_books();
}

TEST_CASE_METHOD(GuessedExit, "The owners of a shared lost sale are netted against each other") {
  restore_at_new_price();
  send(-1);
  pass(60);
  const std::size_t trades = rig.venue.execution_count();
  for (const LostFill& lost : open_fills()) {
    ResolveDrift resolve = assignment(lost, "cy");
    if (lost.product == product) {
      resolve.investor = {};
      resolve.shares = {{SubscriptionId("bob-source-A"), Quantity::whole(-8), {}},
                        {SubscriptionId("cy-source-A"), Quantity::whole(-7), {}}};
    }
    REQUIRE(run(resolve) == "");
  }
  CHECK(positions() == "0 0 0");
  CHECK(rig.venue.execution_count() == trades);
  end_hold();
  check_entered(-1, "114.4");
  check_books();
}

TEST_CASE_METHOD(GuessedExit, "An exit that is still open at the assignment leaves no position") {
  const auto direction = static_cast<std::int8_t>(GENERATE(0, -1));
  const bool buys = GENERATE(false, true);
  CAPTURE(direction, buys);
  if (buys) pay_in("bob", 2'000);
  restore_at_new_price();
  unfilled.insert("A");
  send(direction, false);
  pass(10);
  REQUIRE(outstanding(of("cy-source-A")) == Quantity::whole(-30));
  if (buys) REQUIRE(record("bob", 2'000, date) == "");
  assign();
  unfilled.clear();
  pass(120);
  CHECK(positions() == "0 0 0");
  check_books();
}

TEST_CASE_METHOD(GuessedExit, "If the source turns back after the exit, a lost trade is not taken for its new entry") {
  pay_in("cy", 1'000);
  restore_at_new_price();
  send(0);
  pass(60);
  send(1);
  REQUIRE(record("cy", 1'000, date) == "");
  assign("cy");
  pass(120);
  CHECK(position("cy-source-A") == "0");
  CHECK(of("cy-source-A").pending);
  CHECK(is_partial_entry(of("bob-source-A")));
  check_books();
}
