// Valuations of all investors at past times, on a grid that gets coarser with age: one a minute for three hours, and one a day
// after a month. A year takes about 930 samples, and each doubling of the age 90 more. The end of every month in the
// account's time zone has a sample too, and so has the end of each of the last 31 days.
//
// The numbers are for display. No ledger reads them.
#pragma once

#include <cmath>
#include <span>
#include <vector>

#include "messages/ids.hpp"
#include "market/calendar/zone.hpp"
#include "messages/decimal.hpp"

namespace tally {

struct SampledEquity {
  double equity = 0;  // this and the next are in units of Money
  double net_deposits = 0;
  double growth = NAN;        // time-weighted, since the first deposit; NaN: undefined
  double unassessed_fee = 0;  // `growth` is measured on equity less this, plus `late`
  double late = 0;            // amounts that were booked later but belong to this time
  double accrued = 0;         // at the end of a day: its fees, interest and last fills, which are booked just after it
  double accrued_late = 0;    // later corrections of those fees
  double fee_income = 0;      // the part of `accrued` that is a cash flow
};
BOOST_DESCRIBE_STRUCT(SampledEquity, (), (equity, net_deposits, growth, unassessed_fee, late, accrued, accrued_late, fee_income))

inline double sampled_units(Money amount) { return static_cast<double>(amount.units()); }
Money sampled_money(double units, Money minimum_unit);

struct EquitySample {
  Time at;
  std::vector<SampledEquity> books;  // in the order in which they were opened
  std::vector<double> prices;        // in the order in which the products were defined; 0: unknown
  std::uint64_t entry = 0;           // the last journal entry included
  bool ends_day = false;
  bool ends_month = false;
};
BOOST_DESCRIBE_STRUCT(EquitySample, (), (at, books, prices, entry, ends_day, ends_month))

class EquitySamples {
 public:
  void set_zone(const Zone& zone);
  const Zone& zone() const { return zone_; }

  // The first time on the grid after `time`, if `newest` is the present.
  Time next_after(Time time, Time newest);

  // Samples must be added in time order. Also drops older samples that no longer fall on the grid for their age.
  void add(EquitySample sample, Time newest);
  void erase_after(Time time);
  std::span<EquitySample> after(Time time);
  EquitySample* find(Time time);  // null if there is none at exactly that time
  const std::vector<EquitySample>& all() const { return samples_; }

 private:
  std::vector<EquitySample> samples_;
  std::size_t added_ = 0;
  Zone zone_{"UTC"};
  // The next day and month ends after cached_from_, cached because every entry needs them.
  Time cached_from_, day_end_, month_end_;

  BOOST_DESCRIBE_CLASS(EquitySamples, (), (), (), (samples_, added_))
};

}  // namespace tally
