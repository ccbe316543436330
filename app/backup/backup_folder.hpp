// A node's backup folder: the setting, its checks, and the record of the last backup there.
//
// The setting is not in the profile, because it names a disk of one machine. So a cluster's other nodes do not inherit it.
#pragma once

#include <system_error>

#include "messages/ids.hpp"
#include "node/config/data_directory.hpp"

namespace tally {

// It is stored in the data directory, so the status never touches a disk that may hang.
struct BackupRecord {
  Time at{};               // of the last success; zero if there is none
  bool same_disk = false;  // see is_lost_with_machine()
  std::string failure{};   // of a later attempt
};

// An empty `folder` stands for all full backups. A missing or unreadable record is empty, and a failed write is only logged.
BackupRecord read_backup_record(const DataDirectory& data, const std::filesystem::path& folder);
void write_backup_record(const DataDirectory& data, const std::filesystem::path& folder, const BackupRecord& record);
BackupRecord newest_backup_record(const DataDirectory& data);
std::filesystem::path backup_output_file(const DataDirectory& data, const std::filesystem::path& folder);

// An absolute path, or empty if the node makes no automatic backups.
std::string backup_folder_of(const DataDirectory& data);
void set_backup_folder(const DataDirectory& data, const std::string& folder);

// Whether the folder is on the account's or the system's disk, or in memory.
bool is_lost_with_machine(const DataDirectory& data, const std::filesystem::path& folder);
bool on_one_disk(const std::filesystem::path& a, const std::filesystem::path& b);
bool is_within_folder(const std::filesystem::path& path, const std::filesystem::path& folder);

// An absolute path, with ~ expanded, because no shell reads the answer to a prompt.
std::filesystem::path typed_backup_path(const std::string& typed);
// Creates and checks a folder that the user typed. Returns its absolute path.
std::filesystem::path prepare_backup_folder(const DataDirectory& data, const std::string& typed);
std::filesystem::path first_backup_series(const DataDirectory& data, const std::filesystem::path& folder);
// The series that this node has written, with any key or none, in the order of their names.
std::vector<std::filesystem::path> own_backup_series(const DataDirectory& data, const std::filesystem::path& folder);
bool lacks_earlier_copies(const DataDirectory& data, const std::filesystem::path& folder);
// Throws if the folder is missing, or looks like the mount point of an unplugged disk.
void require_backup_disk(const DataDirectory& data, const std::filesystem::path& folder);
// Throws a Failure with the remedy.
[[noreturn]] void throw_backup_error(const std::system_error& error, const std::filesystem::path& folder);

}  // namespace tally
