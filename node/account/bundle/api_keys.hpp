// The allow-lists of the keys that the API may change in a profile and in a strategy. Any other key is refused.
//
// Documents are compared after parsing, so quotes and aliases hide nothing. Invalid YAML and duplicate keys throw ProfileError.
// Nothing here opens a file.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>

namespace tally {

// Prefix of every allow-list error. The console records these errors in the audit log.
inline constexpr const char* command_line_only = "COMMAND_LINE_ONLY: ";

struct ForbiddenChange {
  std::string section{};  // the top-level key
  std::string refusal{};
};

std::optional<ForbiddenChange> forbidden_profile_change(const std::string& before, const std::string& after);

// An empty `before` or `after` means that the strategy does not exist. `may_read` is called with each new calendar file path, as
// written in the strategy.
std::optional<ForbiddenChange> forbidden_strategy_change(const std::string& name, const std::string& before,
                                                         const std::string& after,
                                                         const std::function<bool(const std::filesystem::path&)>& may_read);

// Whether a strategy's path stays inside the unpacked configuration. A `..` after a folder is refused, because the folder may be
// a symlink.
bool is_bundled_path(const std::filesystem::path& path);

// Builds the error message from the error code, `cause` and the remedy.
std::string api_refusal(const std::string& cause);

}  // namespace tally
