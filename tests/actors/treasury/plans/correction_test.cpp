// Tests of undone and moved payments of investors whose plan has invested all their cash.
#include "tests/actors/treasury/plans/restored_account.hpp"

using namespace tally;

namespace {

// Bob and Cy have 10,000 each, as deposits 2 and 3.
struct InvestedAccount : account::RestoredAccount {
  InvestedAccount() { pay_in("cy", 10'000); }

  std::string move_payment(BookingKind kind, std::uint64_t number, const char* name) {
    return run(AmendBooks{key(), ada, kind, InvestorId(name), {}, "", number, "wrong investor"});
  }
  void rebalance_investor(const char* name) {
    REQUIRE(run(RebalanceInvestors{key(), ada, InvestorId(name)}) == "");
    pass(60);
  }
};

}  // namespace

TEST_CASE_METHOD(InvestedAccount, "A later payout does not block the move of an invested deposit") {
  pay_in("bob", 5'000);
  pay_out("bob", 1'000);
  REQUIRE(move_payment(BookingKind::deposit, 4, "cy") == "");
  reconcile();  // posts the moved deposit
  CHECK(holds("cy") == "60 A, 40 B, 5000 free");
  rebalance_investor("bob");
  CHECK(holds() == "54 A, 36 B, 0 free");
  CHECK(holds("cy") == "90 A, 60 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(InvestedAccount, "An invested deposit cannot be undone if a payout has left less equity than its amount") {
  pay_in("bob", 5'000);
  pay_out("bob", 12'000);
  CHECK(undo_deposit(4) == "PAID_OUT");
  CHECK(move_payment(BookingKind::deposit, 4, "cy") == "PAID_OUT");
  CHECK(holds() == "18 A, 12 B, 0 free");
}

TEST_CASE_METHOD(InvestedAccount, "A payout can be moved to a fully invested follower, up to their equity") {
  pay_in("dee", 1'000);
  pay_out("bob", 2'000);
  CHECK(move_payment(BookingKind::withdrawal, 1, "dee") == "INSUFFICIENT_CASH");
  REQUIRE(move_payment(BookingKind::withdrawal, 1, "cy") == "");
  CHECK(holds("cy") == "60 A, 40 B, -2000 free");
  CHECK(holds() == "48 A, 32 B, 2000 free");
  rebalance_investor("cy");
  rebalance_investor("bob");
  CHECK(holds("cy") == "48 A, 32 B, 0 free");
  CHECK(holds() == "60 A, 40 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(InvestedAccount, "A payout that is moved to a follower comes from their flat parts, before these enter again") {
  pay_out("bob", 2'000);
  signal("A", 0);
  REQUIRE(move_payment(BookingKind::withdrawal, 1, "cy") == "");
  signal("A", 1, "0.1");
  CHECK(holds("cy") == "40 A, 40 B, 0 free");
}
