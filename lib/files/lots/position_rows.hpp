// The rows in a table of fills that change a position without a trade: splits, transfers, mergers and the like.
#pragma once

#include "files/statements/broker_statement.hpp"

namespace tally {

struct PositionRow {
  BookKey key;
  Time at;
  std::size_t line = 0;
  std::string type;  // as the file has it
  Quantity quantity{};

  std::string text() const { return "'" + type + "' of " + quantity.text() + ' ' + key.symbol; }
};

bool is_reinvestment(std::string_view type);

// False for cash and for summaries, whose quantity only repeats the position.
bool changes_position(const PositionRow& row);

// Adds the splits as actions and facts, and lists every other row as unread. The rows and the trades are in order of time.
void add_position_rows(const std::vector<PositionRow>& rows, BrokerStatement& statement);

}  // namespace tally
