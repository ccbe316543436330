// Backtests, drills and checks that the console runs aside, one at a time and in the order in which they were asked for. Each has
// a folder below DATA/console/runs, which holds all that it was told, said and wrote.
//
// Bounds: waiting_max wait (one more is told to come again), kept_max that ended are kept (the oldest go). What ran when the
// console ended is `lost`; what waited then is begun by the next console. Every call may come from any thread, and throws
// Failure.
#pragma once

#include <atomic>
#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>

#include "gateway/runs/run_choices.hpp"
#include "gateway/runs/run_outcome.hpp"
#include "node/config/data_directory.hpp"
#include "persistence/open_file.hpp"

namespace tally {

struct RunSettings {
  std::filesystem::path program = {};                  // tally; empty: the one beside this program
  std::vector<std::filesystem::path> data_files = {};  // folders whose files a backtest may name
};

struct StoredRun {  // as it stands in run.json
  Run run;
  RunAsked asked;
  std::string key;
};
BOOST_DESCRIBE_STRUCT(StoredRun, (), (run, asked, key))

class Runs {
 public:
  static constexpr std::size_t waiting_max = 8, kept_max = 40;
  static constexpr std::uintmax_t file_bytes_max = std::uintmax_t{64} << 20;  // that are handed out

  Runs(const DataDirectory& data, const RunSettings& settings);
  ~Runs();  // ends what runs
  Runs(const Runs&) = delete;
  Runs& operator=(const Runs&) = delete;

  RunChoices choices();
  // With a key that was used before it is that run; Denied where something else was asked for with it.
  Run start(const RunAsked& asked, const std::string& by, const std::string& key);
  std::vector<Run> all();  // the newest first
  RunDetail detail(const std::string& id);
  void stop(const std::string& id);    // keeps what there is of it
  void remove(const std::string& id);  // with everything of it, as soon as it has ended
  // One of detail().files.
  std::string content(const std::string& id, const std::string& name);

 private:
  struct Held {
    StoredRun kept;
    std::atomic<bool> stops{false};
    bool goes = false;  // removed once it has ended
  };
  using Lock = std::unique_lock<std::mutex>;

  Lock locked();  // throws Refused where another console has the folder
  void read_kept();
  void work();
  void hold(int number, Held& held, Lock& lock);
  RunOutcome play(int number, const RunAsked& asked, const std::atomic<bool>& stops);
  void keep(const Held& held) const;
  void drop(std::map<int, Held>::iterator run);
  void drop_oldest();
  std::map<int, Held>::iterator named(const std::string& id);
  const std::vector<DrillOffered>& drills();
  RunFolder folder(int number) const { return {directory_ / std::to_string(number)}; }
  Run shown(const Held& held) const;

  const std::filesystem::path directory_;
  const std::filesystem::path data_;
  RunPlaces places_;
  OpenFile lock_file_;
  bool ours_ = false;
  std::mutex mutex_, drills_mutex_;
  std::condition_variable changed_;
  std::map<int, Held> runs_;  // by number, which is their id and order
  int last_ = 0;
  std::vector<DrillOffered> drills_;
  std::atomic<bool> closing_{false};
  std::thread worker_;
};

}  // namespace tally
