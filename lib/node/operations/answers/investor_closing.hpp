// Closing an investor, and waiting for the result. The account continues by itself if the caller stops waiting.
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
  Money remaining{};  // as in InvestorClosed
  std::string currency{};
  Money minimum_unit{};
  std::uint64_t transfer = 0;          // that tracks the payout; 0: none
  std::string period{};                // of the final statement: everything since the last closed period
  std::vector<UnsentPayout> unsent{};  // automatic later payouts, other than `transfer`
};
BOOST_DESCRIBE_STRUCT(InvestorClosingResult, (),
                      (key, investor, closed, pending, paid, remaining, currency, minimum_unit, transfer, period, unsent))

// A retry with the same key reports on the first command. Throws as require_booked.
//
// Scripts close an investor again to pay out the rest, and send `paid`. If the account was faster, the first such command
// reports that payout as its own, unless it has been sent.
InvestorClosingResult close_investor(NodeAccess& node, const CloseInvestor& command, const std::string& producer,
                                     std::chrono::milliseconds timeout);

}  // namespace tally
