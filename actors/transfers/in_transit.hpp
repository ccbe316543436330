// Open transfers that may be part of the broker's balance although they are not in the books: announced deposits, and withdrawals
// that were debited (collected) but not yet confirmed. Only rules versions 6 to 8 use them.
#pragma once

#include <map>

#include "messages/transfers.hpp"

namespace tally {

struct TransfersInTransit {
  std::map<std::uint64_t, Money> deposits;  // by transfer number
  std::map<std::uint64_t, Money> withdrawals;

  void take(const Transfer& transfer);

  // Returns the part of `unbooked` (the broker's balance minus the books) that these transfers explain. A withdrawal counts in
  // full or not at all, so that it cannot hide another difference. A deposit may count in part, because of bank charges.
  Money explained(Money unbooked) const;
};
BOOST_DESCRIBE_STRUCT(TransfersInTransit, (), (deposits, withdrawals))

}  // namespace tally
