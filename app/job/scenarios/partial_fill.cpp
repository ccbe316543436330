// The dossier's fixture-intent-017: target +2, filled +1, confirmed +1, residual +1, drift visible for review.
#include "app/job/scenarios/play.hpp"

namespace tally::scenario {

void partial_fill(Play& play) {
  play.open_account();

  play.when("a signal targets +2, and the broker fills +1 at 100 and expires the rest");
  play.signal(1);
  const ClientOrderId order = play.send_order();
  play.stage.submit(play.stage.venue.accept(order, play.stage.now));
  play.stage.submit(play.stage.venue.fill(order, Quantity::whole(1), Price::whole(100), 1, play.stage.now));
  play.stage.submit(play.stage.venue.expire(order, play.stage.now));

  const Quantity one = Quantity::whole(1);
  play.then("the target position was +2", play.stage.last<IntentCreated>().target == Quantity::whole(2));
  play.then("risk checks approved the order before it was sent", play.stage.all<RiskApproved>().size() == 1);
  const auto fills = play.stage.all<OrderFilled>();
  play.then("the broker reports a partial fill of +1",
            fills.size() == 1 && fills[0].last_quantity == one && fills[0].leaves_quantity == one);
  play.then("the confirmed position is +1 in both the netting book and the subscription",
            play.booked() == one && play.subscription().position == one);
  play.then("the residual of +1 was released", play.stage.last<IntentReleased>().quantity == one);
  const auto drifts = play.stage.all<DriftDetected>();
  play.then("the target residual is flagged for the operator, with a playbook step",
            drifts.size() == 1 && drifts[0].kind == DriftKind::target_residual && drifts[0].difference == one &&
                !drifts[0].playbook.empty());
  play.then(
      "cash decreased only by the cost of the fill",
      play.subscription().cash + play.subscription().buffer == Money::whole(1'000) - Money::whole(100) - Money::parse("0.04"));

  play.when("the account is reconciled with the broker");
  play.send(RequestReconciliation{IdempotencyKey("compare"), "operator"});
  play.answer_state_requests();
  play.then("positions match, because a target residual is not a position break",
            play.stage.last<ReconciliationCompleted>().clean);
}

}  // namespace tally::scenario
