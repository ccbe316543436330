// The rule for whether a local configuration file replaces the active version (the version "in force"). It is a compare-and-swap
// of the whole file. It does no I/O and ignores modification times.
#pragma once

#include "node/account/bundle/bundle_log.hpp"

namespace tally {

enum class FileState : std::uint8_t {
  in_force,
  edited,    // an edit based on the active version, which it may therefore replace
  outdated,  // not edited, but another version has replaced it
  conflict   // an edit based on an older or unknown version
};

// Whether the node is starting with this file as its --profile.
enum class NamedAtStart : std::uint8_t { no, yes, superseded };

// The inputs of file_state(). Each string holds the text of a YAML file, or the hash of any other file.
struct FileFacts {
  std::string local{};
  std::string in_force{};
  // The content when the node last accepted or wrote the file, or found it equal to the active version.
  std::optional<std::string> baseline{};
  bool was_in_force = false;  // an earlier version has the local content
  bool is_profile = false;
  NamedAtStart named = NamedAtStart::no;
};

FileState file_state(const FileFacts& file);

struct NamedProfile {
  std::filesystem::path path{};
  std::string text{};
  std::optional<std::string> last_read{};  // the content of the --profile file that the node last accepted
};

// Whether two profiles have the same settings, ignoring product terms that `text` omits and the broker supplies.
bool has_same_settings(const std::string& text, const std::string& recorded);

// Whether an operator has replaced this content through the command line or the API, so that a start must not bring it back.
// `content_of` loads the profile of a version.
bool is_superseded(const NamedProfile& named, const BundleLog& log,
                   const std::function<std::string(const BundleFile&)>& content_of);

}  // namespace tally
