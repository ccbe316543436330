// The treasury's register of closed periods. Its decisions and folds are in periods.cpp.
//
// Closed periods follow each other without a gap, and none is closed twice. Closing a period moves no money.
#pragma once

#include "actors/key_fingerprints.hpp"
#include "messages/periods.hpp"

namespace tally {

struct PeriodRegister {
  std::string last_period;  // empty: none is closed
  Time closed_until;
  KeyFingerprints keys;  // of ClosePeriod and NameInvestor, each with its content
};
BOOST_DESCRIBE_STRUCT(PeriodRegister, (), (last_period, closed_until, keys))

}  // namespace tally
