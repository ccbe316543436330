// Books the trades, transfers and corporate actions of a broker's statement into FIFO lots, in order of time.
#pragma once

#include <functional>

#include "files/statements/broker_statement.hpp"

namespace tally {

// Calls `book_trade` for each trade, which must book it in `books`. Other changes are applied to `books` directly, and the
// assumptions that they need are added to the statement's notes. Throws InputError for `file`.
void book_statement(BrokerStatement& statement, const std::string& file, TradeBooks& books,
                    const std::function<void(const Trade&)>& book_trade);

}  // namespace tally
