// Merging of a statement's crypto trades into one position (book) per coin, regardless of the quote currency. The book takes its
// name and currency from the coin's first trade.
#pragma once

#include "files/statements/broker_statement.hpp"

namespace tally {

// A national currency or a dollar stablecoin.
bool is_cash_asset(std::string_view asset);

// "BTC" for BTCUSDT or BTC-EUR. Empty if the symbol is not a pair.
std::string coin_of_pair(std::string_view symbol);

// Moves each trade that has a coin to that coin's book. A trade between two coins becomes a share exchange, because the file has
// no value for it. A trade that cannot be converted to its book's currency is listed as a mismatch.
void merge_coin_holdings(BrokerStatement& statement);

}  // namespace tally
