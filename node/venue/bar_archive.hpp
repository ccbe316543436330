// A node's copy of the bars that an account has received from all its successive broker processes. Charts, tables and the
// scoreboard read it, so they work on every node and reach back beyond a failover. No order depends on it.
//
// A segment is two files in `archive/`, named after its first offset. N.bars holds checksummed entries, and N.index the 8-byte
// end position of each entry. Neither is synced. The writer truncates a corrupt tail, and readers skip any other corrupt entry.
// Entry::recorded_at is strictly increasing.
//
// Pruning replaces the oldest segments with one summary entry. It holds the venue's last settings, and a MarkCaptured for each
// pruned bar that is needed to value a deposit or withdrawal. The remaining offsets do not change.
#pragma once

#include <filesystem>
#include <set>

#include "node/venue/bar_tape.hpp"

namespace tally {

struct BarArchiveLimits {
  std::uint64_t segment_bytes = std::uint64_t{16} << 20U;
  std::size_t segments = 64;  // the number of full segments to keep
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

  // Only the single writer may call these three. append() skips bars that are not newer than the archived ones. Throws
  // std::system_error.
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

// Returns an offset such that every earlier entry was recorded at or before `time`.
Offset offset_after(BarTape& tape, Time time);

}  // namespace tally
