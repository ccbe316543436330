// What a netting book gives back of a batch, and to whom. Inside the book only.
#pragma once

#include <functional>

#include "actors/netting_book/netting_book.hpp"
#include "messages/formats.hpp"

namespace tally::netting {

using Output = Out<NettingBook::Events>;

// Writes what a decision gives back. One a decision, so that numbers go on from what the state has.
class Returns {
 public:
  Returns(const NettingBook::State& state, Output& out)
      : state_(state), shared_(state.shared.returns), withdrawals_(state.withdrawals.returns), out_(out) {}
  // For decisions that pass it to the functions below, which word their reasons by the moment's rules.
  Returns(const NettingBook::State& state, const Moment& moment, Output& out) : Returns(state, out) { rules_ = moment.rules; }

  std::uint16_t rules() const { return rules_; }
  bool any() const { return shared_ != state_.shared.returns || withdrawals_ != state_.withdrawals.returns; }

  void operator()(const BatchId& batch, const RuleId& why, std::string reason, std::vector<ReturnedRow> rows);
  void operator()(const BatchId& batch, const RuleId& why, std::string reason, std::vector<ReturnedRow> rows, OrderCause cause);

 private:
  const NettingBook::State& state_;
  std::uint64_t shared_;
  std::uint64_t withdrawals_;
  Output& out_;
  std::uint16_t rules_ = newest_rules;
};

// Who hears of a batch's end: those with something untraded, those that asked to cancel, withdrawals.
std::vector<ReturnedRow> rows_at_end(const Batch& batch, bool executed_whole);
// The same where the batch ends with what was traded just now, and is not folded yet.
std::vector<ReturnedRow> rows_after(const Batch& batch, const std::vector<SplitRow>& traded);

void finish_whole(const Batch& batch, Returns& back);
void finish_short(const NettingBook::State& state, const BatchId& id, const RuleId& why, std::string reason, Output& out);
void finish_short(const NettingBook::State& state, const BatchId& id, const RuleId& why, std::string reason, OrderCause cause,
                  Output& out);

// Gives back all that a batch has not traded: to those whom `opening` names for that reason, to the others to be asked for again.
void give_back(const Batch& batch, const RuleId& why, std::string reason, const std::function<bool(const Member&)>& opening,
               Returns& back);

// The same of what was stopped.
bool holds_stopped_opening(const Batch& batch);
void give_back_stopped(const Batch& batch, Returns& back);

}  // namespace tally::netting
