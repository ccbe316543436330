#include "app/service/automatic_backups.hpp"

#include <algorithm>
#include <utility>

#include "actors/host/live/time_authority.hpp"
#include "messages/catalog.hpp"
#include "node/core/failure.hpp"
#include "node/core/shard_names.hpp"
#include "node/core/worker_supervision.hpp"
#include "node/storage/recovery_key.hpp"
#include "node/storage/users/user_log.hpp"
#include "persistence/rocksdb_journal.hpp"

namespace tally {
namespace {

constexpr Offset backup_scan_entries_max = 10'000;  // more than these are backed up unread
constexpr std::int64_t backup_overdue_ns = ns_per_s * 7 * 86'400;
constexpr const char* backup_setup_remedy = "Run `tally backup --automatic FOLDER`, with a folder on another disk.";

bool is_stored_on_other_nodes(const Journal& journal, Symbol account) {
  const auto* const on_disk = dynamic_cast<const RocksDbJournal*>(&journal);
  const auto replica = on_disk ? on_disk->replica(account) : std::nullopt;
  return replica && std::ranges::count(replica->members, consensus::Duty::voter, &replication::MemberStatus::duty) > 1;
}

}  // namespace

BackupNeed backup_need_of(const Message& event) {
  const About& about = row_of(event).about;
  const std::string_view topic = about.topic;
  const bool is_command = about.speaker == Speaker::person;
  if (topic == "pnl.transfer" || (is_command && topic == "pnl.ledger") || std::holds_alternative<WithdrawalSettled>(event))
    return BackupNeed::payment;
  for (const std::string_view changes_books :
       {"order.fill", "pnl.position", "pnl.ledger", "pnl.fact", "risk.halt", "system.bundle"})
    if (topic == changes_books) return BackupNeed::trade;
  return is_command && topic != "system.reconciliation" ? BackupNeed::trade : BackupNeed::none;
}

boost::json::object AutomaticBackups::request() {
  if (backup_folder_of(data_).empty()) throw Denied(std::string("this node has no backup folder. ") + backup_setup_remedy);
  std::unique_lock lock(mutex_);
  ++requests_;
  lock.unlock();
  wake_workers(backup_worker);
  return {};
}

BackupNeed AutomaticBackups::need_since_last_step(const Journal& journal) try {
  std::error_code missing;
  const std::uintmax_t bytes = std::filesystem::file_size(user_log_file(data_), missing);
  BackupNeed need = std::exchange(user_log_bytes_, bytes) == bytes ? BackupNeed::none : BackupNeed::trade;
  for (const Symbol shard : journal.shards()) {
    if (!is_account_shard(shard)) continue;
    const Offset end = journal.committed(shard), seen = std::exchange(seen_[shard], end);
    if (end > seen + backup_scan_entries_max) need = BackupNeed::payment;
    if (need == BackupNeed::payment) continue;
    for_each_entry(journal, shard, seen + 1, end, [&](const Entry& entry) {
      for (const Event& event : entry.events) need = std::max(need, backup_need_of(event.body));
    });
  }
  return need;
} catch (const JournalError&) {
  return BackupNeed::payment;  // the backup reports the damage
}

bool AutomaticBackups::step(const Journal& journal, const std::vector<Symbol>& accounts) {
  std::unique_lock lock(mutex_);
  const std::uint64_t requests = requests_;
  const BackupNeed requested = requests == requests_started_ ? BackupNeed::none : BackupNeed::request;
  lock.unlock();

  const std::string folder = accounts.empty() ? "" : backup_folder_of(data_);
  if (job_ && job_->folder() != folder) job_.reset();
  if (!job_ && !folder.empty()) job_.emplace(data_, folder, program_directory() / "tally");
  if (job_) job_->step(std::max(requested, need_since_last_step(journal)), wall_clock(), BackupJob::Clock::now());
  const bool is_running = job_ && job_->is_running();
  const BackupRecord last = job_ ? job_->record() : newest_backup_record(data_);
  std::set<std::string> overdue;
  for (const Symbol account : accounts)  // with a folder, a missing backup is a problem instead
    if (!job_ && std::abs(wall_clock() - last.at) >= backup_overdue_ns && !is_stored_on_other_nodes(journal, account))
      overdue.emplace(account.text());
  const bool has_key = std::filesystem::exists(recovery_key_file(data_));

  lock.lock();
  requests_started_ = requests;
  overdue_ = std::move(overdue);
  row_ = BackupHealth{"", folder, last.at.ns, last.same_disk, is_running, last.failure, has_key};
  unencrypted_ = job_ && !has_key ? accounts : std::vector<Symbol>();
  if (accounts.empty()) row_.reset();
  return is_running;
}

std::vector<HealthProblem> AutomaticBackups::problems() const {
  const std::lock_guard lock(mutex_);
  if (!row_ || row_->failure.empty()) return {};
  return {problem_of(Code::BACKUP_FAILING, "The backup failed: " + row_->failure)};
}

void AutomaticBackups::report_to(NodeHealth& health) const {
  const std::lock_guard lock(mutex_);
  const bool is_requested = requests_ != requests_started_;
  if (!row_ && !is_requested) return;
  BackupHealth& row = health.backups.emplace_back(row_.value_or(BackupHealth{}));
  row.node = health.node;
  row.running = row.running || is_requested;
  const std::string on_node = health.cluster.empty() ? "" : " of node " + health.node;
  for (const Symbol account : unencrypted_)
    health.tasks.push_back(
        problem_of(Code::BACKUP_UNENCRYPTED,
                   "The backups" + on_node + " are not encrypted, so anyone who has their folder can read the books.",
                   std::string(account.text())));
  for (AccountHealth& account : health.accounts)
    if (overdue_.contains(account.account) && (account.hosted.mode == "real" || account.hosted.mode == "dry_run"))
      account.hosted.tasks.push_back(
          problem_of(Code::NO_BACKUP,
                     "There is no backup from the last week. If this machine is lost, so is the record of who owns the money.",
                     "", backup_setup_remedy));
}

}  // namespace tally
