// The line items of an investor's statement, and the line to which each kind of payment belongs.
#include "actors/rules/tables/income_lines.hpp"

#include <iterator>

#include "market/lots/conversion.hpp"
#include "messages/shape.hpp"

namespace tally {
namespace {

// Indexed by LineKind. Columns: section, label, and account name in the ledger export. The labels are part of the sealed content
// of closed statements.
constexpr LineTitle line_titles[] = {
    {LineSection::flows, "Deposits", "Deposits"},
    {LineSection::flows, "Withdrawals", "Withdrawals"},
    {LineSection::trading, "Realized P&L", ""},
    {LineSection::trading, "Change in unrealized P&L", ""},
    {LineSection::trading, "Less P&L from before the import", "BeforeImport"},
    {LineSection::trading, "FX effect", "Conversion"},
    {LineSection::income, "Dividends", "Dividends"},
    {LineSection::income, "Interest (net)", "Interest"},
    {LineSection::income, "Funding (net)", "Funding"},
    {LineSection::income, "Signal provider's share earned", "ProviderShare"},
    {LineSection::income, "Management fees earned", "ManagementFee"},
    {LineSection::income, "Performance fees earned", "PerformanceFee"},
    {LineSection::costs, "Commissions", "Fees"},
    {LineSection::costs, "Dividends paid on shorts", "DividendsPaid"},
    {LineSection::costs, "Withholding tax", "WithholdingTax"},
    {LineSection::costs, "Borrow fees", "BorrowFees"},
    {LineSection::costs, "Other broker fees", "BrokerFees"},
    {LineSection::costs, "Account charges", "AccountCharges"},
    {LineSection::fees, "Signal provider's share", "ProviderShare"},
    {LineSection::fees, "Management fee", "ManagementFee"},
    {LineSection::fees, "Performance fee", "PerformanceFee"},
    {LineSection::other, "Reconciliation adjustments", "Adjustments"},
    {LineSection::other, "Rounding", ""},
    {LineSection::other, "Return of capital", "ReturnOfCapital"},
    {LineSection::other, "Settlement adjustment", "CorporateActions"},
    {LineSection::other, "Shortfall written off", "WriteOffs"},
    {LineSection::other, "Gains of moved lots", "MovedLots"},
};
static_assert(std::size(line_titles) == static_cast<std::size_t>(LineKind::moved_gains) + 1);

}  // namespace

const LineTitle& title_of(LineKind line) { return line_titles[static_cast<std::size_t>(line)]; }

std::string_view key_of(LineKind line) { return shape::enumerator_name(line); }

Money trading_pnl_of(Lots& lots, const CashAttributed& event, const CashRow& row, Multiplier multiplier) {
  const bool changes_cost = event.kind == FactKind::return_of_capital || event.kind == FactKind::cash_in_lieu;
  return changes_cost ? adjust_cost_basis(lots, event, row, multiplier) : row.amount();
}

LineKind line_of_row(FactKind kind, const CashRow& row) {
  switch (kind) {
    case FactKind::dividend:
      return row.position < Quantity{} ? LineKind::dividends_paid : LineKind::dividends;
    case FactKind::withholding_tax:
      return LineKind::withholding_tax;
    case FactKind::return_of_capital:
      return LineKind::return_of_capital;
    case FactKind::funding:
      return LineKind::funding;
    case FactKind::borrow_fee:
      return LineKind::borrow_fees;
    case FactKind::interest:
    case FactKind::lending_income:
    case FactKind::coupon:
      return LineKind::interest;
    case FactKind::account_charge:
      return LineKind::account_charges;
    case FactKind::broker_fee:
      return LineKind::broker_fees;
    case FactKind::conversion:
      return LineKind::fx_effect;
    case FactKind::management_fee:
      return row.earned ? LineKind::management_fee_earned : LineKind::management_fee;
    case FactKind::performance_fee:
      return row.earned ? LineKind::performance_fee_earned : LineKind::performance_fee;
    case FactKind::provider_share:
      return row.earned ? LineKind::provider_share_earned : LineKind::provider_share;
    case FactKind::write_off:
      return LineKind::write_offs;
    default:
      return LineKind::settlement_adjustment;
  }
}

}  // namespace tally
