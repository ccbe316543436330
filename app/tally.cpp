// tally: the command line of an account.
#include <cctype>
#include <cstdlib>
#include <iostream>

#include "app/commands/account_notice.hpp"
#include "app/commands/investors/investor_names.hpp"
#include "app/commands/submit.hpp"
#include "app/commands/strategies/advice_commands.hpp"
#include "app/commands/operations/alert_commands.hpp"
#include "app/commands/investors/allocate_command.hpp"
#include "app/commands/strategies/backtest_command.hpp"
#include "app/commands/operations/backup_commands.hpp"
#include "app/commands/operations/config_commands.hpp"
#include "app/commands/brokers/broker_commands.hpp"
#include "app/commands/cluster/certs_commands.hpp"
#include "app/commands/cluster/cluster_commands.hpp"
#include "app/commands/operations/console_command.hpp"
#include "app/commands/investors/plan_commands.hpp"
#include "app/commands/cluster/proxy_command.hpp"
#include "app/commands/command_line.hpp"
#include "app/commands/market_data/data_command.hpp"
#include "app/commands/drills/drill_commands.hpp"
#include "app/commands/market_data/feed_commands.hpp"
#include "app/commands/operations/init_command.hpp"
#include "app/commands/strategies/model_commands.hpp"
#include "app/commands/journal/replay_command.hpp"
#include "app/commands/trading/scoreboard_command.hpp"
#include "app/commands/stale_notice.hpp"
#include "app/commands/market_data/tape_commands.hpp"
#include "app/commands/journal/topic_commands.hpp"
#include "app/commands/accounting/undo_command.hpp"
#include "app/commands/operations/user_commands.hpp"
#include "app/commands/brokers/venue_commands.hpp"
#include "app/commands/operations/service_commands.hpp"
#include "app/installation/default_account.hpp"
#include "app/job/year/year_demo.hpp"
#include "app/service/heartbeat.hpp"
#include "app/warnings_log.hpp"
#include "messages/symbol.hpp"

namespace {

constexpr const char* exit_status =
    "0\tSuccess. `tally signal send` exits with 0 once the signal is recorded, even if its order is denied.\n"
    "1\tThe command failed. The reason is printed on stderr.\n"
    "2\tThe command line, the profile or an input file is invalid. A bad row in a bar file gives 1.\n"
    "3\tThe command was denied, for example by a risk check.\n"
    "4\tThe command was refused and nothing was recorded. Causes include an unknown product, a full command queue, low disk "
    "space and a shutdown.\n"
    "5\tThe requested item was not found.\n"
    "6\tA verification found a difference or damaged data.\n"
    "7\tAnother process, such as a running tallyd, has locked the data directory, or the node is unreachable.\n"
    "8\tA backtest was interrupted. Its output is marked incomplete.\n"
    "70\tA disk write failed.\n"
    "71\tA component of the node crashed too often.\n"
    "72\tThe process ran out of memory.\n"
    "73\tA hung worker blocked the shutdown of tallyd.";

constexpr const char* notes =
    "If a node (tallyd or tally demo) is running on the data directory, tally sends commands to it. Otherwise tally opens the "
    "directory itself for the duration of the command.\n"
    "Run `tally COMMAND --help` for the options and examples of a command.";

// Who asks, where nobody says: $USER as a name of ours. A domain's logins, and many people's, have characters that no name has.
std::string user() {
  const char* const login = std::getenv("USER");
  std::string name = std::string(login ? login : "").substr(0, tally::Symbol::length_max);
  for (char& c : name)
    if (!std::isalnum(static_cast<unsigned char>(c)) && std::string_view("._:/@-").find(c) == std::string_view::npos) c = '-';
  return name.empty() ? "operator" : name;
}

int failed(int code, const std::string& why) {
  std::cerr << "tally: " << why << '\n';
  return code;
}

// An answer that nobody can read is none: on a full disk a script must not go on with half a file.
int answered(int code) {
  if (std::cout.flush()) return code;
  return failed(code == tally::exit_done ? tally::exit_failed : code,
                "the command finished, but its output could not be written completely to standard output");
}

int run_command_line(int argc, char** argv, bool with_all_commands) {
  using namespace tally;
  ArgumentParser parser("Manage many investors in one brokerage account. tally is the command line of Tallystick, a platform "
                        "for copy trading, backtesting and per-investor accounting.",
                        "tally");
  if (!with_all_commands) parser.keep_only(argv[1]);
  parser.add_section("Notes", notes);
  parser.add_section("Exit status", exit_status);
  Command app = parser.root().require_subcommand();
  app.example("tally demo")
      .example("tally backtest --bars BTC-USD=generate:2000 --strategy crossing")
      .example("tally init")
      .example("tally status")
      .example("tally statement");
  CommandLine line;
  line.by = user();
  line.where.on_stale = [&line](const std::vector<StaleRead>& reads) { report_stale_reads(reads, line.json); };
  parser.before_commands_with("--data", [&line](const SelectedCommand& command) {
    choose_default_account(command, line.where);
    announce_account(command.name, line.where);
    resolve_investor_names(command, line);
    if (command.known_options.contains("--key"))
      for (const std::string* amount : command.amounts)
        settle_doubts(line, doubts_about_amount(*amount), "Is the point in " + *amount + " a decimal point?");
  });
  add_init_command(app, line);
  add_service_commands(app, line);
  add_config_commands(app, line);
  add_job_commands(app, line, run_year_demo);
  add_scenario_commands(app, line);
  add_signal_commands(app, line);
  add_subscription_commands(app, line);
  add_investor_commands(app, line);
  add_group_commands(app, line);
  add_plan_commands(app, line);
  add_transfer_commands(app, line);
  add_protection_commands(app, line);
  add_fact_commands(app, line);
  add_fee_commands(app, line);
  add_undo_command(app, line);
  add_period_commands(app, line);
  add_alert_commands(app, line);
  add_order_commands(app, line);
  add_history_commands(app, line);
  add_risk_commands(app, line);
  add_stop_commands(app, line);
  add_reconciliation_commands(app, line);
  add_supervision_commands(app, line);
  add_journal_commands(app, line);
  add_backup_commands(app, line);
  add_topic_commands(app, line);
  add_replay_command(app, line);
  add_table_command(app, line);
  add_scoreboard_command(app, line);
  add_allocate_command(app, line);
  add_play_command(app, line);
  add_time_command(app, line);
  add_schema_commands(app, line);
  add_split_command(app, line);
  add_lots_command(app, line);
  add_stats_command(app, line);
  add_bar_commands(app, line);
  add_resolve_command(app, line);
  add_book_command(app, line);
  add_tick_command(app, line);
  add_data_commands(app, line);
  add_tape_commands(app, line);
  add_feed_commands(app, line);
  add_strategy_commands(app, line);
  add_features_command(app, line);
  add_advice_commands(add_model_commands(app, line), line);
  add_backtest_command(app, line);
  add_cluster_commands(app, line);
  add_venue_commands(app, line);
  add_broker_commands(app, line);
  add_certs_commands(app, line);
  add_user_commands(app, line);
  add_console_command(app, line);
  add_proxy_command(app, line);
  add_drill_commands(app, line);
  app.list_under("Everyday commands", {"demo", "backtest", "init", "status", "investor", "plan", "subscription", "transfer",
                                       "statement", "period", "user", "alert", "risk", "halt", "flatten", "backup"});
  app.list_under("Web console", {"console", "proxy"});
  app.list_under("Signals and allocation", {"group", "signal", "allocate", "scoreboard"});
  app.list_under("Accounting", {"fact", "fee", "undo", "returns", "gains"});
  app.list_under("Risk and operations", {"config", "protection", "reconcile", "drift", "price", "order", "trace", "tree",
                                         "entity", "notify", "time", "broker", "service", "restore"});
  app.list_under("Strategies and market data",
                 {"data", "strategy", "features", "model", "play", "feed", "tape", "bars", "book", "resample", "indicators",
                  "resolve"});
  app.list_under("Journal and reporting", {"history", "table", "topic", "journal", "replay", "schema"});
  app.list_under("File tools (no account needed)", {"split", "lots", "stats"});
  app.list_under("High availability", {"cluster", "certs", "venue"});
  app.list_under("Testing", {"drill", "scenario"});
  parser.shorten_help();
  parser.parse(argc, argv);
  return answered(line.exit_code);
}

}  // namespace

int main(int argc, char** argv) {
  using namespace tally;
  log_warnings_alone("tally");
  try {
    const auto heartbeat = start_child_heartbeat();
    try {
      return run_command_line(argc, argv, argc < 2);
    } catch (const AllCommandsNeeded&) {
      return run_command_line(argc, argv, true);
    }
  } catch (const std::exception& error) {
    return failed(exit_code_of(error), error.what());
  }
}
