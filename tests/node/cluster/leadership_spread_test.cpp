// Which accounts a node hands on by itself, with accounts, nodes and a clock that the test moves.
#include "node/cluster/leadership_spread.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

constexpr std::int64_t second = 1'000'000'000;
constexpr SpreadPace pace;

// Nodes 1 to `nodes`, of which each has its own spread; what one hands on is led by the other at once.
struct Leading {
  std::vector<consensus::NodeId> nodes;
  std::vector<LedAccount> accounts;
  std::vector<LeadershipSpread> spreads;
  std::int64_t now = 0;
  bool well = true;
  std::size_t moves = 0;

  Leading(std::size_t nodes_count, const std::vector<std::size_t>& led) {
    for (std::size_t node = 1; node <= nodes_count; ++node) {
      nodes.push_back(node);
      spreads.emplace_back(node, pace);
      for (std::size_t i = 0; node <= led.size() && i < led[node - 1]; ++i)
        accounts.push_back({Symbol("acct-" + std::to_string(accounts.size())), node, true});
    }
  }
  std::vector<std::size_t> led() const {
    std::vector<std::size_t> counts(nodes.size());
    for (const LedAccount& account : accounts) ++counts[account.leader - 1];
    return counts;
  }
  std::optional<HandOver> look(std::size_t node) {
    const auto wanted = spreads[node - 1].look(accounts, nodes, well, now);
    if (!wanted) return std::nullopt;
    ++moves;
    for (LedAccount& account : accounts)
      if (account.account == wanted->account) account.leader = wanted->to;
    return wanted;
  }
  void run(std::int64_t seconds) {
    for (const std::int64_t end = now + seconds * second; now < end; now += second / 5)
      for (const consensus::NodeId node : nodes) look(node);
  }
};

using Led = std::vector<std::size_t>;

}  // namespace

TEST_CASE("Whoever leads more than its fair share and one hands on until it does not, and then all is quiet") {
  struct Row {
    std::size_t nodes;
    Led led;
    bool moves;
  };
  const std::vector<Row> rows{
      {3, {64}, true}, {3, {3}, true},  {3, {2}, true},     {2, {5, 1}, true},  {3, {0, 30, 30}, true},
      {3, {1}, false}, {1, {9}, false}, {3, {2, 1}, false}, {2, {4, 2}, false}, {3, {22, 21, 21}, false},
  };
  for (const Row& row : rows) {
    Leading cluster(row.nodes, row.led);
    cluster.run(300);
    INFO(cluster.accounts.size() << " accounts on " << row.nodes << " nodes: " << cluster.led()[0] << " remain at the first");
    for (const std::size_t leads : cluster.led()) CHECK(leads * row.nodes <= cluster.accounts.size() + row.nodes);
    const std::size_t moves = cluster.moves;
    CHECK((moves > 0) == row.moves);
    cluster.run(300);
    CHECK(cluster.moves == moves);
  }
}

TEST_CASE("Nothing moves before all was well for a minute, and a node that goes begins it anew") {
  Leading cluster(3, {9});
  cluster.run(59);
  CHECK(cluster.moves == 0);
  cluster.well = false;
  cluster.run(100);
  cluster.well = true;
  cluster.run(59);
  CHECK(cluster.moves == 0);
  cluster.run(60);
  CHECK(cluster.moves > 0);
}

TEST_CASE("While one account has no leader none moves") {
  Leading cluster(3, {9});
  cluster.run(60);
  cluster.accounts.back().leader = consensus::nobody;
  CHECK_FALSE(cluster.look(1));
  cluster.accounts.back().leader = 1;
  CHECK(cluster.look(1));
}

TEST_CASE("An account that was led by another node a moment ago rests for a minute, whoever moved it") {
  Leading cluster(2, {4});
  cluster.run(60);
  for (LedAccount& account : cluster.accounts) account.leader = 2;
  cluster.look(1);
  for (LedAccount& account : cluster.accounts) account.leader = 1;
  for (int i = 0; i < 59; ++i) {
    cluster.now += second;
    CHECK_FALSE(cluster.look(1));
  }
  cluster.now += 2 * second;
  CHECK(cluster.look(1));
}

TEST_CASE("What a person put on a node stays there for an hour, and others make room") {
  Leading cluster(3, {0, 6});
  for (std::size_t i = 0; i < 5; ++i) cluster.spreads[1].placed(cluster.accounts[i].account, 0);
  cluster.run(600);
  CHECK(cluster.led() == Led{1, 5, 0});
  CHECK(cluster.accounts.back().leader == 1);
  cluster.run(3'100);
  CHECK(cluster.led()[1] == 3);
}

TEST_CASE("What may not move stays, and what moves goes one by one") {
  Leading cluster(2, {8});
  for (LedAccount& account : cluster.accounts) account.may_move = false;
  cluster.run(100);
  CHECK(cluster.moves == 0);
  for (LedAccount& account : cluster.accounts) account.may_move = true;
  CHECK(cluster.look(1));
  CHECK_FALSE(cluster.look(1));
  cluster.now += second;
  CHECK(cluster.look(1));
}
