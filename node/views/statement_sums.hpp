// Totals over a statement's lines, by subscription, product, source and account.
#pragma once

#include <span>

#include "node/views/statement.hpp"

namespace tally {

// Returns part / whole, or nullopt unless `whole` is positive and the quotient fits a Ratio.
std::optional<Ratio> money_ratio(Money part, Money whole);

// The net P&L in the account's currency, or nullopt if the exchange rate is unknown.
std::optional<Money> net_pnl_of(const SubscriptionStatement& line);
// The manager's and the provider's fees that net_pnl_of() has deducted. A source's P&L is reported before these fees.
Money investor_fees_of(const SubscriptionStatement& line);
Money investor_fees_of(const InvestorStatement& investor);
// Without an exchange rate, it holds only the income.
Money pnl_before_fees_of(const SubscriptionStatement& line);
Money fee_income_of(const InvestorStatement& investor);
std::vector<AllocationLine> allocation_by_product(const InvestorStatement& investor);
StatementTotals statement_totals(std::span<const InvestorStatement> investors);
std::vector<SourcePnl> pnl_by_source(std::span<const InvestorStatement> investors);
// Compares subscription, account and broker positions, using the statement's conservation check and open reconciliation breaks.
std::vector<ProductPosition> positions_by_product(const AccountStatement& statement, const AccountBooks& books,
                                                  bool broker_reports_positions);

}  // namespace tally
