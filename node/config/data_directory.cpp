#include "node/config/data_directory.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "node/config/rehearsal_guard.hpp"
#include "node/core/account_choice.hpp"
#include "node/core/checksummed_file.hpp"
#include "node/config/profile.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace fs = std::filesystem;
namespace {

// A location that this user cannot inspect, such as a closed working directory, offers no default profile.
bool is_default_candidate(const fs::path& file) {
  std::error_code inaccessible;
  return fs::exists(file, inaccessible);
}

// In a checkout cfg/ lies above the program, where it was installed in share/tallystick/ beside bin/.
std::optional<fs::path> default_above(fs::path directory) {
  for (; !directory.empty(); directory = directory.parent_path()) {
    for (const char* place : {"cfg/default.yaml", "share/tallystick/cfg/default.yaml"})
      if (const fs::path candidate = directory / place; is_default_candidate(candidate)) return candidate;
    if (directory == directory.root_path()) break;
  }
  return std::nullopt;
}

// None where it is the profile of another account, or no account can be called so. A profile that cannot be read is still that of
// its account: whoever needs it says what is wrong.
std::optional<Symbol> account_kept_in(const fs::path& file) {
  try {
    const AccountId account(file.stem().string());
    if (read_profile(file).account.account != account) return std::nullopt;
    return account.symbol();
  } catch (const ProfileError&) {
    return Symbol(file.stem().string());
  } catch (const std::exception&) {
    return std::nullopt;
  }
}

}  // namespace

std::optional<DataDirectory> service_data_directory() {
  const DataDirectory data{package_service_directory};
  struct stat status {};
  if (::geteuid() == 0 || ::stat(data.path.c_str(), &status) != 0 || status.st_uid != ::geteuid()) return std::nullopt;
  return data;
}

Symbol keep_account_profile(const DataDirectory& data, const std::string& profile) {
  const Symbol account = read_profile_text(profile, "the profile").account.account.symbol();
  make_private_directory(data.accounts());
  keep_file(data.account_profile(account), profile);
  return account;
}

std::vector<Symbol> accounts_kept(const DataDirectory& data, const std::function<void(const fs::path&)>& left_out) {
  std::vector<Symbol> accounts;
  if (!fs::exists(data.accounts())) return accounts;
  for (const fs::directory_entry& file : fs::directory_iterator(data.accounts())) {
    if (file.path().extension() != ".yaml") continue;
    if (const auto account = account_kept_in(file.path())) accounts.push_back(*account);
    else if (left_out) left_out(file.path());
  }
  std::sort(accounts.begin(), accounts.end());
  return accounts;
}

fs::path profile_file(const std::optional<fs::path>& named, const std::optional<fs::path>& data,
                      const std::optional<std::string>& account) {
  if (named) return *named;
  if (data)
    if (const auto accounts = accounts_kept({*data}); !accounts.empty())
      return DataDirectory{*data}.account_profile(chosen_account(accounts, account));
  if (data)
    if (const fs::path kept = DataDirectory{*data}.profile(); fs::exists(kept)) return kept;
  if (is_default_candidate("cfg/default.yaml")) return "cfg/default.yaml";
  std::error_code unknown;
  if (const auto found = default_above(fs::read_symlink("/proc/self/exe", unknown).parent_path())) return *found;
  throw ProfileError("no profile found: the default profile is not installed with this program. Specify one with --profile FILE");
}

// One that was made by hand is closed to others, too, unless it holds something else.
void make_directory(const DataDirectory& data) {
  bind_to_clock(data);
  const bool ours = !fs::exists(data.path) || data.has_journal() || fs::exists(data.profile()) ||
                    std::all_of(fs::directory_iterator(data.path), fs::directory_iterator(),
                                [](const fs::directory_entry& entry) { return entry.path().filename() == "lost+found"; });
  if (ours) make_private_directory(data.path);
}

void keep_profile(const DataDirectory& data, const fs::path& profile) {
  const AsOwnerOf owner(data.path);
  keep_file(data.profile(), read_file(profile));
}

}  // namespace tally
