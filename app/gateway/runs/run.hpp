// What the console runs aside: this same program once more, as a process of its own in a folder of its own.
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
  drill,
  replay,   // every recorded input decided again
  journal,  // every entry and link of the log checked
  play      // price files sent to an account on a clock of bars
};
BOOST_DESCRIBE_ENUM(RunKind, backtest, drill, replay, journal, play)

enum class RunState : std::uint8_t {
  waiting,
  running,
  done,
  found,    // it ended, and found something: a broken promise, a difference
  failed,   // it could not be done
  stopped,  // by a request
  lost      // the console ended before it did
};
BOOST_DESCRIBE_ENUM(RunState, waiting, running, done, found, failed, stopped, lost)

// What can be asked for. All of it is checked before anything starts (run_command.hpp).
struct RunAsked {
  std::string kind;                    // a RunKind
  std::optional<std::string> config;   // of a backtest: its configuration, as YAML
  std::optional<std::string> drill;    // of a drill: its name,
  std::optional<std::int32_t> nodes;   // how many nodes,
  std::optional<std::int32_t> seed;    // and of what is left to chance
  std::optional<std::string> account;  // of a replay: this one alone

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
  std::string by;
  RunState state = RunState::waiting;
  std::string outcome;             // how it ended, in a sentence
  std::vector<RunFigure> figures;  // of a backtest: the few that a list shows
  Time asked_at;
  std::optional<Time> began_at, ended_at;
  std::optional<std::int32_t> percent;  // while it runs, where it can tell
};
BOOST_DESCRIBE_STRUCT(Run, (), (id, kind, title, by, state, outcome, figures, asked_at, began_at, ended_at, percent))

struct RunFile {
  std::string name;
  std::int64_t bytes = 0;
};
BOOST_DESCRIBE_STRUCT(RunFile, (), (name, bytes))

// The subject of a backtest that the console has configured for one of an account's strategies.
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
  std::vector<std::string> said;  // the newest lines that it printed for people
  std::vector<RunFile> files;
  std::optional<boost::json::value> result;  // as `--json` prints it
  std::optional<TestedStrategy> tested{};
};
BOOST_DESCRIBE_STRUCT(RunDetail, (), (run, asked, said, files, result, tested))

}  // namespace tally
