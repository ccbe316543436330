#include "app/commands/backtest_command.hpp"

#include "app/backtest/session.hpp"
#include "app/commands/table_options.hpp"

namespace tally {

void add_backtest_command(Command app, CommandLine& line) {
  Command command = app.add_subcommand(
      "backtest",
      "Try strategies on past prices: with --bars and --strategy, or all of it in a file, --config (docs/backtesting.md)");
  const auto asked = std::make_shared<backtest::Asked>();
  command.add_option("--bars", asked->bars,
                     "PRODUCT=FILE.csv, e.g. AAPL=yahoo.csv, or BTC-USD=generate for made-up ones; may be given several times");
  command.add_option("--strategy", asked->strategy, "A strategy file, or the name of an example: crossing, pullback");
  command.add_option("--write-config", asked->write_config,
                     "Keep what --bars and --strategy left open, to change it and run it again");
  command.add_option("--config", asked->config, "Instead of both: the backtest's YAML file, e.g. cfg/backtests/crossing.yaml");
  command.add_option("--files-below", asked->files_below,
                     "Of a --config that somebody else wrote: the files that it names are in this folder, and nowhere else; may be "
                     "given several times");
  command.add_option("--out", asked->out, "The directory to write (default: the configuration's, else backtests/NAME-RUNID)");
  command.add_flag("--overwrite", asked->overwrite, "Replace a run that the directory holds");
  command.add_option("--run-id", asked->run_id, "The run's name (default: from the hashes of its inputs)");
  command.add_option("--seed", asked->seed, "Of the venue's draws, and of generated bars that name none");
  command.add_option("--mode", asked->mode, "full, or matches-only: matches and trades without equity, journal and report")
      .one_of({"full", "matches-only"});
  command.add_option("--from", asked->from,
                     "Bars that open at or after this UTC time, e.g. 2024-01-02 or 2024-01-02T12:00:00Z");
  command.add_option("--until", asked->until, "Bars that close at or before it");
  command.add_option("--param", asked->params, "NAME=VALUE or STRATEGY.NAME=VALUE; may be given several times");
  command.add_option("--sweep", asked->sweep, "NAME=LOW:HIGH:STEP or STRATEGY.NAME=LOW:HIGH:STEP: a run of each combination");
  command.add_option("--walk-forward", asked->walk_forward,
                     "TRAIN:TEST or TRAIN:TEST:STEP, e.g. 30d:7d: choose by the sweep, judge on what follows");
  command.add_option("--statistic", asked->statistic, "What a walk forward chooses by (default: sharpe)");
  command.add_option("--model", asked->models,
                     "NAME=HASH: let that model damp the strategies whose dampers name it, and compare with the same run without; "
                     "of bars that it has not seen (docs/reference/advice.md)");
  command.add_option("--jobs", asked->jobs, "Threads of a sweep (default: one a core)");
  add_table_options(command, asked->words);
  command.add_flag("--json", line.json, "Print JSON instead of a table");
  command.add_flag("--progress", asked->progress, "Tell how far it is, on standard error, where no terminal is, too");
  command.callback([asked, &line] {
    asked->json = line.json;
    line.exit_code = backtest::run_backtest(*asked);
  });
}

}  // namespace tally
