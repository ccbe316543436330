// How a subscription's openings enter the market, as options of its commands.
#pragma once

#include <optional>
#include <string>

#include "app/commands/command.hpp"
#include "messages/order_terms.hpp"

namespace tally {

struct EntryOptions {
  std::string type, ticks, limit_ticks, patience, time_in_force, gives_up;
};

void add_entry_options(Command command, EntryOptions& entry);

// What is not named stays as `before` has it; none: at the market. Throws CommandFailed.
std::optional<EntryTerms> changed(std::optional<EntryTerms> before, const EntryOptions& asked);

// "limit at the mark + 2 ticks for 30 s, then at the market".
std::string text_of(const std::optional<EntryTerms>& entry);

}  // namespace tally
