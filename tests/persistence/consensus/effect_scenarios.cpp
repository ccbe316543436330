// Histories about who may act outside.
#include "persistence/consensus/lease.hpp"
#include "tests/persistence/consensus/cluster.hpp"
#include "tests/persistence/consensus/scenarios.hpp"

namespace tally::consensus {

// The old leader sleeps with a lease in hand; the new one wins meanwhile, and waits.
void one_lease_at_a_time() {
  LeaseSettings settings;
  settings.duration = 100 * ms;
  settings.send_max = 20 * ms;
  const auto clocks = [](Nanoseconds boottime, Nanoseconds slept) { return Clocks{boottime, boottime - slept}; };
  Lease before(settings), after(settings);
  before.lead(clocks(0, 0), true);
  before.round_sent(1, clocks(10 * ms, 0));
  before.round_confirmed(1);
  expect(before.may_act(clocks(20 * ms, 0)), "no lease: the test is none");

  const Nanoseconds won = 30 * ms;  // right after the voters answered the round
  after.lead(clocks(won, 0), false);
  bool acted = false;
  for (Nanoseconds now = won; now < 1'000 * ms; now += ms) {
    after.round_sent(static_cast<Round>(now / ms), clocks(now, 0));
    after.round_confirmed(static_cast<Round>(now / ms));
    const bool sleeper = before.may_act(clocks(now, now - 20 * ms));  // its monotonic clock stands
    const bool other = after.may_act(clocks(now, 0));
    expect(!(sleeper && other), "two nodes hold the lease");
    expect(!other || now >= 10 * ms + settings.duration + settings.send_max, "the old lease was not waited out");
    acted |= other;
  }
  expect(acted, "the new leader never acted");
}

void holds_cover_the_lease() {
  Cluster cluster(voters(3));
  cluster.stand(1);
  const auto unopposed_for = [&] { return cluster.core(1).take_output().unopposed_until - cluster.now; };
  cluster.core(1).set_links({{{2, 600 * ms}, {3, 600 * ms}}});
  cluster.at(2).syncs = cluster.at(3).syncs = false;
  cluster.pass(100 * ms);
  expect(unopposed_for() < 0, "a hold was granted before it was durable");
  for (const NodeId id : {NodeId{2}, NodeId{3}}) {
    cluster.at(id).syncs = true;
    cluster.sync(id);
  }
  cluster.pass(100 * ms);
  const Nanoseconds end = cluster.now + unopposed_for();
  expect(end > cluster.now + 1'000 * ms, "the holds do not cover the round trip");

  const auto votes_at = [](Core voter, Clocks clocks) {
    voter.tick(clocks);
    voter.step({1, voter.term() + 1, 3, 2, VoteRequest{false, false, voter.log().last(), voter.log().last_term()}});
    return voter.hard_state().vote == 3;
  };
  const auto restarted = [&] {
    Core voter(cluster.at(2).settings, cluster.at(2).disk, cluster.now);
    voter.tick(cluster.now);
    return voter;
  };
  expect(!votes_at(restarted(), {end, end}), "a restart ended the hold");
  expect(!votes_at(restarted(), {end, end + 60'000 * ms}), "a clock jump ended the hold");
  expect(votes_at(restarted(), {end + 2'000 * ms, end + 2'000 * ms}), "the hold never ends");

  expect(cluster.core(1).transfer(2, false) == Refusal::none, "no transfer");
  cluster.pump(1);
  expect(unopposed_for() < 0, "the leader relies on holds that its transfer overrides");
  cluster.settle();
  expect(cluster.leads(2), "holds delayed a transfer");
  cluster.pass(4'000 * ms);
  expect(!cluster.at(3).disk.hard_state.holds_vote, "a restart would still wait, although the links are fast again");
}

}  // namespace tally::consensus
