// Stages the files of a new account for `tally init`, and moves them into the data directory. The journal is moved last, so an
// interruption leaves no partial account.
#include "app/setup/account_draft.hpp"

#include <algorithm>

#include "app/setup/broker_access.hpp"
#include "node/core/failure.hpp"
#include "node/storage/directory_lock.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

constexpr const char* publishing_marker = ".init-unfinished";  // marks the directory's files as an unfinished draft

void require_no_account(const DataDirectory& data) {
  if (data.has_journal() || std::filesystem::exists(data.accounts()))
    throw Refused(data.path.string() +
                  " already holds an account. Change it with `tally config apply`, or choose another directory with --data");
}

void require_replaceable(const DataDirectory& data, const std::filesystem::path& name) {
  if (std::filesystem::exists(data.path / name) && !std::filesystem::exists(data.path / publishing_marker))
    throw Refused((data.path / name).string() + " would be overwritten. Move it, or choose another directory with --data");
}

std::filesystem::path draft_location(const DataDirectory& data) {
  require_directory_owner(data.path);
  require_no_account(data);
  for (const char* name : {"profile.yaml", "broker.yaml", "broker.key", "strategies"}) require_replaceable(data, name);
  make_directory(data);
  return std::filesystem::absolute(data.path / "init");
}

}  // namespace

AccountDraft::AccountDraft(DataDirectory target) : target_(std::move(target)), staged_(draft_location(target_)) {}

void AccountDraft::write(const std::string& name, const std::string& content) const {
  const std::filesystem::path file = path() / name;
  if (read_if_there(file).value_or(content) != content)
    throw BadRequest("two different files would be stored as " + name + ". Rename one of them");
  create_durable_directories(file.parent_path());
  write_file_atomically(file, content);
}

void AccountDraft::publish() const { publish_account({path()}, target_); }

bool is_unused(const DataDirectory& data) {
  if (data.has_journal()) return false;
  if (std::filesystem::exists(data.path / publishing_marker)) return true;
  return std::ranges::all_of(std::filesystem::directory_iterator(data.path), [](const auto& entry) {
    const std::string name = entry.path().filename();
    return name.starts_with('.') || name == "lost+found" || name == "starting" || name == "log";
  });
}

void publish_account(const DataDirectory& draft, const DataDirectory& target) {
  const DirectoryLock no_node_starts(target);
  if (!is_unused(target)) require_no_account(target);
  std::vector<std::filesystem::path> names;
  for (const auto& entry : std::filesystem::directory_iterator(draft.path))
    if (entry.path() != draft.journal()) names.push_back(entry.path().filename());
  for (const auto& name : names) require_replaceable(target, name);
  write_file_atomically(target.path / publishing_marker, "");
  for (const auto& name : names) {
    std::filesystem::remove_all(target.path / name);
    std::filesystem::rename(draft.path / name, target.path / name);
  }
  sync_directory(target.path);
  std::filesystem::rename(draft.journal(), target.journal());
  std::filesystem::remove(target.path / publishing_marker);
  sync_directory(target.path);
}

}  // namespace tally
