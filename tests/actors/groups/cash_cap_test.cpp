// Tests of entries at a real broker: the size cap by available cash, retries with a smaller size, and an operator's commands to
// complete a partial entry or accept a missed one.
#include "tests/actors/groups/entry_account.hpp"

using namespace tally;

namespace {

struct QuotedAccount : account::EntryAccount {
  void quote(QuoteStatus status, const char* ask, const char* fee = "0", const char* product = "A") {
    const auto fee_rate = fee ? std::optional(Ratio::parse(fee)) : std::nullopt;
    rig.market[ProductId(product)].quote = BrokerQuote{status, Price::parse(ask), fee_rate, rig.now + 3'600 * ns_per_s};
  }
  void set_leverage(const char* leverage) {
    ChangeSubscription change{key(), SubscriptionId("A"), ann, terms()};
    change.terms.leverage_max = Ratio::parse(leverage);
    REQUIRE(submit(change).empty());
  }
  void end_order(ExecutionType type, const char* text) {
    ExecutionReported report = rig.venue.cancel(rig.last<OrderCommanded>().order, rig.now);
    report.type = type;
    report.text = text;
    submit(report);
  }
  void enter_in_part(const char* product) {
    unfilled.insert(product);
    quote(QuoteStatus::current, "100", "0", product);
    submit(timed(product, 1));
    wait_seconds(2);
    fill(rig.last<OrderCommanded>().order, Quantity::whole(40));
    end_order(ExecutionType::canceled, "no liquidity");
    unfilled.clear();
  }
  std::string enter(const char* name) { return submit(EnterLate{key(), ada, SubscriptionId(name)}); }
  std::string accept(const char* name) { return submit(EnterLate{key(), ada, SubscriptionId(name), 0, true}); }
};

}  // namespace

TEST_CASE("An unleveraged entry and its fee cost at most the subscription's cash at the quote") {
  using enum QuoteStatus;
  struct Case {
    QuoteStatus status;
    const char *ask, *fee, *leverage, *position;
  };
  for (const Case& row : std::initializer_list<Case>{{current, "100", "0", "1", "99"},
                                                     {current, "110", "0", "1", "90"},
                                                     {current, "90", "0", "1", "100"},
                                                     {current, "100", "0.012", "1", "98"},
                                                     {current, "100.4", "0", "1", "99"},
                                                     {current, "100.4", nullptr, "1", "98"},
                                                     {current, "110", "0", "0.5", "50"},
                                                     {current, "110", "0", "2", "200"},
                                                     {current, "10000", "0", "1", "0"},
                                                     {none, "0", "0", "1", "99"},
                                                     {none_with_gaps, "0", "0", "1", "95"},
                                                     {missing, "0", "0", "1", "95"},
                                                     {queueing, "0", "0", "0.8", "80"}}) {
    CAPTURE(static_cast<int>(row.status), row.ask, row.leverage);
    QuotedAccount account;
    account.set_leverage(row.leverage);
    account.quote(row.status, row.ask, row.fee);
    account.signal("A", 1);
    CHECK(account.position("A") == row.position);
    CHECK_FALSE(account.of("A").pending);
  }
}

TEST_CASE("A fee rate that the broker does not report is learned from the fills") {
  QuotedAccount account;
  account.rig.venue = scenario::HandVenue(30'000);
  account.quote(QuoteStatus::current, "100", nullptr);
  account.signal("A", 1);
  REQUIRE(account.of("A").cash < Money{});
  account.signal("A", 0);
  account.signal("A", 1);
  CHECK(account.position("A") == "90");
  CHECK(account.of("A").cash >= Money{});
}

TEST_CASE("An entry with all available cash waits for the opening quote, also across a restart and a split") {
  for (const QuoteStatus status : {QuoteStatus::closed, QuoteStatus::queueing}) {
    QuotedAccount account;
    account.quote(status, "0");
    account.submit(account.timed("A", 1, status == QuoteStatus::closed ? 86'400 : 60));
    CHECK(account.orders() == 0);
    account.restart();
    account.split_in_two();
    account.quote(QuoteStatus::current, "55");
    account.wait_seconds(3'600);
    CHECK(account.position("A") == "180");
    account.check_books();
  }
}

TEST_CASE("A waiting entry that is retried without a quote stays within its leverage at the new price") {
  QuotedAccount account;
  account.quote(QuoteStatus::queueing, "0");
  account.submit(account.timed("A", 1));
  account.price("A", "125");
  account.rig.market[ProductId("A")].quote.reset();
  account.wait_seconds(3'600);
  CHECK(account.position("A") == "80");
}

TEST_CASE("An entry that waits for a quote is sized again only if its mark was old and the market is open") {
  struct Case {
    std::int64_t mark_age_s;
    QuoteStatus status;
    const char* position;
  };
  for (const Case& row : std::initializer_list<Case>{
           {1, QuoteStatus::missing, "100"}, {600, QuoteStatus::missing, "124"}, {600, QuoteStatus::closed, "100"}}) {
    CAPTURE(row.mark_age_s, static_cast<int>(row.status));
    QuotedAccount account;
    const ProductId product("A");
    const MarkCaptured mark{product, Price::whole(100), "test", account.rig.now, {}};
    account.wait_seconds(row.mark_age_s);
    account.quote(row.status, "0");
    account.rig.host().submit({mark, QuoteCaptured{product, *account.rig.market[product].quote}, account.timed("A", 1)},
                              account.rig.now, "test");
    account.rig.now = account.rig.now + 600 * ns_per_s;  // so every mark is old at the retry
    account.restart();
    account.price("A", "80");
    account.quote(QuoteStatus::current, "80");
    account.wait_seconds(3'600);
    CHECK(account.position("A") == row.position);
  }
}

TEST_CASE("An entry that has waited for the open keeps its size if the first quote is missing") {
  QuotedAccount account;
  const ProductId product("A");
  const MarkCaptured mark{product, Price::whole(100), "test", account.rig.now, {}};
  account.wait_seconds(600);
  account.quote(QuoteStatus::closed, "0");
  account.rig.host().submit({mark, QuoteCaptured{product, *account.rig.market[product].quote}, account.timed("A", 1)},
                            account.rig.now, "test");
  account.quote(QuoteStatus::missing, "0");
  account.wait_seconds(3'600);
  account.price("A", "80");
  account.quote(QuoteStatus::current, "80");
  account.wait_seconds(5);
  CHECK(account.position("A") == "100");
}

TEST_CASE("An entry that waits for the open is not sent after a halt") {
  QuotedAccount account;
  account.quote(QuoteStatus::queueing, "0");
  account.submit(HaltTrading{account.key(), account.ada, "test", {}});
  account.submit(account.timed("A", 1));
  account.submit(RequestRearm{account.key(), account.ada, "test", {}});
  REQUIRE(account.submit(ConfirmRearm{account.key(), account.ada, account.rig.last<RearmRequested>().request}).empty());
  account.quote(QuoteStatus::current, "100");
  account.wait_seconds(3'600);
  CHECK(account.orders() == 0);
}

TEST_CASE("The exit of a reversal does not wait for a quote") {
  QuotedAccount account;
  account.signal("A", -1);
  account.quote(QuoteStatus::missing, "0");
  account.submit(account.timed("A", 1));
  CHECK(account.position("A") == "0");
  SECTION("the quote arrives") {
    account.quote(QuoteStatus::current, "102");
    account.wait_seconds(1);
    CHECK(account.position("A") == "97");
  }
  SECTION("a wrong tick comes first") {
    account.quote(QuoteStatus::current, "1020");
    account.wait_seconds(1);
    account.quote(QuoteStatus::current, "102");
    account.wait_seconds(2);
    CHECK(account.position("A") == "97");
  }
  SECTION("it never arrives, so the entry leaves room for a gap") {
    for (int second = 0; second < 15; ++second) account.wait_seconds(1);
    CHECK(account.position("A") == "95");
  }
}

TEST_CASE("A rotation's purchase is capped by cash at the quote that follows its sale") {
  QuotedAccount account;
  account.add_group();
  account.signal("B", 1);
  account.wait_seconds(2);
  account.unfilled = {"B"};
  account.quote(QuoteStatus::current, "100", "0", "C");
  account.signal("B", 0);
  account.signal("C", 1);
  account.wait_seconds(5);
  account.quote(QuoteStatus::current, "110", "0", "C");
  account.unfilled.clear();
  account.wait_seconds(1);
  CHECK(account.position("g.C") == "90");
  account.check_books();
}

TEST_CASE(
    "A rejection with the cause insufficient_funds is retried four times with a smaller size, but the text alone is final") {
  for (const bool typed : {true, false}) {
    QuotedAccount account;
    account.unfilled = {"A"};
    account.signal("A", 1);
    std::string sizes;
    for (int attempt = 0; attempt < 9 && outstanding(account.of("A")) != Quantity{}; ++attempt) {
      sizes += outstanding(account.of("A")).text() + ' ';
      account.end_order(ExecutionType::rejected, typed ? "INSUFFICIENT_FUNDS: no" : "insufficient funds");
      account.wait_seconds(10);
    }
    CHECK(sizes == (typed ? "100 98 93 83 62 " : "100 "));
    CHECK(account.of("A").entry_size == Quantity::whole(100));
    CHECK_FALSE(account.of("A").pending);
    account.check_books();
  }
}

TEST_CASE("An operator completes a partial entry, in a group too") {
  for (const auto& [name, product] : {std::pair("A", "A"), std::pair("g.B", "B")}) {
    QuotedAccount account;
    account.add_group();
    account.enter_in_part(product);
    account.submit(account.timed(product, 1));  // a repeated signal changes nothing
    REQUIRE(is_partial_entry(account.of(name)));
    CHECK(account.enter(name).empty());
    CHECK(account.position(name) == "99");
    CHECK(account.enter(name) == "ALREADY_ENTERED");
    CHECK(account.accept(name) == "NOTHING_MISSED");
    account.check_books();
  }
}

TEST_CASE("A partly filled exit leaves a partial entry if the source returns to its previous direction") {
  for (const bool turns_before_fill : {false, true}) {
    QuotedAccount account;
    account.signal("A", 1);
    account.unfilled = {"A"};
    account.signal("A", 0);
    if (turns_before_fill) account.signal("A", 1);
    account.fill(account.rig.last<OrderCommanded>().order, Quantity::whole(90));
    account.set_open("A", false);
    account.end_order(ExecutionType::canceled, "the session has ended");
    account.signal("A", 1);
    CHECK(is_partial_entry(account.of("A")));
    account.unfilled.clear();
    account.set_open("A", true);
    CHECK(account.enter("A").empty());
    CHECK(account.position("A") == "100");
  }
}

TEST_CASE("An entry that has waited behind a stalled order is capped at a new quote") {
  QuotedAccount account;
  account.add_bob("other");
  account.unfilled = {"A"};
  account.quote(QuoteStatus::current, "100");
  account.submit(SendSignal{account.key(), SignalSourceId("other"), ProductId("A"), {1}, {}});
  account.signal("A", 1);
  const OrderCommanded ahead = account.rig.last<OrderCommanded>();
  account.submit(OrderStalled{ahead.order, ahead.batch, false});
  account.quote(QuoteStatus::current, "110");
  account.unfilled.clear();
  account.settle();
  account.wait_seconds(1);
  CHECK(account.position("A") == "90");
}

TEST_CASE("A leveraged entry that has waited behind a stalled order is sized at the new price") {
  QuotedAccount account;
  account.set_leverage("2");
  account.add_bob("other");
  account.unfilled = {"A"};
  account.submit(SendSignal{account.key(), SignalSourceId("other"), ProductId("A"), {1}, {}});
  account.signal("A", 1);
  const OrderCommanded ahead = account.rig.last<OrderCommanded>();
  account.submit(OrderStalled{ahead.order, ahead.batch, false});
  account.price("A", "125");
  account.unfilled.clear();
  account.settle();
  account.wait_seconds(1);
  CHECK(account.position("A") == "160");
}

TEST_CASE("In a trading halt, half of an entry with all available cash is sent, and the rest is capped at the reopening price") {
  for (const auto& [name, product] : {std::pair("A", "A"), std::pair("g.B", "B")}) {
    QuotedAccount account;
    account.add_group();
    account.submit(BrokerTermsReported{"machine", 5'000, {}, {}, account.rig.now});
    account.unfilled = {product};
    account.quote(QuoteStatus::current, "100", "0", product);
    account.signal(product, 1);
    for (const int seconds : {2, 15, 1, 15, 600}) account.wait_seconds(seconds);
    CHECK(account.orders() == 2);
    CHECK(account.rig.last<OrderCommanded>().quantity == Quantity::whole(50));
    account.unfilled.clear();
    account.quote(QuoteStatus::current, "130", "0", product);
    account.rig.market[ProductId(product)].mark = Price::whole(130);
    account.settle();
    account.wait_seconds(1);
    CHECK(account.position(name) == "76");
    CHECK_FALSE(is_partial_entry(account.of(name)));
    account.check_books();
  }
}

TEST_CASE("An entry that is sent again is capped at a new quote") {
  QuotedAccount account;
  account.add_bob(std::string(account.source.text()).c_str());
  account.unfilled = {"A"};
  account.quote(QuoteStatus::current, "100");
  account.signal("A", 1);
  account.wait_seconds(5);
  account.quote(QuoteStatus::current, "110");
  account.submit(HaltTrading{account.key(), account.ada, "test", {ScopeKind::investor, Symbol("bob")}});
  CHECK(outstanding(account.of("A")) == Quantity::whole(90));
}

TEST_CASE("A limit entry that becomes a market order is capped at a new quote") {
  QuotedAccount account;
  AddSubscription with_limit_entry = account.subscription("B", 10'000);
  with_limit_entry.entry.emplace().type = OrderType::limit;
  with_limit_entry.entry->patience_ms = 60'000;
  REQUIRE(account.submit(with_limit_entry).empty());
  account.unfilled = {"B"};
  account.quote(QuoteStatus::current, "100", "0", "B");
  account.signal("B", 1);
  REQUIRE(account.rig.last<OrderCommanded>().type == OrderType::limit);
  account.quote(QuoteStatus::current, "110", "0", "B");
  account.wait_seconds(61);
  CHECK(account.rig.last<OrderCommanded>().type == OrderType::market);
  CHECK(account.rig.last<OrderCommanded>().quantity == Quantity::whole(90));
}

TEST_CASE("A quote in new shares does not shrink an entry while its reverse split is being booked") {
  QuotedAccount account;
  account.quote(QuoteStatus::queueing, "0");
  account.submit(account.timed("A", 1));
  account.quote(QuoteStatus::current, "400");
  account.wait_seconds(3'600);
  CHECK(account.orders() == 0);
  AccountFact split{FactKind::split, account.rig.now, ProductId("A")};
  split.new_shares = 1;
  split.old_shares = 4;
  account.rig.submit(BookFact{account.key(), account.ada, split});
  account.price("A", "400");
  account.quote(QuoteStatus::current, "400");
  account.wait_seconds(2);
  CHECK(account.position("A") == "24");
}

TEST_CASE("A refused exit raises a critical alert after a minute if the cause is temporary, and otherwise at once") {
  for (const int temporary : {0, 2, 9}) {
    QuotedAccount account;
    account.signal("A", 1);
    account.unfilled = {"A"};
    account.signal("A", 0);
    for (int attempt = 0; attempt < 8; ++attempt) {
      account.end_order(ExecutionType::rejected, attempt < temporary ? "RATE_LIMITED: slow down" : "account restricted");
      CHECK(account.alerts("FORCED_FLAT_UNFILLED") == (attempt < std::min(temporary, 6) ? 0 : 1));
      account.wait_seconds(1 << attempt);
    }
  }
}

TEST_CASE("Only the second cancel of an exit or of a withdrawal's sale is critical") {
  for (const bool withdraws : {false, true}) {
    QuotedAccount account;
    account.signal("A", 1);
    account.unfilled = {"A"};
    if (withdraws)
      account.withdraw("25000", true);
    else
      account.signal("A", 0);
    for (const int alerts : {0, 1, 1}) {
      account.end_order(ExecutionType::canceled, "corporate action");
      CHECK(static_cast<int>(account.alerts(withdraws ? "REDUCTION_UNFILLED" : "FORCED_FLAT_UNFILLED")) == alerts);
      account.wait_seconds(5);
    }
  }
}

TEST_CASE("An operator can accept a missed entry, but not an open order or a missed exit") {
  QuotedAccount account;
  SECTION("a member then returns the unused cash to its group") {
    account.add_group();
    account.enter_in_part("B");
    CHECK(account.accept("g.B").empty());
    CHECK(account.of("g.B").entry_accepted);
    CHECK(account.of("g.B").cash == Money{});
  }
  SECTION("a pending entry ends") {
    account.defer_long();
    CHECK(account.accept("A").empty());
    account.set_open("A", true);
    CHECK(account.orders() == 0);
  }
  SECTION("an open order") {
    account.unfilled = {"A"};
    account.signal("A", 1);
    CHECK(account.accept("A") == "ORDER_OPEN");
  }
  SECTION("a missed exit") {
    account.signal("A", 1);
    account.rejected = {"A"};
    account.signal("A", 0);
    CHECK(account.accept("A") == "EXIT_INCOMPLETE");
  }
  account.check_books();
}
