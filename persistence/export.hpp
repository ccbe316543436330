// A journal as text, and back.
//
//   <out>/<shard>/entries.jsonl[.zst]               every entry, whole: what import reads
//   <out>/<shard>/<topic>/<YYYY-MM-DD>.jsonl[.zst]  every event under its topic and the UTC date of its moment
//
// Laws: importing an export into an empty journal gives entries with equal stored bytes, or throws. `out` appears whole
// or not at all. A shard's directory is its name with everything outside [A-Za-z0-9._-], and a leading dot, as %XX.
// Formats: docs/internals/formats/journal.md.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "persistence/journal.hpp"

namespace tally {

struct ExportReport {
  std::uint64_t shards = 0;
  std::uint64_t entries = 0;
  std::uint64_t events = 0;
  std::uint64_t files = 0;
};

enum class Compression { none, zstd };

// Committed entries only. Throws JournalError where `out` exists, std::system_error where it cannot be written.
ExportReport export_journal(const Journal& journal, const std::filesystem::path& out, Compression compression);

struct ExportedEntries {
  std::string frame{};  // of zstd. Consecutive ones can be concatenated
  Offset last = 0;
};

// A piece of entries.jsonl.zst, which was checked to be readable by an import. It ends at `to`, or after about 16 MiB of text.
ExportedEntries export_entries(const Journal& journal, Symbol shard, Offset from, Offset to);

// Reads one line of entries.jsonl. Throws std::exception if it is damaged.
EntryPtr entry_of_export_line(std::string_view line);

// Throws JournalError where a shard of the export has entries in `into` already, or a line is not what was exported (naming file
// and line). What came before it is in `into` by then: who wants all or nothing fills a new journal (new_journal.hpp).
ExportReport import_journal(const std::filesystem::path& from, Journal& into);

std::string directory_name(Symbol shard);

}  // namespace tally
