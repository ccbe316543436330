// The files of a sweep or a walk forward, and their table.
#pragma once

#include <ostream>

#include "app/backtest/inputs/inputs.hpp"
#include "app/backtest/output/output_directory.hpp"
#include "app/backtest/sweeps/trials.hpp"
#include "files/table.hpp"

namespace tally::backtest {

class TrialFiles {
 public:
  TrialFiles(const Config& config, std::string run_id, std::vector<Input> inputs, OutputDirectory& directory);

  // sweep.csv, in the order of the parameters. With a statistic, the printed table is ranked by it.
  void write(const std::vector<Trial>& trials, const std::string& statistic = {});
  void write(const std::vector<WalkStep>& steps);  // walk_forward.csv
  void finish(bool complete);                      // run.json
  void print(std::ostream& out, bool as_json, const std::string& directory, bool bold) const;

 private:
  void rank(const std::vector<Trial>& trials, const std::string& statistic);

  const Config& config_;
  std::string run_id_;
  std::vector<Input> inputs_;
  OutputDirectory& directory_;
  bool complete_ = true;
  std::vector<std::string> columns_;
  std::vector<std::vector<std::string>> rows_;
  std::vector<std::size_t> ranking_;  // indexes of rows_, best first; empty if the rows are not ranked
  std::string note_;
};

}  // namespace tally::backtest
