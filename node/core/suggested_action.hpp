// An action from messages/actions.def, as the status and the API carry it.
#pragma once

#include <boost/describe/class.hpp>
#include <string>
#include <vector>

namespace tally {

struct SuggestedAction {
  std::string kind{};                    // its name in messages/actions.def
  std::vector<std::string> arguments{};  // in the order of the action's command
  bool operator==(const SuggestedAction&) const = default;
};
BOOST_DESCRIBE_STRUCT(SuggestedAction, (), (kind, arguments))

}  // namespace tally
