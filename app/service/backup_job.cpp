#include "app/service/backup_job.hpp"

#include <spdlog/spdlog.h>
#include <sys/resource.h>

#include <thread>
#include <utility>

#include "files/time_text.hpp"
#include "messages/utf8.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

// From the start of one attempt to the next.
constexpr std::chrono::seconds backup_after_payment{10}, backup_after_trade{15 * 60}, backup_after_failure{30};
constexpr std::chrono::minutes backup_silence_max{3};
constexpr int backup_niceness = 10;

}  // namespace

BackupJob::BackupJob(DataDirectory data, std::string folder, std::string program)
    : data_(std::move(data)),
      folder_(std::move(folder)),
      program_(std::move(program)),
      output_(backup_output_file(data_, folder_)),
      record_(read_backup_record(data_, folder_)) {}

// A process that waits for a disk can outlast SIGKILL. It is then abandoned, because ChildProcess would wait for it.
BackupJob::~BackupJob() {
  if (child_ || need_ != BackupNeed::none) spdlog::info("the latest changes are not backed up. To copy them, run `tally backup`");
  if (!child_) return;
  child_->signal(SIGKILL);
  for (int tries = 0; tries < 100 && child_->running(); ++tries) std::this_thread::sleep_for(std::chrono::milliseconds(10));
  if (child_->running()) spdlog::warn("the backup process {} hangs on {}", child_.release()->pid(), folder_);
}

void BackupJob::step(BackupNeed need, Time now, Clock::time_point steady) {
  need_ = std::max(need_, need);
  if (child_) watch(steady);
  if (!child_ && is_due(now, steady)) start(now, steady);
}

// The steady clock stops during sleep, and the wall clock can be set back, so the one that has advanced more counts.
bool BackupJob::is_due(Time now, Clock::time_point steady) const {
  if (need_ == BackupNeed::request || iso_date(now) != iso_date(began_)) return true;
  const auto elapsed = std::max<std::chrono::nanoseconds>(std::chrono::nanoseconds(now - began_), steady - began_steady_);
  if (failures_ > 0) return elapsed >= backup_after_failure + (progressed_ - began_steady_);
  return need_ != BackupNeed::none && elapsed >= (need_ == BackupNeed::payment ? backup_after_payment : backup_after_trade);
}

void BackupJob::start(Time now, Clock::time_point steady) try {
  is_requested_ = std::exchange(need_, BackupNeed::none) == BackupNeed::request;
  began_ = now;
  began_steady_ = progressed_ = steady;
  output_bytes_ = 0;
  const auto yield_to_trading = [] {
    ::setpriority(PRIO_PROCESS, 0, backup_niceness);
    return true;
  };
  child_ = std::make_unique<ChildProcess>(
      std::vector<std::string>{program_, "backup", "--incremental", "--to", folder_, "--data", data_.path},
      ChildOptions{.out = output_, .error = output_, .truncate = true, .close_other_files = true, .prepare = yield_to_trading});
} catch (const std::system_error& error) {
  fail(std::string("cannot start the backup: ") + error.what() + ". Check this machine's memory and disk.");
}

void BackupJob::watch(Clock::time_point steady) {
  if (child_->running()) {
    std::error_code missing;
    const std::uintmax_t bytes = std::filesystem::file_size(output_, missing);
    if (!missing && std::exchange(output_bytes_, bytes) != bytes) progressed_ = steady;
    if (steady - progressed_ < backup_silence_max || std::exchange(is_hung_, true)) return;
    child_->signal(SIGKILL);
    return fail("the disk of " + folder_ + " does not respond. Connect it again.");
  }
  const std::unique_ptr<ChildProcess> ended = std::move(child_);
  if (std::exchange(is_hung_, false)) return;
  const std::string output = as_utf8(read_if_there(output_).value_or(""));
  if (ended->code() == 0) {
    failures_ = 0;
    record_ = {began_, read_backup_record(data_, folder_).same_disk};
    return;
  }
  constexpr std::string_view prefix = "\ntally: ";
  const std::size_t at = ('\n' + output).rfind(prefix);
  if (at == std::string::npos) return fail("the backup ended with " + ended->ended() + ". Read " + output_.string() + '.');
  const std::string error = output.substr(at + prefix.size() - 1);
  fail(error.substr(0, error.find('\n')));
}

// After a boot or a sleep, a disk takes a moment to appear, so one failure is not yet a problem.
void BackupJob::fail(const std::string& why) {
  if ((++failures_ == 1 && !is_requested_ && !is_hung_) || record_.failure == why) return;
  record_ = read_backup_record(data_, folder_);
  record_.failure = why;
  write_backup_record(data_, folder_, record_);
}

}  // namespace tally
