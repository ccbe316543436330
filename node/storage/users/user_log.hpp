// The user log, DATA/console/users.log: an append-only set of records, readable only by its owner. The node, the console and
// `tally user` share it, and writers take turns by a file lock. The nodes of a cluster exchange its records in any order
// (docs/internals/decisions/0045-users-have-their-own-log.md).
//
// Thread-safe. A reader never waits for a writer's sync. All calls throw Damaged if the file is corrupt, and std::system_error.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "node/config/data_directory.hpp"
#include "node/storage/users/user_record.hpp"

namespace tally {

using UserRecordPtr = std::shared_ptr<const UserRecord>;

struct UserLogContents {
  std::string epoch;                   // contents with the same epoch differ only by appended records
  std::vector<UserRecordPtr> records;  // in the order of the file
  std::size_t activity = 0;            // the number of login and session records (UserRecord::is_activity)
  std::int64_t newest_clock = 0;
  std::int64_t activity_floor = 0;  // activity with a lower clock is due for the archive, and its sessions have ended
  std::uint64_t digest = 0;         // order-independent checksum of the record ids
};

std::filesystem::path user_log_file(const DataDirectory& data);
std::filesystem::path login_archive_file(const DataDirectory& data);
std::filesystem::path legacy_people_file(const DataDirectory& data);

// This node's name, or an empty string outside a cluster.
std::string cluster_node_name(const DataDirectory& data);

class UserLog {
 public:
  using Contents = std::shared_ptr<const UserLogContents>;
  static constexpr std::size_t activity_max_default = 20'000;

  explicit UserLog(DataDirectory data, std::size_t activity_max = activity_max_default);

  // Costs two stat() calls if nothing has changed. Migrates people.json if that file exists.
  Contents read();

  // Durably appends what `decide` returns for the current contents, with new ids and clocks. If it throws, nothing changes.
  // Throws TryAgain if another process holds the lock for 5 seconds.
  void append(Time now, const std::function<std::vector<UserRecord>(const Contents&)>& decide);

  // Durably appends those records of another node that are new here.
  void merge(const std::vector<UserRecord>& records);

 private:
  class WriteLock;
  struct Stamp {
    std::uint64_t inode = 0;
    std::int64_t size = 0, modified_ns = 0;
    bool operator==(const Stamp&) const = default;
  };

  Contents refresh();
  void load(const Stamp& stamp);
  // These need the WriteLock.
  void migrate();
  void write_new(const std::vector<UserRecord>& records);
  void write(const std::vector<UserRecord>& records);
  void archive_activity();

  const DataDirectory data_;
  const std::size_t activity_max_;
  std::mutex writing_;  // locked before mutex_
  std::mutex mutex_;    // guards what follows
  Stamp loaded_stamp_;
  std::string header_;      // differs each time the file is replaced
  std::size_t length_ = 0;  // bytes in complete lines. A crash may leave a partial line after them
  Contents contents_;
  std::string damage_;  // why the file is invalid; empty if it is valid
};

}  // namespace tally
