// The journal file of one shard of a backtest.
//
//   "tally entries v2 SHARD\n"
//   then frames: length (4 bytes, little-endian), CRC-32C of what follows (4 bytes, little-endian), and by its first byte
//     0 to 7   an entry as stored bytes
//     16       a form (actors/host/backtest/fast_path/form.hpp): forms are numbered from 0
//     17       consecutive rows: the form's number (varint), then the values (entry_rows.hpp). A row expands to all entries
//              of its form
// In v1 every frame is an entry.
//
// Reading returns exactly the entries that were appended, or throws an error that names the frame.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>

#include "actors/host/backtest/fast_path/form.hpp"
#include "app/backtest/output/entry_rows.hpp"
#include "app/backtest/output/output_directory.hpp"
#include "messages/entry.hpp"
#include "persistence/export.hpp"

namespace tally::backtest {

inline constexpr const char* entry_file_ending = ".entries";

// If the entries have rows for many investors, a long run of them is copied, and encoded on another thread. Errors of that thread
// are thrown by a later call. Other entries take longer to copy than to encode.
class EntryFileOut {
 public:
  // In `directory`, named after the shard.
  EntryFileOut(const std::filesystem::path& directory, Symbol shard, bool has_many_investors = true);
  void append(const Entry& entry);
  void append(const fast_path::Form& form, const fast_path::Row& row);
  void finish();  // throws std::system_error
  const LineFile& file() const { return file_; }

 private:
  struct EntryBatch {
    std::vector<Entry> envelopes;  // without their events
    std::vector<std::size_t> event_counts;
    std::vector<Event> events;
  };

  void write(const Entry& entry);
  void write(EntryBatch& batch);
  std::size_t number_of(const fast_path::Form& form);
  void end_rows();
  void frame(std::span<const std::byte> content);

  LineFile file_;
  bool has_many_investors_;
  std::vector<std::byte> bytes_;   // scratch
  std::vector<std::uint8_t> rows_;  // of the frame under way, and room for one more
  std::size_t rows_size_ = 0;       // 0: none is
  std::vector<EntryRows> forms_;   // by number
  boost::unordered_flat_map<std::uint64_t, std::size_t> numbers_;  // of forms, by their fingerprint
  std::size_t entries_since_row_ = 0;
  DoubleBuffer<EntryBatch> entries_{[this](EntryBatch& batch) { write(batch); }};
};

// The files of a run's few shards, each begun with its first entry.
class EntryFilesOut {
 public:
  explicit EntryFilesOut(std::filesystem::path directory, bool has_many_investors = true);  // creates the directory
  EntryFileOut& of(Symbol shard);
  void finish();  // throws std::system_error
  std::vector<const LineFile*> files() const;

 private:
  std::filesystem::path directory_;
  bool has_many_investors_;
  std::vector<std::pair<Symbol, std::unique_ptr<EntryFileOut>>> files_;
};

class EntryFile {
 public:
  explicit EntryFile(const std::filesystem::path& file);  // throws JournalError where it is none
  Symbol shard() const { return shard_; }
  // False after the last. Throws JournalError on a frame that is cut off, damaged or does not follow the last.
  bool next(Entry& entry);

 private:
  [[noreturn]] void fail(const std::string& why) const;
  bool next_frame();
  void next_row();
  struct Known {
    fast_path::Form form;
    EntryRows rows;
  };

  std::string name_;
  std::ifstream in_;
  Symbol shard_;
  Offset last_ = 0;
  std::vector<std::byte> bytes_;            // the frame
  std::optional<StoreReader> rows_;         // what is left of it, where it holds rows
  std::vector<Known> forms_;
  fast_path::Row row_;
  std::span<const std::byte> filled_;       // the entries of the last row
  std::span<const std::uint32_t> ends_;
  std::size_t taken_ = 0;                   // of them
};

bool has_entry_files(const std::filesystem::path& directory);

// Appends the account's and the venue's entries of a backtest's journal to one that has none of those shards, so that every
// view of an account works on them. Strategies have no shard there: their intents stand in the account's signals. Throws
// JournalError.
ExportReport import_entries(const std::filesystem::path& directory, Journal& into);

}  // namespace tally::backtest
