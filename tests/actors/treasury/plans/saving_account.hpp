// Test fixture for a plan's income, fees and imported fractions. Bob holds 60 A and 40 B, which cost 100 each.
#pragma once

#include "tests/actors/treasury/plans/plan_account.hpp"

namespace tally::account {

struct SavingAccount : PlanAccount {
  SavingAccount() {
    REQUIRE(change({holding("A", "0.6"), holding("B", "0.4")}).empty());
    REQUIRE(add("bob", 10'000).empty());
  }

  static PlanPart holding(const char* product, const char* weight) {
    return {{}, {ProductId(product)}, Ratio::parse(weight), {Ratio::whole(1), Ratio::whole(1), {}, {}, false}};
  }
  // A share that costs 100 USD, at 0.5 EUR for a dollar.
  PlanPart foreign_part(const char* weight) {
    ProductDefined us = share("US"), pair = share("USDEUR");
    pair.base_currency = us.currency = "USD";
    us.conversion_pair = pair.product;
    us.conversion_lot = pair.lot;
    submit(pair);
    submit(us);
    price("USDEUR", "0.5");
    price("US", "100", "0.5");
    PlanPart part = holding("US", weight);
    part.auto_convert = true;
    return part;
  }

  std::string reinvest(Reinvestment when) { return run(ReinvestIncome{key(), ada, main, when}); }
  std::string collect() { return run(CollectFees{key(), ada}); }

  void dividend(const char* product, const char* per_share, std::int64_t paid_after_days = 0) {
    wait_seconds(1);
    AccountFact fact{FactKind::dividend, rig.now, ProductId(product)};
    fact.per_unit = Money::parse(per_share);
    if (paid_after_days > 0) fact.pay_at = rig.now + paid_after_days * ns_per_day;
    REQUIRE(run(BookFact{key(), ada, fact}).empty());
  }
  void pass_days(int days) {
    for (int day = 0; day < days; ++day) {
      wait_seconds(86'400);
      for (const char* product : {"A", "B"}) price(product, rig.market.at(ProductId(product)).mark.text());
      pass(20);
    }
  }

  void set_fee() { submit(SetFeeTerms{key(), ada, {{FactKind::performance_fee, Ratio::parse("0.1"), InvestorId("manager")}}}); }
  // A rises to 120, so Bob owes a performance fee of 120.
  void owe_fee() {
    set_fee();
    move("A", "120");
    REQUIRE(unpaid_fees(treasury(), bob) == Money::whole(120));
  }

  struct ClubRow {
    const char *investor, *product, *quantity;
    std::int64_t cash = 0;
  };
  void import_club(const std::vector<ClubRow>& members) {
    ImportBalances command{key(), ada, {}};
    for (const ClubRow& row : members)
      command.rows.push_back({InvestorId(row.investor), Money::whole(row.cash), "", ProductId(row.product),
                              Quantity::parse(row.quantity), Price::whole(50), rig.now + -ns_per_day, Price::whole(100)});
    REQUIRE(run(command).empty());
  }
};

}  // namespace tally::account
