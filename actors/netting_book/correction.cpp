#include "actors/netting_book/correction.hpp"

#include "actors/rules/proportion.hpp"
#include "messages/assert.hpp"

namespace tally {

FillCorrected correct_fill(const CorrectFill& command, Price was, std::uint64_t number, Time now, Ratio contract_size) {
  const FillShares& fill = command.fill;
  const Multiplier multiplier(fill.multiplier, contract_size);
  // A fee in kind was booked at the fill's price, and follows each correction of that price.
  const auto fee_of = [&](Money fee, Quantity kept) {
    const auto at = [&](Price price) { return fee + notional(price - fill.price, kept, multiplier); };
    return (command.price ? at(*command.price) : Money{}) - at(was);
  };
  const auto cash_of = [&](Quantity quantity, Money fee_change) {
    const Money right = command.price ? notional(*command.price, quantity, multiplier) : Money{};
    return notional(was, quantity, multiplier) - right - fee_change;
  };
  // The part of the fee in kind that falls on `quantity` of the fill. Differences of it add up to the whole exactly.
  const auto kept_up_to = [&](Quantity quantity) {
    if (quantity == fill.quantity) return command.kept;
    if (fill.quantity == Quantity{} || command.kept <= Quantity{}) return Quantity{};
    const Money units = Money::from_units(command.kept.units());
    return Quantity::from_units(proportion_of(units, abs(quantity).units(), abs(fill.quantity).units()).units());
  };

  FillCorrected corrected;
  corrected.key = command.key;
  corrected.by = command.by;
  corrected.reason = command.reason;
  corrected.order = command.order;
  corrected.execution = command.execution;
  corrected.number = number;
  corrected.product = fill.batch.product;
  corrected.quantity = fill.quantity;
  corrected.was = was;
  corrected.price = command.price;
  corrected.fee = fee_of(fill.fee, command.kept);
  corrected.cash = cash_of(fill.quantity, corrected.fee);
  set_multiplier(corrected, multiplier);
  corrected.sources = fill.sources;
  corrected.at = now;
  corrected.rows.reserve(fill.rows.size());
  Money sum;
  Quantity quantity_before, kept_before;
  for (const SplitRow& row : fill.rows) {
    const Quantity kept = kept_up_to(quantity_before += row.quantity) - kept_before;
    kept_before += kept;
    const Money fee = fee_of(row.fee, kept);
    const Money cash = cash_of(row.quantity, fee);
    corrected.rows.push_back({row.intent, row.investor, row.quantity, cash, fee});
    sum += cash;
  }
  TALLY_ASSERT(fill.rows.empty() || sum == corrected.cash);
  return corrected;
}

FillCorrected nobodys(const OrderFilled& fill, Multiplier multiplier, std::uint64_t number, Time now) {
  CorrectFill command;
  command.reason = "the fill cannot be allocated because its order is no longer tracked";
  command.order = fill.order;
  command.execution = fill.execution;
  command.fill.batch = fill.batch;
  command.fill.quantity = fill.change();
  command.fill.fee = fill.fee;
  command.fill.multiplier = multiplier.whole;
  return correct_fill(command, fill.last_price, number, now, multiplier.fraction);
}

}  // namespace tally
