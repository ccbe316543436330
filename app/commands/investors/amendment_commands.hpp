// Backdated bookings and corrections: the --date option of deposits, withdrawals and fee terms, and `tally investor correct`.
#pragma once

#include "app/commands/submit.hpp"

namespace tally {

// Builds an amendment with the common fields set. `date` may be empty.
AmendBooks dated_amendment(const CommandLine& line, const IdempotencyKey& key, BookingKind kind, const std::string& date);

void add_investor_correct_command(Command group, CommandLine& line);

}  // namespace tally
