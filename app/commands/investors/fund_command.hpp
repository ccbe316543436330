// `tally transfer fund`, and its offer in `tally investor add`. They take a paper account's deposit from another investor.
#pragma once

#include "app/commands/command_line.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

void add_fund_command(Command transfer_group, CommandLine& line);

// Throws Denied if `payer` could not fund a deposit of this amount, so that nobody is added in vain.
void require_paper_payer(ShardReading& reading, Symbol account, const std::string& payer, Money amount);

// Funds the deposit that was just booked under `key`. Without a `payer`, a terminal is asked, and a script gets the command.
void fund_first_deposit(const CommandLine& line, const IdempotencyKey& key, const std::string& payer);

}  // namespace tally
