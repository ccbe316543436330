// Access to the bar archive for readers of an account.
#pragma once

#include "node/core/where.hpp"
#include "node/venue/bar_tape.hpp"

namespace tally {

// Null unless tallyd runs the account's broker process.
std::unique_ptr<BarTape> open_bar_archive(const Where& where, Symbol account);

}  // namespace tally
