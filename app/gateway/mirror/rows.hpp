// API rows that an account mirror keeps in memory. Their JSON, API types and reference page are generated from
// BOOST_DESCRIBE_STRUCT.
#pragma once

#include "node/views/history/rows.hpp"

namespace tally {

struct RestartRow {
  Offset offset = 0;  // the journal entry that records the restart
  Time at;
  Offset input = 0;  // the entry on which the actor failed
  std::uint32_t attempt = 0;
  std::string cause;
  bool stopped = false;  // the actor was stopped instead of restarted, and waits for an operator
};
BOOST_DESCRIBE_STRUCT(RestartRow, (), (offset, at, input, attempt, cause, stopped))

// A strategy's latest target direction for one of its roles (its names for products), and the rule that set it.
struct DecisionRow {
  Offset offset = 0;
  std::uint64_t version = 0;
  std::string role;
  ProductId product;
  Direction direction;
  std::string rule;                       // as in StrategyIntent
  std::vector<StrategyReading> evidence;  // the values that the rule read
  Time closed_at;                         // the close time of the evaluated bar
};
BOOST_DESCRIBE_STRUCT(DecisionRow, (), (offset, version, role, product, direction, rule, evidence, closed_at))

}  // namespace tally
