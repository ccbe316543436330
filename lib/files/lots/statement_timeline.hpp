// The order in which a statement's rows are booked, and the positions with which it starts and ends.
#pragma once

#include "files/statements/broker_statement.hpp"

namespace tally {

// Exactly one of the two is set.
struct StatementStep {
  const ImportedTrade* trade = nullptr;
  const ImportedAction* action = nullptr;
  bool repeated = false;  // the trade is listed again
};

struct StatementHolding {
  Quantity opening{};
  std::size_t line = 0;               // that shows the opening position
  std::string evidence{};             // the figures from which it follows
  std::optional<Quantity> closing{};  // none: the statement does not list it
  std::optional<Money> closing_cost{};
  std::size_t closing_line = 0;
  std::string currency{};
  Multiplier multiplier = 1;
};

struct StatementTimeline {
  std::vector<StatementStep> steps;  // they point into the statement
  std::map<BookKey, StatementHolding> holdings;
};

// An opening position is the one that the statement lists. Otherwise it follows from the closing position, or else it is the
// smallest that the closing trades and corporate actions need.
StatementTimeline statement_timeline(const BrokerStatement& statement);

}  // namespace tally
