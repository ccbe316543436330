// The line items of an investor's statement. Each kind of income and cost has its own line, so income never appears as a negative
// fee.
#pragma once

#include <string_view>

#include "market/lots/lots.hpp"
#include "messages/accounting.hpp"

namespace tally {

enum class LineSection : std::uint8_t { flows, trading, income, costs, fees, other };
BOOST_DESCRIBE_ENUM(LineSection, flows, trading, income, costs, fees, other)

// Declared in print order.
enum class LineKind : std::uint8_t {
  deposits,
  withdrawals,
  realized_pnl,
  unrealized_pnl,
  gains_before_import,  // negated, because the P&L of imported lots includes them
  fx_effect,
  dividends,
  interest,
  funding,
  provider_share_earned,
  management_fee_earned,
  performance_fee_earned,
  commissions,
  dividends_paid,
  withholding_tax,
  borrow_fees,
  broker_fees,
  account_charges,
  provider_share,
  management_fee,
  performance_fee,
  adjustments,
  rounding,
  // These two change the cost basis or the realized P&L. They are listed under cash activity and have no separate line.
  return_of_capital,
  settlement_adjustment,
  write_offs,  // appended, because caches store these numbers
  moved_gains  // adds up to zero over an investor's subscriptions
};
BOOST_DESCRIBE_ENUM(LineKind, deposits, withdrawals, realized_pnl, unrealized_pnl, gains_before_import, fx_effect, dividends,
                    interest, funding, provider_share_earned, management_fee_earned, performance_fee_earned, commissions,
                    dividends_paid, withholding_tax, borrow_fees, broker_fees, account_charges, provider_share, management_fee,
                    performance_fee, adjustments, rounding, return_of_capital, settlement_adjustment, write_offs, moved_gains)

struct LineTitle {
  LineSection section;
  std::string_view label;
  std::string_view ledger_account;  // the last component of the account name in the ledger export
};
const LineTitle& title_of(LineKind line);
std::string_view key_of(LineKind line);

constexpr bool changes_trading_pnl(LineKind line) {
  return line == LineKind::return_of_capital || line == LineKind::settlement_adjustment;
}

LineKind line_of_row(FactKind kind, const CashRow& row);

// The realized P&L of a row whose line changes trading P&L. The rest of its amount reduces the cost basis of `lots`.
Money trading_pnl_of(Lots& lots, const CashAttributed& event, const CashRow& row, Multiplier multiplier);

// Calls visit(line, amount) for each non-zero component of the row's equity change. Withholding tax is a separate component.
template <class Visit>
void for_each_line(FactKind kind, const CashRow& row, Visit visit) {
  const LineKind line = line_of_row(kind, row);
  const Money tax = changes_trading_pnl(line) ? Money{} : row.tax;
  if (row.amount() != tax) visit(line, row.amount() - tax);
  if (tax != Money{}) visit(LineKind::withholding_tax, tax);
}

}  // namespace tally
