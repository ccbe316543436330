// How much of a difference in the broker's balance the transfers in transit explain.
#include "actors/reconciliation/cash_transit.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

struct Transfers {
  static constexpr std::int64_t transit_ms = 60'000;
  CashTransit transit;
  Time now{1'700'000'000 * ns_per_s};

  void record(const char* name, std::int64_t amount) {
    const LedgerReason reason = amount > 0 ? LedgerReason::deposit : LedgerReason::withdrawal;
    note_transfer(transit, {{}, InvestorId(name), {}, reason, Money::whole(amount), now}, transit_ms);
  }
  CashCheck compare(std::int64_t unexplained) {
    CashCheck check = check_cash(transit, Money::whole(unexplained), one_cent, transit_ms, now);
    note_check(transit, check);
    return check;
  }
};

}  // namespace

TEST_CASE("A withdrawal explains a higher balance only while it is in transit") {
  Transfers transfers;
  transfers.record("ann", -300);
  CHECK(transfers.compare(300).surplus == Money{});
  transfers.now = transfers.now + Transfers::transit_ms * ns_per_ms;
  transfers.record("bob", -100);
  CHECK(transfers.compare(400).surplus == Money::whole(300));
}

TEST_CASE("The part of the deposits that has arrived no longer explains a lower balance") {
  Transfers transfers;
  transfers.record("ann", 500);
  transfers.record("bob", 500);
  CHECK(transfers.compare(-500).awaited == Money::whole(500));
  const CashCheck check = transfers.compare(-800);
  CHECK(check.awaited == Money::whole(500));
  CHECK(check.missing == Money::whole(300));
}

TEST_CASE("A new deposit does not explain cash that was already missing") {
  Transfers transfers;
  CHECK(transfers.compare(-300).missing == Money::whole(300));
  transfers.record("ann", 500);
  CHECK(transfers.compare(-300).missing == Money::whole(300));
}
