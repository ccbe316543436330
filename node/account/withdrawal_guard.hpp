// Why nobody can say now what an investor may take out: that is at most what everything of theirs is worth.
#pragma once

#include <string>

#include "messages/message.hpp"
#include "persistence/journal.hpp"

namespace tally {

// Empty where the withdrawal can be judged, or was judged before under its key. `prices_known`: the venue can be reached. Else,
// as at a start, the last price can be long past; whoever holds nothing needs none.
std::string worth_in_doubt(const Journal& journal, Symbol account, const WithdrawFunds& withdrawal, bool prices_known);

}  // namespace tally
