// The ids of investors who are entered by their full names.
#pragma once

#include "files/lots/opening_file.hpp"
#include "node/views/account_books.hpp"

namespace tally {

// Lower-case words without accents, joined by hyphens. Other scripts are kept.
std::string normalized_person_name(std::string_view name);

// "ann-smith". If the name is long or in another script, digits stand for the rest. Empty if it has no letter or digit.
std::string derived_investor_id(const std::string& name);

struct TreasuryState;

// The investor whom a new one could be mistaken for. Pass no name if the user has chosen the id, which allows a namesake, or a
// fee recipient's first deposit.
std::optional<InvestorId> conflicting_investor(const TreasuryState& treasury, const AccountBooks& books, InvestorId id,
                                               const std::string& name);

// For reading one table. A full name is the investor who has it already, or else gets a derived id.
OpeningAccount opening_account_of(const AccountBooks& books);

}  // namespace tally
