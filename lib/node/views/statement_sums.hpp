// The figures of a statement that add up its lines: by subscription, product, source and account.
#pragma once

#include <span>

#include "node/views/statement.hpp"

namespace tally {

// None unless `whole` is positive and the quotient fits a Ratio.
std::optional<Ratio> money_ratio(Money part, Money whole);

// In the account's currency. None if the exchange rate is unknown.
std::optional<Money> net_pnl_of(const SubscriptionStatement& line);
// The manager's and the provider's fees that net_pnl_of() has deducted. A source's result does not depend on them.
Money investor_fees_of(const SubscriptionStatement& line);
Money fee_income_of(const InvestorStatement& investor);
std::vector<AllocationLine> allocation_by_product(const InvestorStatement& investor);
StatementTotals statement_totals(std::span<const InvestorStatement> investors);
std::vector<SourcePnl> pnl_by_source(std::span<const InvestorStatement> investors);
// Uses the statement's conservation check and its open drifts.
std::vector<ProductPosition> positions_by_product(const AccountStatement& statement, const AccountBooks& books,
                                                  bool broker_reports_positions);

}  // namespace tally
