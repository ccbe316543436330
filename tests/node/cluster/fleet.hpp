// Three nodes of a cluster in this process, each with its own directory and its own sockets on loopback, and a venue that all
// accounts share.
#pragma once

#include <atomic>
#include <boost/json.hpp>

#include "app/free_address.hpp"
#include "messages/hex.hpp"
#include "messages/json.hpp"
#include "messages/stored.hpp"
#include "node/cluster/cluster_node.hpp"
#include "node/core/failure.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/support/places.hpp"
#include "tests/node/venue_process/venue_at_home.hpp"

namespace tally {

namespace json = boost::json;

class FleetNode {
 public:
  FleetNode(std::filesystem::path where, std::string name, bool founds, const std::string& via) : data_{std::move(where)} {
    make_directory(data_);
    ClusterSettings settings;
    settings.cluster = "fleet";
    settings.name = std::move(name);
    settings.listen = free_address();
    settings.founder = founds;
    if (!founds) settings.via = {via};
    write_cluster_settings(data_, settings);
  }

  const DataDirectory& data() const { return data_; }
  std::string listens() const { return read_cluster_settings(data_)->listen; }
  void start() {
    const NodeHabits habits{[this] { return Time{wall_clock().ns + clock_ahead_ms * 1'000'000}; }, pace};
    node_ = std::make_unique<ClusterNode>(*read_cluster_settings(data_), data_, [] {}, habits);
    operations_ = node_->operations();
  }
  // Without handing anything on, as a process that dies does.
  void fall() {
    operations_.clear();  // they own a worker that reads the node's journal
    node_.reset();
  }
  void step_aside() { node_->step_aside(); }
  void stop() {
    step_aside();
    fall();
  }
  bool up() const { return node_ != nullptr; }
  const ControlServer::Operations& operations() const { return operations_; }
  std::vector<MetricFamilyOf> metrics() const { return node_->metrics(); }
  std::shared_ptr<const Journal> journal() const { return node_->shared_journal(); }
  json::object ask(const json::object& request) const {
    return operations_.at(std::string(request.at("op").as_string()))(request);
  }
  std::string refusal(const json::object& request) const {
    try {
      return json::serialize(ask(request));
    } catch (const Failure& failed) {
      return failed.what();
    }
  }

  // What it says of one shard; empty where it has none of it.
  json::object group(const std::string& shard) const {
    const json::object status = ask({{"op", "cluster_status"}});
    for (const json::value& group : status.at("groups").as_array())
      if (group.as_object().at("shard").as_string() == shard) return group.as_object();
    return {};
  }
  bool hosts(const std::string& account) const {
    const json::object said = group(account);
    return !said.empty() && said.at("role").as_string() == "leader" && said.at("hosted").as_bool();
  }

  std::atomic<std::int64_t> clock_ahead_ms{0};
  SpreadPace pace;                               // from the next start on

 private:
  DataDirectory data_;
  std::unique_ptr<ClusterNode> node_;
  ControlServer::Operations operations_;
};

class Fleet {
 public:
  explicit Fleet(const std::vector<std::string>& accounts, const SpreadPace& pace = {})
      : venue_(venue_test_profile()) {
    for (const char* name : {"a", "b", "c"})
      nodes_.push_back(std::make_unique<FleetNode>(root_.path() / name, name, nodes_.empty(),
                                                   nodes_.empty() ? "" : nodes_.front()->listens()));
    for (const std::string& account : accounts) keep_account_profile(nodes_.front()->data(), profile(account));
    for (const auto& node : nodes_) node->pace = pace;
    for (const auto& node : nodes_) node->start();
    for (const std::string& account : accounts) await_voters(account);
    await_voters("accounts");
    // A follower reads the account directory some time after the leader has committed it.
    for (const auto& node : nodes_)
      REQUIRE(eventually([&] { return node->ask({{"op", "ping"}}).at("accounts").as_array().size() == accounts.size(); }));
  }

  FleetNode& operator[](std::size_t at) { return *nodes_[at]; }
  const std::vector<std::unique_ptr<FleetNode>>& nodes() const { return nodes_; }

  std::string profile(const std::string& account) const {
    std::string text = read_file(TALLY_SOURCE_DIR "/cfg/default.yaml");
    const auto put = [&](const std::string& before, const std::string& after) {
      text.replace(text.find(before), before.size(), after);
    };
    put("account: demo", "account: " + account);
    put("venue: paper", "venue: paper\n  address: " + venue_.server.address());
    return text;
  }

  // All three vote on it, as whoever leads it says.
  void await_voters(const std::string& shard) {
    REQUIRE(eventually([&] {
      for (const auto& node : nodes_) {
        if (!node->up()) continue;
        const json::object group = node->group(shard);
        if (group.empty() || group.at("role").as_string() != "leader") continue;
        std::size_t voters = 0;
        for (const json::value& member : group.at("members").as_array())
          voters += member.as_object().at("duty").as_string() == "voter";
        return voters == nodes_.size();
      }
      return false;
    }));
  }
  FleetNode& await_host(const std::string& account) {
    FleetNode* host = nullptr;
    REQUIRE(eventually([&] {
      for (const auto& node : nodes_)
        if (node->up() && node->hosts(account)) host = node.get();
      return host != nullptr;
    }));
    return *host;
  }
  void lead(const std::string& account, FleetNode& node, const char* name) {
    REQUIRE(eventually([&] {
      if (node.hosts(account)) return true;
      nodes_.front()->refusal({{"op", "cluster_transfer"}, {"account", account}, {"to", name}});
      return false;
    }));
  }

  static json::object deposit(const std::string& account, const std::string& key) {
    DepositFunds deposit;
    deposit.key = IdempotencyKey(key);
    deposit.investor = InvestorId("ada");
    deposit.amount = Money::whole(100);
    return {{"op", "submit"}, {"account", account}, {"message", to_json(Message(deposit))}, {"producer", "test"}};
  }
  // Keys of deposits that `node` has of the account, committed, in order.
  static std::vector<std::string> deposits(const FleetNode& node, const std::string& account) {
    std::vector<std::string> keys;
    for (std::uint64_t from = 1;;) {
      const json::object said = node.ask({{"op", "entries"}, {"shard", account}, {"from", from}, {"count", 1'024}});
      const json::array& entries = said.at("entries").as_array();
      if (entries.empty()) return keys;
      for (const json::value& text : entries) {
        const auto bytes = from_hex(std::string_view(text.as_string()));
        const Entry entry = read_entry(*bytes);
        for (const Event& event : entry.events)
          if (const auto* deposit = get_if<DepositFunds>(&event.body)) keys.emplace_back(deposit->key.text());
        from = entry.offset + 1;
      }
    }
  }

 private:
  TemporaryDirectory root_;
  VenueAtHome venue_;
  std::vector<std::unique_ptr<FleetNode>> nodes_;
};

}  // namespace tally
