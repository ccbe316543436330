// A node's copy of the bars that an account has received from all its successive broker processes. Charts, tables and the
// scoreboard read it, so they work on every node and reach back beyond a failover. No order depends on it.
//
// The file `bars` holds entries as checked rows, and `bars.index` the position at which each one ends, in 8 bytes. Neither is
// synced. The writer drops a damaged end, and readers skip any other damaged entry. Entry::recorded_at rises strictly.
#pragma once

#include <filesystem>

#include "node/venue/bar_tape.hpp"

namespace tally {

class BarArchive final : public BarTape {
 public:
  // A directory without an archive counts as an empty one.
  BarArchive(const std::filesystem::path& directory, Symbol venue)
      : bars_(directory / "bars"), index_(directory / "bars.index"), venue_(venue) {}

  Symbol shard() const override { return venue_; }
  std::optional<Offset> end() override;
  Piece read(Offset from) override;

  // These two are for the only writer. Bars that are not newer than the archive's are left out. Throws std::system_error.
  void append(const std::vector<EntryPtr>& entries);
  Time recorded_through();

 private:
  void recover();

  const std::filesystem::path bars_, index_;
  const Symbol venue_;
  bool is_recovered_ = false;
  Time recorded_through_;
  std::map<ProductId, Time> closes_;
};

// An offset before which the tape has no entry that was recorded after `time`.
Offset offset_after(BarTape& tape, Time time);

}  // namespace tally
