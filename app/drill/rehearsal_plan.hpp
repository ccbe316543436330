// Prepares a rehearsal, which replays a backtest's bars through a live node and a mock broker (python/tallystick/rehearsal). Its
// input is the backtest's results and all data that the backtest has read.
#pragma once

#include <filesystem>

#include "app/backtest/session.hpp"

namespace tally::drill {

struct RehearsedBroker {
  bool queues_while_closed = true;
  bool has_quotes = true;
};

// Writes three things to `directory`: backtest/ with the reference run, plain/ with a run without limits and broker terms, and
// plan.json. The default period is the last 22 time steps. The live account gets the limits of `profile`, unless `options` names
// an account. `with_scripted_investor` adds an investor who joins, pays fees and leaves. Throws CommandFailed.
void prepare_rehearsal(backtest::Asked options, RehearsedBroker broker, const std::filesystem::path& profile,
                       bool with_scripted_investor, const std::filesystem::path& directory);

}  // namespace tally::drill
