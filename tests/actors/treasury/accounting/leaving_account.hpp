// Fixtures for the tests of payouts, period closes ("seals") and departing investors.
#pragma once

#include "actors/treasury/periods/seal_check.hpp"
#include "tests/actors/treasury/accounting/fact_account.hpp"

namespace tally::account {

inline const OperatorId clerk("ada");

struct LeavingAccount : FactAccount {
  using FactAccount::FactAccount;
  // From now on, the broker reports the books' present cash plus `difference`.
  void broker_has(std::int64_t difference = 0) {
    balance = rig.state<Reconciliation>(rig.shard().text()).cash + Money::whole(difference);
  }
  // Sets the broker's balance to that of the books, and requires a clean reconciliation.
  void agree() {
    broker_has();
    REQUIRE(reconcile());
  }
  void at_real_broker() { submit(VenueConnected{VenueId("broker"), "", false, rig.now}); }
  std::string close(const char* name) { return submit(CloseInvestor{key(), clerk, InvestorId(name)}); }
  std::string write_off(const char* name, bool undo = false) {
    return submit(WriteOffShortfall{key(), clerk, InvestorId(name), "gone", undo});
  }
  // Returns the code of the rule that holds back the investor's payout.
  std::string hold_of(const char* name) { return std::string(treasury().payouts.at(InvestorId(name)).hold.text()); }
  Money reserve(const char* name) {
    return solvency_of(treasury(), rig.now)[treasury().account_index.at(InvestorId(name))].reserve;
  }
  void set_fee(FactKind kind, const char* rate) {
    REQUIRE(submit(SetFeeTerms{key(), clerk, {{kind, Ratio::parse(rate), InvestorId("manager"), {}, {}, 0}}}).empty());
  }
  // Posts the broker's interest or borrow fee for the last 30 days, and charges it to Cy.
  void post(FactKind kind, std::int64_t cost) {
    const bool is_interest = kind == FactKind::interest;
    AccountFact posting{kind, rig.now, is_interest ? ProductId{} : product};
    posting.period_from = rig.now + -30 * ns_per_day;
    posting.broker_amount = Money::whole(-cost);
    const FactHolder cy{InvestorId("cy"), SubscriptionId(is_interest ? "" : "cy"), Quantity::whole(-1),
                        Money::whole(is_interest ? -1 : 1)};
    REQUIRE(submit(BookFact{key(), clerk, posting, std::vector{cy}}).empty());
  }
  ClosePeriod seal(const SealCheck& check) {
    const std::string hash(64, 'a');
    return {key(), clerk, {"2023", "UTC", Time{1}, rig.now, 0, hash, 1, seal_remark(treasury(), check, rig.now), hash}, 0, hash,
            {},    check};
  }
  // Cy loses 4,000 more than he has.
  void ruin_cy() {
    join("cy", 10'000, 10);
    signal("cy", 1);
    price("86");
  }
};

// Ann has 1,000 shares and 20,000 of free cash, and Bob has 50,000. The broker's balance matches the books.
struct CheckedAccount : LeavingAccount {
  CheckedAccount() {
    deposit("bob", 50'000);
    deposit("ann", 20'000);
    join("ann", 100'000);
    signal("ann", 1);
    rig.advance(ns_per_s);
    agree();
  }
  void answer(const VenueStateRequested& request) {
    VenueStateReported report = rig.venue.state(request, rig.now);
    report.cash = balance;
    submit(report);
  }
};

}  // namespace tally::account
