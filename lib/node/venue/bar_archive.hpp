// A node's copy of the bars that an account has received from all its successive broker processes. Charts, tables and the
// scoreboard read it, so they work on every node and reach back beyond a failover. No order depends on it.
//
// A segment is two files in `archive/`, named after its first offset. N.bars holds entries as checked rows, and N.index the
// position at which each one ends, in 8 bytes. Neither is synced. The writer drops a damaged end, and readers skip any other
// damaged entry. Entry::recorded_at rises strictly.
//
// The oldest segments are replaced by one entry with the venue's settings at their end, and with a MarkCaptured for each of
// their bars that values a deposit or a withdrawal. The remaining offsets do not change.
#pragma once

#include <filesystem>
#include <set>

#include "node/venue/bar_tape.hpp"

namespace tally {

struct BarArchiveLimits {
  std::uint64_t segment_bytes = std::uint64_t{16} << 20U;
  std::size_t segments = 64;  // full ones
};

class BarArchive final : public BarTape {
 public:
  // A directory without an archive counts as an empty one.
  BarArchive(const std::filesystem::path& directory, Symbol venue, BarArchiveLimits limits = {})
      : directory_(directory / "archive"), venue_(venue), limits_(limits) {}

  Symbol shard() const override { return venue_; }
  std::optional<Offset> end() override;
  Piece read(Offset from) override;

  using FlowTimes = std::function<std::set<Time>()>;

  // These three are for the only writer. Bars that are not newer than the archive's are left out. Throws std::system_error.
  void append(const std::vector<EntryPtr>& entries, const FlowTimes& flow_times = {});
  void set_limits(BarArchiveLimits limits) { limits_ = limits; }
  Time recorded_through();

 private:
  void recover();
  void prune(const FlowTimes& flow_times);

  const std::filesystem::path directory_;
  const Symbol venue_;
  BarArchiveLimits limits_;
  bool is_recovered_ = false;
  Time recorded_through_;
  std::map<ProductId, Time> closes_;
};

// An offset before which the tape has no entry that was recorded after `time`.
Offset offset_after(BarTape& tape, Time time);

}  // namespace tally
