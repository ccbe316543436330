// What there is to begin with: example configurations, files that a backtest may name, drills.
#pragma once

#include "app/gateway/runs/run_command.hpp"

namespace tally {

struct ConfigOffered {
  std::string name;
  std::string what;
  std::string text;
};
BOOST_DESCRIBE_STRUCT(ConfigOffered, (), (name, what, text))

struct RunChoices {
  std::vector<ConfigOffered> configs;
  std::vector<RunFile> data_files;  // as a configuration names them; the first thousand
  bool data_folder = false;         // whether the operator allowed any
  std::vector<DrillOffered> drills;
};
BOOST_DESCRIBE_STRUCT(RunChoices, (), (configs, data_files, data_folder, drills))

std::vector<ConfigOffered> configs_in(const std::filesystem::path& examples);
std::vector<RunFile> files_below(const std::vector<std::filesystem::path>& folders);
// Of what `tally drill list --json` prints.
std::vector<DrillOffered> drills_in(const std::string& text);

}  // namespace tally
