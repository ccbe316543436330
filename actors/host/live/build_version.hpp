// The version and the commit of this build. A node, its broker process and its console must have the same version.
#pragma once

namespace tally {

inline constexpr const char* build_version = "0.6.0";  // tools/cmake/version.cmake reads this line

// A generated source sets this before main(). Only tally and tallyd link it, so a commit rebuilds no library.
inline constinit const char* build_commit = "unknown";

// False in debug builds and in the quick first build of ./run. True in a release build, even if its rarely run code is
// unoptimized.
bool is_optimized_build();

}  // namespace tally
