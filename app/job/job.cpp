// The process that looks on: starts the node as a child, shows how far it is, kills it half-way, starts it again.
#include "app/job/job.hpp"

#include <spdlog/sinks/basic_file_sink.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <fstream>
#include <iostream>
#include <system_error>

#include "app/exit_code.hpp"
#include "files/bars/bar_file.hpp"
#include "files/bars/bar_generator.hpp"
#include "app/job/closing_note.hpp"
#include "app/job/performance.hpp"
#include "app/job/progress.hpp"
#include "node/account/access/node_access.hpp"
#include "node/core/child_process.hpp"
#include "node/operations/node_operations.hpp"
#include "node/views/topics/topic_operations.hpp"
#include "node/views/topics/topic_files.hpp"
#include "node/views/topics/topic_access.hpp"
#include "node/views/topics/topic_server.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;
using namespace job;

fs::path profile_of_job(const RunOptions& options) {
  if (options.profile) return *options.profile;
  const fs::path beside = profile_file({}, {}).parent_path() / "job.yaml";
  if (!fs::exists(beside)) throw CommandFailed(exit_usage, beside.string() + " does not exist. Pass a profile with --profile.");
  return beside;
}

std::optional<Series> recorded_series(const RunOptions& options, const ProductDefined& product) {
  const std::string prefix = std::string(product.product.text()) + "=";
  for (const std::string& given : options.bars)
    if (given.starts_with(prefix)) return read_bars(given.substr(prefix.size()), product, options.minutes, options.words).series;
  return std::nullopt;
}

std::vector<Series> series_of(const RunOptions& options, const Profile& profile) {
  for (const std::string& given : options.bars)
    if (const std::size_t equals = given.find('='); equals == std::string::npos)
      throw CommandFailed(exit_usage, "invalid --bars '" + given + "': expected PRODUCT=FILE");
    else product_of(given.substr(0, equals));
  std::vector<Series> series;
  for (const ProductDefined& product : profile.products) {
    auto recorded = recorded_series(options, product);
    series.push_back(recorded ? std::move(*recorded) : generate_bars(product, options.seed, options.minutes));
    if (series.back().bars.size() < RunOptions::minutes_min)
      throw CommandFailed(exit_usage,
                          std::string(product.product.text()) + " has only " + std::to_string(series.back().bars.size()) +
                              " bars. The demo needs at least " + std::to_string(RunOptions::minutes_min));
  }
  lay_on_grid(series, default_start);
  return series;
}

// ---- the child ----
// Stops after the bar `kill_at` (0: never) and waits there for the kill, which therefore always hits the same moment.
int be_the_node(const DataDirectory& data, const fs::path& profile, const std::vector<Series>& series, std::size_t kill_at,
                std::FILE* out) {
  try {
    fs::create_directories(data.log().parent_path());
    spdlog::set_default_logger(spdlog::basic_logger_mt("job", data.log().string()));
    const auto node = start_node({data.path, profile}, "job");
    CursorKeeper cursors(cursors_file(data));
    ControlServer::Operations operations = node_operations(*node, [] {});
    add_topic_operations(operations, node->journal(), cursors);
    const TopicServer topics(topics_socket(data), node->journal(), cursors, topic_settings(node->profile()));
    ControlServer control(data.socket(), std::move(operations));
    const auto say = [out](const std::string& what) {
      std::fprintf(out, "%s\n", what.c_str());
      std::fflush(out);
    };
    const std::size_t bars = series.front().bars.size();
    Performance performance(*node, series, script_of(node->profile(), bars),
                            [&](const std::string& note) { say("note " + note); });
    for (bool more = true; more;) {
      more = performance.step();
      say("bar " + std::to_string(performance.bar()));
      while (performance.bar() == kill_at) pause();
    }
    node->node().settle();
  } catch (const std::exception& error) {
    std::fprintf(out, "error %s\n", error.what());
    std::fflush(out);
    return exit_failed;
  }
  spdlog::shutdown();
  return exit_done;
}

// ---- the watcher ----
struct Watched {
  std::size_t killed_at = 0;   // bar; 0: not killed
  std::string error;
  int code = 0;                // see ChildProcess::code
};

// Starts the node and reads its reports until it ends. Kills it at bar `kill_at` (0: never). This process must have one thread.
Watched watch(const std::function<int(std::size_t, std::FILE*)>& node, Progress& progress, bool verbose, std::size_t kill_at) {
  int ends[2];
  if (pipe(ends) != 0) throw std::system_error(errno, std::generic_category(), "cannot start the demo's node (check the limit "
                                               "on open files)");
  ChildProcess child([&] {
    close(ends[0]);
    return node(kill_at, fdopen(ends[1], "w"));
  });
  close(ends[1]);
  std::FILE* const reports = fdopen(ends[0], "r");
  Watched watched;
  char* line = nullptr;
  std::size_t capacity = 0;
  for (ssize_t length; (length = getline(&line, &capacity, reports)) > 0;) {
    const std::string report(line, static_cast<std::size_t>(length - 1));
    if (verbose && report.starts_with("note ")) progress.note(report.substr(5));
    if (report.starts_with("error ")) watched.error = report.substr(6);
    if (!report.starts_with("bar ")) continue;
    const std::size_t bar = std::stoul(report.substr(4));
    progress.reached(bar);
    if (bar != kill_at) continue;
    watched.killed_at = bar;
    child.signal(SIGKILL);
  }
  free(line);
  fclose(reports);
  child.wait();
  watched.code = child.code();
  return watched;
}

void require_done(const Watched& watched) {
  if (!watched.error.empty()) throw CommandFailed(exit_failed, "the demo's node failed: " + watched.error);
  if (watched.code < 0)
    throw CommandFailed(exit_failed, "the demo's node was killed by signal " + std::to_string(-watched.code) + ". Run the demo "
                        "again with --verbose.");
  if (watched.code != exit_done)
    throw CommandFailed(exit_failed, "the demo's node exited with code " + std::to_string(watched.code) + ". Run the demo again "
                        "with --verbose.");
}

void run_node(const DataDirectory& data, const fs::path& profile, const std::vector<Series>& series, bool verbose) {
  const std::size_t bars = series.front().bars.size();
  Progress progress(stderr, isatty(STDERR_FILENO), bars, "bars", verbose ? 10 : 0);
  const auto node = [&](std::size_t kill_at, std::FILE* out) { return be_the_node(data, profile, series, kill_at, out); };
  Watched watched = watch(node, progress, verbose, bars / 2);
  if (watched.killed_at != 0 && watched.code < 0) {
    if (verbose) progress.note("killed the node (SIGKILL) at bar " + std::to_string(watched.killed_at) + "; restarting it");
    watched = watch(node, progress, verbose, 0);
  }
  if (verbose) progress.finish();
  else progress.erase();
  require_done(watched);
}

}  // namespace

void prepare_demo_directory(const DataDirectory& data, bool keep) {
  const bool used = fs::exists(data.path) && !fs::is_empty(data.path);
  if (used && !fs::exists(data.path / demo_marker))  // the job's investors have no place in real books
    throw CommandFailed(exit_usage, "cannot run the demo in " + data.path.string() +
                                        ": the directory holds other data. Pass another --data. For a real account, use tallyd.");
  if (used && !keep) {
    await_end_of_node(data);  // it would write into the new account's files
    fs::remove_all(data.path);
  }
  make_directory(data);
  write_file_atomically(data.path / demo_marker, "Created by `tally demo`. The next demo run deletes this directory.\n");
}

int run_job(const RunOptions& options) {
  const fs::path profile_path = profile_of_job(options);
  const Profile profile = read_profile(profile_path);
  const DataDirectory data{options.data.value_or(profile.storage.data_directory)};
  std::vector<Series> series = series_of(options, profile);
  const auto shortest = std::min_element(series.begin(), series.end(), [](const Series& a, const Series& b) {
                          return a.bars.size() < b.bars.size();
                        })->bars.size();
  for (Series& one : series) one.bars.resize(shortest);
  prepare_demo_directory(data, options.keep);
  if (options.verbose)
    std::fprintf(stderr, "running %zu one-minute bars of %zu products in %s\n", shortest, series.size(), data.path.c_str());
  run_node(data, profile_path, series, options.verbose);
  if (options.verbose) std::fprintf(stderr, "checking the ledger and the journal, and replaying every decision\n");
  const ClosingNote note = closing_note(data);
  if (options.json) {
    std::cout << serialize(job::to_json(note)) << '\n';
  } else {
    const bool bold = isatty(STDOUT_FILENO);
    if (options.verbose) print_details(std::cout, note, bold);
    print_summary(std::cout, note, data, profile.account.minimum_unit, bold);
  }
  return note.sound() ? exit_done : exit_differs;
}

}  // namespace tally
