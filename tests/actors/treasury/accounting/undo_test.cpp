// Reversals of bookings: what they restore, when they are refused, and their approval by a second operator.
#include "actors/treasury/facts/fact_questions.hpp"
#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

using Kind = BookingKind;

class UndoAccount : public FactAccount {
 public:
  const OperatorId ada{"ada"};

  std::string undo(Kind kind, std::uint64_t number) { return submit(ReverseBooking{key(), ada, kind, number, "a mistake"}); }
  std::string charge_fees() { return submit(ChargeFees{key(), ada}); }
  void set_fees(std::int64_t months = 0) {
    const InvestorId manager("manager");
    REQUIRE(submit(SetFeeTerms{key(),
                               ada,
                               {{FactKind::management_fee, Ratio::parse("0.0365"), manager, {}, {}, months},
                                {FactKind::performance_fee, Ratio::parse("0.2"), manager, {}, {}, months},
                                {FactKind::provider_share, Ratio::parse("0.1"), manager, {}, SignalSourceId("ann"), months}}})
                .empty());
  }
  void mark(const char* text) {
    price(text);
    submit(MarkCaptured{product, Price::parse(text), "test", rig.now, {}});
  }
  Transfer newest_transfer() { return rig.last<TransferUpdated>().transfer; }
  std::string advance(TransferAction action, std::uint64_t number, const char* by = "max") {
    return submit(AdvanceTransfer{key(), OperatorId(by), number, action, {}, {}, "a note"});
  }
  std::string approve(const char* by = "max") { return advance(TransferAction::approve, newest_transfer().number, by); }

  std::string figures() {
    std::string text;
    for (const auto& [investor, index] : treasury().account_index) text += equity_of(treasury(), index).text() + '\n';
    for (const auto& [investor, fees] : treasury().fees.balances)
      for (const FeeLine& line : fees.lines)
        text += line.balance.high_water_mark.text() + " due " + line.balance.due.text() + '\n';
    for (const SubscriptionBook& book : treasury().subscriptions) {
      const Subscription::State& own = rig.state<Subscription>(book.subscription.text());
      for (const Money amount : {own.cash + own.buffer, own.realized, own.fees})
        if (amount != Money{}) text += amount.text() + '\n';
      for (const Lot& lot : own.lots)
        text += lot.quantity.text() + " at " + lot.price.text() + ' ' + std::to_string(lot.opened_at.ns) + '\n';
    }
    return text;
  }
};

}  // namespace

TEST_CASE("Undoing a fact restores positions, lots and equity, and the product trades again") {
  UndoAccount a;
  const ProductId other = a.define("N", "80");
  a.hold({{"ann", "40", "91.25"}, {"ann", "17", "103"}, {"bob", "9"}, {"cy", "-14", "98"}});
  a.mark("100");
  AccountFact fact =
      a.fact(GENERATE(FactKind::split, FactKind::spin_off, FactKind::share_exchange, FactKind::cash_offer, FactKind::delisting));
  if (has_share_ratio(fact.kind)) std::tie(fact.new_shares, fact.old_shares) = std::pair(1, 10);
  if (has_share_ratio(fact.kind) && fact.kind != FactKind::split) fact.into = other;
  if (fact.kind == FactKind::spin_off) fact.rate = Ratio::parse("0.2");
  if (fact.kind == FactKind::cash_offer) std::tie(fact.price, fact.broker_fee) = std::pair(Price::parse("54.2"), money("7"));
  const std::string before = a.figures();
  REQUIRE(a.book(fact).empty());
  CHECK(a.figures() != before);
  REQUIRE(a.undo(Kind::fact, 1).empty());
  CHECK(a.figures() == before);
  CHECK(a.undo(Kind::fact, 1) == "FACT_REVERSED");
  CHECK(a.reconcile());
  a.price("100");
  a.signal("bob", -1);
  CHECK(a.of("bob").position < Quantity{});
  a.check_books();
}

TEST_CASE("Position facts are undone newest first, and not after a holder has traded") {
  UndoAccount a;
  a.hold({{"ann", "57"}});
  a.mark("100");
  const std::string before = a.figures();
  REQUIRE(a.book(a.split(2, 1)).empty());
  a.days(1);
  REQUIRE(a.book(a.fact(FactKind::delisting)).empty());
  CHECK(a.undo(Kind::fact, 1) == "LATER_BOOKING");
  CHECK(a.undo(Kind::fact, 2).empty());
  CHECK(a.reverse(1).empty());
  a.mark("100");
  CHECK(a.figures() == before);
  REQUIRE(a.book(a.split(2, 1)).empty());
  a.price("50");
  a.signal("ann", 0);
  CHECK(a.undo(Kind::fact, 3) == "TRADED_SINCE");
  a.check_books();
}

TEST_CASE("Days after a mistaken deposit, withdrawal or fee, its undo gives the figures of an account without it") {
  const Kind kind = GENERATE(Kind::deposit, Kind::withdrawal, Kind::fee);
  const char* const price = GENERATE("80", "120");
  const auto outcome = [&](bool with_mistake) {
    UndoAccount a;
    a.hold({{"ann", "500"}});
    if (kind != Kind::fee) a.deposit("ann", 50'000);
    a.mark("100");
    a.set_fees();
    a.mark(price);
    a.days(2);
    if (with_mistake && kind == Kind::deposit) a.deposit("ann", 90'000);
    if (with_mistake && kind == Kind::withdrawal) REQUIRE(a.withdraw("ann", "40000").empty());
    if (with_mistake && kind == Kind::fee) REQUIRE(a.charge_fees().empty());
    a.days(3);
    if (with_mistake) REQUIRE(a.undo(kind, kind == Kind::deposit ? 3 : 1).empty());
    a.mark("110");
    REQUIRE(a.charge_fees().empty());
    a.check_books();
    return a.figures();
  };
  CHECK(outcome(true) == outcome(false));
}

TEST_CASE("The fee that was charged on a deposit to a mistyped name is refunded") {
  UndoAccount a;
  a.set_fees(1);
  a.deposit("anm", 90'000);
  a.days(40);
  REQUIRE(a.rig.state<Investor>("manager").unallotted > Money{});
  REQUIRE(a.undo(Kind::deposit, 1).empty());
  CHECK(a.equity("anm") == Money{});
  CHECK(a.equity("manager") == Money{});
  a.check_books();
}

TEST_CASE("An undone assignment restores the lots that it closed, and opens its drift again") {
  UndoAccount a;
  a.hold({{"ann", "40", "91"}, {"ann", "17", "103"}, {"bob", "60"}});
  a.mark("100");
  const std::string before = a.figures();
  const bool of_cash = GENERATE(false, true);
  of_cash ? a.broker_books("-50", "fee") : a.broker_trades(-50, 95);
  ResolveDrift wrong = a.resolution();
  if (!of_cash) wrong.price = Price::whole(59);
  for (const auto& [name, part] : {std::pair{"ann", -45}, {"bob", -5}})
    wrong.shares.push_back(of_cash ? DriftShare{SubscriptionId(name), {}, Money::whole(part)}
                                   : DriftShare{SubscriptionId(name), Quantity::whole(part), {}});
  REQUIRE(a.submit(wrong).empty());
  REQUIRE(a.undo(Kind::drift, wrong.drift + 2).empty());
  CHECK(a.figures() == before);
  CHECK(a.undo(Kind::drift, wrong.drift) == "BOOKING_REVERSED");
  REQUIRE(a.treasury().drifts.size() == 1);
  REQUIRE(a.assign("bob", of_cash ? std::nullopt : std::optional(Price::whole(95))).empty());
  CHECK(a.reconcile());
  CHECK(a.treasury().drifts.empty());
  a.check_books();
}

TEST_CASE("A booking cannot be undone after its money was allotted, sent or paid out as a fee") {
  UndoAccount a;
  a.hold({{"ann", "500"}});
  a.mark("100");
  CHECK(a.undo(Kind::deposit, 1) == "INSUFFICIENT_CASH");
  CHECK(a.undo(Kind::deposit, 2) == "UNKNOWN_BOOKING");
  CHECK(a.submit(ReverseBooking{a.key(), a.ada, Kind::deposit, 1, ""}) == "REASON_MISSING");
  a.set_fees();
  a.submit(SetTransferPolicy{a.key(), a.ada, {true}});
  REQUIRE(a.book(a.dividend("50")).empty());
  REQUIRE(a.charge_fees().empty());
  REQUIRE(a.withdraw("manager", "1000").empty());
  CHECK(a.undo(Kind::fact, 1) == "PAID_OUT");
  CHECK(a.undo(Kind::fee, 1) == "PAID_OUT");
  if (GENERATE(false, true)) {
    REQUIRE(a.advance(TransferAction::send, a.newest_transfer().number).empty());
    CHECK(a.undo(Kind::withdrawal, 1) == "PAID_OUT");
    return;
  }
  CHECK(a.undo(Kind::withdrawal, 1).empty());
  CHECK(a.newest_transfer().status == TransferStatus::reversed);
  CHECK(a.undo(Kind::fee, 1).empty());
  CHECK(a.undo(Kind::fact, 1).empty());
  CHECK(a.equity("ann") == Money::whole(FactAccount::capital));
  a.check_books();
}

TEST_CASE("The broker's balance shows whether an untracked withdrawal was sent") {
  UndoAccount a;
  const bool sent = GENERATE(false, true);
  a.deposit("ann", 1'000);
  a.balance = Money::whole(1'000);
  a.reconcile();
  REQUIRE(a.withdraw("ann", "400").empty());
  a.balance = Money::whole(sent ? 600 : 1'000);
  a.reconcile();
  CHECK(a.undo(Kind::withdrawal, 1) == (sent ? "PAID_OUT" : ""));
  CHECK(a.treasury().drifts.empty());
  CHECK(a.solvency("ann").available == *a.balance);
}

TEST_CASE("Reversals and large charges wait for a second operator, and are validated again") {
  UndoAccount a;
  a.deposit("ann", 5'000);
  a.deposit("bob", 5'000);
  a.submit(SetTransferPolicy{a.key(), a.ada, {true, Money::whole(100)}});
  const ReverseBooking undo{a.key(), a.ada, Kind::deposit, 2, "a mistake"};
  a.submit(undo);
  a.submit(undo);
  a.undo(Kind::deposit, 2);
  CHECK(a.newest_transfer().number == 3);
  CHECK(a.approve("ada") == "SAME_OPERATOR");
  CHECK(a.equity("bob") == money("5000"));
  CHECK(a.approve().empty());
  CHECK(a.advance(TransferAction::approve, 2) == "BOOKING_REVERSED");
  CHECK(a.newest_transfer().status == TransferStatus::failed);
  CHECK(a.equity("bob") == Money{});

  for (const char* amount : {"-60", "-61"})
    a.book({.kind = FactKind::account_charge,
            .effective_at = a.rig.now,
            .investor = InvestorId("ann"),
            .broker_amount = money(amount)});
  CHECK(a.equity("ann") == money("4940"));
  CHECK(a.approve().empty());
  a.reverse(1);
  a.days(2);
  CHECK(a.equity("ann") == money("4879"));
  CHECK(a.treasury().bookings.held.empty());

  a.submit(AnnounceDeposit{a.key(), a.ada, InvestorId("cy"), money("70")});
  const std::uint64_t deposit = a.newest_transfer().number;
  a.advance(TransferAction::confirm, deposit);
  a.advance(TransferAction::reverse, deposit, "ada");
  CHECK(a.equity("cy") == money("70"));
  CHECK(a.approve().empty());
  CHECK(a.equity("cy") == Money{});
  CHECK(a.undo(Kind::deposit, 3) == "BOOKING_REVERSED");
  for (std::size_t i = 0; i < bookings_held_max; ++i) a.reverse(1);
  CHECK(a.reverse(1) == "TOO_MANY_TRANSFERS");
  a.check_books();
}

TEST_CASE("The treasury keeps a bounded number of bookings, for a bounded time") {
  TreasuryState state;
  Treasury::evolve(state, ShardStarted{"node", "test", {}, 0, newest_rules});
  InvestorLedgerUpdated deposit{{}, InvestorId("ann"), {}, LedgerReason::deposit, money("1"), Time{ns_per_day}};
  for (std::size_t i = 0; i <= bookings_kept_max; ++i) Treasury::evolve(state, deposit);
  CHECK(state.bookings.kept.size() == bookings_kept_max);
  deposit.at = deposit.at + booking_age_max_ns + 1;
  Treasury::evolve(state, deposit);
  CHECK(state.bookings.rows == 1);
  CHECK(state.bookings.serials.begin()->first.number == bookings_kept_max + 2);
}

TEST_CASE("A late split that explains the broker's position is not flagged, although shares were sold since") {
  UndoAccount a;
  a.hold({{"ann", "100"}});
  a.mark("100");
  const AccountFact split = a.split(2, 1);
  const std::vector<FactHolder> holders{{InvestorId("ann"), SubscriptionId("ann"), Quantity::whole(100)}};
  a.mark("50");
  a.trade("ann", "-100", "50");
  a.rig.venue.trade_behind_our_back(a.product, Quantity::whole(100));
  REQUIRE_FALSE(a.reconcile());
  CHECK(plausibility_warnings_for(a.treasury(), split, {}, holders).empty());
}

TEST_CASE("A split that contradicts the price or the broker is flagged, and so is a huge or repeated dividend") {
  UndoAccount a;
  a.hold({{"ann", "57"}});
  a.mark("100");
  const auto questions = [&](const AccountFact& fact) { return plausibility_warnings_for(a.treasury(), fact, {}).size(); };
  const AccountFact right = a.split(10, 1), wrong = a.split(1, 10);
  CHECK(questions(right) == 0);
  a.mark("101");
  CHECK(questions(right) == 1);
  a.mark("10");
  CHECK(questions(wrong) == 1);
  a.broker_trades(513, 0);
  CHECK(questions(wrong) == 2);
  CHECK(questions(right) == 0);
  CHECK(questions(a.dividend("50")) == 1);
  REQUIRE(a.book(a.dividend("0.5")).empty());
  CHECK(questions(a.dividend("0.5")) == 0);
  a.days(1);
  CHECK(questions(a.dividend("0.5")) == 1);
  CHECK(questions(a.dividend("0.6")) == 0);
}

TEST_CASE("An undone opening balance leaves nothing, and the corrected one starts afresh") {
  UndoAccount a;
  const bool has_fees = GENERATE(false, true);
  if (has_fees) a.set_fees();
  a.mark("100");
  OpeningRow row{InvestorId("ann"), money("5000"), {}, a.product, Quantity::whole(300), Price::whole(40), Time{ns_per_day}};
  row.high_water_mark = money("90000");
  REQUIRE(a.submit(ImportBalances{a.key(), a.ada, {row}}).empty());
  a.mark("110");
  a.days(2);
  a.deposit("ann", 10);
  CHECK(a.undo(Kind::opening, 1) == "LATER_BOOKING");
  REQUIRE(a.undo(Kind::deposit, 1).empty());
  REQUIRE(a.undo(Kind::opening, 1).empty());
  CHECK(a.figures() == (has_fees ? "0\n0\n0 due 0\n0 due 0\n" : "0\n0 due 0\n"));
  a.mark("110");
  row.quantity = Quantity::whole(30);
  row.high_water_mark.reset();
  REQUIRE(a.submit(ImportBalances{a.key(), a.ada, {row}}).empty());
  CHECK(a.equity("ann") == money("8300"));
  CHECK(a.treasury().fees.balances.at(row.investor).lines.back().balance.high_water_mark == money("8300"));
  a.check_books();
}

TEST_CASE("Undoing a split allocates the dividend after it again") {
  UndoAccount a;
  a.hold({{"ann", "57"}, {"cy", "-14"}});
  REQUIRE(a.book(a.split(10, 1)).empty());
  a.days(GENERATE(0, 2));
  REQUIRE(a.book(a.dividend("1")).empty());
  REQUIRE(a.undo(Kind::fact, 1).empty());
  CHECK(a.got("ann", FactKind::dividend) == money("57"));
  CHECK(a.got("cy", FactKind::dividend) == money("-14"));
  a.check_books();
}
