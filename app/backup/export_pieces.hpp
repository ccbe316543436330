// One shard's journal export, stored as the files FIRST-LAST.jsonl.zst. In the order of their names, they are its
// entries.jsonl.zst. Each has zstd's checksums and a known number of lines, so it needs no index to be checked.
#pragma once

#include <filesystem>
#include <vector>

#include "node/storage/recovery_key.hpp"
#include "persistence/journal.hpp"

namespace tally {

struct ExportPiece {
  std::filesystem::path file;
  Offset first = 0, last = 0;
  RecoveryKey key{};

  std::string name() const;     // under which it is encrypted
  std::string content() const;  // decrypted, but still compressed
  // Reads the disk, not the cache.
  bool is_intact() const;
  // Null if the piece is damaged.
  EntryPtr entry(Offset offset) const;
};

ExportPiece export_piece(const std::filesystem::path& directory, Offset first, Offset last, const RecoveryKey& key);

struct ExportPieces {
  std::vector<ExportPiece> needed{};     // in order; a lost file leaves a gap
  std::vector<ExportPiece> redundant{};  // an interrupted merge left them beside the piece that contains them
};

// Ignores all other files. A missing directory has no pieces.
ExportPieces export_pieces_in(const std::filesystem::path& directory, const RecoveryKey& key);

}  // namespace tally
