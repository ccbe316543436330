// The calculation of a period's fees, step by step, from the treasury's assessments. The steps of a kind of fee add up to its
// line on the statement.
#pragma once

#include "node/views/statements/period_book.hpp"

namespace tally {

// Call it when the period opens.
void open_fee_steps(PeriodBook& book, Money unit);
// Call it before the assessment is applied to the book.
void add_fee_step(PeriodBook& book, const FeeBalance& row, const FeesAssessed& assessed, Money unit);
// Returns all steps, including the accruals at the period's end. Every fee in force has at least one step.
std::vector<StatementFee> closed_fee_steps(const PeriodBook& book, Money unit);

// "20%", or "2% a year".
std::string fee_rate_text(const StatementFee& fee);
std::string fee_calculation_text(const StatementFee& fee, Money unit, const Zone& zone);

}  // namespace tally
