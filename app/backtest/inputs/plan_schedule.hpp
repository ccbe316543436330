// The dated commands with which a backtest's operator runs its plans: the first investment, payments and rebalances.
//
// They are due in the first time step of each new calendar period. If the venue fills at the open, they are due just after that
// open, and otherwise at the close. A held part joins its plan with its first bar, and its weight is cash until then.
#pragma once

#include <deque>

#include "actors/host/backtest/strategy_set.hpp"
#include "app/backtest/config/config.hpp"

namespace tally::backtest {

struct PlanCommand {
  Time at;
  Message command;
  bool at_open = false;
};

// Whether the backtest has plans whose commands act at the open of a bar.
bool has_plans_at_open(const Config& config);

class PlanSchedule {
 public:
  explicit PlanSchedule(const Config& config)
      : config_(config), first_bars_(config.bars.size()), part_counts_(config.plans.size()) {}

  // The commands that create the plans, and make the investors follow them.
  std::vector<Message> setup();
  // Adds the commands for the next bars.
  void extend(const MarketChunk& chunk);

  Time next_at() const { return due_.empty() ? Time{INT64_MAX} : due_.front().at; }
  PlanCommand pop();

  std::vector<std::string> warnings() const;  // about held products whose bars begin late, or that are delisted

 private:
  IdempotencyKey next_key() { return IdempotencyKey("scheduled-" + std::to_string(++keys_)); }
  void add_step(const BarObserved& bar, std::size_t series, bool has_new_product);
  void add_commands(Time at, std::int64_t pause_ns, std::int32_t month);
  std::optional<Time> first_bar_of(const PlanPart& part) const;

  const Config& config_;
  std::vector<std::optional<Time>> first_bars_;  // their opens, by series
  std::vector<std::size_t> part_counts_;         // by plan: the parts that have joined
  std::optional<std::int32_t> month_;            // of the last time step, counted from the year 0
  Time first_open_, last_close_{INT64_MIN};
  std::deque<PlanCommand> due_;
  std::uint64_t keys_ = 0;
};

}  // namespace tally::backtest
