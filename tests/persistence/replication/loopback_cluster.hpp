// Journals of several nodes in one process, each with a RocksDB of its own, and one shard that they replicate.
#pragma once

#include <filesystem>

#include "persistence/leadership_lost.hpp"
#include "persistence/replication/identity.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/samples.hpp"
#include "tests/persistence/replication/loopback.hpp"
#include "tests/persistence/replication/quick_options.hpp"

namespace tally::samples {

using namespace std::chrono_literals;

inline const Symbol account("acct-1");

struct LoopbackNode {
  LoopbackNode(LoopbackNetwork& its_network, std::filesystem::path where, bool founds)
      : network(its_network), directory(std::move(where)) {
    start();
    if (founds) journal->found(account);
  }
  ~LoopbackNode() { stop(); }

  void start() {
    id = replication::node_identity(directory);
    transport = std::make_unique<LoopbackTransport>(network, id);
    RocksDbOptions options = samples::quick_options(*transport);
    options.replication.core.log_bytes_kept = 8'000;  // what is older comes from disk
    journal = std::make_unique<RocksDbJournal>(directory, options);
    transport->start();
  }
  void stop() {
    journal.reset();
    transport.reset();
  }
  bool up() const { return journal != nullptr; }
  // Whoever is elected may write only once its own term has committed something.
  bool takes_over() {
    try {
      journal->take_over(account);
      return true;
    } catch (const JournalError&) {
      return false;
    }
  }

  LoopbackNetwork& network;
  std::filesystem::path directory;
  NodeId id = 0;
  std::unique_ptr<LoopbackTransport> transport;
  std::unique_ptr<RocksDbJournal> journal;
};

template <class Condition>
bool comes_true(Condition condition, std::chrono::seconds patience = 20s) {
  const auto until = std::chrono::steady_clock::now() + patience;
  while (!condition()) {
    if (std::chrono::steady_clock::now() > until) return false;
    std::this_thread::sleep_for(2ms);
  }
  return true;
}

struct LoopbackCluster {
  LoopbackNetwork network;
  TemporaryDirectory root;
  std::vector<std::unique_ptr<LoopbackNode>> nodes;

  explicit LoopbackCluster(std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) add(i == 0);
  }
  LoopbackNode& add(bool founds) {
    nodes.push_back(std::make_unique<LoopbackNode>(network, root.path() / std::to_string(nodes.size()), founds));
    return *nodes.back();
  }

  LoopbackNode* leader() {
    for (const auto& node : nodes)
      if (node->up() && node->takes_over()) return node.get();
    return nullptr;
  }
  LoopbackNode& await_leader() {
    LoopbackNode* found = nullptr;
    REQUIRE(comes_true([&] { return (found = leader()) != nullptr; }));
    return *found;
  }
  void change(const consensus::Change& change) {
    REQUIRE(comes_true([&] {
      LoopbackNode* at = leader();
      if (!at) return false;
      const auto refusal = at->journal->change(account, change);
      return refusal == consensus::Refusal::none || refusal == consensus::Refusal::already_member ||
             refusal == consensus::Refusal::already_voter;
    }));
  }
  void grow_to_voters() {
    for (const auto& node : nodes) {
      if (node == nodes.front()) continue;
      change({consensus::Change::Kind::add_learner, node->id, false, false});
      change({consensus::Change::Kind::promote, node->id, false, false});
    }
  }
  // Appends until `last` is committed, at whoever leads.
  void commit_up_to(Offset last) {
    REQUIRE(comes_true([&] {
      LoopbackNode* at = leader();
      if (!at) return false;
      try {
        append_up_to(*at->journal, account, last);
        at->journal->wait_committed(account, last);
        return true;
      } catch (const LeadershipLost&) {
        return false;
      }
    }));
  }
  void await_everywhere(Offset last) {
    for (const auto& node : nodes)
      if (node->up()) REQUIRE(comes_true([&] { return node->journal->committed(account) >= last; }));
  }
  void check_equal(Offset last) {
    for (const auto& node : nodes) {
      if (!node->up()) continue;
      Offset next = 1;
      for_each_entry(*node->journal, account, 1, last, [&](const Entry& entry) {
        REQUIRE(entry.offset == next);
        REQUIRE(stored(entry) == stored(entry_at(account, next)));
        ++next;
      });
      REQUIRE(next == last + 1);
    }
  }
};

}  // namespace tally::samples
