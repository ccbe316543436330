#include "actors/netting_book/correction.hpp"

#include "actors/netting_book/legacy_wording.hpp"
#include "messages/assert.hpp"

namespace tally {

FillCorrected correct_fill(const CorrectFill& command, Price was, std::uint64_t number, Time now) {
  const FillShares& fill = command.fill;
  const auto fee_of = [&](Money fee) { return command.price ? Money{} : -fee; };
  const auto cash_of = [&](Quantity quantity, Money fee) {
    const Money right = command.price ? notional(*command.price, quantity, fill.multiplier) : Money{};
    return notional(was, quantity, fill.multiplier) - right - fee_of(fee);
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
  corrected.cash = cash_of(fill.quantity, fill.fee);
  corrected.fee = fee_of(fill.fee);
  corrected.multiplier = fill.multiplier;
  corrected.sources = fill.sources;
  corrected.at = now;
  corrected.rows.reserve(fill.rows.size());
  Money sum;
  for (const SplitRow& row : fill.rows) {
    const Money cash = cash_of(row.quantity, row.fee);
    corrected.rows.push_back({row.intent, row.investor, row.quantity, cash, fee_of(row.fee)});
    sum += cash;
  }
  TALLY_ASSERT(fill.rows.empty() || sum == corrected.cash);
  return corrected;
}

FillCorrected nobodys(const OrderFilled& fill, std::int64_t multiplier, std::uint64_t number, Time now, std::uint16_t rules) {
  CorrectFill command;
  command.reason = worded(rules, legacy::fill_unallocated, "the fill cannot be allocated because its order is no longer tracked");
  command.order = fill.order;
  command.execution = fill.execution;
  command.fill.batch = fill.batch;
  command.fill.quantity = fill.change();
  command.fill.fee = fill.fee;
  command.fill.multiplier = multiplier;
  FillCorrected corrected = correct_fill(command, fill.last_price, number, now);
  return corrected;
}

}  // namespace tally
