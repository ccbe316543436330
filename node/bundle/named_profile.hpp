// The profile that was passed with --profile, and the rule that decides whether a start puts it in force.
//
// The rule compares settings only. Comments, layout and modification times make no difference.
#pragma once

#include "node/bundle/bundle_log.hpp"

namespace tally {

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
