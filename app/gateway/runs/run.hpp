// Types that describe a run: a background job, such as a backtest, that the console starts. Each run is a separate `tally`
// process with its own folder.
#pragma once

#include <boost/describe.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "messages/ids.hpp"

namespace tally {

enum class RunKind : std::uint8_t {
  backtest,
  drill,    // a failure drill on a temporary cluster
  replay,   // replays every recorded input and verifies the decisions
  journal,  // verifies every journal entry and the hash chain
  play      // sends price files to an account whose clock is driven by bars
};
BOOST_DESCRIBE_ENUM(RunKind, backtest, drill, replay, journal, play)

enum class RunState : std::uint8_t {
  waiting,
  running,
  done,
  found,    // completed, but found a violated invariant or a mismatch
  failed,   // could not be completed
  stopped,  // stopped on request
  lost      // the console exited before the run finished
};
BOOST_DESCRIBE_ENUM(RunState, waiting, running, done, found, failed, stopped, lost)

// A request to start a run. It is fully validated before anything starts (run_command.hpp).
struct RunAsked {
  std::string kind;                    // a RunKind
  std::optional<std::string> config;   // backtest only: the configuration, as YAML
  std::optional<std::string> drill;    // drill only: the drill's name
  std::optional<std::int32_t> nodes;   // drill only: the number of nodes
  std::optional<std::int32_t> seed;    // drill only: the random seed
  std::optional<std::string> account;  // replay only: limits the replay to this account

  bool operator==(const RunAsked&) const = default;
};
BOOST_DESCRIBE_STRUCT(RunAsked, (), (kind, config, drill, nodes, seed, account))

struct RunFigure {
  std::string name;
  std::string value;
};
BOOST_DESCRIBE_STRUCT(RunFigure, (), (name, value))

struct Run {
  std::string id;
  RunKind kind = RunKind::backtest;
  std::string title;
  std::string by;  // the user who started the run
  RunState state = RunState::waiting;
  std::string outcome;             // how it ended, in a sentence
  std::vector<RunFigure> figures;  // backtest only: the key statistics shown in the list of runs
  Time asked_at;
  std::optional<Time> began_at, ended_at;
  std::optional<std::int32_t> percent;  // progress, if the running process reports it
  std::optional<std::uint32_t> line{};  // of the configuration, if an error there has failed the run
};
BOOST_DESCRIBE_STRUCT(Run, (), (id, kind, title, by, state, outcome, figures, asked_at, began_at, ended_at, percent, line))

struct RunFile {
  std::string name;
  std::int64_t bytes = 0;
};
BOOST_DESCRIBE_STRUCT(RunFile, (), (name, bytes))

// The subject of a backtest that the console has configured for one of an account's strategies. For a plan, `strategy` and
// `text` are empty.
struct TestedStrategy {
  std::string account{};
  std::string strategy{};
  std::string text{};
  std::vector<std::string> notes{};  // assumptions, as sentences
};
BOOST_DESCRIBE_STRUCT(TestedStrategy, (), (account, strategy, text, notes))

struct RunDetail {
  Run run;
  RunAsked asked;
  std::vector<std::string> said;  // the last lines of its human-readable output
  std::vector<RunFile> files;
  std::optional<boost::json::value> result;  // as `--json` prints it
  std::optional<TestedStrategy> tested{};
};
BOOST_DESCRIBE_STRUCT(RunDetail, (), (run, asked, said, files, result, tested))

}  // namespace tally
