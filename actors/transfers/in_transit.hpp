// Open transfers that may be part of the broker's balance although they are not in the books: announced deposits, and withdrawals
// that were collected but not yet confirmed. Only rules 6 to 8 use them.
#pragma once

#include <map>

#include "messages/transfers.hpp"

namespace tally {

struct TransfersInTransit {
  std::map<std::uint64_t, Money> deposits;  // by transfer
  std::map<std::uint64_t, Money> withdrawals;

  void take(const Transfer& transfer);

  // The part of `unbooked`, the broker's balance less the books, that these transfers explain. A withdrawal is in the balance
  // whole or not at all, so that another difference still shows. A deposit may arrive in part, after the bank's charges.
  Money explained(Money unbooked) const;
};
BOOST_DESCRIBE_STRUCT(TransfersInTransit, (), (deposits, withdrawals))

}  // namespace tally
