// The deposits that have not been invested, withdrawn or deliberately kept as cash. They are derived from the journal's events,
// because the cash balance alone does not show whether somebody has chosen to keep it.
#pragma once

#include <map>

#include "messages/message.hpp"

namespace tally {

struct IdleDeposit {
  IdempotencyKey key;
  Money amount;
  bool is_top_up = false;  // the investor had a subscription already
  IdempotencyKey step{};   // the key of the plan step that should invest it
};
BOOST_DESCRIBE_STRUCT(IdleDeposit, (), (key, amount, is_top_up, step))

struct IdleDeposits {
  struct Owner {
    bool has_subscribed = false;
    std::vector<IdleDeposit> deposits{};  // the newest kept_deposits_max, oldest first
  };
  std::map<InvestorId, Owner> investors{};

  void fold(const Message& event);  // applies the next journal event
};
BOOST_DESCRIBE_STRUCT(IdleDeposits::Owner, (), (has_subscribed, deposits))
BOOST_DESCRIBE_STRUCT(IdleDeposits, (), (investors))

}  // namespace tally
