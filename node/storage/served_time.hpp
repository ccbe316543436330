// The last time at which this node saw a leader run an account, so that a signal could arrive. An idle account writes nothing to
// its journal, so this time has a file of its own. The file is not synced, and an older time only makes an outage look longer.
#pragma once

#include <fstream>

#include "messages/ids.hpp"
#include "node/config/data_directory.hpp"

namespace tally {

inline constexpr std::int64_t served_time_interval_ns = 5 * ns_per_s;
// A restored account has missed whatever arrived after its backup, however recent that is.
inline constexpr Time served_before_restore{0};

inline std::filesystem::path served_time_file(const DataDirectory& data, Symbol account) {
  return data.path / "served" / account.text();
}

// Ignores errors, because a full disk must not stop anything.
inline void write_served_time(const DataDirectory& data, Symbol account, Time at) {
  const std::filesystem::path file = served_time_file(data, account);
  std::error_code ignored;
  std::filesystem::create_directory(file.parent_path(), ignored);
  std::ofstream(file) << at.ns << '\n';
}

inline std::optional<Time> read_served_time(const DataDirectory& data, Symbol account) {
  Time at;
  return std::ifstream(served_time_file(data, account)) >> at.ns ? std::optional(at) : std::nullopt;
}

}  // namespace tally
