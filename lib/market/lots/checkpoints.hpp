// The lots that a position had before a fact or a drift assignment, so that its reversal restores their costs and dates.
#pragma once

#include "market/lots/lots.hpp"

namespace tally {

inline constexpr std::size_t lot_checkpoints_max = 16;  // of one position

struct LotCheckpoint {
  ExecutionId booking;  // "fact:NUMBER" or "drift:NUMBER"
  Lots before;
  Lots after;
  Money transferred;  // the cost basis that came from another position
};
BOOST_DESCRIBE_STRUCT(LotCheckpoint, (), (booking, before, after, transferred))

struct LotCheckpoints {
  std::vector<LotCheckpoint> lot_checkpoints{};  // oldest first
};
BOOST_DESCRIBE_STRUCT(LotCheckpoints, (), (lot_checkpoints))

// Call it after a booking has changed the lots. `proceeds` is the cash that it brought before fees, less the P&L that it
// realized.
void keep_lots(LotCheckpoints& kept, const ExecutionId& booking, Lots before, const Lots& after, Money proceeds,
               Multiplier multiplier);

// Like take(), and keeps the lots under the fill's execution id.
Money take_and_keep(LotCheckpoints& kept, Lots& lots, const LotFill& fill);

// Books `reversal`, whose execution id is that of the booking, and returns the realized P&L. If the lots were traded since, it
// removes the lots that the booking opened, and trades any rest.
Money restore_lots(LotCheckpoints& kept, Lots& lots, const LotFill& reversal);

}  // namespace tally
