#include "app/installation/installed_service.hpp"

#include <pwd.h>
#include <spdlog/fmt/fmt.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <iomanip>
#include <sstream>

#include "app/exit_code.hpp"
#include "node/config/data_directory.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;

constexpr const char* unit_directory = "/etc/systemd/system";

// cfg/tallyd.service explains the settings that both units have. This one may write wherever its owner may. A list of writable
// paths would have to name the backup folder, and systemd starts no unit that names a path which root cannot inspect, as on FUSE.
constexpr const char* personal_unit_template =
    R"(# `tally service install` writes this file. To change a setting, run `sudo systemctl edit {unit}`.
[Unit]
Description=Tallystick trading node
Documentation=man:tallyd(1)
RequiresMountsFor={data} {program}
Wants=network-online.target
After=network-online.target
X-DefaultAccount={default_account}

[Service]
User={owner}
WorkingDirectory=-{folder}
ExecStart={command}
Environment={environment}
Restart=on-failure
RestartSec=5
WatchdogSec=60
WatchdogSignal=SIGKILL
NotifyAccess=main
RestartPreventExitStatus=2 5
KillMode=mixed
OOMPolicy=continue
TimeoutStopSec=60
UMask=0077
NoNewPrivileges=yes
PrivateTmp=yes
CapabilityBoundingSet=
LockPersonality=yes
ProtectControlGroups=yes
ProtectKernelModules=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes

[Install]
WantedBy=multi-user.target
)";

std::optional<uid_t> parse_user_id(std::string_view text) {
  uid_t id = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), id);
  if (error == std::errc() && end == text.end()) return id;
  const passwd* const user = ::getpwnam(std::string(text).c_str());
  return user ? std::optional(user->pw_uid) : std::nullopt;
}

std::string unit_setting(const std::string& text, const std::string& key) {
  const std::size_t line = text.find('\n' + key + '=');
  if (line == std::string::npos) return "";
  const std::size_t value = line + key.size() + 2;
  return text.substr(value, text.find('\n', value) - value);
}

// The settings of a unit differ in how they escape the refused characters.
std::string escaped_for_unit(const std::string& text) {
  std::string escaped;
  for (const char c : text) {
    if (static_cast<unsigned char>(c) < ' ' || c == '"' || c == '\\' || c == '$')
      throw CommandFailed(exit_usage, "a service cannot use '" + text +
                                          "'. Remove its double quotes, backslashes, dollar signs and control characters.");
    escaped.append(c == '%' ? 2 : 1, c);
  }
  return escaped;
}

std::string quoted_for_unit(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) line.append(line.empty() ? "\"" : " \"").append(escaped_for_unit(word)).append("\"");
  return line;
}

// The package always creates the directory, and closes it to other users. They can see only whether it has subdirectories (except
// on Btrfs), and whether the unit is enabled or running.
std::optional<InstalledService> package_service() {
  const DataDirectory data{package_service_directory};
  struct stat status {};
  if (::stat(data.path.c_str(), &status) != 0) return std::nullopt;
  std::error_code closed, ignored;
  const bool has_account = fs::exists(data.journal(), closed) || (closed && status.st_nlink > 2) ||
                           fs::is_symlink(fs::path(unit_directory) / "multi-user.target.wants/tallyd.service", ignored) ||
                           fs::is_symlink("/run/systemd/units/invocation:tallyd.service", ignored);
  return has_account ? std::optional(InstalledService{"tallyd", status.st_uid, data.path}) : std::nullopt;
}

}  // namespace

fs::path InstalledService::unit_file() const { return fs::path(unit_directory) / (unit + ".service"); }

std::vector<std::string> InstalledService::words_of(const std::string& setting) const {
  std::istringstream line(unit_setting(read_file(unit_file()), setting));
  std::vector<std::string> words;
  for (std::string word; line >> std::quoted(word);) {
    for (std::size_t at = 0; (at = word.find("%%", at)) != std::string::npos; ++at) word.erase(at, 1);
    words.push_back(word);
  }
  return words;
}

std::vector<InstalledService> installed_services() {
  std::vector<InstalledService> services;
  if (const char* ignored = std::getenv(ignore_service_variable); ignored && *ignored) return services;
  std::error_code without_systemd;
  for (const auto& file : fs::directory_iterator(unit_directory, without_systemd)) {
    const std::string unit = file.path().stem();
    if (!unit.starts_with("tallyd-") || file.path().extension() != ".service") continue;
    const std::string text = read_if_there(file.path()).value_or(""), data = unit_setting(text, "X-DefaultAccount");
    if (data.empty()) continue;  // an administrator's own unit
    if (const auto owner = parse_user_id(unit_setting(text, "User"))) services.push_back({unit, *owner, data});
  }
  std::ranges::sort(services, {}, &InstalledService::unit);
  if (const auto service = package_service()) services.push_back(*service);
  return services;
}

std::optional<InstalledService> personal_service(uid_t owner) {
  for (const InstalledService& service : installed_services())
    if (service.is_personal() && service.owner == owner) return service;
  return std::nullopt;
}

uid_t invoking_user() {
  const char* const caller = std::getenv("SUDO_UID");
  return ::geteuid() == 0 && caller ? parse_user_id(caller).value_or(0) : ::geteuid();
}

std::string login_name(uid_t owner) {
  const passwd* const user = ::getpwuid(owner);
  return user ? user->pw_name : std::to_string(owner);
}

std::string personal_unit_name(uid_t owner) {
  const std::string name = login_name(owner);
  const bool fits =
      std::ranges::all_of(name, [](unsigned char c) { return std::isalnum(c) || c == '-' || c == '_' || c == '.'; });
  return "tallyd-" + (fits ? name : std::to_string(owner));
}

std::string unit_file_text(const InstalledService& service, const std::vector<std::string>& command,
                           const std::vector<std::string>& environment) {
  return fmt::format(fmt::runtime(personal_unit_template), fmt::arg("unit", service.unit), fmt::arg("owner", service.owner),
                     fmt::arg("default_account", service.data.string()), fmt::arg("data", quoted_for_unit({service.data})),
                     fmt::arg("folder", escaped_for_unit(service.data.parent_path())),
                     fmt::arg("program", quoted_for_unit({command.front()})), fmt::arg("command", quoted_for_unit(command)),
                     fmt::arg("environment", quoted_for_unit(environment)));
}

}  // namespace tally
