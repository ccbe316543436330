#include "actors/host/live/build_version.hpp"

namespace tally {

bool is_optimized_build() {
#ifdef __OPTIMIZE__  // so this source must stay in a hot unit
  return true;
#else
  return false;
#endif
}

}  // namespace tally
