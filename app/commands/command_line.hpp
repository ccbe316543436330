// What all commands share: where the account is, and how to print.
#pragma once

#include <boost/json/value.hpp>
#include <string>

#include "app/commands/parser/command.hpp"
#include "files/table.hpp"
#include "app/exit_code.hpp"
#include "node/core/where.hpp"

namespace tally {

struct RunOptions;

struct CommandLine {
  Where where;
  bool json = false;
  bool as_typed = false;  // the user confirms any value that looks mistyped
  int exit_code = exit_done;  // of a command that ends itself, after having said why
  std::string by;     // who asks: the operator's or sender's name

  std::string producer() const { return "cli:" + by; }
};

// A command that takes --data, --profile and --json.
Command add_command(Command parent, const std::string& name, const std::string& what, CommandLine& line);
// One that concerns an account: --account beside them.
Command add_account_command(Command parent, const std::string& name, const std::string& what, CommandLine& line);
// One of its own group, e.g. `tally signal`, which does nothing without a command of its own.
Command add_group(Command parent, const std::string& name, const std::string& what);
void add_as_typed(Command command, CommandLine& line);
// --key, --by and --as-typed, for commands that are recorded.
void add_key(Command command, CommandLine& line, std::string& key);

// JSON on one line, or the table.
void print(const CommandLine& line, const boost::json::value& value, const Table& table);
void print_json(const boost::json::value& value);
bool on_terminal();

// One pass of registration each.
void add_signal_commands(Command app, CommandLine& line);
void add_subscription_commands(Command app, CommandLine& line);
void add_investor_commands(Command app, CommandLine& line);
void add_statement_command(Command app, CommandLine& line);
void add_investor_name_command(Command group, CommandLine& line);
void add_period_commands(Command app, CommandLine& line);
void add_fact_commands(Command app, CommandLine& line);
void add_fee_commands(Command app, CommandLine& line);
void add_protection_commands(Command app, CommandLine& line);
void add_transfer_commands(Command app, CommandLine& line);
void add_group_commands(Command app, CommandLine& line);
void add_order_commands(Command app, CommandLine& line);
void add_history_commands(Command app, CommandLine& line);
void add_risk_commands(Command app, CommandLine& line);
void add_stop_commands(Command app, CommandLine& line);
void add_reconciliation_commands(Command app, CommandLine& line);
void add_supervision_commands(Command app, CommandLine& line);
void add_journal_commands(Command app, CommandLine& line);
void add_table_command(Command app, CommandLine& line);
void add_play_command(Command app, CommandLine& line);
void add_time_command(Command app, CommandLine& line);
void add_schema_commands(Command app, CommandLine& line);
void add_split_command(Command app, CommandLine& line);
void add_lots_command(Command app, CommandLine& line);
void add_stats_command(Command app, CommandLine& line);
void add_bar_commands(Command app, CommandLine& line);
void add_resolve_command(Command app, CommandLine& line);
void add_book_command(Command app, CommandLine& line);
void add_tick_command(Command app, CommandLine& line);
void add_strategy_commands(Command app, CommandLine& line);
void add_job_commands(Command app, CommandLine& line, int (*run_year)(const RunOptions&) = nullptr);  // null: no --year
void add_scenario_commands(Command app, CommandLine& line);

}  // namespace tally
