#include "app/commands/strategies/backtest_command.hpp"

#include <iostream>

#include "actors/host/live/build_version.hpp"
#include "app/backtest/session.hpp"
#include "app/commands/investors/entry_options.hpp"
#include "app/commands/table_options.hpp"

namespace tally {
namespace {

void add_default_settings(Command command, backtest::DefaultSettings& settings) {
  command.add_option(
      "--signals", settings.signals,
      "Test the signals in this file instead of a strategy. Columns: ts_utc, product, direction, stop_loss_ratio.");
  command
      .add_option("--signal-stamp", settings.signal_stamp,
                  "Whether a signal's time is the open of the bar that it was computed from, or its end. Required if both are possible.")
      .one_of({"open", "end"});
  command.add_option("--plan", settings.plan,
                     "Test a plan: its file, the example sixty_forty, or with --data the name of one of the account's plans");
  command.add_option("--deposit", settings.deposit, "Deposit into the plan each month, quarter or year, e.g. 500/month");
  command.add_option("--withdraw", settings.withdraw, "Withdraw from the plan each month, quarter or year, e.g. 4000/year");
  command.add_option("--rebalance", settings.rebalance, "Rebalance the plan each month, quarter or year (default: never)");
  command.add_flag("--reinvest", settings.reinvest, "Invest the plan's dividends and interest (default: as its file specifies)");
  command.add_option("--lookback", settings.lookback, "Number of bars that a Python file's decide() sees (default: 250)");
  command.add_option("--capital", settings.capital, "Initial capital (default: 100000)");
  command.add_option("--risk", settings.risk,
                     "Fraction of the capital that a position loses at its stop. 1 invests all of it (default: 0.01, or 1 "
                     "without stop ratios).");
  command.add_option("--slippage", settings.slippage, "Slippage of market orders as a fraction of the price, e.g. 0.0005");
  add_market_settings(command, settings);
  command.add_option("--management-fee", settings.management_fee,
                     "Show results net of this yearly fraction of equity, e.g. 0.02");
  command.add_option("--performance-fee", settings.performance_fee,
                     "Show results net of this fraction of the gain above the high-water mark, e.g. 0.2");
  command.add_option("--margin", settings.margin, "Margin of the products in --bars, as a fraction of the notional, e.g. 0.1");
}

}  // namespace

void add_market_settings(Command command, backtest::DefaultSettings& settings) {
  command.add_option(
      "--facts", settings.facts,
      "[PRODUCT=]FILE of dividends, splits, funding and other facts. See docs/reference/accounting-rules.md. Repeatable.");
  command
      .add_option("--adjusted", settings.adjusted,
                  "The corporate actions that the prices are already adjusted for. These are not booked again (default: "
                  "inferred from the prices).")
      .one_of({"none", "splits", "all"});
  command.add_option("--slots", settings.slots, "Share one pool of capital among all products, with at most this many positions");
  command.add_flag("--same-open", settings.same_open,
                   "With --slots, buy at the same open as the sale that frees the slot, as a live account does");
  command.add_option("--fee-rate", settings.fee_rate,
                     "Trading fee as a fraction of the notional (default: 0.0004, or 0 with a commission)");
  command.add_option("--commission", settings.commission, "Commission per share or contract, e.g. 0.005");
  command.add_option("--commission-min", settings.commission_min, "Minimum commission per order, e.g. 1");
  command.add_option("--commission-max", settings.commission_max,
                     "Maximum commission as a fraction of an order's value, e.g. 0.01");
  command.add_option("--tick", settings.tick, "Tick size of the products in --bars (default: the largest that fits every price)");
  command.add_option("--lot", settings.lot, "Lot size of the products in --bars, e.g. 0.001 (default: inferred from the file)");
  command.add_option("--multiplier", settings.multiplier, "Contract multiplier of the products in --bars, e.g. 50 or 0.01");
}

void add_backtest_command(Command app, CommandLine& line) {
  Command command = app.add_subcommand(
      "backtest",
      "Test strategies and plans on historical prices. Pass --bars with --strategy, --plan or --data, or pass --config. "
      "See docs/backtesting.md.");
  command.example("tally backtest --bars AAPL=prices.csv --strategy trend --write-config my.yaml")
      .example("tally backtest --config my.yaml")
      .example("tally backtest --plan sixty_forty --bars SPY=spy.csv --bars AGG=agg.csv --deposit 500/month --rebalance year")
      .example("tally backtest --data data --bars SPY=spy.csv --resume-after 0")
      .example("tally backtest --bars AAPL=prices.csv --signals signals.csv --facts dividends.csv --commission 0.005")
      .example("tally backtest --bars BTC-USD=generate --strategy crossing --sweep fast=10:30:10");
  const auto asked = std::make_shared<backtest::Asked>();
  command.add_option("--bars", asked->bars,
                     "Price data: PRODUCT=FILE.csv, PRODUCT=DIRECTORY for a recorded tape, or BTC-USD=generate for synthetic "
                     "bars. A directory of CSV files adds one product per file. Repeatable.");
  command.add_option("--strategy", asked->strategy, "Strategy file, Python file, or the name of a bundled example such as trend");
  command.add_option("--data", asked->account,
                     "Test the account in this data directory, with its strategies, plans, subscriptions, limits and broker "
                     "terms, and show what the limits and terms cost. The account is not changed, and its keys are not used.");
  command.add_option("--account", asked->account_name, "Account to test, if --data has several");
  command.add_option("--resume-after", asked->resume_after,
                     "Simulate an operator who resumes a halt after this time, such as 5d or 0, resets the peak and makes the "
                     "missed entries (default: a halt stays)");
  add_default_settings(command, asked->settings);
  command.add_option("--write-config", asked->write_config,
                     "Save the configuration built from --bars and --strategy to this file, so that you can edit it");
  command.add_option("--config", asked->config, "Backtest configuration file (YAML). Replaces --bars and --strategy.");
  command.add_option("--files-below", asked->files_below,
                     "Allow --config to read files only from this directory. Use this option if you do not trust the "
                     "configuration file. Repeatable.");
  command.add_option("--out", asked->out, "Output directory (default: from the configuration, or backtests/NAME-RUNID)");
  command.add_flag("--overwrite", asked->overwrite, "Replace an earlier run in the output directory");
  command.add_option("--run-id", asked->run_id, "Run id (default: a hash of the inputs)");
  command.add_option("--seed", asked->seed,
                     "Random seed for the simulated exchange and for synthetic bars without their own seed");
  command
      .add_option("--mode", asked->mode,
                  "Output mode. The mode matches-only writes only the trades and the FIFO pairs of buys and sells, with no "
                  "equity curve, journal or report.")
      .one_of({"full", "matches-only"});
  command.add_option("--from", asked->from,
                     "Trade only on bars that open at or after this UTC time, e.g. 2024-01-02 or 2024-01-02T12:00:00Z. Earlier "
                     "bars warm up the indicators.");
  command.add_option("--until", asked->until, "Use only bars that close at or before this UTC time");
  command.add_option("--param", asked->params,
                     "Set a strategy parameter as NAME=VALUE or STRATEGY.NAME=VALUE, e.g. fast=20. "
                     "Repeatable.");
  command.add_option("--sweep", asked->sweep,
                     "Run one backtest for each combination of parameter values. Write each range as "
                     "[STRATEGY.]NAME=LOW:HIGH:STEP, e.g. fast=10:30:10 for 10, 20 and 30, or as a list, e.g. fast=5,20,50. "
"Repeatable.");
  command.add_option("--omit", asked->omit, "Leave out the combinations that have these run numbers in the full sweep, e.g. 3,6");
  command.add_option("--walk-forward", asked->walk_forward,
                     "Pick the best --sweep parameters on each training window and test them on the window that follows. Write "
                     "the window lengths as TRAIN:TEST[:STEP], e.g. 30d:7d to train on 30 days and test on 7.");
  command.add_option("--statistic", asked->statistic,
                     "Statistic that ranks the runs of a sweep or walk-forward test (default: sharpe). Volatility, costs and "
                     "similar statistics are minimized.");
  command.add_option("--model", asked->models,
                     "Filter entry signals with a trained model and compare the result with the unfiltered run. Pass the "
                     "model's name in the strategy file and its hash, e.g. calm=a1b2c3. The bars must be later than the model's "
                     "training data. See docs/reference/models.md.");
  command.add_option("--jobs", asked->jobs, "Number of threads for a sweep (default: one per core)");
  command.add_option("--batch", asked->batch, "Run one batch of a sweep, such as 2/5, and print its result for --merge");
  command.add_option("--merge", asked->merge, "Take a sweep's runs from this file of --batch results");
  command.add_flag("--no-fast-path", asked->no_fast_path,
                   "Run every bar through the live trading code instead of the optimized backtest code. The run is slower, and "
                   "its results are identical.");
  const auto entry = std::make_shared<EntryOptions>();
  add_entry_options(command, *entry);
  add_table_options(command, asked->words);
  command.add_flag("--json", line.json, "Print JSON instead of a table");
  command.add_flag("--progress", asked->progress, "Print progress to standard error even if it is not a terminal");
  command.callback([asked, entry, &line] {
    asked->entry = changed(std::nullopt, *entry);
    asked->json = line.json;
    line.exit_code = backtest::run_backtest(*asked);
    if (!is_optimized_build() && asked->batch.empty())
      (line.json ? std::cerr : std::cout) << "\nThis program is unoptimized. For large backtests, let ./run finish and use "
                                             "build/release/tally. The results are the same.\n";
  });
}

}  // namespace tally
