// `tally backtest`: one run into a directory, a sweep over parameters, or a walk forward through time.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "files/tables/table_options.hpp"

namespace tally::backtest {

struct Asked {
  std::optional<std::filesystem::path> config;
  std::vector<std::filesystem::path> files_below;  // where files that `config` names are, and nowhere else; none: beside it
  std::vector<std::string> bars;    // or these and a strategy: the rest is made up (default_config.hpp)
  std::string strategy;
  std::optional<std::filesystem::path> write_config;  // where to keep what was made up
  std::optional<std::filesystem::path> out;
  bool overwrite = false;
  std::optional<std::string> run_id;
  std::optional<std::uint64_t> seed;
  std::string mode;                 // full, matches-only; empty: the configuration's
  std::string from, until;          // ISO; empty: the configuration's
  std::vector<std::string> params;  // NAME=VALUE or STRATEGY.NAME=VALUE
  std::vector<std::string> sweep;   // NAME=LOW:HIGH:STEP
  std::string walk_forward;         // TRAIN:TEST or TRAIN:TEST:STEP
  std::string statistic;
  std::vector<std::string> models;  // NAME=HASH
  TableOptions words;           // of the files of bars, where the configuration says nothing
  std::size_t jobs = 0;       // of a sweep; 0: as many as there are cores
  std::size_t chunk = 4'096;  // bars handed on at once; changes no result
  bool no_fast_path = false;  // see Config::fast_path
  bool json = false;
  bool progress = false;      // tell it where no terminal is, too
};

// Returns an exit code. Throws CommandFailed.
int run_backtest(const Asked& asked);

}  // namespace tally::backtest
