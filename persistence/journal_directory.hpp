// What makes a directory a journal, and opening its log. Internal to persistence.
#pragma once

#include <filesystem>

#include "persistence/log_database.hpp"

namespace tally {

// Opens the log, or creates it in a directory that holds no data. Throws JournalLocked, JournalDamaged with the first bad offset,
// JournalCorrupt where there is none, else JournalError (not a journal).
LogDatabase open_log(const std::filesystem::path& journal_directory, std::size_t write_buffer_bytes);
// Writes what says that this is a journal, once its log is there.
void mark_as_journal(const std::filesystem::path& journal_directory);
// Throws JournalCorrupt where it does not say so, or of a format that this build does not know.
void check_marker(const std::filesystem::path& journal_directory);

// Whether something was ever written to its log.
bool holds_data(const std::filesystem::path& journal_directory);

// Marks the journal before its first row with several entries, so that a program which cannot read such rows refuses it.
void mark_as_packed(const std::filesystem::path& journal_directory);

}  // namespace tally
