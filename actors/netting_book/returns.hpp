// The return of a batch's unfilled intents to their subscriptions (IntentsReturned). Internal to the netting book.
#pragma once

#include <functional>

#include "actors/netting_book/netting_book.hpp"

namespace tally::netting {

using Output = Out<NettingBook::Events>;

// Emits numbered IntentsReturned events. Use one instance per decision, because the numbering continues from the state.
class Returns {
 public:
  Returns(const NettingBook::State& state, Output& out)
      : state_(state), shared_(state.shared.returns), withdrawals_(state.withdrawals.returns), out_(out) {}

  bool any() const { return shared_ != state_.shared.returns || withdrawals_ != state_.withdrawals.returns; }

  void operator()(const BatchId& batch, const RuleId& why, std::string reason, std::vector<ReturnedRow> rows);
  void operator()(const BatchId& batch, const RuleId& why, std::string reason, std::vector<ReturnedRow> rows, OrderCause cause);

 private:
  const NettingBook::State& state_;
  std::uint64_t shared_;
  std::uint64_t withdrawals_;
  Output& out_;
};

// The intents to notify when a batch ends: those with an unfilled quantity, those with a cancel request, and withdrawals.
std::vector<ReturnedRow> rows_at_end(const Batch& batch, bool executed_whole);
// Like rows_at_end(), for a batch that ends with the allocations `traded`, which are not applied to the state yet.
std::vector<ReturnedRow> rows_after(const Batch& batch, const std::vector<SplitRow>& traded);

// These end a batch that was filled completely (finish_whole), or whose order ended before it was filled (finish_short).
void finish_whole(const Batch& batch, Returns& return_intents);
void finish_short(const NettingBook::State& state, const BatchId& id, const RuleId& why, std::string reason, Output& out);
void finish_short(const NettingBook::State& state, const BatchId& id, const RuleId& why, std::string reason, OrderCause cause,
                  Output& out);

// Returns the batch's whole unfilled quantity. Members that match the predicate get the code `why`. The others get ASK_AGAIN, so
// that they resubmit.
void give_back(const Batch& batch, const RuleId& why, std::string reason,
               const std::function<bool(const Member&)>& is_refused_entry, Returns& return_intents);

// These detect and return a batch that contains a halted entry.
bool holds_stopped_opening(const Batch& batch);
void give_back_stopped(const Batch& batch, Returns& return_intents);

}  // namespace tally::netting
