// The steps that complete the books of a restored account (messages/restores.hpp).
#pragma once

#include <boost/describe.hpp>
#include <string>
#include <vector>

#include "messages/ids.hpp"

namespace tally {

class ShardReading;
struct AccountCondition;
struct HealthProblem;

struct RestoreStep {
  std::string text;
  std::vector<std::string> lines{};  // commands with placeholders in capitals, and lists
};
BOOST_DESCRIBE_STRUCT(RestoreStep, (), (text, lines))

// In the order in which to take them. Empty unless the account is on hold after a restore.
std::vector<RestoreStep> restore_steps(ShardReading& reading, Symbol account);

// Adds the problem, and withdraws the advice that takes the incomplete books for true.
void add_restore_problem(ShardReading& reading, Symbol account, Time now, AccountCondition& condition);

// SECOND_COPY replaces the problems that it causes, because their remedies would have the operator trade by hand.
void hide_effects_of_second_copy(std::vector<HealthProblem>& problems);

}  // namespace tally
