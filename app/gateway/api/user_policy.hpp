// The rules about users that depend on the state of the accounts.
#pragma once

#include "app/gateway/api/action.hpp"

namespace tally {

// The node's only account, or else those in which the investor or signal source exists. Throws TryAgain while they are loading.
std::vector<std::string> candidate_accounts(Mirrors& mirrors, const DataDirectory& data, Role role, const std::string& of);

// The account of a new login or token. It is empty for roles that reach all accounts, and if it cannot be known yet.
std::string account_for_login(const RequestContext& context, Role role, const std::string& of,
                              const std::optional<std::string>& named);

// Operators reach every account, so one account's second approval applies to all users.
ApprovalPolicy approval_policy(const RequestContext& context);

// A sole operator who turned on the second approval could neither approve anything nor turn it off again. These throw Denied.
void refuse_lockout(const RequestContext& context, const TransferPolicy& policy);
void refuse_lockout_by_config(const RequestContext& context, const boost::json::object& config_apply);

inline Requester requester_of(const RequestContext& context) { return {context.who, context.request.peer}; }

}  // namespace tally
