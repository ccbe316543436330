// Returns the unfilled intents (requested trades) of a batch to their subscriptions, as IntentsReturned events. A Member is one
// intent in a batch, and its `wish` holds the requested quantities.
#include "actors/netting_book/returns.hpp"

#include <algorithm>

#include "actors/rules/given_back.hpp"
#include "messages/order_obstacle.hpp"

namespace tally::netting {
namespace {

// Whether a withdrawal must still sell the returned quantity. Fees in kind, dust and fractions of a lot can never be sold.
bool still_to_reduce(const Batch& batch, const RuleId& why, const std::vector<ReturnedRow>& rows) {
  return batch.is_withdrawal() && why != given_back::kept_as_fee && !given_back::is_dust(why) &&
         whole_lots(rows.front().unfilled, batch.lot) != 0;
}

}  // namespace

void Returns::operator()(const BatchId& id, const RuleId& why, std::string reason, std::vector<ReturnedRow> rows) {
  (*this)(id, why, std::move(reason), std::move(rows), OrderCause::unstated);
}

void Returns::operator()(const BatchId& id, const RuleId& why, std::string reason, std::vector<ReturnedRow> rows,
                         OrderCause cause) {
  if (rows.empty()) return;
  std::uint64_t& last_number = id.kind == BatchKind::shared ? shared_ : withdrawals_;
  const Batch* batch = open_batch(state_, id);
  // A withdrawal's sale that the risk check has not approved keeps its own code, such as NOT_JUDGED.
  if (batch && batch->judged && still_to_reduce(*batch, why, rows)) {
    if (cause == OrderCause::unstated) cause = order_obstacle::cause_in(why.text());
    return out_(IntentsReturned{id, given_back::order_unfilled, std::string(why.text()) + ": " + reason, std::move(rows),
                                ++last_number, cause});
  }
  out_(IntentsReturned{id, why, std::move(reason), std::move(rows), ++last_number, cause});
}

std::vector<ReturnedRow> rows_at_end(const Batch& batch, bool executed_whole) {
  std::vector<ReturnedRow> rows;
  for (std::size_t i = 0; i < batch.members.size(); ++i) {
    const Member& member = batch.members[i];
    const Quantity remaining = executed_whole ? member.wanted() - quantity_of(member.lots, batch.lot) : unfilled(batch, i);
    // An exit in old shares may be filled completely and still leave a position.
    const bool converted_exit = executed_whole && batch.voided && member.wish.close != Quantity{};
    const bool awaits_response = member.cancel_asked || member.report_end || converted_exit || batch.is_withdrawal();
    if (!member.answered && (remaining != Quantity{} || awaits_response)) rows.push_back({member.wish.intent, remaining});
  }
  return rows;
}

// Ends a batch that was filled completely.
void finish_whole(const Batch& batch, Returns& return_intents) {
  return_intents(batch.id, RuleId("FILLED"), "the batch was filled completely", rows_at_end(batch, true));
}

// Ends a batch whose order ended before it was filled.
void finish_short(const NettingBook::State& state, const BatchId& id, const RuleId& why, std::string reason, Output& out) {
  finish_short(state, id, why, std::move(reason), OrderCause::unstated, out);
}

void finish_short(const NettingBook::State& state, const BatchId& id, const RuleId& why, std::string reason, OrderCause cause,
                  Output& out) {
  const Batch* batch = open_batch(state, id);
  if (!batch || batch->phase != BatchPhase::ordered) return;  // the batch is not waiting for an order report
  Returns(state, out)(id, why, std::move(reason), rows_at_end(*batch, false), cause);
}

std::vector<ReturnedRow> rows_after(const Batch& batch, const std::vector<SplitRow>& traded) {
  std::vector<ReturnedRow> rows;
  auto row = traded.begin();  // sorted by intent, like the members
  for (std::size_t i = 0; i < batch.members.size(); ++i) {
    const Member& member = batch.members[i];
    while (row != traded.end() && row->intent < member.wish.intent) ++row;
    const bool has_row = row != traded.end() && row->intent == member.wish.intent;
    const Quantity remaining = unfilled(batch, i) - (has_row ? row->quantity : Quantity{});
    const bool awaits_response = member.cancel_asked || member.report_end || batch.is_withdrawal();
    if (!member.answered && (remaining != Quantity{} || awaits_response)) rows.push_back({member.wish.intent, remaining});
  }
  return rows;
}

// Returns the batch's whole unfilled quantity. Refused entries get the code `why`, and the other intents are resubmitted.
void give_back(const Batch& batch, const RuleId& why, std::string reason,
               const std::function<bool(const Member&)>& is_refused_entry, Returns& return_intents) {
  std::vector<ReturnedRow> refused;
  std::vector<ReturnedRow> to_resubmit;
  for (const ReturnedRow& row : rows_at_end(batch, false))
    (is_refused_entry(batch.members[place_of(batch, row.intent)]) ? refused : to_resubmit).push_back(row);
  return_intents(batch.id, why, std::move(reason), std::move(refused));
  return_intents(batch.id, given_back::ask_again, "the order was withdrawn so that other intents can proceed",
                 std::move(to_resubmit));
}

// Returns a batch that contains a halted entry to its subscriptions. The other intents are resubmitted.
void give_back_stopped(const Batch& batch, Returns& return_intents) {
  give_back(
      batch, given_back::openings_stopped, "entry orders were halted",
      [](const Member& member) { return member.stopped_opening(); }, return_intents);
}

bool holds_stopped_opening(const Batch& batch) {
  return batch.some_stopped && std::ranges::any_of(batch.members, &Member::stopped_opening);
}

}  // namespace tally::netting
