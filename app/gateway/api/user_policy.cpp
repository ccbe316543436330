// Rules of user management that depend on the trading accounts: which account a login belongs to, and whether changes need a
// second operator's approval. The parameter `of` names the investor or signal source that a login represents.
#include "app/gateway/api/user_policy.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "actors/transfers/transfers.hpp"
#include "node/account/bundle/config_views.hpp"
#include "node/config/profile.hpp"
#include "node/config/profile_in_force.hpp"

namespace tally {
namespace {

// A cluster node may know an account whose journal it has not received yet.
std::vector<Symbol> complete_account_list(const Mirrors& mirrors, const DataDirectory& data) {
  std::vector<Symbol> accounts = mirrors.accounts();
  const auto is_missing = [&](Symbol account) { return std::ranges::count(accounts, account) == 0; };
  if ((accounts.empty() && data.has_journal()) || std::ranges::any_of(accounts_kept(data), is_missing))
    throw TryAgain("the console has not loaded every account yet. Check that tallyd is running, and try again");
  return accounts;
}

bool has_investor_or_source(const AccountStatement& statement, Role role, const std::string& name) {
  return std::ranges::any_of(statement.investors, [&](const InvestorStatement& investor) {
    if (role == Role::investor) return investor.investor.text() == name;
    return std::ranges::any_of(investor.subscriptions,
                               [&](const SubscriptionStatement& one) { return one.source.text() == name; });
  });
}

std::optional<TransferPolicy> transfer_policy_in(const std::string& profile) {
  try {
    return read_profile_text(profile, bundled_profile).transfers;
  } catch (const ProfileError&) {
    return std::nullopt;  // the node refuses this profile, and reports the line
  }
}

}  // namespace

std::vector<std::string> candidate_accounts(Mirrors& mirrors, const DataDirectory& data, Role role, const std::string& of) {
  const std::vector<Symbol> accounts = complete_account_list(mirrors, data);
  if (accounts.size() == 1) return {std::string(accounts.front().text())};
  if (accounts.empty() || !std::ranges::all_of(accounts, [&](Symbol account) { return mirrors.caught_up(account); }))
    throw TryAgain("the console is still loading the accounts. Try again in a moment");
  std::vector<std::string> candidates;
  for (const Symbol account : accounts)
    if (mirrors.with(account, {}, [&](AccountMirror& mirror) { return has_investor_or_source(mirror.statement(), role, of); }))
      candidates.emplace_back(account.text());
  return candidates;
}

std::string account_for_login(const RequestContext& context, Role role, const std::string& of,
                              const std::optional<std::string>& named) {
  if (named) return std::string(context.mirrors.account_named(*named).text());
  if (!is_account_bound(role) || context.mirrors.accounts().empty()) return {};
  const std::vector<std::string> candidates = candidate_accounts(context.mirrors, context.data, role, of);
  if (candidates.size() > 1) throw BadRequest("'" + of + "' exists in several accounts. Choose one in the field 'account'");
  return candidates.empty() ? "" : candidates.front();
}

ApprovalPolicy approval_policy(const RequestContext& context) {
  ApprovalPolicy approval;
  try {
    for (const Symbol account : complete_account_list(context.mirrors, context.data)) {
      context.mirrors.require_loaded(account);
      const TransferPolicy policy = context.mirrors.with(
          account, {}, [&](AccountMirror& mirror) { return mirror.states().state<Transfers>(account).policy; });
      if (policy.control() == TransferControl::second_approval)
        approval.expiry_ns = std::min(approval.expiry_ns.value_or(INT64_MAX), policy.approval_expiry_ms * ns_per_ms);
    }
  } catch (const TryAgain&) {
    approval.known = false;
  }
  return approval;
}

void refuse_lockout(const RequestContext& context, const TransferPolicy& policy) {
  if (policy.control() == TransferControl::second_approval && context.users.directory()->operators() < 2)
    throw Denied(
        "you are the only operator, so nobody could give a second approval. Invite another operator, and wait until they have "
        "set a password");
}

void refuse_lockout_by_config(const RequestContext& context, const boost::json::object& config_apply) {
  const auto stored_profile = [&](const boost::json::value& version) {
    const std::string account(account_from_path(context).text());
    return config_view<ConfigListing>(context.mirrors.journal().ask({{"op", "config_read"}, {"version", version}}, account))
        .profile;
  };
  std::optional<TransferPolicy> next;
  if (const auto* version = config_apply.if_contains("rollback")) next = transfer_policy_in(stored_profile(*version));
  if (const auto* files = config_apply.if_contains("files"))
    if (const auto* text = files->as_object().if_contains(bundled_profile))
      next = transfer_policy_in(std::string(text->as_string()));
  if (next && next != transfer_policy_in(stored_profile(0))) refuse_lockout(context, *next);
}

}  // namespace tally
