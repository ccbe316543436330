// Human-readable results of the commands for facts, fees, transfers and groups.
#pragma once

#include "node/account/access/node_access.hpp"
#include "node/account/fact_history.hpp"

namespace tally {

// "dividend", "withholding tax".
std::string fact_kind_text(FactKind kind);
// "0.5 per share, tax rate 0.15, pay date 2014-05-15". Without the kind, the product and the effective time.
std::string fact_details_text(const AccountFact& fact);
// "2014-05-08" for midnight UTC, and otherwise the full time.
std::string fact_time_text(Time time);
// An amount to at most eight decimals. A rounded one begins with "~".
std::string allocated_amount_text(Money amount);
// "management fee of 2 % a year for all investors, paid to manager, period: month".
std::string fee_terms_text(const FeeTerms& terms);
// The command that moves the transfer on; empty if it is closed.
std::string transfer_next_step(const Transfer& transfer);

// Empty if the answer has no such event.
std::vector<std::string> accounting_lines(const Message& command, const CommandAnswer& answer);

}  // namespace tally
