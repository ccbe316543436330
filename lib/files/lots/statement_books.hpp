// Books the trades, transfers and corporate actions of a broker's statement into FIFO lots, in order of time.
#pragma once

#include <functional>

#include "files/statements/broker_statement.hpp"

namespace tally {

// Calls `book_trade` for each trade, which must book it in `books`. Other changes are applied to `books` directly, and the
// assumptions that they need are added to the statement's notes. Figures of the statement that the lots do not give
// are added to its mismatches. Throws InputError for `file`.
void book_statement(BrokerStatement& statement, const std::string& file, TradeBooks& books,
                    const std::function<void(const Trade&)>& book_trade);

// Adds only the mismatches that matter to an account, which knows its own lots.
void check_statement(BrokerStatement& statement, const std::string& file);

// It has no mismatch, and every row that changes a position was read.
bool is_consistent(const BrokerStatement& statement);

inline constexpr const char* inconsistent_statement_text =
    "nothing was booked, because the rows listed above fail the statement's checks. Export the whole history, with open "
    "positions and cost basis, or correct these rows. To accept the differences, pass --ignore-mismatches";

}  // namespace tally
