// The automatic backups to one folder: when the next is due, and the child process that makes it. Only that process touches the
// folder, so a hung disk blocks no thread of the node. The time is an input.
#pragma once

#include <chrono>
#include <memory>

#include "app/backup/backup_folder.hpp"
#include "node/core/child_process.hpp"

namespace tally {

enum class BackupNeed : std::uint8_t { none, trade, payment, request };  // by urgency

class BackupJob {
 public:
  using Clock = std::chrono::steady_clock;

  // `program` is the path of `tally`. The first backup is due at once, because a stopped account accepts commands too.
  BackupJob(DataDirectory data, std::string folder, std::string program);
  ~BackupJob();
  BackupJob(const BackupJob&) = delete;
  BackupJob& operator=(const BackupJob&) = delete;

  // `need` covers the time since the previous call. Never blocks.
  void step(BackupNeed need, Time now, Clock::time_point steady);

  bool is_running() const { return !is_hung_ && (child_ || need_ == BackupNeed::request); }
  const std::string& folder() const { return folder_; }
  const BackupRecord& record() const { return record_; }

 private:
  bool is_due(Time now, Clock::time_point steady) const;
  void start(Time now, Clock::time_point steady);
  void watch(Clock::time_point steady);
  void fail(const std::string& why);

  const DataDirectory data_;
  const std::string folder_, program_;
  const std::filesystem::path output_;
  BackupRecord record_;
  BackupNeed need_ = BackupNeed::none;
  int failures_ = 0;  // in a row

  // The current or last attempt.
  std::unique_ptr<ChildProcess> child_;
  Time began_{};
  Clock::time_point began_steady_{}, progressed_{};
  std::uintmax_t output_bytes_ = 0;
  bool is_requested_ = false;
  bool is_hung_ = false;
};

}  // namespace tally
