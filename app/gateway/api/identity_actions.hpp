// The sections of the action table that user_actions() includes, and their common response.
#pragma once

#include "app/gateway/api/action.hpp"

namespace tally {

struct UserChange {
  std::vector<std::string> pending_nodes;  // cluster nodes that do not have the change yet; they get it when they reconnect
  std::optional<std::string> request{};    // the approval request's id, if the change waits for a second operator
  std::optional<std::string> link{};       // the secret of an invitation or reset link; returned only once
  std::optional<std::string> code{};       // the confirmation code of an approved link; returned only once
  std::optional<Time> expires{};           // when the approval request expires, or else the link
};
BOOST_DESCRIBE_STRUCT(UserChange, (), (pending_nodes, request, link, code, expires))

std::vector<Action> access_actions();
std::vector<Action> second_factor_actions();

}  // namespace tally
