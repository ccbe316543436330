// The version and the commit of this build. They are for display: formats alone decide which data and peers are accepted.
#pragma once

namespace tally {

inline constexpr const char* build_version = "0.3.0";  // tools/cmake/version.cmake reads this line

// A generated source sets this before main(). Only tally and tallyd link it, so a commit rebuilds no library.
inline constinit const char* build_commit = "unknown";

// False in the programs that ./run builds first, and in debug builds. A release build's cold units do not count.
bool is_optimized_build();

}  // namespace tally
