// The order in which a statement's rows are booked, and the positions with which it starts and ends.
#pragma once

#include "files/statements/broker_statement.hpp"

namespace tally {

// One row to book. Exactly one of `trade` and `action` is set.
struct StatementStep {
  const ImportedTrade* trade = nullptr;
  const ImportedAction* action = nullptr;
  bool repeated = false;  // the row is a duplicate of an earlier trade
};

struct StatementHolding {
  Quantity opening{};
  std::size_t line = 0;               // the line that shows or implies the opening position
  std::string evidence{};             // explains to the user how the opening position was derived
  std::optional<Quantity> closing{};  // nullopt if the statement does not list it
  std::optional<Money> closing_cost{};
  std::size_t closing_line = 0;
  std::string currency{};
  Multiplier multiplier = 1;
};

struct StatementTimeline {
  std::vector<StatementStep> steps;  // steps point into the statement
  std::map<BookKey, StatementHolding> holdings;
};

// Builds the timeline. If the statement does not list an opening position, it is derived from the closing position. If neither is
// listed, it is the smallest position that the closing trades and corporate actions require.
StatementTimeline statement_timeline(const BrokerStatement& statement);

}  // namespace tally
