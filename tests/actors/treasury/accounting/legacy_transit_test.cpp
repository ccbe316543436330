// Tests of transfers in transit under version 8 of the decision rules, whose journals must still replay.
// pending_transfers_test.cpp covers the current version.
#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// Ann has 1,000 shares, and Bob and Cy have 50,000 each. The broker's balance matches the books.
struct TransitAccount : FactAccount {
  const OperatorId ada{"ada"};

  explicit TransitAccount(bool tracks_transfers = true) : FactAccount(nullptr, 8) {
    deposit("bob", 50'000);
    deposit("cy", 50'000);
    join("ann", 100'000);
    signal("ann", 1);
    rig.advance(ns_per_s);
    REQUIRE(drift_at(100'000) == Money{});
    if (tracks_transfers) REQUIRE(submit(SetTransferPolicy{key(), ada, {true}}).empty());
  }
  Money drift_at(std::int64_t cash) {
    balance = Money::whole(cash);
    reconcile();
    return treasury().drifts.empty() ? Money{} : treasury().drifts.begin()->second.amount;
  }
  std::uint64_t newest() { return rig.last<TransferUpdated>().transfer.number; }
  std::uint64_t announce(std::int64_t amount) {
    REQUIRE(submit(AnnounceDeposit{key(), ada, InvestorId("ann"), Money::whole(amount)}).empty());
    return newest();
  }
  void advance(std::uint64_t transfer, TransferAction action) {
    REQUIRE(submit(AdvanceTransfer{key(), ada, transfer, action}).empty());
  }
};

}  // namespace

TEST_CASE("An open withdrawal does not turn a mistyped dividend into a surplus") {
  const std::string other_transfer = GENERATE("nothing", "sent", "announced", "confirmed", "many");
  CAPTURE(other_transfer);
  TransitAccount account;
  for (int i = 0; i < (other_transfer == "many" ? 15 : 1); ++i)
    account.withdraw("cy", other_transfer == "many" ? "2000" : "30000");
  REQUIRE(account.paid("cy") == Money::whole(30'000));
  if (other_transfer == "sent") account.advance(account.newest(), TransferAction::send);
  if (other_transfer == "announced") account.announce(40'000);
  if (other_transfer == "confirmed") account.advance(account.announce(40'000), TransferAction::confirm);
  const std::int64_t cash = other_transfer == "confirmed" ? 140'000 : 100'000;
  REQUIRE(account.book(account.dividend("19")).empty());
  for (const std::int64_t sent_amount : {0, 0, 30'000}) {
    CHECK(account.drift_at(cash - sent_amount) == Money::whole(-19'000));
    CHECK(account.treasury().cash_check.missing == Money::whole(19'000));
    if (sent_amount == 0) CHECK(account.assign("ann") == "RESOLUTION_REFUSED");
    account.withdraw("bob", "100");
    CHECK(account.paid("bob") == Money{});
  }
  REQUIRE(account.reverse(1).empty());
  CHECK(account.drift_at(cash - 30'000) == Money{});
  account.check_replay();
}

TEST_CASE("A withdrawal counts as at the broker until it is confirmed or the balance shows that it has left") {
  TransitAccount account;
  account.withdraw("cy", "30000");
  std::int64_t cash = 70'012;
  SECTION("Still there") { cash = 100'012; }
  SECTION("The balance shows that it has left") {
    CHECK(account.drift_at(70'000) == Money{});
    account.advance(account.newest(), TransferAction::send);
  }
  SECTION("Confirmed") {
    CHECK(account.drift_at(cash) == Money::whole(-29'988));
    CHECK(account.assign("ann") == "RESOLUTION_REFUSED");
    account.advance(account.newest(), TransferAction::confirm);
  }
  SECTION("Returned by the bank") {
    CHECK(account.drift_at(70'000) == Money{});
    CHECK(account.drift_at(100'000) == Money{});
    CHECK(account.drift_at(81'000) == Money::whole(-19'000));
    cash = 100'012;
  }
  REQUIRE(account.drift_at(cash) == Money::whole(12));
  CHECK(account.assign("ann").empty());
  account.check_replay();
}

TEST_CASE("A surplus that an untracked withdrawal may explain cannot be assigned while it is in transit") {
  TransitAccount account(false);
  account.withdraw("cy", "30000");
  const std::int64_t cash = GENERATE(100'000, 81'000, 100'012);
  REQUIRE(account.drift_at(cash) > Money{});
  CHECK(account.assign("ann") == "RESOLUTION_REFUSED");
  account.rig.advance(default_cash_transit_ms * ns_per_ms);
  REQUIRE(account.drift_at(70'012) == Money::whole(12));
  CHECK(account.assign("ann").empty());
}

TEST_CASE("Another transfer does not hide a mistyped deposit") {
  const std::string other = GENERATE("announced", "collected", "untracked");
  CAPTURE(other);
  TransitAccount account(other != "untracked");
  if (other == "announced")
    account.announce(30'000);
  else
    account.withdraw("cy", "30000");
  account.deposit("bob", 20'000);  // 2,000 has arrived
  for (int i = 0; i < 2; ++i) {
    account.drift_at(other == "announced" ? 132'000 : 102'000);
    CHECK(account.solvency("bob").available == Money::whole(52'000));
  }
}

TEST_CASE("An equal transfer does not prove that a deposit has arrived") {
  const std::string other = GENERATE("announced", "collected", "untracked");
  CAPTURE(other);
  TransitAccount account(other != "untracked");
  if (other == "announced")
    account.announce(5'000);
  else
    account.withdraw("cy", "5000");
  account.deposit("bob", 5'000);
  const std::int64_t cash = other == "announced" ? 105'000 : 100'000;
  for (int i = 0; i < 2; ++i) {
    CHECK(account.drift_at(cash) == Money{});
    CHECK(account.solvency("bob").available == Money::whole(50'000));
    CHECK(account.solvency("cy").held_back() == Money{});
  }
  SECTION("It arrives") { account.drift_at(cash + 5'000); }
  SECTION("Its transit time ends") {
    account.rig.advance(default_cash_transit_ms * ns_per_ms);
    account.drift_at(cash);
  }
  CHECK(account.solvency("bob").available == Money::whole(55'000));
}

TEST_CASE("A deposit that is undone and booked to another investor is not in transit") {
  TransitAccount account(false);
  REQUIRE(account.submit(ReverseBooking{account.key(), account.ada, BookingKind::deposit, 1, "it was Cy's"}).empty());
  if (GENERATE(false, true)) account.drift_at(100'000);
  account.deposit("cy", 50'000);
  CHECK(account.drift_at(100'000) == Money{});
  CHECK(account.solvency("cy").available == Money::whole(100'000));
}

TEST_CASE("Equal transfers among several others do not prove that a deposit has arrived") {
  TransitAccount account(false);
  for (int i = 0; i < 8; ++i) account.withdraw("cy", "250");
  account.withdraw("cy", "5000");
  std::int64_t cash = 98'000, held = 5'000;  // only the small withdrawals have left
  SECTION("One deposit") { account.deposit("bob", 5'000); }
  SECTION("Two of three deposits") {
    account.deposit("ann", 1'100);
    account.deposit("bob", held = 3'900);
    account.deposit("bob", 300);
    cash += 300;
  }
  SECTION("No amounts are equal, so all transfers are complete") {
    account.deposit("bob", 4'000);
    cash = 97'000;
    held = 0;
  }
  for (int i = 0; i < 2; ++i) {
    CHECK(account.drift_at(cash) == Money{});
    CHECK(account.solvency("bob").held_back() == Money::whole(held));
    CHECK(account.solvency("cy").held_back() == Money{});
  }
  account.drift_at(cash + 5'000);
  account.drift_at(cash);
  CHECK(account.solvency("bob").held_back() == Money{});
}

TEST_CASE("An undone deposit does not extend the transit time of a withdrawal") {
  const std::int64_t transit_ns = default_cash_transit_ms * ns_per_ms;
  TransitAccount account(false);
  account.withdraw("cy", "3000");
  account.rig.advance(transit_ns / GENERATE(1, 2));
  REQUIRE(account.submit(ReverseBooking{account.key(), account.ada, BookingKind::deposit, 1, "it was Cy's"}).empty());
  account.deposit("cy", 50'000);
  account.rig.advance(transit_ns / 2);
  account.drift_at(100'000);
  CHECK(account.treasury().cash_check.surplus == Money::whole(3'000));
}

TEST_CASE("During a position drift, one of two announced deposits may arrive in full, but hides no loss") {
  const std::int64_t other = GENERATE(8'000, 1'000'000), lost = GENERATE(0, 2'000);
  CAPTURE(other, lost);
  TransitAccount account;
  account.announce(other);
  account.announce(5'000);
  account.balance = Money::whole(105'000 - 100 - lost);
  account.broker_trades(1, 100);
  account.withdraw("bob", "50000");
  CHECK(account.paid("bob") == Money::whole(lost == 0 ? 50'000 : 0));
}

TEST_CASE("Small income is not mistaken for part of a deposit in transit") {
  TransitAccount account(false);
  account.deposit("cy", 5'000);
  account.drift_at(100'012);
  CHECK(account.solvency("cy").available == Money::whole(50'000));
  CHECK(account.solvency("bob").held_back() == Money{});
}

TEST_CASE("Transfers that arrive in full, in any order and with small income, hold nothing back from other investors") {
  TransitAccount account(false);
  account.withdraw("cy", "10000");
  account.withdraw("cy", "23000");
  account.deposit("cy", 4'000);
  const std::int64_t cash = GENERATE(100'000, 104'000, 90'000, 77'000, 81'000, 67'000, 71'012, 94'012);
  CAPTURE(cash);
  for (int i = 0; i < 2; ++i) {
    account.drift_at(cash);
    CHECK(account.solvency("bob").held_back() == Money{});
  }
}

TEST_CASE("The rest of an announced deposit is held back until the deposit is confirmed") {
  TransitAccount account;
  const std::uint64_t transfer = account.announce(40'000);
  for (const auto& [cash, held] : {std::pair{100'000, 0}, {100'012, 0}, {140'000, 0}, {139'990, 10}}) {
    CHECK(account.drift_at(cash) == Money{});
    CHECK(account.solvency("bob").held_back() == Money::whole(held));
  }
  account.submit(AdvanceTransfer{account.key(), account.ada, transfer, TransferAction::confirm, Money::whole(39'990)});
  account.drift_at(139'990);
  CHECK(account.solvency("bob").held_back() == Money{});
}

TEST_CASE("A payment that is both recorded and confirmed cannot be withdrawn twice") {
  const bool is_recorded_first = GENERATE(false, true);
  TransitAccount account;
  const std::uint64_t transfer = account.announce(40'000);
  account.drift_at(140'000);
  if (is_recorded_first) account.deposit("ann", 40'000);
  account.advance(transfer, TransferAction::confirm);
  if (!is_recorded_first) account.deposit("ann", 40'000);
  account.drift_at(140'000);
  CHECK(account.solvency("ann").available == Money::whole(140'000));
}

TEST_CASE("The last of several quick bookings is compared with the broker's balance") {
  TransitAccount account(false);
  account.deposit("bob", 100);
  REQUIRE(account.drift_at(100'000) == Money::whole(-100));
  account.broker_responds = false;
  const auto respond = [&] {
    VenueStateReported report = account.rig.venue.state(account.rig.last<VenueStateRequested>(), account.rig.now);
    report.cash = account.balance;
    account.submit(report);
  };
  for (int i = 0; i < 3; ++i) {
    account.deposit("bob", 100);
    account.submit(RequestReconciliation{account.key(), "cash booked"});
    if (i > 0) respond();
  }
  CHECK(account.treasury().cash_check.awaited == Money::whole(400));
}

TEST_CASE("Without an open difference, a booking is compared after 30 seconds") {
  TransitAccount account;
  const std::uint64_t before = account.rig.last<VenueStateRequested>().request;
  account.deposit("bob", 100);
  account.submit(RequestReconciliation{account.key(), "cash booked"});
  account.rig.advance(29 * ns_per_s);
  CHECK(account.rig.last<VenueStateRequested>().request == before);
  account.rig.advance(ns_per_s);
  CHECK(account.rig.last<VenueStateRequested>().request == before + 1);
}
