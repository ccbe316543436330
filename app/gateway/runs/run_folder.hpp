// Where everything of one run lies.
#pragma once

#include <filesystem>

#include "app/gateway/runs/run.hpp"

namespace tally {

struct RunFolder {
  std::filesystem::path path;

  std::filesystem::path record() const { return path / "run.json"; }       // what the console knows of it
  std::filesystem::path config() const { return path / "backtest.yaml"; }  // as it was typed
  std::filesystem::path answer() const { return path / "answer.json"; }    // standard output, where that is JSON
  std::filesystem::path said() const { return path / "said.txt"; }         // what is printed for people
  std::filesystem::path files() const { return path / "files"; }           // what it writes
  std::filesystem::path inputs() const { return path / "inputs"; }         // of a PreparedRun
  std::filesystem::path result(RunKind kind) const { return kind == RunKind::drill ? files() / "report.json" : answer(); }
};

}  // namespace tally
