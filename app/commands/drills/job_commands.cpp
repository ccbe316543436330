#include "app/commands/command_line.hpp"
#include "app/commands/table_options.hpp"
#include "app/job/job.hpp"

namespace tally {

void add_job_commands(Command app, CommandLine& line, int (*run_year)(const RunOptions&)) {
  Command run = add_command(
      app, "demo", "Run the demo: six investors share one simulated account", line);
  run.example("tally demo").example("tally demo --verbose --bars-count 480 --data /tmp/demo");
  const auto options = std::make_shared<RunOptions>();
  if (run_year)
    run.example("tally demo --year").add_flag("--year", options->year,
                 "Build a year of daily prices instead, with eight investors, two plans, fees and eleven closed months");
  run.add_option("--bars", options->bars,
                 "Use recorded one-minute bars instead of synthetic ones: PRODUCT=FILE (CSV, plain or gzip). Repeatable.");
  run.add_option("--seed", options->seed, "Random seed for the synthetic bars").shows_default();
  run.add_option("--bars-count", options->minutes, "Number of one-minute bars per product").shows_default();
  run.add_flag("--keep", options->keep, "Continue the demo in the data directory instead of starting again");
  run.add_flag("--verbose", options->verbose, "Also print each event, the full statement, denials and restarts");
  add_table_options(run, options->words);
  run.callback([options, run_year, &line] {
    options->data = line.where.data;
    options->profile = line.where.profile;
    options->json = line.json;
    line.exit_code = options->year ? run_year(*options) : run_job(*options);
  });
}

}  // namespace tally
