#include "node/views/holdings_sum.hpp"

#include "node/views/rounded_money.hpp"
#include "node/views/statement_sums.hpp"

namespace tally {

HoldingsSum holdings_sum(const InvestorStatement& investor, Money unit) {
  HoldingsSum sum;
  sum.total = {rounded_to_unit(investor.virtual_capital, unit), rounded_to_unit(investor.result, unit)};
  sum.rounding = sum.total;
  const auto row = [&](Money equity, Money pnl) {
    const HoldingAmounts shown{rounded_to_unit(equity, unit), rounded_to_unit(pnl, unit)};
    sum.rounding.equity -= shown.equity;
    sum.rounding.pnl -= shown.pnl;
    return shown;
  };
  const Money fees = investor_fees_of(investor);
  Money payable = investor.payable, receivable = investor.receivable, other_pnl = investor.result + fees;
  for (const SubscriptionStatement& line : investor.subscriptions) {
    const Money pnl = pnl_before_fees_of(line);
    const HoldingAmounts shown = row(line.virtual_capital, pnl);
    sum.subscriptions.push_back({line.subscription, shown.equity, shown.pnl});
    payable -= line.payable;
    receivable -= line.receivable;
    other_pnl -= pnl;
  }
  sum.cash = row(investor.unallotted, {}).equity;
  sum.fees = row(-payable, -fees);
  sum.income = row(receivable, other_pnl);
  return sum;
}

}  // namespace tally
