// The append-only file of user changes and logins, shared by several processes. "Activity" means login and session records. They
// are archived once their logical clock is below the activity floor, which bounds the size of the file.
#include "node/storage/users/user_log.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <map>
#include <system_error>
#include <thread>

#include "node/config/cluster_settings.hpp"
#include "node/core/failure.hpp"
#include "node/core/fresh_key.hpp"
#include "node/storage/users/people_import.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/crc32c.hpp"
#include "persistence/open_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace {

constexpr std::string_view user_log_format = "tallystick-users 1 ";
constexpr auto user_lock_timeout = std::chrono::seconds(5);

std::string fresh_user_log_id() { return std::string(fresh_key().text()); }
std::string fresh_user_log_header() { return std::string(user_log_format) + fresh_user_log_id() + '\n'; }

std::shared_ptr<UserLogContents> empty_user_log() {
  auto contents = std::make_shared<UserLogContents>();
  contents->epoch = fresh_user_log_id();
  return contents;
}

std::int64_t activity_floor_of(const UserLogContents& contents, std::size_t activity_max) {
  if (contents.activity < activity_max) return 0;
  std::vector<std::int64_t> clocks;
  for (const UserRecordPtr& record : contents.records)
    if (record->is_activity()) clocks.push_back(record->clock);
  const auto oldest_kept = clocks.end() - static_cast<std::ptrdiff_t>(activity_max);
  std::nth_element(clocks.begin(), oldest_kept, clocks.end());
  return *oldest_kept;
}

}  // namespace

std::filesystem::path user_log_file(const DataDirectory& data) { return data.path / "console" / "users.log"; }
std::filesystem::path login_archive_file(const DataDirectory& data) { return data.path / "console" / "logins.archive"; }
std::filesystem::path legacy_people_file(const DataDirectory& data) { return data.path / "console" / "people.json"; }

std::string cluster_node_name(const DataDirectory& data) {
  try {
    const auto cluster = read_cluster_settings(data);
    return cluster ? cluster->name : "";
  } catch (const Failure&) {
    return {};  // the name only labels records, so a damaged cluster file must not prevent logins
  }
}

// Excludes other threads and processes, and makes new files belong to the owner of the data directory.
class UserLog::WriteLock {
 public:
  explicit WriteLock(UserLog& log) : threads_(log.writing_) {
    if (!std::filesystem::exists(log.data_.path)) make_directory(log.data_);
    owner_.emplace(log.data_.path);
    const std::filesystem::path directory = user_log_file(log.data_).parent_path(), file = directory / "people.lock";
    make_private_directory(directory);
    processes_ = OpenFile(file, O_RDWR | O_CREAT);
    for (const auto until = std::chrono::steady_clock::now() + user_lock_timeout; !processes_.try_lock();) {
      if (std::chrono::steady_clock::now() > until)
        throw TryAgain("cannot update users: another process holds the lock " + file.string() + ". Try again");
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    log.migrate();
  }

 private:
  const std::unique_lock<std::mutex> threads_;
  std::optional<AsOwnerOf> owner_;
  OpenFile processes_;
};

UserLog::UserLog(DataDirectory data, std::size_t activity_max)
    : data_(std::move(data)), activity_max_(activity_max), contents_(empty_user_log()) {}

UserLog::Contents UserLog::read() {
  if (std::filesystem::exists(legacy_people_file(data_))) const WriteLock migrated(*this);
  return refresh();
}

UserLog::Contents UserLog::refresh() {
  const std::filesystem::path file = user_log_file(data_);
  const std::scoped_lock lock(mutex_);
  Stamp stamp;
  if (struct stat status{}; ::stat(file.c_str(), &status) == 0)
    stamp = {status.st_ino, status.st_size, status.st_mtim.tv_sec * ns_per_s + status.st_mtim.tv_nsec};
  else if (errno != ENOENT && errno != ENOTDIR)
    throw std::system_error(errno, std::generic_category(), file.string());
  if (stamp != loaded_stamp_) {
    load(stamp);
    loaded_stamp_ = stamp;
  }
  if (!damage_.empty())
    throw Damaged(file.string() + " is invalid, so all logins are disabled: " + damage_ +
                  ". Move it away. A cluster node then gets the users from the other nodes. Otherwise, copy the file from a "
                  "restored backup, or add the users again with tally user add");
  return contents_;
}

// Reads only the new lines if the file has grown.
void UserLog::load(const Stamp& stamp) {
  if (stamp == Stamp{}) {
    contents_ = empty_user_log();
    header_.clear();
    damage_.clear();
    return;
  }
  std::ifstream in(user_log_file(data_), std::ios::binary);
  if (!in) throw std::system_error(errno, std::generic_category(), user_log_file(data_).string());
  std::string header;
  std::getline(in, header);
  if (in.eof() || !header.starts_with(user_log_format)) {
    damage_ = "its first line is corrupt, or a newer version of Tallystick wrote it";
    return;
  }
  const bool grown =
      damage_.empty() && header == header_ && stamp.inode == loaded_stamp_.inode && stamp.size > loaded_stamp_.size;
  const auto next = grown ? std::make_shared<UserLogContents>(*contents_) : empty_user_log();
  std::size_t length = grown ? length_ : header.size() + 1;
  in.seekg(static_cast<std::streamoff>(length));
  for (std::string line; std::getline(in, line) && !in.eof(); length += line.size() + 1) {
    try {
      next->records.push_back(std::make_shared<const UserRecord>(parse_user_record(line)));
    } catch (const std::exception& error) {
      damage_ = "line " + std::to_string(next->records.size() + 2) + ": " + error.what();
      return;
    }
    const UserRecord& record = *next->records.back();
    if (record.is_activity()) ++next->activity;
    next->newest_clock = std::max(next->newest_clock, record.clock);
    next->digest += crc32c(std::as_bytes(std::span(record.id)));
  }
  if (in.bad()) throw std::system_error(EIO, std::generic_category(), user_log_file(data_).string());
  next->activity_floor = activity_floor_of(*next, activity_max_);
  contents_ = next;
  header_ = header;
  length_ = length;
  damage_.clear();
}

void UserLog::append(Time now, const std::function<std::vector<UserRecord>(const Contents&)>& decide) {
  const WriteLock lock(*this);
  const Contents contents = refresh();
  std::vector<UserRecord> records = decide(contents);
  std::int64_t clock = std::max(now.ns, contents->newest_clock + 1);
  for (UserRecord& record : records) {
    record.id = fresh_user_log_id();
    record.clock = clock++;
  }
  write(records);
}

void UserLog::merge(const std::vector<UserRecord>& records) {
  if (records.empty()) return;
  const WriteLock lock(*this);
  write_new(records);
}

// people.json is renamed only after its records are durable. The rename hides it from earlier releases, which would otherwise use
// it and miss later revocations.
void UserLog::migrate() {
  const std::filesystem::path file = legacy_people_file(data_);
  if (!std::filesystem::exists(file)) return;
  write_new(records_of_people_file(file, cluster_node_name(data_)));
  std::filesystem::rename(file, file.string() + ".migrated");
  sync_directory(file.parent_path());
}

void UserLog::write_new(const std::vector<UserRecord>& records) {
  const Contents contents = refresh();
  std::map<std::string_view, const UserRecord*> unknown;
  for (const UserRecord& record : records)
    if (!record.is_activity() || record.clock >= contents->activity_floor) unknown.emplace(record.id, &record);
  for (const UserRecordPtr& record : contents->records) unknown.erase(record->id);
  // Their order is kept, so that every prefix of the file includes the records that its own records depend on.
  std::vector<UserRecord> added;
  for (const UserRecord& record : records)
    if (unknown.erase(record.id) > 0) added.push_back(record);
  write(added);
}

void UserLog::write(const std::vector<UserRecord>& records) {
  if (records.empty()) return;
  const std::filesystem::path file = user_log_file(data_);
  std::string lines;
  for (const UserRecord& record : records) lines.append(user_record_line(record)).push_back('\n');
  std::unique_lock lock(mutex_);
  const bool exists = loaded_stamp_ != Stamp{};
  const std::size_t complete = length_;
  const bool torn = static_cast<std::size_t>(loaded_stamp_.size) > complete;
  lock.unlock();
  if (!exists) {
    write_private_file_atomically(file, fresh_user_log_header() + lines);
  } else if (torn) {  // readers may be reading the incomplete line, so the file is replaced instead of truncated
    write_private_file_atomically(file, read_file(file).substr(0, complete) + lines);
  } else {
    const OpenFile out(file, O_WRONLY | O_APPEND);
    out.write(lines);
    out.sync();
  }
  try {
    archive_activity();
  } catch (const std::system_error&) {
    return;  // the records are durable, and the next write archives again
  }
}

// Each user's newest login stays in the log, because it supplies the last-login time.
void UserLog::archive_activity() {
  const Contents contents = refresh();
  if (contents->activity <= activity_max_ + activity_max_ / 4) return;
  std::map<std::string_view, std::int64_t> newest_login;
  for (const UserRecordPtr& record : contents->records)
    if (record->event == AuditEvent::login) newest_login[record->user] = std::max(newest_login[record->user], record->clock);
  std::string kept = fresh_user_log_header(), archived;
  for (const UserRecordPtr& record : contents->records) {
    const bool stays = !record->is_activity() || record->clock >= contents->activity_floor ||
                       (record->event == AuditEvent::login && record->clock == newest_login[record->user]);
    (stays ? kept : archived).append(user_record_line(*record)).push_back('\n');
  }
  if (archived.empty()) return;
  const OpenFile archive(login_archive_file(data_), O_WRONLY | O_APPEND | O_CREAT);
  archive.write(archived);
  archive.sync();
  write_private_file_atomically(user_log_file(data_), kept);
}

}  // namespace tally
