// --strategy, --source, --investor, --subscription: of whom a command is; without any, of the whole account.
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

// Throws CommandFailed where more than one is named, or a name is none.
TradingScope scope_of(const ScopeOptions& asked);

}  // namespace tally
