// The deposits that have not been invested, withdrawn or deliberately kept as cash. They are derived from the journal's events,
// because the cash balance alone does not show whether somebody has chosen to keep it.
#pragma once

#include <map>

#include "messages/message.hpp"

namespace tally {

struct IdleDeposit {
  IdempotencyKey key;
  Money amount;
  bool is_top_up = false;     // the investor had a subscription already
  IdempotencyKey step{};      // the key of the plan step that should invest it
  bool kept_by_init = false;  // an earlier release's `tally init` has kept it as cash for the dry run, which nobody chose
};
BOOST_DESCRIBE_STRUCT(IdleDeposit, (), (key, amount, is_top_up, step, kept_by_init))

struct IdleDeposits {
  struct Owner {
    bool has_subscribed = false;
    std::vector<IdleDeposit> deposits{};  // the newest kept_deposits_max, oldest first
  };
  std::map<InvestorId, Owner> investors{};
  std::uint16_t rules = 0;
  std::optional<bool> is_real{};  // the newest connection is to a real broker; none: there was no connection

  void fold(const Message& event);  // applies the next journal event
};
BOOST_DESCRIBE_STRUCT(IdleDeposits::Owner, (), (has_subscribed, deposits))
BOOST_DESCRIBE_STRUCT(IdleDeposits, (), (investors, rules, is_real))

}  // namespace tally
