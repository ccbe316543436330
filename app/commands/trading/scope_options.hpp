// The options --strategy, --source, --investor and --subscription, which limit a command's scope. The default is the whole
// account.
#pragma once

#include <memory>
#include <string>

#include "app/commands/command_line.hpp"
#include "messages/risk.hpp"

namespace tally {

struct ScopeOptions {
  std::string strategy, source, investor, subscription;
};

std::shared_ptr<ScopeOptions> add_scope(Command command);

// Throws CommandFailed if more than one option is given, or if a name is invalid.
TradingScope scope_of(const ScopeOptions& options);

}  // namespace tally
