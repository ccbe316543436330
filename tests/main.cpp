#if !__has_include(<catch2/catch_all.hpp>)
#define CATCH_CONFIG_RUNNER
#endif
#include "tests/catch.hpp"

#include <cstdlib>
#include <iostream>

#include "tests/skip.hpp"

// Properties are tried with the same values each time. RC_PARAMS="seed=..." tries others.
static const int properties_seeded = setenv("RC_PARAMS", "seed=1", 0);

static bool skipped = false;

void tally::skip_test(const std::string& reason) {
  skipped = true;
  std::cout << "SKIPPED: " << reason << std::endl;
}

int main(int argc, char** argv) {
  constexpr int exit_skipped = 77;  // SKIP_RETURN_CODE in discover.cmake
  if (Catch::Session().run(argc, argv) != 0) return EXIT_FAILURE;
  return skipped ? exit_skipped : EXIT_SUCCESS;
}
