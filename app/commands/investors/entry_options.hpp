// Command-line options for the order type and timeout of a subscription's entries.
#pragma once

#include <optional>
#include <string>

#include "app/commands/parser/command.hpp"
#include "messages/order_terms.hpp"

namespace tally {

struct EntryOptions {
  std::string type, ticks, limit_ticks, patience, time_in_force, gives_up;  // `patience` is the timeout in seconds
};

void add_entry_options(Command command, EntryOptions& entry);

// Applies the options to `before`. Omitted options keep their values. Returns nullopt for market orders. Throws CommandFailed.
std::optional<EntryTerms> changed(std::optional<EntryTerms> before, const EntryOptions& options);

// Describes the terms, for example "limit at mark +2 ticks for 30 s, then market".
std::string text_of(const std::optional<EntryTerms>& entry);

}  // namespace tally
