// Groups a feed's bars into time steps (bars that close at the same time). Each step carries the offset in the feed's recording
// (the tape) from which a restart would rebuild it. It does no I/O.
//
// A step waits only for products whose timeframe can have a bar that closes at its time.
#pragma once

#include <set>

#include "market/market_data/step_assembler.hpp"
#include "messages/entry.hpp"
#include "node/config/feed_setting.hpp"

namespace tally {

struct FeedStep {
  bars::TimeStep bars{};
  Offset record = 0;  // the earliest tape record needed for this step or any later one
  Time closed_through{};
  std::vector<BarQuoted> quotes{};
};

class FeedSteps {
 public:
  // `newest_closes` holds the newest close of each product that the node already has.
  FeedSteps(const FeedSetting& setting, std::map<ProductId, Time> newest_closes);

  void add(const BarObserved& bar, Offset record, Time received_at);
  // Returns the next step that is complete or overdue. Every record received up to `now` must have been added.
  std::optional<FeedStep> next(Time now);

  const std::vector<ProductId>& products() const { return products_; }
  std::int64_t wait_ns() const { return wait_ns_; }

 private:
  bool may_still_get_bar(const FeedProduct& product, Time step, Time now) const;

  FeedSetting setting_;
  std::vector<ProductId> products_;
  std::int64_t shortest_ns_;
  std::int64_t wait_ns_;
  bars::StepAssembler assembler_;
  std::map<ProductId, Time> newest_;
  std::map<Time, Offset> first_record_;  // the first tape offset of each waiting step, by close time
  std::multiset<Offset> records_;        // the values of first_record_, sorted
};

}  // namespace tally
