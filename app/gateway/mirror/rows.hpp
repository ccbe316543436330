// The rows that a mirror keeps in memory. The description of each struct gives its JSON, its types and its reference page.
#pragma once

#include "node/views/history/rows.hpp"

namespace tally {

struct RestartRow {
  Offset offset = 0;  // of its record
  Time at;
  Offset input = 0;  // the entry it failed on
  std::uint32_t attempt = 0;
  std::string cause;
  bool stopped = false;  // it gave up, and waits for an operator
};
BOOST_DESCRIBE_STRUCT(RestartRow, (), (offset, at, input, attempt, cause, stopped))

// The last that a strategy wished for in one of its roles, and what made it.
struct DecisionRow {
  Offset offset = 0;
  std::uint64_t version = 0;
  std::string role;
  ProductId product;
  Direction direction;
  std::string rule;                       // as in StrategyIntent
  std::vector<StrategyReading> evidence;  // what the rule read
  Time closed_at;                         // of the bar that decided
};
BOOST_DESCRIBE_STRUCT(DecisionRow, (), (offset, version, role, product, direction, rule, evidence, closed_at))

}  // namespace tally
