// Nodes that go offline, move to another network and outlive their certificates.
#include <spdlog/spdlog.h>

#include "node/cluster/certificates/authority.hpp"
#include "node/core/control/control_server.hpp"
#include "node/core/worker_supervision.hpp"
#include "persistence/replication/identity.hpp"
#include "tests/node/cluster/fleet.hpp"
#include "tests/support/ended.hpp"

using namespace tally;
namespace fs = std::filesystem;

namespace {

// Runs tally on a node's directory. A running node gets a control socket for the duration of the command.
Ended tally_at(const FleetNode& node, const std::string& arguments) {
  const TemporaryDirectory output;
  std::optional<ControlServer> control;
  if (node.up()) control.emplace(node.data().socket(), node.operations());
  return run_command(TALLY_BINARY_DIR "/tally " + arguments + " --data " + node.data().path.string(), output.path());
}

bool contains(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

json::object peer_of(const FleetNode& node, const std::string& name) {
  const json::object status = node.ask({{"op", "cluster_status"}});
  for (const json::value& row : status.at("nodes").as_array())
    if (row.at("name").as_string() == name) return row.as_object();
  return {};
}

bool reaches(const FleetNode& node, const std::string& name) { return peer_of(node, name).at("reachable").as_bool(); }

// Waits until every node has the same committed deposit and the addresses of all nodes.
void settle(Fleet& fleet) {
  fleet[0].ask(Fleet::deposit("one", "d"));
  for (const auto& node : fleet.nodes()) {
    node->ask({{"op", "current"}, {"account", "one"}});
    REQUIRE(eventually([&] { return read_cluster_settings(node->data()).value().book.size() == 3; }));
  }
}

}  // namespace

TEST_CASE("Reading commands report the age of their data while a node is stopped or cut off, and not otherwise") {
  spdlog::set_level(spdlog::level::off);
  Fleet fleet({"one"});
  settle(fleet);
  for (const auto& node : fleet.nodes()) CHECK(eventually([&] { return tally_at(*node, "order list").err.empty(); }));
  fleet[0].fall();
  fleet[1].fall();

  const auto check_stale = [&](const std::string& reason) {
    for (const char* command : {"statement", "order list", "risk show", "journal stats", "journal tail", "subscription list"}) {
      const Ended ended = tally_at(fleet[2], command);
      CAPTURE(command, ended.err);
      CHECK(ended.code == 0);
      CHECK(contains(ended.err, "account 'one' may be stale"));
      CHECK(contains(ended.err, " ago)"));
    }
    const json::value statement = tally_at(fleet[2], "statement --json").parsed();
    CHECK(statement.at("investors").as_array().size() == 1);
    CHECK(statement.at("stale").at(0).at("reason").as_string() == reason);
    const Ended list = tally_at(fleet[2], "order list --json");
    CHECK(list.parsed().is_array());
    CHECK(json::parse(list.err).at("stale").at(0).at("age_seconds").to_number<int>() < 600);
  };
  REQUIRE(eventually([&] { return !tally_at(fleet[2], "order list").err.empty(); }));
  check_stale("cut_off");
  fleet[2].fall();
  check_stale("stopped");
  fleet[2].start();
  REQUIRE(eventually([&] { return fleet[2].ask({{"op", "ping"}}).at("accounts").as_array().size() == 1; }));
  check_stale("cut_off");

  fleet[0].start();
  CHECK(eventually([&] { return !tally_at(fleet[2], "statement --json").parsed().as_object().contains("stale"); }));
  spdlog::set_level(spdlog::level::warn);
}

TEST_CASE("The status at a standby shows a halt as soon as it is confirmed, and a stopped node leaves no worker behind") {
  spdlog::set_level(spdlog::level::off);
  Fleet fleet({"one"});
  settle(fleet);
  const FleetNode& standby = fleet[fleet[1].hosts("one") ? 2 : 1];
  CHECK_FALSE(contains(tally_at(standby, "status").out, "TRADING_HALTED"));
  REQUIRE(tally_at(standby, "halt --by ada").code == 0);
  CHECK(contains(tally_at(standby, "status").out, "TRADING_HALTED"));
  for (const auto& node : fleet.nodes()) node->fall();
  CHECK(std::ranges::count(worker_statuses(), "entity-index", &WorkerHealth::name) == 0);
  spdlog::set_level(spdlog::level::warn);
}

TEST_CASE("Removing a node is refused if the remaining voters have no reachable majority") {
  spdlog::set_level(spdlog::level::off);
  Fleet fleet({"one"});
  settle(fleet);
  fleet[2].fall();
  REQUIRE(eventually([&] { return !reaches(fleet[0], "c") && reaches(fleet[0], "b"); }));
  for (const std::string node : {"a", "b"}) {
    const Ended refused = tally_at(fleet[0], "cluster remove " + node);
    CHECK(refused.code == 4);
    CHECK(contains(refused.err, "cannot reach c"));
    CHECK_FALSE(peer_of(fleet[0], node).at("gone").as_bool());
  }
  fleet[0].ask(Fleet::deposit("one", "d2"));
  CHECK(tally_at(fleet[0], "cluster remove c").code == 0);
  spdlog::set_level(spdlog::level::warn);
}

TEST_CASE("A cluster comes back after one node, or every node, has changed its address") {
  spdlog::set_level(spdlog::level::off);
  Fleet fleet({"one"});
  settle(fleet);
  const auto set_address = [](const FleetNode& at, const std::string& node, const std::string& address) {
    return tally_at(at, "cluster set-address " + node + " " + address).code;
  };
  const auto known_to_all = [&](const std::string& name, const std::string& address) {
    return std::ranges::all_of(fleet.nodes(), [&](const auto& node) {
      return reaches(*node, name) && peer_of(*node, name).at("address").as_string() == address;
    });
  };
  CHECK(set_address(fleet[2], "c", free_address()) == 7);  // it is running
  CHECK(set_address(fleet[2], "nobody", free_address()) == 5);
  CHECK(set_address(fleet[2], "a", "no-port") == 2);

  fleet[2].stop();
  const std::string moved = free_address();
  REQUIRE(set_address(fleet[2], "c", moved) == 0);
  fleet[2].start();
  CHECK(eventually([&] { return known_to_all("c", moved); }));

  // A running node corrects a wrong address that was entered elsewhere.
  REQUIRE(set_address(fleet[0], "c", free_address()) == 0);
  CHECK(eventually([&] { return known_to_all("c", moved); }));

  for (const auto& node : fleet.nodes()) node->fall();
  const std::vector<std::string> names{"a", "b", "c"}, addresses{free_address(), free_address(), free_address()};
  for (std::size_t i = 0; i < names.size(); ++i) {
    REQUIRE(set_address(fleet[i], names[i], addresses[i]) == 0);
    fleet[i].start();
  }
  CHECK(fleet[0].ask({{"op", "cluster_status"}}).at("majority_lost").as_bool());
  CHECK(set_address(fleet[0], "b", addresses[1] + " c") == 2);
  REQUIRE(set_address(fleet[0], "b", addresses[1] + " c " + addresses[2]) == 0);
  for (std::size_t i = 0; i < names.size(); ++i) CHECK(eventually([&] { return known_to_all(names[i], addresses[i]); }));
  CHECK_FALSE(fleet[0].ask({{"op", "cluster_status"}}).at("majority_lost").as_bool());
  fleet[2].ask(Fleet::deposit("one", "d2"));
  spdlog::set_level(spdlog::level::warn);
}

TEST_CASE("A certificate that expires soon shows in the status, the metrics and the account's alerts, until it is rotated") {
  spdlog::set_level(spdlog::level::off);
  Fleet fleet({"one"});
  const TemporaryDirectory authority;
  create_authority(authority.path(), "fleet", valid_for(400));
  for (const auto& node : fleet.nodes()) node->fall();
  const Validity short_lived = valid_for(20);
  for (const auto& node : fleet.nodes()) {
    ClusterSettings settings = read_cluster_settings(node->data()).value();
    settings.certificates = node->data().certificates();
    issue_certificate(authority.path(), replication::node_identity(node->data().journal()), settings.certificates,
                      settings.name == "c" ? short_lived : valid_for(40));
    write_cluster_settings(node->data(), settings);
    node->start();
  }
  const std::string warning = "the certificate of node c expires on";
  CHECK(contains(tally_at(fleet[2], "cluster status").out, warning));
  CHECK_FALSE(contains(tally_at(fleet[0], "cluster status").out, "expires"));
  CHECK(eventually([&] { return contains(tally_at(fleet[0], "table risk_alerts_history").out, warning); }));
  const auto metrics = fleet[2].metrics();
  const auto expiry = std::ranges::find(metrics, "tally_certificate_expiry_timestamp_seconds", &MetricFamilyOf::name);
  REQUIRE(expiry != metrics.end());
  CHECK(expiry->samples.at(0).value == Approx(static_cast<double>(short_lived.not_after_s)).epsilon(0).margin(1));

  rotate_certificate(authority.path(), fleet[2].data().certificates(), valid_for(365));
  CHECK_FALSE(contains(tally_at(fleet[2], "cluster status").out, "expires"));
  spdlog::set_level(spdlog::level::warn);
}

TEST_CASE("Certificate alerts start 30 days before expiry, repeat daily, and become critical in the last week") {
  spdlog::set_level(spdlog::level::off);
  const TemporaryDirectory root;
  const Validity validity = valid_for(100);
  create_authority(root.path() / "ca", "fleet", valid_for(400));
  issue_certificate(root.path() / "ca", 7, root.path() / "node", validity);
  CertificateWatch watch(root.path() / "node", "c");
  bool has_leader = true;
  const auto alerts_at = [&](std::int64_t hours_left) {
    std::vector<bool> critical;
    watch.warn(Time{(validity.not_after_s - hours_left * 3'600) * ns_per_s}, {Symbol("one")},
               [&](Symbol, bool is_critical, const std::string&) {
                 if (!has_leader) throw TryAgain("NO_LEADER");
                 critical.push_back(is_critical);
               });
    return critical;
  };
  CHECK(alerts_at(721).empty());
  CHECK(alerts_at(719) == std::vector{false});
  CHECK(alerts_at(700).empty());
  has_leader = false;
  CHECK(alerts_at(695).empty());
  has_leader = true;
  CHECK(alerts_at(694) == std::vector{false});
  CHECK(alerts_at(167) == std::vector{true});
  spdlog::set_level(spdlog::level::warn);
}
