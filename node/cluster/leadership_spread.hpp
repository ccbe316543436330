// Which account a node hands on by itself, so that all nodes lead about alike. Pure: what is seen, and time, go in.
//
// Laws
//  - A node hands on only what it leads beyond its fair share and one more, to the node that leads least.
//  - An account moves once in `again` at most, whoever moved it. Where a person put it, it stays for `placed`.
//  - Nothing moves in trouble, nor before all was well for `calm`.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "messages/symbol.hpp"
#include "persistence/consensus/types.hpp"

namespace tally {

struct SpreadPace {
  std::int64_t calm = 60'000'000'000;
  std::int64_t again = 60'000'000'000;
  std::int64_t placed = 3'600'000'000'000;
  std::int64_t between = 1'000'000'000;    // one hand-over of this node and the next
};

struct LedAccount {
  Symbol account;
  consensus::NodeId leader = consensus::nobody;
  bool may_move = false;  // this node leads and runs it, its members have what is committed, and its profile lets it
};

struct HandOver {
  Symbol account;
  consensus::NodeId to = consensus::nobody;
};

class LeadershipSpread {
 public:
  LeadershipSpread(consensus::NodeId self, SpreadPace pace) : self_(self), pace_(pace) {}

  // `nodes`: that may lead, this one among them. `well`: every node of the cluster is there. `elapsed`: ns of a clock that does
  // not go back.
  std::optional<HandOver> look(const std::vector<LedAccount>& accounts, const std::vector<consensus::NodeId>& nodes, bool well,
                               std::int64_t elapsed);
  void placed(Symbol account, std::int64_t elapsed);   // by a person

 private:
  struct Place {
    consensus::NodeId leader = consensus::nobody;
    std::int64_t since = 0;
    std::optional<std::int64_t> placed_at;
  };

  void follow(const std::vector<LedAccount>& accounts, std::int64_t elapsed);
  bool rests(const Place& place, std::int64_t elapsed) const;

  const consensus::NodeId self_;
  const SpreadPace pace_;
  std::map<Symbol, Place> places_;         // of the directory: 64
  std::optional<std::int64_t> well_since_;
  std::optional<std::int64_t> handed_over_at_;
};

}  // namespace tally
