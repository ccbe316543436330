#include "app/backup/backup_folder.hpp"

#include <linux/magic.h>
#include <spdlog/spdlog.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <sstream>

#include "app/backup/backup_copy.hpp"
#include "node/account/bundle/bundle.hpp"
#include "node/core/failure.hpp"
#include "node/core/shell_word.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"
#include "persistence/replication/identity.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

fs::path backup_setting_file(const DataDirectory& data) { return data.path / "backup-state" / "folder.txt"; }

fs::path backup_record_file(const DataDirectory& data, const fs::path& folder) {
  return backup_setting_file(data).replace_filename(backup_output_file(data, folder).stem());
}

BackupRecord backup_record_in(const fs::path& file) {
  BackupRecord record;
  std::istringstream text(read_if_there(file).value_or(""));
  std::getline(text >> record.at.ns >> record.same_disk >> std::ws, record.failure);
  return record;
}

fs::path mount_area_of(const fs::path& folder) {
  for (const char* area : {"/media", "/run/media", "/mnt"})
    if ((folder / "").string().starts_with(area + std::string("/"))) return area;
  return {};
}

void refuse_unsafe_backup_folder(const DataDirectory& data, const fs::path& folder) {
  const fs::path real = fs::weakly_canonical(folder), area = mount_area_of(real);
  if (is_within_folder(real, data.path))
    throw BadRequest(folder.string() +
                     " is inside the data directory, and would be lost with it. Choose a folder on another disk.");
  fs::path existing = real;
  while (!fs::exists(existing)) existing = existing.parent_path();
  if (!area.empty() && on_one_disk(existing, area.parent_path()))
    throw NotFound("no disk is mounted at " + folder.string() + ". Connect the disk, and open it in the file manager.");
}

}  // namespace

fs::path backup_output_file(const DataDirectory& data, const fs::path& folder) {
  const std::string name = folder.empty() ? "full" : content_hash((fs::absolute(folder) / "").lexically_normal().string());
  return data.log().replace_filename(fmt::format("backup-{:.8}.log", name));
}

BackupRecord read_backup_record(const DataDirectory& data, const fs::path& folder) {
  return backup_record_in(backup_record_file(data, folder));
}

void write_backup_record(const DataDirectory& data, const fs::path& folder, const BackupRecord& record) try {
  const AsOwnerOf owner(data.path);
  const fs::path file = backup_record_file(data, folder);
  make_private_directory(file.parent_path());
  write_private_file_atomically(file, fmt::format("{} {:d} {}\n", record.at.ns, record.same_disk, record.failure));
} catch (const std::system_error& error) {
  spdlog::info("cannot record the backup for the status: {}", error.what());
}

BackupRecord newest_backup_record(const DataDirectory& data) {
  BackupRecord newest;
  std::error_code missing;
  for (const fs::directory_entry& file : fs::directory_iterator(backup_record_file(data, {}).parent_path(), missing))
    if (!file.path().has_extension())
      if (const BackupRecord record = backup_record_in(file.path()); record.at > newest.at)
        newest = {record.at, record.same_disk};
  return newest;
}

std::string backup_folder_of(const DataDirectory& data) {
  const std::string text = fs::exists(backup_setting_file(data)) ? read_file(backup_setting_file(data)) : "";
  return text.starts_with('/') ? text.substr(0, text.find('\n')) : "";
}

void set_backup_folder(const DataDirectory& data, const std::string& folder) {
  make_private_directory(backup_setting_file(data).parent_path());
  write_private_file_atomically(backup_setting_file(data), folder + '\n');
}

bool is_lost_with_machine(const DataDirectory& data, const fs::path& folder) {
  struct statfs disk {};
  return on_one_disk(folder, data.path) || on_one_disk(folder, "/") ||
         (::statfs(folder.c_str(), &disk) == 0 && disk.f_type == TMPFS_MAGIC);
}

bool is_within_folder(const fs::path& path, const fs::path& folder) {
  const auto resolved = [](const fs::path& any) { return (fs::weakly_canonical(fs::absolute(any)) / "").string(); };
  return resolved(path).starts_with(resolved(folder));
}

bool on_one_disk(const fs::path& a, const fs::path& b) {
  struct stat left {
  }, right{};
  return ::stat(a.c_str(), &left) == 0 && ::stat(b.c_str(), &right) == 0 && left.st_dev == right.st_dev;
}

fs::path typed_backup_path(const std::string& typed) {
  const char* const home = std::getenv("HOME");
  return fs::absolute(typed.starts_with("~/") && home ? home + typed.substr(1) : typed).lexically_normal();
}

fs::path prepare_backup_folder(const DataDirectory& data, const std::string& typed) try {
  fs::path folder = typed_backup_path(typed);
  refuse_unsafe_backup_folder(data, folder);
  create_durable_directories(folder);
  if (::access(folder.c_str(), W_OK) != 0) throw std::system_error(errno, std::generic_category());
  if (is_lost_with_machine(data, folder))
    std::cerr << "warning: " << folder.string() << " is not on a separate disk. It survives the loss of this machine only if "
              << "another program copies it elsewhere.\n";
  return folder;
} catch (const std::system_error& error) {
  throw_backup_error(error, typed);
}

fs::path first_backup_series(const DataDirectory& data, const fs::path& folder) {
  return folder / fmt::format("{}{:016x}", backup_series_prefix, replication::node_identity(data.journal()));
}

std::vector<fs::path> own_backup_series(const DataDirectory& data, const fs::path& folder) {
  const std::string first = first_backup_series(data, folder).filename();
  std::vector<fs::path> own;
  for (const fs::directory_entry& inside : fs::directory_iterator(folder))
    if (inside.path().filename().string().starts_with(first) && inside.is_directory()) own.push_back(inside.path());
  std::ranges::sort(own);
  return own;
}

bool lacks_earlier_copies(const DataDirectory& data, const fs::path& folder) {
  return read_backup_record(data, folder).at != Time{} && own_backup_series(data, folder).empty();
}

void require_backup_disk(const DataDirectory& data, const fs::path& folder) {
  refuse_unsafe_backup_folder(data, fs::absolute(folder));
  const std::string remedy =
      ". Connect its disk. To start with an empty folder, run `tally backup --automatic " + shell_word(folder) + "`.";
  if (!fs::is_directory(folder)) throw NotFound("the folder " + folder.string() + " is missing" + remedy);
  if (lacks_earlier_copies(data, folder)) throw NotFound("the earlier copies are not in " + folder.string() + remedy);
}

void throw_backup_error(const std::system_error& error, const fs::path& folder) {
  const std::string cause = "cannot back up to " + folder.string() + ": " + error.code().message();
  if (service_data_directory() && (error.code().value() == EROFS || error.code().value() == EACCES))
    throw Failure(cause + ". The folder must be outside /home, belong to the user tallystick, and be in the service's " +
                  "ReadWritePaths. See docs/reference/systemd.md.");
  switch (error.code().value()) {
    case ENOSPC:
    case EDQUOT:
      throw Refused(cause + ". Free some space or choose another disk.");
    case EROFS:
      throw Failure(cause + ". Check the disk. If an older release installed your service, repeat `tally service install`.");
    case EACCES:
      throw Failure(cause + ". Choose a folder that belongs to the user of tallyd.");
    default:
      throw Failure(cause + ". Check the folder and its disk.");
  }
}

}  // namespace tally
