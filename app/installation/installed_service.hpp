// The systemd services that run an account on this machine.
//
// A personal service runs as the account's owner. Its unit file is also the only record of that user's default account, so the
// two cannot disagree. The package's service runs as the user `tallystick`.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace tally {

// If this environment variable is not empty, no service is found. Tests and drills set it, so that they cannot reach a real
// account.
inline constexpr const char* ignore_service_variable = "TALLY_IGNORE_SERVICE";

struct InstalledService {
  std::string unit;  // such as "tallyd-ada"
  uid_t owner = 0;
  std::filesystem::path data;

  bool is_personal() const { return unit != "tallyd"; }
  std::filesystem::path unit_file() const;                              // of a personal service
  std::vector<std::string> words_of(const std::string& setting) const;  // of its ExecStart or Environment
};

// The personal services, and the package's if it appears to have an account.
std::vector<InstalledService> installed_services();
std::optional<InstalledService> personal_service(uid_t owner);

uid_t invoking_user();                // under sudo, the user who typed the command
std::string login_name(uid_t owner);  // the number, if the user has no name
std::string personal_unit_name(uid_t owner);

// `command` starts tallyd, and `environment` has entries of the form NAME=VALUE. Throws CommandFailed if a unit cannot hold them.
std::string unit_file_text(const InstalledService& service, const std::vector<std::string>& command,
                           const std::vector<std::string>& environment);

}  // namespace tally
