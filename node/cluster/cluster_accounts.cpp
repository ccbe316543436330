#include "node/cluster/cluster_accounts.hpp"

#include <boost/json.hpp>
#include <chrono>
#include <mutex>

#include "node/core/account_choice.hpp"
#include "node/cluster/hosted_account.hpp"
#include "node/core/request_fields.hpp"

namespace tally {
namespace {

using namespace std::chrono_literals;

constexpr auto patience = 10s;   // for all of them, to be taken down

}  // namespace

std::vector<Symbol> ClusterAccounts::names() const {
  std::vector<Symbol> names;
  std::shared_lock lock(mutex_);
  for (const auto& [name, account] : accounts_) names.push_back(name);
  return names;
}

std::vector<ClusterAccounts::Account> ClusterAccounts::all() const {
  std::vector<Account> all;
  std::shared_lock lock(mutex_);
  for (const auto& [name, account] : accounts_) all.push_back(account);
  return all;
}

std::vector<Symbol> ClusterAccounts::hosted() const {
  std::vector<Symbol> hosted;
  for (const Symbol name : names())
    if (const Account account = find(name); account && account->hosts()) hosted.push_back(name);
  return hosted;
}

ClusterAccounts::Account ClusterAccounts::find(Symbol account) const {
  std::shared_lock lock(mutex_);
  const auto found = accounts_.find(account);
  return found == accounts_.end() ? nullptr : found->second;
}

Symbol ClusterAccounts::chosen(const boost::json::object& request) const {
  return chosen_account(names(), request.contains("account") ? std::optional(text_at(request, "account")) : std::nullopt);
}

void ClusterAccounts::add(Symbol name, Account account) {
  std::unique_lock lock(mutex_);
  accounts_.emplace(name, std::move(account));
}

void ClusterAccounts::step_aside() {
  const std::vector<Account> accounts = all();
  for (const Account& account : accounts) account->begin_step_aside();
  const auto until = std::chrono::steady_clock::now() + patience;
  for (const Account& account : accounts) account->finish_step_aside(until);
}

void ClusterAccounts::step_back() {
  for (const Account& account : all()) account->step_back();
}

void ClusterAccounts::end() {
  std::map<Symbol, Account> ended;
  {
    std::unique_lock lock(mutex_);
    ended.swap(accounts_);
  }
  for (const auto& [name, account] : ended) account->begin_end();
}

}  // namespace tally
