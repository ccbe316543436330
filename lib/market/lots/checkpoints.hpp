// Snapshots of a position's lots before a corporate action ("fact") or the assignment of a reconciliation break ("drift"). They
// let a reversal restore the original costs and dates.
#pragma once

#include "market/lots/lots.hpp"

namespace tally {

inline constexpr std::size_t lot_checkpoints_max = 16;  // per position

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

// Records a checkpoint after a booking has changed the lots. `proceeds` is the booking's cash before fees, minus its realized
// P&L.
void keep_lots(LotCheckpoints& checkpoints, const ExecutionId& booking, Lots before, const Lots& after, Money proceeds,
               Multiplier multiplier);

// Applies the fill to the lots, records a checkpoint under its execution id, and returns the realized P&L.
Money apply_fill_with_checkpoint(LotCheckpoints& checkpoints, Lots& lots, const LotFill& fill);

// Books `reversal`, which carries the original booking's execution id, and returns the realized P&L. If the lots were traded
// since the checkpoint, it removes the lots that the booking opened and books the remainder as a trade.
Money restore_lots(LotCheckpoints& checkpoints, Lots& lots, const LotFill& reversal);

}  // namespace tally
