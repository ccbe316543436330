// The treasury's register of closed accounting periods. Its command and event handlers are in periods.cpp.
//
// Closed periods follow each other without a gap, and none is closed twice. Closing a period moves no money.
#pragma once

#include "actors/rules/keys/key_fingerprints.hpp"
#include "messages/periods.hpp"

namespace tally {

struct PeriodRegister {
  std::string last_period;  // empty if no period is closed
  Time closed_until;
  KeyFingerprints keys;  // idempotency keys of ClosePeriod and NameInvestor, with content digests
};
BOOST_DESCRIBE_STRUCT(PeriodRegister, (), (last_period, closed_until, keys))

}  // namespace tally
