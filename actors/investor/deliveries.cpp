// Shares that an exercise, a spin-off or a share exchange delivers. They go to an inactive subscription that follows no source.
// If a merger ends a group's position, that subscription belongs to the group, and sells the shares for its pool.
#include "actors/investor/investor.hpp"

namespace tally {

void Investor::decide(const State& state, const PositionsConverted& event, Row row, const Moment& moment, Out<Events>& out) {
  const ConvertedRow& mine = event.rows.at(row.index);
  if (mine.receiver.empty() || state.holdings.at(mine.receiver).version != 0) return;
  const SubscriptionTerms terms{Ratio::whole(1), Ratio::whole(1), {}, {}, true, false};
  const IdempotencyKey key("delivery-" + std::to_string(event.sequence));
  SubscriptionUpdated receiver{key, mine.receiver, 1, mine.investor, delivery_source(), event.into, terms, moment.now};
  const Holding& origin = state.holdings.at(mine.subscription);
  if (moment.rules >= 7 && origin.group && event.kind == FactKind::share_exchange) {
    receiver.group = origin.group;
    receiver.auto_convert = origin.auto_convert;
  }
  out(std::move(receiver));
}

void Investor::decide(const State&, const LotsTransferred& transferred, const Moment&, Out<Events>& out) {
  out(LotsReceived{transferred.delivery.receiver, transferred.sequence, transferred.delivery});
}

}  // namespace tally
