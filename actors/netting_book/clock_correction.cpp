// Corrects the netting book's timestamps after the clock was set back. The shard has already moved its deadlines by the same
// rule.
//
// Market hours and the effective time of a corporate action are calendar times, so they are unchanged. The times in a stop's
// terms are also unchanged, because they must equal the subscriptions' copies.
#include "actors/netting_book/netting_book.hpp"

namespace tally {
namespace {

void set_back(Time& time, const ClockSetBack& correction) { time = correction.corrected(time); }

void set_back(std::optional<Time>& time, const ClockSetBack& correction) {
  if (time) set_back(*time, correction);
}

void set_back(std::vector<Member>& members, const ClockSetBack& correction) {
  for (Member& member : members) set_back(member.expires_at, correction);
}

void set_back(Batch& batch, const ClockSetBack& correction) {
  set_back(batch.formed_at, correction);
  set_back(batch.mid_wait_ends, correction);
  set_back(batch.members, correction);
}

void set_back(StopBook& book, const ClockSetBack& correction) {
  set_back(book.check_at, correction);
  set_back(book.asked_at, correction);
  for (SourceStop& stop : book.stops)
    for (auto* time : {&stop.crossed_at, &stop.noticed_at, &stop.unrested_since, &stop.retry_at}) set_back(*time, correction);
  for (StopOrder& order : book.orders) set_back(order.batch, correction);
}

}  // namespace

void NettingBook::evolve(State& state, const ClockSetBack& correction) {
  for (Time* time : {&state.mark_at, &state.expiry_check_at, &state.stall_check_at, &state.order_cap_until})
    set_back(*time, correction);
  if (state.mid) set_back(state.mid->at, correction);
  set_back(state.mid_wait.check_at, correction);
  set_back(state.priced_after, correction);
  set_back(state.shared.waiting, correction);
  for (Batch& batch : state.open) set_back(batch, correction);
  for (Batch& batch : state.ended) set_back(batch, correction);
  for (auto& [subscription, exit] : state.returned_exits) set_back(exit.tried_at, correction);
  if (state.protection) set_back(*state.protection, correction);
}

}  // namespace tally
