// Where one node keeps everything: its journal, its socket, its log and the profile it was first started with; a node of a
// cluster has one profile an account, in accounts/.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "messages/symbol.hpp"

namespace tally {

struct DataDirectory {
  std::filesystem::path path;

  std::filesystem::path journal() const { return path / "journal"; }
  std::filesystem::path socket() const { return path / "node.sock"; }
  std::filesystem::path log() const { return path / "log" / "node.log"; }
  std::filesystem::path profile() const { return path / "profile.yaml"; }

  std::filesystem::path accounts() const { return path / "accounts"; }
  std::filesystem::path account_profile(Symbol account) const { return accounts() / (std::string(account.text()) + ".yaml"); }

  // Of a node of a cluster: its certificate, and the authority that makes them, where it has one.
  std::filesystem::path certificates() const { return path / "certificates"; }
  std::filesystem::path authority() const { return path / "authority"; }

  bool has_journal() const { return std::filesystem::exists(journal()); }
};

inline constexpr const char* package_service_directory = "/var/lib/tallystick";

// The directory of the systemd service, if it belongs to this user and this user is not root.
std::optional<DataDirectory> service_data_directory();

// The profile to go by: the one that is named; else the one that `data` was started with, in a cluster that of the account; else
// cfg/default.yaml, found beside the caller or above the program. Throws ProfileError; Failure as chosen_account does.
std::filesystem::path profile_file(const std::optional<std::filesystem::path>& named,
                                   const std::optional<std::filesystem::path>& data,
                                   const std::optional<std::string>& account = {});

// Keeps a profile's text as that of the account it names, which it answers. Throws ProfileError,
// std::filesystem::filesystem_error.
Symbol keep_account_profile(const DataDirectory& data, const std::string& profile);
// Of which a profile is kept in accounts/, ascending. What people and editors leave beside them is no account: copies, whose text
// names another one, and names that no account can have. `left_out` is told of these.
std::vector<Symbol> accounts_kept(const DataDirectory& data,
                                  const std::function<void(const std::filesystem::path&)>& left_out = nullptr);

// Makes the directory, for this user alone, whoever made it before. Throws std::filesystem::filesystem_error.
void make_directory(const DataDirectory& data);

// Keeps the profile in it, so that later commands need only --data; what was kept is replaced.
void keep_profile(const DataDirectory& data, const std::filesystem::path& profile);

}  // namespace tally
