// A node's automatic backups. It watches the journal for payments and trades, runs the job for the node's folder,
// and reports its state. Thread-safe, but only one thread may call step().
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <set>

#include "app/service/backup_job.hpp"
#include "node/core/health.hpp"
#include "persistence/journal.hpp"

namespace tally {

inline constexpr const char* backup_worker = "backups";

BackupNeed backup_need_of(const Message& event);

class AutomaticBackups {
 public:
  explicit AutomaticBackups(DataDirectory data) : data_(std::move(data)) {}

  // Returns whether a backup is running. The calling thread must outlive it. A witness has no `accounts`.
  bool step(const Journal& journal, const std::vector<Symbol>& accounts);
  // The control operation `backup`. The status shows `running` until a backup that began after this call has ended.
  boost::json::object request();

  std::vector<HealthProblem> problems() const;
  void report_to(NodeHealth& health) const;

 private:
  BackupNeed need_since_last_step(const Journal& journal);

  const DataDirectory data_;
  std::optional<BackupJob> job_;
  std::map<Symbol, Offset> seen_;
  std::uintmax_t user_log_bytes_ = 0;

  mutable std::mutex mutex_;  // guards the rest
  std::uint64_t requests_ = 0, requests_started_ = 0;
  std::optional<BackupHealth> row_;
  std::set<std::string> overdue_;    // accounts with neither a replica nor a recent backup
  std::vector<Symbol> unencrypted_;  // accounts whose automatic backups are plain
};

}  // namespace tally
