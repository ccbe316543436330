// Books the trades, transfers and corporate actions of a broker's statement into FIFO lots, in order of time.
#pragma once

#include <functional>

#include "files/statements/broker_statement.hpp"

namespace tally {

// Calls `book_trade` for each trade, which must book it in `books`. Other changes are applied to `books` directly, and their
// assumptions are added to the statement's notes. Statement figures that disagree with the computed lots are added to its
// mismatches. Throws InputError for `file`.
void book_statement(BrokerStatement& statement, const std::string& file, TradeBooks& books,
                    const std::function<void(const Trade&)>& book_trade);

// Checks the statement without booking it. Mismatches that concern only lots are dropped, because an account tracks its own lots.
void check_statement(BrokerStatement& statement, const std::string& file);

// True if the statement has no mismatch and every row that changes a position was read.
bool is_consistent(const BrokerStatement& statement);

inline constexpr const char* inconsistent_statement_text =
    "nothing was booked, because the rows listed above fail the statement's checks. Export the whole history, with open "
    "positions and cost basis, or correct these rows. To accept the differences, pass --ignore-mismatches";

}  // namespace tally
