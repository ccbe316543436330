// The files that `cmake --install` installs must work without the source tree.
#include <unistd.h>

#include "tests/support/catch.hpp"
#include "tests/system/first_hour/shell.hpp"
#include "tests/support/skip.hpp"

using namespace tally;

TEST_CASE("Installed programs find their profile, strategies and examples, and bring man pages, completion and a service") {
  const Shell shell;
  const std::string prefix = (shell.path() / "usr").string();
  const Ended installed =
      run_command("cmake --install " TALLY_BINARY_DIR " --component programs --prefix " + prefix, shell.path());
  CAPTURE(installed.err);
  REQUIRE(installed.code == 0);
  for (const char* file :
       {"bin/tallyd", "share/tallystick/cfg/job.yaml", "share/tallystick/cfg/alerts/tallystick.yml", "share/man/man1/tally.1.gz",
        "share/man/man1/tally-backtest.1.gz", "share/man/man1/tallyd.1.gz", "share/bash-completion/completions/tally",
        "share/fish/vendor_completions.d/tally.fish", "lib/systemd/system/tallyd.service", "lib/sysusers.d/tallystick.conf"})
    CHECK(std::filesystem::exists(shell.path() / "usr" / file));

  const std::string there = "cd " + shell.path().string() + " && " + prefix + "/bin/tally ";
  const Ended deposit = run_command(there + "investor deposit bea 20000 --data d", shell.path());
  CAPTURE(deposit.err);
  CHECK(deposit.out.find("bea has 20,000.00 USD") != std::string::npos);
  CHECK(run_command(there + "backtest --bars BTC-USD=generate:2000 --strategy crossing", shell.path()).code == 0);
}

// `sudo -u tallystick tally ...` keeps the current directory, which is often a home directory that the service user cannot read.
TEST_CASE("The installed program works from a current directory that it may not read") {
  namespace fs = std::filesystem;
  const Shell shell;
  const std::string root = shell.path().string();
  REQUIRE(run_command("cmake --install " TALLY_BINARY_DIR " --component programs --prefix " + root + "/usr", root).code == 0);
  REQUIRE(run_command("cd " + root + " && mkdir home work && chmod -R a+rX . && chmod a+w work", root).code == 0);
  // Root ignores permissions, so it runs the program as the user `nobody`.
  const std::string as_user = ::geteuid() == 0 ? "setpriv --reuid=65534 --regid=65534 --clear-groups " : "";
  if (run_command(as_user + "test -w " + root + "/work", root).code != 0) {
    skip_test("needs an unprivileged user who can reach the temporary directory");
    return;
  }
  const auto from_closed_directory = [&](const std::string& command) {
    Ended ended = run_command("cd " + root + "/home && chmod 0 . && " + as_user + command, root);
    fs::permissions(shell.path() / "home", fs::perms::owner_all);
    return ended;
  };
  REQUIRE(from_closed_directory("ls .").code != 0);

  const Ended deposit = from_closed_directory(root + "/usr/bin/tally investor deposit ann 10000 --data " + root + "/work/data");
  CAPTURE(deposit.err);
  CHECK(deposit.code == 0);
  CHECK(deposit.out.find("ann has 10,000.00 USD") != std::string::npos);
}

TEST_CASE("The Tab key completes commands, options and the words that an option takes") {
  const Shell shell;
  REQUIRE(shell.tally("--describe-to said").code == 0);
  const auto completed = [&](const std::string& words) {
    return run_command("bash -c 'source " + (shell.path() / "said/bash/tally").string() + "; COMP_WORDS=(" + words +
                           "); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _tally; echo \"${COMPREPLY[*]}\"'",
                       shell.path())
        .out;
  };
  CHECK(completed("tally stat") == "status statement stats\n");
  CHECK(completed("tally signal s") == "send\n");
  CHECK(completed("tally signal send --dir") == "--direction\n");
  CHECK(completed("tally signal send --direction l") == "long\n");
  CHECK(completed("tally backtest --config c") == "\n");  // the shell completes file names itself
}
