// Checks on the effects of one command: it leaves other investors' ledgers alone, and changes nothing at all if it is denied.
#pragma once

#include <span>

#include "node/views/statement.hpp"
#include "tests/system/account_simulation/oracle.hpp"

namespace tally::account_simulation {

class IsolationChecks {
 public:
  explicit IsolationChecks(const Oracle& oracle) : oracle_(oracle) {}

  // Call after every input while no entity is stopped. `input` is null if only prices or time have moved.
  void check(const Message* input, std::span<const Message* const> events, const AccountStatement& statement,
             bool tables_changed);
  // An input has passed without a check.
  void skip() { previous_.reset(); }

 private:
  const Oracle& oracle_;
  std::optional<std::vector<InvestorStatement>> previous_;
};

// Returns the command's idempotency key. It is empty if the message is not a command or has no key.
IdempotencyKey command_key(const Message& command);

}  // namespace tally::account_simulation
