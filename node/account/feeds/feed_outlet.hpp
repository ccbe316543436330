// Where the bars of a followed tape go: to the venue's shard of this node, or to the venue process. Which bars the venue has
// says where a feed goes on; there is no cursor beside that.
//
// With a venue process each node has tapes of its own, of the same feed: what another node showed is known by its close, what
// this one showed by its place, too. Only a node that may act shows anything; a bar that two of them showed is one bar for the
// venue.
#pragma once

#include <map>

#include "actors/host/live/node.hpp"
#include "node/account/feeds/feed_steps.hpp"

namespace tally {

class AccountNode;

class FeedOutlet {
 public:
  // `node` outlives it.
  FeedOutlet(AccountNode& node, std::string feed);

  std::string source_at(Offset record) const;   // how the venue's record names a place of this node's tape

  struct Known {
    std::map<ProductId, Time> closes;   // the newest bar of each product
    Offset record = 0;                  // of this node's tape, the last whose bar the venue has; 0: none
    std::optional<Time> followed_to;    // the newest bar of this feed that some node showed
  };
  // Throws TapeUnavailable where the venue does not say so now.
  Known known(const std::vector<ProductId>& products);

  // Returns once the venue has the step and strategies have evaluated it, or with the refusal of a bar. An invalid bar does not
  // keep the others out. `products` are all of the feed. Throws std::runtime_error if the venue is unreachable. It is safe to
  // show a step again.
  Outcome show(const FeedStep& step, std::span<const ProductId> products);
  Outcome show(const BarObserved& bar, Offset record) {  // released signature
    return show(FeedStep{{bar}, record, bar.closed_at}, {&bar.product, 1});
  }

 private:
  Outcome show_here(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes, const std::string& source);
  Outcome show_elsewhere(std::span<const BarObserved> bars, std::span<const BarQuoted> quotes,
                         const std::string& source, bool closes_step);
  Known known_elsewhere(const std::vector<ProductId>& products);

  AccountNode& node_;
  const std::string feed_;
};

}  // namespace tally
