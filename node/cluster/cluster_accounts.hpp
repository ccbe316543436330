// The cluster's accounts that this node knows of. An account is "hosted" (runs here) while this node is its leader.
//
// Thread-safe. The mutex guards only the map.
#pragma once

#include <boost/json/object.hpp>
#include <map>
#include <memory>
#include <shared_mutex>
#include <vector>

#include "messages/symbol.hpp"

namespace tally {

class HostedAccount;

class ClusterAccounts {
 public:
  using Account = std::shared_ptr<HostedAccount>;

  std::vector<Symbol> names() const;
  std::vector<Symbol> hosted() const;
  Account find(Symbol account) const;                       // null if there is no such account
  Symbol chosen(const boost::json::object& request) const;  // the account that a request addresses; throws Failure
  void add(Symbol name, Account account);

  void step_aside();  // transfers all leaderships in parallel, with a timeout
  void step_back();   // undoes step_aside(), so that this node may lead again
  void end();         // stops and removes all accounts in parallel, and waits for them

 private:
  std::vector<Account> all() const;

  mutable std::shared_mutex mutex_;
  std::map<Symbol, Account> accounts_;
};

}  // namespace tally
