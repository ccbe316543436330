// The time steps of a feed, each with the place in the tape from which a restart would find it again. It is pure.
//
// A step waits only for the products whose timeframe can have a bar at its time.
#pragma once

#include <set>

#include "market/market_data/step_assembler.hpp"
#include "messages/entry.hpp"
#include "node/config/feed_setting.hpp"

namespace tally {

struct FeedStep {
  bars::TimeStep bars{};
  Offset record = 0;  // no bar of this step or of a later one comes from an earlier record
  Time closed_through{};
  std::vector<BarQuoted> quotes{};
};

class FeedSteps {
 public:
  // `known` holds the newest close of each product that the node already has.
  FeedSteps(const FeedSetting& setting, std::map<ProductId, Time> known);

  void add(const BarObserved& bar, Offset record, Time received_at);
  // The next step that is complete or overdue, given that every record received up to `now` was added.
  std::optional<FeedStep> next(Time now);

  const std::vector<ProductId>& products() const { return products_; }
  std::int64_t wait_ns() const { return wait_ns_; }

 private:
  bool may_come(const FeedProduct& product, Time step, Time now) const;

  FeedSetting setting_;
  std::vector<ProductId> products_;
  std::int64_t shortest_ns_;
  std::int64_t wait_ns_;
  bars::StepAssembler assembler_;
  std::map<ProductId, Time> newest_;
  std::map<Time, Offset> first_record_;  // of each waiting step
  std::multiset<Offset> records_;        // the same, ordered
};

}  // namespace tally
