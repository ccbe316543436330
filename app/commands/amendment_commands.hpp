// The option --date of deposits, withdrawals and fee terms, and `tally investor correct`.
#pragma once

#include "app/commands/submit.hpp"

namespace tally {

// `date` may be empty.
AmendBooks dated_amendment(const CommandLine& line, const IdempotencyKey& key, BookingKind kind, const std::string& date);

void add_investor_correct_command(Command group, CommandLine& line);

}  // namespace tally
