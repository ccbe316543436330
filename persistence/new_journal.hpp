// Atomic creation of a journal, for imports and restores.
#pragma once

#include <filesystem>
#include <functional>

#include "persistence/journal.hpp"

namespace tally {

// Calls `fill` on a new journal beside `directory`, and moves it there once it is durable. An existing journal without shards is
// replaced, and keeps its disk identity. Throws JournalError if it has shards, DirectoryTaken if there are other files or
// another process is doing the same, and whatever `fill` throws. Nothing has changed then.
void make_journal(const std::filesystem::path& directory, const std::function<void(Journal&)>& fill);

}  // namespace tally
