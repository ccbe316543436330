#include "node/topics/position_rows.hpp"

#include "market/lots/conversion.hpp"

namespace tally {
namespace {

std::vector<PositionUpdated> of_split(const std::vector<SplitRow>& rows, ProductId product, const ExecutionId& execution,
                                      Price price) {
  std::vector<PositionUpdated> positions;
  positions.reserve(rows.size());
  for (const SplitRow& row : rows)
    if (row.quantity != Quantity{}) positions.push_back({row.intent.subscription, product, execution, row.quantity, price});
  return positions;
}

// A corrected price moves money, no position.
std::vector<PositionUpdated> of_correction(const FillCorrected& corrected) {
  std::vector<PositionUpdated> positions;
  if (corrected.price || !corrected.base_currency.empty()) return positions;
  const ExecutionId execution("correction:" + std::to_string(corrected.number));
  for (const CorrectedRow& row : corrected.rows)
    positions.push_back(
        {row.intent.subscription, corrected.product, execution, corrected.change_of(row.quantity), corrected.was});
  return positions;
}

std::vector<PositionUpdated> of_conversion(const PositionsConverted& event) {
  std::vector<PositionUpdated> positions;
  const ExecutionId execution = fact_execution(event.fact);
  for (const ConvertedRow& row : event.rows) {
    if (row.after != row.before)
      positions.push_back(
          {row.subscription, event.product, execution, row.after - row.before, event.into.empty() ? event.price : Price{}});
    if (row.delivered != Quantity{}) positions.push_back({row.receiver, event.into, execution, row.delivered, event.price});
  }
  return positions;
}

std::vector<PositionUpdated> of_settlement(const PositionsSettled& event) {
  std::vector<PositionUpdated> positions;
  for (const SettledRow& row : event.rows)
    if (row.quantity != Quantity{})
      positions.push_back({row.subscription, event.product, fact_execution(event.fact), row.quantity, event.price});
  return positions;
}

}  // namespace

// A quantity of a currency pair is cash, not a position.
std::vector<PositionUpdated> positions_in(const Message& message) {
  if (const auto* split = std::get_if<FillSplit>(&message); split && split->base_currency.empty())
    return of_split(split->rows, split->batch.product, split->execution, split->price);
  if (const auto* cross = std::get_if<InternalNettingSettled>(&message); cross && cross->base_currency.empty())
    return of_split(cross->rows, cross->batch.product, cross->execution, cross->mid);
  if (const auto* corrected = std::get_if<FillCorrected>(&message)) return of_correction(*corrected);
  if (const auto* converted = std::get_if<PositionsConverted>(&message)) return of_conversion(*converted);
  if (const auto* settled = std::get_if<PositionsSettled>(&message)) return of_settlement(*settled);
  if (const auto* drift = std::get_if<DriftResolved>(&message); drift && drift->kind == DriftKind::position &&
                                                                drift->resolution == DriftResolution::assigned &&
                                                                drift->subscription && drift->base_currency.empty())
    return {{*drift->subscription, drift->product, ExecutionId("drift:" + std::to_string(drift->drift)), drift->quantity,
             drift->price}};
  return {};
}

}  // namespace tally
