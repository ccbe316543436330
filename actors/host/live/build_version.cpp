#include "actors/host/live/build_version.hpp"

namespace tally {

bool is_optimized_build() {
#ifdef __OPTIMIZE__  // keep this file in a unity unit that release builds optimize
  return true;
#else
  return false;
#endif
}

}  // namespace tally
