// Writes security-related refusals to the audit log: violations of the API's allow-lists and upload limits. Ordinary input errors
// are not logged.
#pragma once

#include "app/gateway/users/users.hpp"
#include "node/account/bundle/api_keys.hpp"
#include "node/account/bundle/upload_limits.hpp"

namespace tally {

// `error` may come from the node or from a run's process, so only the code in its text identifies it.
inline void audit_refusal(Users& users, const Requester& by, const std::string& request, const std::string& error,
                          Users::Repeats repeats = Users::Repeats::record) {
  if (error.find(command_line_only) != std::string::npos || error.find(upload_too_large) != std::string::npos)
    users.record_refusal(by, request, error, repeats);
}

}  // namespace tally
