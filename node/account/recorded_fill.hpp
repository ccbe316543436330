// A fill as the account's journal has it.
#pragma once

#include <optional>

#include "persistence/journal.hpp"

namespace tally {

// Of that order and execution; none where no such fill was split. Reads the journal backwards: who asks means a late one.
std::optional<FillSplit> recorded_fill(const Journal& journal, Symbol account, const ClientOrderId& order,
                                       const ExecutionId& execution);

}  // namespace tally
