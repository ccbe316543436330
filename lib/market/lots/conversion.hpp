// Changes of FIFO lots that are not trades: splits, deliveries, returns of capital and settlements.
//
// Every function conserves money: cost basis after + cost basis delivered == cost basis before - cash received + realized P&L.
// A converted lot keeps its execution id and its open date. A lot that a corporate action ("fact") opens has the execution id
// "fact:NUMBER". A row is one subscription's part of the event.
#pragma once

#include "market/lots/lots.hpp"
#include "messages/accounting.hpp"
#include "messages/holdings.hpp"

namespace tally {

struct LotConversion {
  Lots delivered;                   // for the row's receiver, which books them with receive_lots
  std::vector<TradeMatch> matches;  // the fraction settled as cash in lieu, measured in new shares
  Money realized;                   // before fees. It belongs to the subscription that gets the row's cash
};

// Applies one row of a split, share exchange, spin-off, exercise, assignment or fee in a third asset to lots whose position
// is `row.before`. Afterwards their position is `row.after`, and that of the delivered lots is `row.delivered`.
LotConversion convert_lots(Lots& lots, const PositionsConverted& event, const ConvertedRow& row, Multiplier multiplier,
                           Multiplier delivered_multiplier = 1);

// Adds delivered lots. Returns the realized P&L, which is zero unless they close lots of the opposite side.
Money receive_lots(Lots& lots, const Lots& delivered, Multiplier multiplier);

// Applies one row of a return of capital or of a later payment in lieu of a fraction, and returns the realized P&L: the part of
// row.amount() that did not reduce a cost basis. For any other kind it changes nothing and returns zero.
Money adjust_cost_basis(Lots& lots, const CashAttributed& event, const CashRow& row, Multiplier multiplier);

// Expresses the row as a fill that costs the row's cash. restore_lots() (checkpoints.hpp) books a reversal with this fill.
LotFill conversion_fill(const PositionsConverted& event, const ConvertedRow& row, Multiplier multiplier);

// The fill that closes the row's position.
LotFill settlement_fill(const PositionsSettled& event, const SettledRow& row);

// Changes the quantities in proportion, so that they add up to `position`, which is not zero. Costs are unchanged.
void rescale_lots(Lots& lots, Quantity position, Multiplier multiplier);

// Removes `quantity` (signed as the lots) from the oldest lots, and returns it with its cost basis. No P&L is realized.
Lots remove_lots(Lots& lots, Quantity quantity, Multiplier multiplier);

// Adds lots of the same direction, each at the place of its date.
void merge_lots(Lots& lots, const Lots& added);

Lots lots_of(const std::vector<TransferredLot>& transferred, Multiplier multiplier);
std::vector<TransferredLot> transferred_lots(const Lots& lots, Multiplier multiplier);

// Replaces the lots with others of the same position. Returns the change of the cost basis, which is realized P&L.
Money replace_lots(Lots& lots, const std::vector<TransferredLot>& restated, Multiplier multiplier);

ExecutionId fact_execution(std::uint64_t fact);

inline ExecutionId imported_lot_name(const PositionsConverted& opening, std::size_t index) {
  return ExecutionId("opening:" + std::to_string(opening.sequence) + '.' + std::to_string(index + 1));
}

// The corrected cost of a part of PositionsConverted::corrected_lot.
Money corrected_cost(const PositionsConverted& correction, Money cost, Quantity quantity);

}  // namespace tally
