// Queue of the console's background runs: backtests, drills and journal checks. Runs execute one at a time, in submission order.
// Each has a folder under DATA/console/runs with its inputs, output and files.
//
// At most waiting_max runs are queued, and a further request throws TryAgain. The newest kept_max finished runs are kept. If the
// console exits, the active run becomes `lost` and the next console starts the queued ones. All methods are thread-safe and may
// throw Failure.
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <thread>

#include "app/gateway/runs/run_choices.hpp"
#include "app/gateway/runs/run_outcome.hpp"
#include "node/config/data_directory.hpp"
#include "persistence/open_file.hpp"

namespace tally {

struct RunSettings {
  std::filesystem::path program = {};                  // path of tally; empty: next to this executable
  std::vector<std::filesystem::path> data_files = {};  // folders from which a backtest may read
  std::function<void(const Run&)> on_failure = {};     // called on the worker thread; must not throw or call Runs
};

struct StoredRun {  // the contents of run.json
  Run run;
  RunAsked asked;
  std::string key;  // the idempotency key
};
BOOST_DESCRIBE_STRUCT(StoredRun, (), (run, asked, key))

struct PreparedRun;

class Runs {
 public:
  static constexpr std::size_t waiting_max = 8, kept_max = 40;
  static constexpr std::uintmax_t file_bytes_max = std::uintmax_t{64} << 20;  // largest downloadable file

  Runs(const DataDirectory& data, const RunSettings& settings);
  ~Runs();  // stops the active run
  Runs(const Runs&) = delete;
  Runs& operator=(const Runs&) = delete;

  RunChoices choices();
  // Queues a run. A repeated idempotency key returns the earlier run, or throws Denied if the request differs.
  Run start(const RunAsked& request, const std::string& by, const std::string& key);
  // The same for a run that the console has prepared. A repeated key always returns the earlier run.
  Run start_prepared(const PreparedRun& prepared, const std::string& by, const std::string& key);
  std::vector<Run> all(std::string_view key_prefix = {});  // newest first
  RunDetail detail(const std::string& id);
  void stop(const std::string& id);    // keeps partial results
  void remove(const std::string& id);  // stops the run if needed, then deletes its files
  // The contents of a file listed in detail().files.
  std::string content(const std::string& id, const std::string& name);
  // One of the files of a PreparedRun.
  std::string input(const std::string& id, const std::string& name);
  const RunPaths& places() const { return paths_; }

 private:
  struct QueuedRun {
    StoredRun stored;
    std::atomic<bool> stop_requested{false};
    bool remove_when_finished = false;
  };
  using Lock = std::unique_lock<std::mutex>;

  Lock locked();  // throws Refused if another console owns the folder
  void load_saved_runs();
  const QueuedRun* find_by_idempotency_key(const std::string& by, const std::string& key) const;
  Run enqueue(const PreparedRun& prepared, const std::string& by, const std::string& key);
  void process_queue();
  void execute(int number, QueuedRun& queued, Lock& lock);
  RunOutcome run_process(int number, const RunAsked& request, const std::atomic<bool>& stop_requested);
  void save(const QueuedRun& queued) const;
  void drop(std::map<int, QueuedRun>::iterator run);
  void drop_oldest();
  std::map<int, QueuedRun>::iterator require_run(const std::string& id);
  const std::vector<DrillOffered>& drills();
  RunFolder folder(int number) const { return {directory_ / std::to_string(number)}; }
  Run with_progress(const QueuedRun& queued) const;

  const std::filesystem::path directory_;
  const std::filesystem::path data_;
  RunPaths paths_;
  const std::function<void(const Run&)> on_failure_;
  OpenFile lock_file_;
  bool owns_directory_ = false;
  std::mutex mutex_, drills_mutex_;
  std::condition_variable changed_;
  std::map<int, QueuedRun> runs_;  // by number, which is their id and order
  int last_number_ = 0;
  std::vector<DrillOffered> drills_;
  std::atomic<bool> shutting_down_{false};
  std::thread worker_;
};

}  // namespace tally
