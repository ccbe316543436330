// The latest rows of one API query, shared by all WebSocket clients that watch it. Each row has a version, so the changes since a
// client's position can be found without a per-client queue. A slow client skips to the latest values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "app/gateway/reads/read.hpp"

namespace tally {

class WatchedRows {
 public:
  static constexpr std::size_t deleted_keys_max = 5'000;  // the number of deleted keys remembered

  // `epoch` must be unique to this instance. Positions from another epoch are invalid here.
  explicit WatchedRows(std::uint64_t epoch) : epoch_(epoch) {}

  struct Position {
    std::uint64_t epoch = 0;
    std::uint64_t version = 0;
  };

  // Replaces the stored rows with `rows`. Returns true if anything changed.
  bool replace_all(const Rows& rows);

  Position position() const { return {epoch_, version_}; }
  // Whether all changes since `position` are still available. If not, the client must reload all rows.
  bool has_changes_since(const Position& position) const {
    return position.epoch == epoch_ && position.version >= pruned_version_ && position.version <= version_;
  }

  // The result of next_change_after(): the oldest change that is newer than a given version. `row` is null if the row was
  // deleted.
  struct Change {
    std::uint64_t version = 0;
    const std::string* key = nullptr;
    const std::string* row = nullptr;
  };
  std::optional<Change> next_change_after(std::uint64_t version) const;

 private:
  struct VersionedRow {
    std::string row;  // JSON
    std::uint64_t version = 0;
    bool seen = false;  // replace_all() found the row in the latest result
  };

  const std::uint64_t epoch_;
  std::uint64_t version_ = 0;
  std::uint64_t pruned_version_ = 0;  // the version of the newest deletion that is no longer remembered
  std::map<std::string, VersionedRow> rows_;
  std::map<std::uint64_t, std::string> changes_;  // each key by its latest version; a key missing from rows_ was deleted
  std::map<std::string, std::uint64_t> deleted_;
  std::map<std::uint64_t, std::string> deleted_by_version_;
};

}  // namespace tally
