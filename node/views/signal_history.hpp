// The signals that an account has received, read through the journal's cache.
#pragma once

#include <deque>
#include <filesystem>

#include "persistence/journal.hpp"

namespace tally {

struct RecordedSignal {
  Offset offset = 0;
  SignalReceived signal;
};
BOOST_DESCRIBE_STRUCT(RecordedSignal, (), (offset, signal))

// The newest `last` signals, or all if `last` is 0, oldest first.
std::deque<RecordedSignal> signal_history(const Journal& journal, const std::filesystem::path& journal_directory, Symbol account,
                                          std::size_t last);

}  // namespace tally
