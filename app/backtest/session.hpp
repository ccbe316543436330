// `tally backtest`: a single run, a parameter sweep or a walk-forward test, written to an output directory.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "app/backtest/config/default_config.hpp"
#include "files/tables/table_options.hpp"
#include "messages/order_terms.hpp"

namespace tally::backtest {

struct BrokerModel;
struct Config;

// The command's options.
struct Asked {
  std::optional<std::filesystem::path> config;
  std::vector<std::filesystem::path> files_below;  // if not empty, `config` may name only files in these directories
  std::vector<std::string> bars;                   // with `strategy`, replaces `config` by a default one (default_config.hpp)
  std::string strategy;
  DefaultSettings settings;                        // of the default configuration. `facts` and `adjusted` also amend `config`
  std::optional<EntryTerms> entry;                    // order type of the default configuration's entries; none: market
  std::optional<std::filesystem::path> write_config;  // file that receives the default configuration
  std::optional<std::filesystem::path> out;
  bool overwrite = false;
  std::optional<std::string> run_id;
  std::optional<std::uint64_t> seed;
  std::string mode;                 // full or matches-only; empty: as configured
  std::string from, until;          // ISO 8601; empty: as configured
  std::vector<std::string> params;  // NAME=VALUE or STRATEGY.NAME=VALUE
  std::vector<std::string> sweep;   // NAME=LOW:HIGH:STEP
  std::string walk_forward;         // TRAIN:TEST or TRAIN:TEST:STEP
  std::string statistic;
  std::vector<std::string> models;  // NAME=HASH
  TableOptions words;               // options for reading bar files, unless the configuration sets them
  std::size_t jobs = 0;             // threads of a sweep; 0: one per core
  std::size_t chunk = 4'096;        // bars per chunk; does not affect the results
  bool no_fast_path = false;        // see Config::fast_path
  bool json = false;
  bool progress = false;  // print progress even if stderr is not a terminal
  std::shared_ptr<const BrokerModel> broker{};  // see Config::broker
  std::string batch{}, merge{};                 // see sweep_batches.hpp
  std::optional<std::filesystem::path> account{};  // a data directory; replaces `strategy` (account_copy.hpp)
  std::optional<std::string> account_name{};       // if the directory has several accounts
  std::string resume_after{};                      // see resume_delay_of()
  std::function<void(Config&)> amend{};            // has the last word on the configuration
  std::string omit{};                              // see omitted_of()
};

// The configuration that the options select. Throws CommandFailed and TextFileError.
Config resolved_config(const Asked& asked);

// Returns an exit code. Throws CommandFailed.
int run_backtest(const Asked& asked);

}  // namespace tally::backtest
