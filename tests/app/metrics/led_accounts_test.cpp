// Metrics of a node of a cluster: the accounts that it leads, and what it sees of links and shards.
#include "app/gateway/metrics/led_accounts.hpp"

#include <algorithm>
#include <set>

#include "app/job/scenarios/play.hpp"
#include "node/cluster/cluster_metrics.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using scenario::Play;

namespace {

const MetricFamilyOf* family(const std::vector<MetricFamilyOf>& all, const std::string& name) {
  const auto found = std::find_if(all.begin(), all.end(), [&](const MetricFamilyOf& of) { return of.name == name; });
  return found == all.end() ? nullptr : &*found;
}

double value(const std::vector<MetricFamilyOf>& all, const std::string& name,
             const std::vector<std::pair<std::string, std::string>>& labels) {
  const MetricFamilyOf* of = family(all, name);
  REQUIRE(of);
  for (const MetricSample& sample : of->samples)
    if (sample.labels == labels) return sample.value;
  FAIL(name << " has no such sample");
  return 0;
}

// One family a name, as Prometheus wants it, and no sample twice.
void check_form(const std::vector<MetricFamilyOf>& all) {
  std::set<std::string> names;
  for (const MetricFamilyOf& of : all) {
    CHECK(names.insert(of.name).second);
    std::set<std::vector<std::pair<std::string, std::string>>> seen;
    for (const MetricSample& sample : of.samples) CHECK(seen.insert(sample.labels).second);
  }
}

std::shared_ptr<const Journal> borrowed(const Journal& journal) { return {std::shared_ptr<void>(), &journal}; }

}  // namespace

TEST_CASE("Every sample of an account that is led names it, and of one that is led no more there is none") {
  Play play;
  play.open_account();
  play.stage.submit(HaltTrading{IdempotencyKey("halt"), OperatorId("ada"), "a drill"});
  play.signal(1);
  const Symbol account = play.stage.shard();
  LedAccounts accounts(borrowed(play.stage.journal()), 10);
  const auto all = accounts.at({account}, play.stage.now);
  check_form(all);
  const MetricFamilyOf* rejected = family(all, "tp_signals_rejected_total");
  REQUIRE(rejected);
  const auto halted = [](const MetricFamilyOf& of) {
    return std::find_if(of.samples.begin(), of.samples.end(),
                        [](const MetricSample& sample) { return sample.labels.back().second == "TRADING_HALTED"; });
  };
  REQUIRE(halted(*rejected) != rejected->samples.end());
  CHECK(halted(*rejected)->labels[0] == std::pair<std::string, std::string>("account", std::string(account.text())));
  CHECK(halted(*rejected)->labels[1].first == "code");
  CHECK(value(all, "engine_matches_emitted_total", {{"account", std::string(account.text())}}) == 0);
  CHECK(accounts.at({}, play.stage.now).empty());

  const double before = halted(*rejected)->value;
  play.signal(-1);   // while another node leads: it is known when this one does again
  const auto again = accounts.at({account}, play.stage.now);
  CHECK(halted(*family(again, "tp_signals_rejected_total"))->value > before);
}

TEST_CASE("What a node sees of its links and shards has one sample each, and only a leader knows how far the others are") {
  ClusterFigures figures;
  figures.names = {{1, "a"}, {2, "b"}, {3, "c"}};
  figures.links = {{"b", true, 250'000, 1'024, 3, 1, 0, ""}, {"c", false, 990'000, 0, 40, 4, 17, "silent"}};
  figures.link_intervals["b"].round_trip_p99_us = 1'500;
  replication::ReplicaStatus leading;
  leading.shard = Symbol("one");
  leading.role = consensus::Role::leader;
  leading.term = 7;
  leading.leader = 1;
  leading.committed = 90;
  leading.end = 95;
  leading.members = {
      {1, consensus::Duty::voter, 95, false}, {2, consensus::Duty::voter, 90, false}, {3, consensus::Duty::voter, 40, false}};
  replication::ReplicaStatus following = leading;
  following.shard = Symbol("two");
  following.role = consensus::Role::follower;
  following.leader = consensus::nobody;
  figures.shards = {leading, following};
  figures.hosted = {Symbol("one")};
  const auto all = cluster_metrics(figures);
  check_form(all);
  CHECK(value(all, "tally_link_up", {{"peer", "b"}}) == 1);
  CHECK(value(all, "tally_link_up", {{"peer", "c"}}) == 0);
  CHECK(value(all, "tally_link_round_trip_seconds", {{"peer", "b"}}) == Approx(0.00025));
  CHECK(family(all, "tally_link_round_trip_seconds")->samples.size() == 1);   // not an old one of a link that is down
  CHECK(family(all, "tally_link_round_trip_quantile_seconds")->samples.size() == 1);
  CHECK(value(all, "tally_link_round_trip_quantile_seconds", {{"peer", "b"}, {"quantile", "0.99"}}) == Approx(0.0015));
  CHECK(value(all, "tally_link_heartbeats_missed_total", {{"peer", "c"}}) == 40);
  CHECK(value(all, "tally_link_waiting_bytes", {{"peer", "b"}}) == 1'024);
  CHECK(value(all, "tally_link_changes_total", {{"peer", "c"}}) == 4);
  CHECK(value(all, "tally_link_dropped_frames_total", {{"peer", "c"}}) == 17);
  CHECK(value(all, "tally_shard_role", {{"shard", "one"}, {"role", "leader"}}) == 1);
  CHECK(value(all, "tally_shard_role", {{"shard", "two"}, {"role", "leader"}}) == 0);
  CHECK(value(all, "tally_shard_role", {{"shard", "two"}, {"role", "follower"}}) == 1);
  CHECK(value(all, "tally_shard_has_leader", {{"shard", "two"}}) == 0);
  CHECK(value(all, "tally_shard_hosted", {{"shard", "one"}}) == 1);
  CHECK(value(all, "tally_shard_term", {{"shard", "one"}}) == 7);
  CHECK(value(all, "tally_commit_lag_entries", {{"shard", "one"}}) == 5);
  CHECK(value(all, "tally_shard_follower_lag_entries", {{"shard", "one"}, {"member", "c"}}) == 50);
  CHECK(value(all, "tally_shard_follower_lag_entries", {{"shard", "one"}, {"member", "a"}}) == 0);
  CHECK(family(all, "tally_shard_follower_lag_entries")->samples.size() == 3);
}
