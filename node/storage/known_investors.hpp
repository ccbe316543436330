// The names of an account's investors, and the test of whether a new name misspells one of them.
#pragma once

#include <set>
#include <string>

#include "messages/message.hpp"

namespace tally {

inline constexpr std::size_t known_investors_max = 256;

// Short names such as dan and jan count as different, and so do those of a series, such as client-a and client-b.
bool is_typo_of(std::string_view written, std::string_view name);
bool is_name_in_series(std::string_view name);  // it has a digit, or ends with a single letter

// Returns the name that `written` probably misspells, or an empty string.
std::string similar_investor(std::string_view written, const std::set<InvestorId>& investors);

// Adds the investors who deposit, withdraw or receive fees in this event, unless the set has `known_investors_max` names.
void note_investors(std::set<InvestorId>& investors, const Message& event);

}  // namespace tally
