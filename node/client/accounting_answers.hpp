// Human-readable results of the commands for facts (corporate actions and payments), fees, transfers and groups.
#pragma once

#include "node/account/access/node_access.hpp"
#include "node/account/fact_history.hpp"
#include "node/core/phrase.hpp"

namespace tally {

// For example, "dividend" or "withholding tax".
std::string fact_kind_text(FactKind kind);
// For example, "0.5 per unit, tax rate 0.15, pay date 2014-05-15". It omits the kind, the product and the effective time.
std::string fact_details_text(const AccountFact& fact);
// "2014-05-08" for midnight UTC, and otherwise the full time.
std::string fact_time_text(Time time);
// An amount to at most eight decimals. A rounded one begins with "~".
std::string allocated_amount_text(Money amount);
// For example, "management fee of 2 % of equity a year for all investors, paid to manager, period: month".
std::string fee_terms_text(const FeeTerms& terms);
// The CLI command that advances the transfer, or an empty string if none is needed.
std::string transfer_next_step(const Transfer& transfer);

// Describes the accounting events that the command caused. The result is empty if there are none.
std::vector<Phrase> accounting_lines(const Message& command, const CommandAnswer& answer);

}  // namespace tally
