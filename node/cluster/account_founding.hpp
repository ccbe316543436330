// The creation of accounts on this node. Every node follows the account directory, which the founding node initializes with
// the profiles given to `tally cluster init`.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "node/cluster/account_directory.hpp"
#include "node/config/data_directory.hpp"

namespace tally {

class ClusterAccounts;
class HostedAccount;
class LeaderCalls;
class Leaderships;

class AccountFounding {
 public:
  using Host = std::function<std::shared_ptr<HostedAccount>(Symbol account)>;

  // `host` creates the object that runs an account here. The references must outlive this object.
  AccountFounding(DataDirectory data, RocksDbJournal& journal, AccountDirectory& directory, const Leaderships& leaderships,
                  ClusterAccounts& accounts, Host host)
      : data_(std::move(data)),
        journal_(journal),
        directory_(directory),
        leaderships_(leaderships),
        accounts_(accounts),
        host_(std::move(host)) {}

  // Applies the directory's new entries. Call these three from one thread.
  void follow();
  // Raises the format of a directory that an earlier version wrote, once this node leads it.
  void record_format();
  // Writes the initial accounts once this node leads the directory, and resumes an interrupted attempt. Without `given`, it adds
  // every account that has a local profile, unless the directory already had accounts.
  void found_given(const std::optional<std::vector<std::string>>& given);

  // add() is thread-safe and works on any node. The directory's leader writes the account, and the call returns when this
  // node has it too. Throws Failure.
  struct Added {
    Symbol account;
    bool anew = false;  // false if the account already existed with the same profile
  };
  Added add(const std::string& profile, const LeaderCalls& leaders) const;
  bool add_here(const std::string& profile) const;  // only on the directory's leader

 private:
  void register_account(const DirectoryRow& row);

  const DataDirectory data_;
  RocksDbJournal& journal_;
  AccountDirectory& directory_;
  const Leaderships& leaderships_;
  ClusterAccounts& accounts_;
  const Host host_;
  std::vector<Symbol> pending_accounts_;
  bool initial_accounts_listed_ = false;
};

}  // namespace tally
