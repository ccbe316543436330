// The layout of the folder that holds all files of one run (a backtest or another background job of the console).
#pragma once

#include <filesystem>

#include "app/gateway/runs/run.hpp"

namespace tally {

struct RunFolder {
  std::filesystem::path path;

  std::filesystem::path record() const { return path / "run.json"; }          // the request and the run's state
  std::filesystem::path config() const { return path / "backtest.yaml"; }     // the configuration as submitted
  std::filesystem::path json_output() const { return path / "answer.json"; }  // standard output, if it is JSON
  std::filesystem::path output() const { return path / "said.txt"; }          // human-readable output
  std::filesystem::path files() const { return path / "files"; }              // the files that the run writes
  std::filesystem::path inputs() const { return path / "inputs"; }            // the input files of a PreparedRun
  std::filesystem::path result(RunKind kind) const { return kind == RunKind::drill ? files() / "report.json" : json_output(); }
};

}  // namespace tally
