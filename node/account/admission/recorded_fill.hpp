// A fill as the account's journal has it.
#pragma once

#include <optional>

#include "persistence/journal.hpp"

namespace tally {

// Of that order and execution; none where no such fill was split. Reads the journal backwards: who asks means a late one.
std::optional<FillSplit> recorded_fill(const Journal& journal, Symbol account, const ClientOrderId& order,
                                       const ExecutionId& execution);

// Writes the fill that `correction` names into it. False if the account has no such fill.
bool complete_correction(CorrectFill& correction, const Journal& journal, Symbol account);

// The command that an operator would give for the venue's revision, under the venue's key. Nothing if the fill is unknown.
std::optional<CorrectFill> correction_of(const TradeRevisionReported& revision, const Journal& journal, Symbol account);

}  // namespace tally
