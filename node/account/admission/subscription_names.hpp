// An index from each subscription name in an account to its investor. An investor entity cannot see other investors'
// subscriptions, so the command queue checks here that a name is unique. Thread-safe.
#pragma once

#include <map>
#include <mutex>
#include <span>

#include "persistence/journal.hpp"

namespace tally {

class SubscriptionNames {
 public:
  // Whether another investor has one of the names, as of the committed entries. Reads the entries since the last call.
  bool is_taken(const Journal& journal, Symbol account, InvestorId investor, std::span<const SubscriptionId> names);
  bool is_taken(const Journal& journal, Symbol account, const AddSubscription& add) {
    return is_taken(journal, account, add.investor, {&add.subscription, 1});
  }

 private:
  struct Owners {
    Offset through = 0;
    std::map<SubscriptionId, InvestorId> investors;
    BOOST_DESCRIBE_CLASS(Owners, (), (through, investors), (), ())
  };

  std::mutex mutex_;
  Owners owners_;
};

}  // namespace tally
