// Changes to the standing instructions (protective stops and margin close-out). If second approval is on, a change that weakens a
// protection waits for another operator.
#pragma once

#include "actors/treasury/treasury.hpp"

namespace tally {

// Returns the instructions with the command applied. An unchanged instruction keeps its original operator.
StandingInstructions with_change(StandingInstructions instructions, const SetInstructions& command);

// The command that turns `from` into `to`, without key and operator. None if their terms are equal.
std::optional<SetInstructions> instruction_change(const StandingInstructions& from, const StandingInstructions& to);

// The reason why these terms are invalid; empty if they are valid.
std::string instruction_error(const StandingInstructions& instructions);

std::uint32_t instruction_digest(const SetInstructions& command);

// Executes a command that needs no further approval. Returns the reason if it is denied.
std::string apply_instructions(const TreasuryState& state, const SetInstructions& command, Out<Treasury::Events>& out);

// Sends the protective stop instructions to a newly defined product.
void send_stop_instructions(const TreasuryState& state, ProductId product, Out<Treasury::Events>& out);

}  // namespace tally
