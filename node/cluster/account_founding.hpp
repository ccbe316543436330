// How accounts come to this node: by the directory, which every node follows, and which the founding node begins with what
// `tally cluster init` was given.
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

  // `host` makes what hosts an account here. All outlive it.
  AccountFounding(DataDirectory data, RocksDbJournal& journal, AccountDirectory& directory, const Leaderships& leaderships,
                  ClusterAccounts& accounts, Host host)
      : data_(std::move(data)),
        journal_(journal),
        directory_(directory),
        leaderships_(leaderships),
        accounts_(accounts),
        host_(std::move(host)) {}

  // One thread's: takes what is new in the directory.
  void follow();
  // One thread's: writes what was given into the directory once its log is led, and again where that was cut short. `format`:
  // what the cluster begins with.
  // Where `given` names none, all that a profile is kept of, unless the directory had accounts before.
  void found_given(std::uint16_t format, const std::optional<std::vector<std::string>>& given);

  // From any thread. Given to any node, the one that leads the directory writes it; returns when this node has the account, too.
  // Throws Failure.
  struct Added {
    Symbol account;
    bool anew = false;  // false: it was there, with the same profile
  };
  Added add(const std::string& profile, const LeaderCalls& leaders) const;
  bool add_here(const std::string& profile) const;  // at the node that leads the directory

 private:
  void take(const DirectoryRow& row);

  const DataDirectory data_;
  RocksDbJournal& journal_;
  AccountDirectory& directory_;
  const Leaderships& leaderships_;
  ClusterAccounts& accounts_;
  const Host host_;
  std::vector<Symbol> unfounded_;
  bool looked_ = false;
};

}  // namespace tally
