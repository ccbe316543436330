// The past balances on which a booking depends. The treasury keeps them, so that it can restate the booking after late news.
#pragma once

#include "messages/solvency.hpp"

namespace tally {

// The sum of one owner's ledger changes that first count at the end of one day of a period. Day 0 includes everything earlier.
struct PeriodChange {
  std::uint32_t day = 0;
  std::uint32_t booked_day = 0;  // the first day whose daily accrual included it
  InvestorId investor{};
  SubscriptionId subscription{};
  ProductId product{};     // of `quantity`
  std::string currency{};  // empty: the account's
  Quantity quantity{};
  Money cash{};
  Money unpaid{};  // receivables less payables
  bool operator==(const PeriodChange&) const = default;
};
BOOST_DESCRIBE_STRUCT(PeriodChange, (), (day, booked_day, investor, subscription, product, currency, quantity, cash, unpaid))

struct PeriodMark {
  ProductId product{};
  Time at{};
  Price price{};
  Price rate{};  // of the product's currency; zero: the account's, or unknown
  bool operator==(const PeriodMark&) const = default;
};
BOOST_DESCRIBE_STRUCT(PeriodMark, (), (product, at, price, rate))

// Everything that gives each day's balances in the period of interest, a borrow fee or an account charge.
struct CostPeriod {
  Time from{};
  Time to{};
  std::uint32_t days = 1;  // equal parts of the period
  bool assumed = false;    // the fact named no period
  std::vector<PeriodChange> changes{};
  std::vector<PeriodMark> marks{};  // the last of each day and product, oldest first
  bool operator==(const CostPeriod&) const = default;
};
BOOST_DESCRIBE_STRUCT(CostPeriod, (), (from, to, days, assumed, changes, marks))

// The ledger by which a fact is shared. A further event of the same fact adds its changes and marks. It moves no money.
struct PeriodLedgerRecorded {
  static constexpr About about{430, 1, Layer::system, "system.allocation", "fact at", all_fields, Speaker::shard, 7};
  std::uint64_t fact = 0;
  CostPeriod ledger{};
  Time at{};
};
BOOST_DESCRIBE_STRUCT(PeriodLedgerRecorded, (), (fact, ledger, at))

}  // namespace tally
