// A file-backed cache of each account's trading mode, which is used while the account has no leader to report it.
#include "app/gateway/status/known_modes.hpp"

#include <spdlog/spdlog.h>
#include <sys/stat.h>

#include <fstream>
#include <system_error>

#include "persistence/atomic_file.hpp"

namespace tally {

KnownModes::KnownModes(std::filesystem::path file) : file_(std::move(file)) {
  std::ifstream lines(file_);
  for (std::string account, mode; lines >> account >> mode;)
    if (mode == "paper" || mode == "real" || mode == "dry_run") modes_[account] = mode;
}

// Stores the modes that `health` reports, and fills in the missing ones from the cache.
void KnownModes::complete(NodeHealth& health) {
  bool changed = false;
  for (AccountHealth& account : health.accounts) {
    std::string& cached_mode = modes_[account.account];
    if (account.hosted.venue.empty()) account.hosted.mode = cached_mode;  // a leader always names its venue
    changed = changed || cached_mode != account.hosted.mode;
    cached_mode = account.hosted.mode;
  }
  if (!changed) return;
  std::string lines;
  for (const auto& [account, mode] : modes_)
    if (!mode.empty()) lines.append(account).append(" ").append(mode).append("\n");
  ::mkdir(file_.parent_path().c_str(), S_IRWXU);  // it is missing on the console's first start
  try {
    write_private_file_atomically(file_, lines);
  } catch (const std::system_error& error) {
    spdlog::warn("console: cannot store the trading modes in {}: {}", file_.string(), error.what());
    std::error_code ignored;
    std::filesystem::remove(file_, ignored);  // a missing mode is safer than an outdated one
  }
}

}  // namespace tally
