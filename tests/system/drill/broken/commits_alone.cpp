// A deliberately broken node that commits and acknowledges entries that no other node has. It is linked with a build of the
// consensus core in which such defects can be enabled.
#include "persistence/consensus/mutations.hpp"

namespace {

[[maybe_unused]] const bool defect_enabled = [] {
  tally::consensus::active_mutation = tally::consensus::Mutation::commits_alone;
  return true;
}();

}  // namespace
