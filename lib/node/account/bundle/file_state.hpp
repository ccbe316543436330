// The decision whether a local file replaces the version in force. It is a compare-and-swap of the whole file, and does no I/O.
// Modification times make no difference.
#pragma once

#include "node/account/bundle/bundle_log.hpp"

namespace tally {

enum class FileState : std::uint8_t {
  in_force,
  edited,    // from the version in force, which it may therefore replace
  outdated,  // not edited, but another version has replaced it
  conflict   // edited from another version, or from an unknown one
};

// Whether the node is starting with this file as its --profile.
enum class NamedAtStart : std::uint8_t { no, yes, superseded };

// A content is the text of a YAML file, and the hash of any other.
struct FileFacts {
  std::string local{};
  std::string in_force{};
  std::optional<std::string> baseline{};  // the file when the node last took it, wrote it or found it in force
  bool was_in_force = false;              // an earlier version has the local content
  bool is_profile = false;
  NamedAtStart named = NamedAtStart::no;
};

FileState file_state(const FileFacts& file);

struct NamedProfile {
  std::filesystem::path path{};
  std::string text{};
  std::optional<std::string> last_read{};  // the named profile when the node last took one
};

// Whether `recorded` is the profile `text`, apart from product terms that `text` leaves to the broker.
bool has_same_settings(const std::string& text, const std::string& recorded);

// Whether an operator has replaced this content through the command line or the API, so that a start must not bring it back.
// `content_of` loads the profile of a version.
bool is_superseded(const NamedProfile& named, const BundleLog& log,
                   const std::function<std::string(const BundleFile&)>& content_of);

}  // namespace tally
