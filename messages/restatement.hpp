// Historical daily balances by which interest, borrow fees and account charges are allocated. They are kept so that the
// allocation can be restated after a late or backdated booking.
#pragma once

#include "messages/solvency.hpp"

namespace tally {

// The net change of one investor's or subscription's balances on one day of a period. Day 0 also includes all earlier changes.
struct PeriodChange {
  std::uint32_t day = 0;
  std::uint32_t booked_day = 0;  // the first day whose daily accrual included it
  InvestorId investor{};
  SubscriptionId subscription{};
  ProductId product{};     // the product that `quantity` refers to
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
  Price rate{};  // exchange rate of the product's currency. Zero for the account currency, or if unknown
  bool operator==(const PeriodMark&) const = default;
};
BOOST_DESCRIBE_STRUCT(PeriodMark, (), (product, at, price, rate))

// The data needed to compute each day's balances in the period that interest, a borrow fee or an account charge covers.
struct CostPeriod {
  Time from{};
  Time to{};
  std::uint32_t days = 1;  // the period is divided into this many equal days
  bool assumed = false;    // the booking specified no period, so a default is used
  std::vector<PeriodChange> changes{};
  std::vector<PeriodMark> marks{};  // the last mark of each day and product, oldest first
  bool operator==(const CostPeriod&) const = default;
};
BOOST_DESCRIBE_STRUCT(CostPeriod, (), (from, to, days, assumed, changes, marks))

// Records the balances used to allocate the booking numbered `fact`. A later event for the same booking adds its changes and
// marks. It moves no money.
struct PeriodLedgerRecorded {
  static constexpr About about{430, 1, Layer::system, "system.allocation", "fact at", all_fields, Speaker::shard, 7};
  std::uint64_t fact = 0;
  CostPeriod ledger{};
  Time at{};
};
BOOST_DESCRIBE_STRUCT(PeriodLedgerRecorded, (), (fact, ledger, at))

}  // namespace tally
