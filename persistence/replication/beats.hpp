// Heartbeats shared per pair of nodes: what the replicas of one node have to say to another in one pass, heartbeats and answers
// to them, of all shards, leaves as one frame. Grammar in docs/internals/formats/replication-frames.md.
//
// Laws
//  - Its rows are the messages that would have left by themselves, unchanged: leases, reads and elections know nothing of this.
//  - Gathered is only what comes of one pass of one thread, through all replicas or through one frame that came. It leaves when
//    the pass ends; everything else leaves at once.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "persistence/replication/frames.hpp"

namespace tally::replication {

class Beats {
 public:
  using Send = std::function<void(NodeId to, Lane lane, Frame frame)>;

  explicit Beats(Send send) : send_(std::move(send)) {}

  // Any thread, also from inside a replica.
  void send(NodeId to, const GroupFrame& frame);

  // While it lives, what its thread sends is gathered.
  class Pass {
   public:
    explicit Pass(Beats& beats);
    ~Pass();
    Pass(const Pass&) = delete;
    Pass& operator=(const Pass&) = delete;

   private:
    friend class Beats;
    Beats& beats_;
    Pass* const around_;
    std::map<NodeId, std::string> frames_;   // so far
  };

 private:
  const Send send_;
};

// All that a frame says, in order: one thing, or a row for each beat. All are from one node to one. Nothing where the bytes are
// not in the grammar, or their checksum does not fit.
std::vector<GroupFrame> frames_in(const Frame& bytes);

}  // namespace tally::replication
