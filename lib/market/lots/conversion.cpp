// Applies corporate actions ("facts") to FIFO lots. A row is one subscription's part of the event. take() applies a fill to the
// lots and returns the realized P&L.
#include "market/lots/conversion.hpp"

#include <algorithm>
#include <utility>

namespace tally {
namespace {

Quantity times_count(Quantity quantity, std::int64_t count) {
  return Quantity::from_units(prorated_units(quantity.units(), count, 1));
}

Money cash_before_fee(const ConvertedRow& row) { return row.cash + row.residual + row.fee; }

void trade_for_cash(Lots& lots, const PositionsConverted& event, const ConvertedRow& row, Multiplier multiplier,
                    LotConversion& result) {
  const LotFill fill = conversion_fill(event, row, multiplier);
  result.matches = matches_of(lots, fill);
  result.realized = fill.quantity == Quantity{} ? cash_before_fee(row) : take(lots, fill);
}

// Converts lots by the event's ratio and settles the difference to `position` with the row's cash. The fraction is traded in
// units of 1/old_shares of a share, in which every quantity is exact.
void split_and_settle(Lots& lots, const PositionsConverted& event, const ConvertedRow& row, Quantity position,
                      Multiplier multiplier, LotConversion& result) {
  const Quantity unrounded_quantity = times_count(position_of(lots), event.new_shares);
  rescale_lots(lots, unrounded_quantity, multiplier);
  const Quantity fraction = times_count(position, event.old_shares) - unrounded_quantity;
  if (fraction == Quantity{}) {
    result.realized += cash_before_fee(row);
  } else {
    const LotFill fill{fraction, {}, multiplier, fact_execution(event.fact), event.effective_at, -cash_before_fee(row)};
    result.matches = matches_of(lots, fill);
    result.realized += take(lots, fill);
  }
  rescale_lots(lots, position, multiplier);
  for (TradeMatch& match : result.matches) {
    match.quantity = Quantity::from_units(prorated_units(match.quantity.units(), 1, event.old_shares));
    Lot closed{match.quantity, {}, {}, {}};
    set_cost_basis(closed, match.cost, multiplier);
    match.opened = closed.price;
    match.closed = event.price;
  }
  std::erase_if(result.matches, [](const TradeMatch& match) { return match.quantity == Quantity{}; });
}

// A split that is booked late does not apply to shares traded after its effective time. This case is recognized by a position
// that differs from the ratio by at least one share, which the row's cash is too small to explain.
bool has_later_trades(const PositionsConverted& event, const ConvertedRow& row, Multiplier multiplier) {
  const Quantity unrounded_quantity =
      Quantity::from_units(prorated_units(row.before.units(), event.new_shares, event.old_shares));
  const Quantity difference = abs(row.after - unrounded_quantity);
  const Money cash = abs(cash_before_fee(row));
  return difference >= Quantity::whole(1) && notional(event.price, difference, multiplier) > cash + cash;
}

// Applies the whole change to the lots opened before the split. If none remain, the change is booked as a trade for the row's
// cash.
void split_older_lots(Lots& lots, const PositionsConverted& event, const ConvertedRow& row, Multiplier multiplier,
                      LotConversion& result) {
  const auto later = std::ranges::find_if(lots, [&](const Lot& lot) { return lot.opened_at >= event.effective_at; });
  Lots older(lots.begin(), later);
  const Quantity change = row.after - row.before, position = position_of(older) + change;
  if (change == Quantity{}) {
    result.realized = cash_before_fee(row);
  } else if (sign(position) * sign(position_of(older)) > 0) {
    rescale_lots(older, position, multiplier);
    older.insert(older.end(), later, lots.end());
    lots = std::move(older);
    result.realized = cash_before_fee(row);
  } else {
    trade_for_cash(lots, event, row, multiplier, result);
  }
}

// Moves a share of each lot's cost basis to a copy of the lot.
Lots carve_out_cost_basis(Lots& lots, Ratio share, Multiplier multiplier, Multiplier delivered_multiplier) {
  Lots detached = lots;
  for (std::size_t i = 0; i < lots.size(); ++i) {
    const Money cost = cost_basis(lots[i], multiplier);
    const Money moved = prorated(cost, share, Ratio::whole(1));
    set_cost_basis(lots[i], cost - moved, multiplier);
    set_cost_basis(detached[i], moved, delivered_multiplier);
  }
  return detached;
}

// Converts lots in a merger. The share `cost_share` of their cost basis moves to the new shares. The rest is realized against the
// merger's cash payment.
void apply_merger_to_lots(Lots& lots, const PositionsConverted& event, ConvertedRow row, Multiplier multiplier,
                          Multiplier delivered_multiplier, LotConversion& result) {
  result.delivered = carve_out_cost_basis(lots, event.cost_share, multiplier, delivered_multiplier);
  if (event.cost_share != Ratio::whole(1)) {
    const Quantity unrounded_quantity =
        Quantity::from_units(prorated_units(row.before.units(), event.new_shares, event.old_shares));
    const Money cash_part =
        cash_before_fee(row) - notional(event.price, unrounded_quantity - row.delivered, delivered_multiplier);
    result.realized = cash_part - cost_basis(lots, multiplier);
    row.cash -= cash_part;
  }
  lots.clear();
  split_and_settle(result.delivered, event, row, row.delivered, delivered_multiplier, result);
}

// The cost of the exercised contracts or rights becomes part of the cost basis of the shares.
void exercise_lots(Lots& lots, const PositionsConverted& event, const ConvertedRow& row, Multiplier multiplier,
                   Multiplier delivered_multiplier, LotConversion& result) {
  const Money cost = cost_basis(remove_lots(lots, row.before - row.after, multiplier), multiplier) - cash_before_fee(row);
  if (position_of(lots) != row.after)  // a late assignment may exceed the lots that are held now
    take(lots, {row.after - position_of(lots), {}, multiplier, fact_execution(event.fact), event.effective_at});
  if (row.delivered == Quantity{})
    result.realized = -cost;
  else
    take(result.delivered,
         {row.delivered, event.price, delivered_multiplier, fact_execution(event.fact), event.effective_at, cost});
}

// Adds the lots of an opening balance. The subscription is debited their market value, but they keep their historical cost. The
// difference is booked as realized P&L, which offsets their unrealized P&L from before the import.
Money import_lots(Lots& lots, const PositionsConverted& event, const ConvertedRow& row, Multiplier multiplier) {
  Lots imported;
  for (const OpeningLot& lot : event.lots) {
    imported.push_back({lot.quantity, {}, imported_lot_name(event, imported.size()), lot.opened_at});
    set_cost_basis(imported.back(), lot.cost, multiplier);
  }
  const Money realized = cost_basis(imported, multiplier) + cash_before_fee(row) + receive_lots(lots, imported, multiplier);
  std::ranges::stable_sort(lots, {}, &Lot::opened_at);
  return realized;
}

// Returns the change of the cost basis. The lot may have been split or partly sold since the import.
Money correct_imported_lot(Lots& lots, const PositionsConverted& event, Multiplier multiplier) {
  const Money before = cost_basis(lots, multiplier);
  for (Lot& lot : lots)
    if (lot.execution == *event.corrected_lot)
      set_cost_basis(lot, corrected_cost(event, cost_basis(lot, multiplier), lot.quantity), multiplier);
  return cost_basis(lots, multiplier) - before;
}

// Allocates a return of capital to the lots held at the ex-date. It reduces their cost basis no further than zero, and any excess
// is realized.
Money return_capital(Lots& lots, Time ex_date, const CashRow& row, Multiplier multiplier) {
  Money unallocated = row.amount();
  Quantity entitled = row.position;
  Money realized;
  for (Lot& lot : lots) {
    if (lot.opened_at > ex_date || sign(lot.quantity) != sign(entitled)) continue;
    const Quantity part = abs(lot.quantity) < abs(entitled) ? lot.quantity : entitled;
    const Money share = prorated(unallocated, part, entitled);
    const Money cost = cost_basis(lot, multiplier) - share;
    const bool exhausted = sign(cost) == -sign(lot.quantity);
    set_cost_basis(lot, exhausted ? Money{} : cost, multiplier);
    if (exhausted) realized -= cost;
    unallocated -= share;
    entitled -= part;
  }
  return realized + unallocated;
}

// Applies a later cash-in-lieu payment for a split. If the split added a fractional share, the payment corrects the cost of that
// lot. Otherwise it is returned as realized P&L.
Money reprice_fraction(Lots& lots, Time split_at, Money amount, Multiplier multiplier) {
  const auto fraction = std::ranges::find_if(
      lots, [&](const Lot& lot) { return lot.opened_at == split_at && lot.execution.text().starts_with("fact:"); });
  if (fraction == lots.end()) return amount;
  set_cost_basis(*fraction, cost_basis(*fraction, multiplier) - amount, multiplier);
  return {};
}

}  // namespace

ExecutionId fact_execution(std::uint64_t fact) { return ExecutionId("fact:" + std::to_string(fact)); }

Money corrected_cost(const PositionsConverted& correction, Money cost, Quantity quantity) {
  const OpeningLot &original = correction.lots.at(0), &corrected = correction.lots.at(1);
  return original.cost == Money{} ? prorated(corrected.cost, quantity, corrected.quantity)
                                  : prorated(corrected.cost, cost, -original.cost);
}

void rescale_lots(Lots& lots, Quantity position, Multiplier multiplier) {
  const Quantity before = position_of(lots);
  if (before == position) return;
  Lots scaled;
  Quantity old_total, new_total;
  Money cost;  // includes the cost of preceding lots that were rounded to zero
  for (Lot lot : lots) {
    cost += cost_basis(lot, multiplier);
    old_total += lot.quantity;
    lot.quantity = prorated(position, old_total, before) - new_total;
    if (lot.quantity == Quantity{}) continue;
    new_total += lot.quantity;
    set_cost_basis(lot, std::exchange(cost, {}), multiplier);
    scaled.push_back(lot);
  }
  if (cost != Money{} && !scaled.empty()) set_cost_basis(scaled.back(), cost_basis(scaled.back(), multiplier) + cost, multiplier);
  lots = std::move(scaled);
}

Lots remove_lots(Lots& lots, Quantity quantity, Multiplier multiplier) {
  const LotFill fill{-quantity, {}, multiplier, {}, {}};
  Lots removed;
  for (const TradeMatch& match : matches_of(lots, fill)) {
    removed.push_back({match.quantity, match.opened, match.opening, match.opened_at});
    set_cost_basis(removed.back(), match.cost, multiplier);
  }
  take(lots, {-position_of(removed), {}, multiplier, {}, {}});
  return removed;
}

void merge_lots(Lots& lots, const Lots& added) {
  lots.insert(lots.end(), added.begin(), added.end());
  std::ranges::stable_sort(lots, {}, &Lot::opened_at);
}

Lots lots_of(const std::vector<TransferredLot>& transferred, Multiplier multiplier) {
  Lots lots;
  for (const TransferredLot& lot : transferred) {
    lots.push_back({lot.quantity, {}, lot.execution, lot.opened_at});
    set_cost_basis(lots.back(), lot.cost, multiplier);
  }
  return lots;
}

std::vector<TransferredLot> transferred_lots(const Lots& lots, Multiplier multiplier) {
  std::vector<TransferredLot> transferred;
  for (const Lot& lot : lots) transferred.push_back({lot.quantity, cost_basis(lot, multiplier), lot.execution, lot.opened_at});
  return transferred;
}

Money replace_lots(Lots& lots, const std::vector<TransferredLot>& restated, Multiplier multiplier) {
  const Lots replaced = std::exchange(lots, lots_of(restated, multiplier));
  return cost_basis(lots, multiplier) - cost_basis(replaced, multiplier);
}

LotConversion convert_lots(Lots& lots, const PositionsConverted& event, const ConvertedRow& row, Multiplier multiplier,
                           Multiplier delivered_multiplier) {
  LotConversion result;
  if (event.kind == FactKind::broker_fee || event.kind == FactKind::cash_offer || event.kind == FactKind::cash_in_lieu ||
      event.reversal) {
    trade_for_cash(lots, event, row, multiplier, result);
  } else if (event.kind == FactKind::split && has_later_trades(event, row, multiplier)) {
    split_older_lots(lots, event, row, multiplier, result);
  } else if (event.kind == FactKind::split) {
    split_and_settle(lots, event, row, row.after, multiplier, result);
  } else if (event.kind == FactKind::share_exchange && event.ended) {
    apply_merger_to_lots(lots, event, row, multiplier, delivered_multiplier, result);
  } else if (event.kind == FactKind::spin_off) {
    result.delivered = carve_out_cost_basis(lots, event.cost_share, multiplier, delivered_multiplier);
    split_and_settle(result.delivered, event, row, row.delivered, delivered_multiplier, result);
  } else if (event.kind == FactKind::exercise || event.kind == FactKind::assignment || event.kind == FactKind::share_exchange) {
    exercise_lots(lots, event, row, multiplier, delivered_multiplier, result);
  } else if (event.kind == FactKind::opening_balance) {
    result.realized =
        event.corrected_lot ? correct_imported_lot(lots, event, multiplier) : import_lots(lots, event, row, multiplier);
  }
  return result;
}

Money receive_lots(Lots& lots, const Lots& delivered, Multiplier multiplier) {
  Money realized;
  for (const Lot& lot : delivered)
    realized += take(lots, {lot.quantity, lot.price, multiplier, lot.execution, lot.opened_at, cost_basis(lot, multiplier)});
  return realized;
}

Money adjust_cost_basis(Lots& lots, const CashAttributed& event, const CashRow& row, Multiplier multiplier) {
  if (row.amount() == Money{}) return {};
  if (event.kind == FactKind::return_of_capital) return return_capital(lots, event.effective_at, row, multiplier);
  if (event.kind == FactKind::cash_in_lieu) return reprice_fraction(lots, event.effective_at, row.amount(), multiplier);
  return {};
}

LotFill conversion_fill(const PositionsConverted& event, const ConvertedRow& row, Multiplier multiplier) {
  return {row.after - row.before, event.price, multiplier, fact_execution(event.fact), event.effective_at, -cash_before_fee(row)};
}

LotFill settlement_fill(const PositionsSettled& event, const SettledRow& row) {
  return {row.quantity, event.price, multiplier_of(event), fact_execution(event.fact), event.effective_at};
}

}  // namespace tally
