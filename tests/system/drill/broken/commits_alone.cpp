// A node that calls committed, and acknowledges, what no other node has: linked with the core's twin that can be told to.
#include "persistence/consensus/mutations.hpp"

namespace {

[[maybe_unused]] const bool told = [] {
  tally::consensus::active_mutation = tally::consensus::Mutation::commits_alone;
  return true;
}();

}  // namespace
