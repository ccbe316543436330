// Rules of user management that depend on the state of the trading accounts.
#pragma once

#include "app/gateway/api/action.hpp"

namespace tally {

// The node's only account, or else those in which the investor or signal source exists. Throws TryAgain while they are loading.
std::vector<std::string> candidate_accounts(Mirrors& mirrors, const DataDirectory& data, Role role, const std::string& of);

// The account to which a new login or token is bound. Empty if the role has access to all accounts, or if the account is not
// known yet.
std::string account_for_login(const RequestContext& context, Role role, const std::string& of,
                              const std::optional<std::string>& named);

// Operators have access to every account. If one account requires a second approval, changes to any user therefore need it.
ApprovalPolicy approval_policy(const RequestContext& context);

// A sole operator who turned on the second approval could neither approve anything nor turn it off again. These throw Denied.
void refuse_lockout(const RequestContext& context, const TransferPolicy& policy);
void refuse_lockout_by_config(const RequestContext& context, const boost::json::object& config_apply);

inline Requester requester_of(const RequestContext& context) { return {context.who, context.request.peer}; }

}  // namespace tally
