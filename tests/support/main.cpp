#if !__has_include(<catch2/catch_all.hpp>)
#define CATCH_CONFIG_RUNNER
#endif
#include "tests/support/catch.hpp"

#include <cstdlib>
#include <iostream>
#include <thread>

#include "tests/support/seed_rotation.hpp"
#include "tests/support/skip.hpp"

#if __has_include(<catch2/catch_all.hpp>)
using Listener = Catch::EventListenerBase;
#else
using Listener = Catch::TestEventListenerBase;
#endif

// Properties are tried with the same values each time. RC_PARAMS="seed=..." tries others.
static const int properties_seeded = setenv("RC_PARAMS", "seed=1", 0);

// No test may reach the account of a service on this machine.
static const int service_ignored = setenv("TALLY_IGNORE_SERVICE", "1", 1);

static bool skipped = false;

void tally::skip_test(const std::string& reason) {
  skipped = true;
  std::cout << "SKIPPED: " << reason << std::endl;
}

// Catch2 is not thread-safe, so an assertion in a second thread crashes a test now and then. This makes it fail every time.
static const std::thread::id main_thread = std::this_thread::get_id();

struct MainThreadOnly : Listener {
  using Listener::Listener;
  void assertionStarting(const Catch::AssertionInfo& assertion) override {
    if (std::this_thread::get_id() == main_thread) return;
    std::cerr << assertion.lineInfo << ": assertion outside the main thread. Store the result, and check it after the join.\n";
    std::_Exit(EXIT_FAILURE);
  }
};
CATCH_REGISTER_LISTENER(MainThreadOnly)

struct HistoriesAreTagged : Listener {
  using Listener::Listener;
  void testCaseStarting(const Catch::TestCaseInfo& test) override {
    tagged = test.tagsAsString().find("[histories]") != std::string::npos;
    tally::seed_rotation::first_seed_was_read = false;
  }
  void testCaseEnded(const Catch::TestCaseStats& stats) override {
    if (tagged == tally::seed_rotation::first_seed_was_read || stats.totals.assertions.failed > 0) return;
    std::cerr << "A test must have the tag [histories] if and only if it calls seed_rotation::first_seed().\n";
    std::_Exit(EXIT_FAILURE);
  }
  bool tagged = false;
};
CATCH_REGISTER_LISTENER(HistoriesAreTagged)

int main(int argc, char** argv) {
  constexpr int exit_skipped = 77;  // SKIP_RETURN_CODE in discover.cmake
  if (Catch::Session().run(argc, argv) != 0) return EXIT_FAILURE;
  return skipped ? exit_skipped : EXIT_SUCCESS;
}
