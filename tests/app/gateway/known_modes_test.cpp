// The trading mode that the console shows while no leader reports one.
#include "app/gateway/status/known_modes.hpp"

#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

// Without `reported`, the account has no leader.
std::string shown_mode(KnownModes& modes, const std::string& account, const std::optional<std::string>& reported = {}) {
  NodeHealth health;
  AccountHealth& own = health.accounts.emplace_back();
  own.account = account;
  own.hosted.venue = reported ? "broker" : "";
  own.hosted.mode = reported.value_or("");
  modes.complete(health);
  return own.hosted.mode;
}

}  // namespace

TEST_CASE("An account without a leader keeps its last trading mode, also after a restart of the console") {
  const TemporaryDirectory directory;
  KnownModes modes(directory.path() / "console" / "modes");
  CHECK(shown_mode(modes, "other", "paper") == "paper");
  for (const std::string mode : {"dry_run", "real", ""}) {  // the last is a new account of the same name, not yet connected
    CHECK(shown_mode(modes, "main", mode) == mode);
    CHECK(shown_mode(modes, "main") == mode);
    KnownModes restarted(directory.path() / "console" / "modes");
    CHECK(shown_mode(restarted, "main") == mode);
    CHECK(shown_mode(restarted, "other") == "paper");
  }
}

TEST_CASE("A damaged or unwritable file of trading modes does not disturb the status") {
  const TemporaryDirectory directory;
  write_file_atomically(directory.path() / "modes", "main pap");
  KnownModes damaged(directory.path() / "modes");
  CHECK(shown_mode(damaged, "main").empty());
  KnownModes unwritable(directory.path() / "modes" / "modes");
  CHECK(shown_mode(unwritable, "main", "real") == "real");
  CHECK(shown_mode(unwritable, "main") == "real");
}
