// The command line's hints and help for new users.
#include "app/exit_code.hpp"
#include "tests/support/catch.hpp"
#include "tests/system/first_hour/shell.hpp"

using namespace tally;

TEST_CASE("An unknown word gets a one-line suggestion") {
  const Shell shell;
  const std::pair<const char*, const char*> rows[] = {
      {"statment", "Did you mean 'tally statement'?"},
      {"hlat", "Did you mean 'tally halt'?"},
      {"ahlt", "Did you mean 'tally halt'?"},
      {"signal sned --source s", "Did you mean 'tally signal send'?"},
      {"transfer send 1", "Did you mean 'tally transfer sent'?"},
      {"deposit bea 100", "Did you mean 'tally investor deposit'?"},
      {"backtest --stratgy x.yaml", "Did you mean '--strategy'?"},
      {"backtest --stratgy=x.yaml", "Did you mean '--strategy'?"},
      {"--json statement", "must come after the command: tally statement --json"},
      {"xyzzyplugh", "See tally --help"},
      {"signal", "one of send, queue, list"},
      {"signal send --source s --product P", "--direction is required (Target direction: long, flat or short"},
      {"signal send --source s --direction long --product", "--product needs a value"},
      {"signal send --source s --product P --direction up", "See tally signal send --help"},
      {"backtest", "--bars PRODUCT=FILE.csv and --strategy FILE.yaml"},
      {"backtest --strategy crossing", "--bars is missing"},
      {"backtest --bars BTC-USD=generate", "--strategy is missing"},
      {"backtest --bars BTC-USD=generate --strategy nosuch", "Bundled examples:"},
  };
  for (const auto& [arguments, prints] : rows) {
    const Ended ended = shell.tally(arguments);
    CAPTURE(arguments, ended.err);
    CHECK(ended.code == exit_usage);
    CHECK(ended.err.find(prints) != std::string::npos);
    CHECK(std::count(ended.err.begin(), ended.err.end(), '\n') == 1);
  }
}

TEST_CASE("Every command is listed under the heading of its category") {
  const Shell shell;
  const std::string help = shell.tally("--help-all").out;
  CHECK(help.find("Everyday commands:") != std::string::npos);
  CHECK(help.find("\nSubcommands:") == std::string::npos);
}

TEST_CASE("The help describes the everyday commands in one line each, and only names the others") {
  const Shell shell;
  const std::string help = shell.tally("--help").out;
  const std::size_t heading = help.find("Everyday commands:");
  const std::string section = help.substr(heading, help.find("\n\n", heading) - heading);
  CHECK(std::count(section.begin(), section.end(), '\n') == 16);
  CHECK(std::count(help.begin(), help.end(), '\n') <= 50);
  CHECK(help.find(" scoreboard,") != std::string::npos);
  CHECK(help.find("Exit status:") == std::string::npos);
  CHECK(shell.tally("--help-all").out.find("Exit status:") != std::string::npos);
}

TEST_CASE("A command prints the state after its change, and its JSON output still has every entry") {
  const Shell shell;
  const auto prints = [&](const std::string& arguments, const std::string& text) {
    const Ended ended = shell.tally(arguments + " --data d");
    CAPTURE(arguments, ended.out, ended.err);
    CHECK(ended.code == exit_done);
    CHECK(ended.out.find(text) != std::string::npos);
    CHECK(ended.out.find("OFFSET") == std::string::npos);
  };
  prints("investor deposit bea 20000", "bea has 20,000.00 USD\n");
  prints("investor deposit bea 0.5", "bea has 20,000.50 USD\n");
  prints("subscription add bea-btc --investor bea --source trend --product BTC-USD --capital 5000 --risk 0.01 --leverage 1",
         "bea has 20,000.50 USD: 5,000.00 in bea-btc, 15,000.50 in free cash\n");
  prints("subscription change bea-btc --loss-max 900", "risk amount for sizing capped at 900.00");
  prints("investor withdraw bea 0.5 --key out", "bea has 20,000.00 USD");
  prints("investor withdraw bea 0.5 --key out", "already processed. Nothing was changed");
  prints("signal send --source trend --product BTC-USD --direction flat",
         "trend signals flat on BTC-USD: 1 subscription follows it");
  prints("risk set positionMax=7", "positionMax 7");
  prints("risk halt --reason drill", "Entry orders are halted for the account: drill");

  const Ended denied = shell.tally("investor withdraw bea 50000 --data d");
  CHECK(denied.code == exit_denied);
  CHECK(denied.out.find(" has ") == std::string::npos);

  const boost::json::value answer = shell.tally("investor deposit bea 1 --data d --json").parsed();
  CHECK(answer.at("entries").as_array().size() >= 2);
  CHECK_FALSE(answer.at("repeated").as_bool());
}
