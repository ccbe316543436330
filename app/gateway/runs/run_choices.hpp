// The choices that the console offers for a new run: example configurations, data files for backtests, and drills.
#pragma once

#include "app/gateway/runs/run_command.hpp"

namespace tally {

struct ConfigOffered {
  std::string name;
  std::string what;  // a one-sentence description
  std::string text;  // the YAML
};
BOOST_DESCRIBE_STRUCT(ConfigOffered, (), (name, what, text))

struct RunChoices {
  std::vector<ConfigOffered> configs;
  std::vector<RunFile> data_files;  // at most 1,000, with the relative paths that a configuration uses
  bool data_folder = false;         // whether the operator has configured a folder of data files
  std::vector<DrillOffered> drills;
};
BOOST_DESCRIBE_STRUCT(RunChoices, (), (configs, data_files, data_folder, drills))

std::vector<ConfigOffered> example_backtest_configs(const std::filesystem::path& examples);
std::vector<RunFile> files_below(const std::vector<std::filesystem::path>& folders);
// Parses the output of `tally drill list --json`.
std::vector<DrillOffered> parse_drill_list(const std::string& text);

}  // namespace tally
