// The position that a strategy has signalled for one role (product): its entry price, highest and lowest close, and exit levels.
//
// It is measured from the close that triggered the entry, never from an investor's fill. Prices and ratios are integers of 1e-9,
// so a close exactly at a threshold triggers the exit.
#pragma once

#include <span>
#include <vector>

#include "strategy/engine/corporate_action.hpp"
#include "strategy/engine/program.hpp"
#include "strategy/indicators/state.hpp"

namespace tally::strategy {

// Indexed by Exit: three ratios in 1e-9, and a number of bars. 0 means that the exit is not set.
using ExitLevels = std::array<std::int64_t, exit_names.size()>;
// Returns nullopt if the value is out of range for that exit.
std::optional<std::int64_t> exit_level_of(Exit exit, double value);

// Converts a price to units of 1e-9, rounded to nearest and clamped to the range of Price.
std::int64_t price_units_of(double price);

// An intent of the journal that the replay of the bars has not reached yet.
struct RecordedChange {
  std::int64_t at = 0;
  std::int8_t direction = 0;
  bool by_exit = false;  // one of the exits triggered it
};

struct Position {
  std::int8_t direction = 0;
  std::int8_t blocked = 0;  // after an exit, this direction cannot be re-entered until its entry condition has been false
  std::int64_t changed_at = INT64_MIN;
  std::int64_t seen_at = INT64_MIN;   // the close time of the role's last bar
  std::int64_t split_at = INT64_MIN;  // the last split that was applied
  std::int64_t close = 0, entry = 0, highest = 0, lowest = 0;
  std::int64_t bars_held = 0;
  ExitLevels levels{};
  bool has_levels = false;
  std::vector<RecordedChange> recorded;  // oldest first, from `replayed` on
  std::size_t replayed = 0;

  // Updates the position with the next close.
  void see(std::int64_t units);
  // Applies closes until one triggers an exit. Returns its index, or closes.size() if none does.
  std::size_t apply_closes_until_exit(std::span<const std::int64_t> closes);
  // The exit that the last close triggers.
  std::optional<Exit> exit() const { return direction == 0 ? std::nullopt : exit_at(close, highest, lowest, bars_held); }
  // Enters, reverses or exits at the last close.
  void change(const RecordedChange& to);
  // Allows re-entry once the blocked side's entry rule is false. `true_rules` is the bit mask of the rules that are true.
  void unblock_unless(int true_rules) {
    if ((true_rules & (blocked > 0 ? long_holds : short_holds)) == 0) blocked = 0;
  }
  // Queues a journaled change for replay. Returns false if it is already known.
  bool expect(const RecordedChange& change);
  // Removes and returns the next recorded change, if it is not later than `at`.
  std::optional<RecordedChange> pop_recorded_change(std::int64_t at);
  void split(const CorporateAction& action);
  // Convert to and from the journaled form. The caller of save() fills in the role, the direction and the time of the last
  // change.
  void save(StrategyPosition& saved) const;
  void restore(const StrategyPosition& saved, Time through);

  // While the role is flat, the three prices are the last close and bars_held is 0.
  double value_of(PositionField field) const;
  void write_evidence(std::vector<StrategyReading>& evidence, Exit exit) const;

  template <class Self, class Visitor>
  static void fields(Self& self, Visitor& visit) {
    visit(self.direction, self.blocked, self.changed_at, self.seen_at, self.split_at, self.close, self.entry, self.highest,
          self.lowest, self.bars_held, self.has_levels, self.replayed);
    for (auto& level : self.levels) visit(level);
    indicators::visit_list(self.recorded, visit, [&](auto& one) { visit(one.at, one.direction, one.by_exit); });
  }

 private:
  std::optional<Exit> exit_at(std::int64_t price, std::int64_t high, std::int64_t low, std::int64_t bars) const;
};

}  // namespace tally::strategy
