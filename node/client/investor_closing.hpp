// Closing an investor's account and waiting for the result. The node completes it even if the caller stops waiting.
#pragma once

#include <chrono>

#include "node/account/access/node_access.hpp"

namespace tally {

struct UnsentPayout {
  std::uint64_t transfer = 0;
  Money amount;
};
BOOST_DESCRIBE_STRUCT(UnsentPayout, (), (transfer, amount))

struct InvestorClosingResult {
  IdempotencyKey key;
  InvestorId investor;
  bool closed = false;
  std::string pending{};  // why it is not closed
  Money paid{};
  Money remaining{};  // the amount still unpaid (see InvestorClosed)
  std::string currency{};
  Money minimum_unit{};
  std::uint64_t transfer = 0;          // the transfer that tracks the payout; 0: none
  std::string period{};                // the final statement's period: everything since the last closed period
  std::vector<UnsentPayout> unsent{};  // automatic later payouts, other than `transfer`
};
BOOST_DESCRIBE_STRUCT(InvestorClosingResult, (),
                      (key, investor, closed, pending, paid, remaining, currency, minimum_unit, transfer, period, unsent))

// A retry with the same key reports the result of the first command. Throws like require_booked().
//
// A script may close an investor a second time to pay out a remainder, and then wire the amount in `paid`. If the node has
// already made that payout automatically, the first such command reports it in `paid`, unless it has been sent.
InvestorClosingResult close_investor(NodeAccess& node, const CloseInvestor& command, const std::string& producer,
                                     std::chrono::milliseconds timeout);

}  // namespace tally
