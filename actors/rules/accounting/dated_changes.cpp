// Dates each ledger change of an event by its effective time instead of its booking time. A "drift" is a reconciliation break,
// and a "fact" is a corporate action or a payment that is not a trade.
#include "actors/rules/accounting/dated_changes.hpp"

#include <algorithm>

#include "actors/rules/capital.hpp"

namespace tally::accounting {

std::vector<DatedChange> dated_changes(const Message& event, Time recorded_at, const DriftDates& drifts,
                                       const PayDates& pay_dates) {
  std::vector<DatedChange> dated;
  for_each_ledger_change(event, [&](const LedgerChange& change) {
    const auto add = [&](Time at, std::string_view currency, Quantity quantity, Money cash, Money unpaid) {
      if (quantity == Quantity{} && cash == Money{} && unpaid == Money{}) return;
      dated.push_back({at, change.investor, change.subscription, change.product, std::string(currency), quantity, cash, unpaid,
                       change.cause, change.kind});
    };
    const auto add_step = [&](const DriftStep& step) {
      add(step.at, change.currency, change.moves_position() ? step.quantity : Quantity{}, step.amount, change.unpaid);
      if (!change.base_currency.empty())
        add(step.at, change.base_currency, {}, notional(Price::whole(1), step.quantity, change.multiplier), {});
    };
    if (const auto* drift = get_if<DriftResolved>(&event)) return void(std::ranges::for_each(steps_of(drifts, *drift), add_step));
    const Time at = change.effective_at == Time{} && !change.reversal ? recorded_at : change.effective_at;
    const std::optional<Time> pay_at = change.row ? pay_dates(change.fact) : std::nullopt;
    if (!pay_at) return add_step({at, change.quantity, change.cash});
    add(at, change.currency, {}, {}, change.unpaid + change.cash);
    add(std::max(at, std::min(*pay_at, recorded_at)), change.currency, {}, change.cash, -change.cash);
  });
  return dated;
}

Money past_value(const PeriodMark& mark, std::string_view currency, Money balance, Quantity quantity, Multiplier multiplier) {
  const Money value = balance + notional(mark.price, quantity, multiplier);
  return currency.empty() ? value : in_account_currency(value, mark.rate);
}

}  // namespace tally::accounting
