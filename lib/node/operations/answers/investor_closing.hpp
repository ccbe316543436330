// Closing an investor, and waiting for the result. The account continues by itself if the caller stops waiting.
#pragma once

#include <chrono>

#include "node/account/access/node_access.hpp"

namespace tally {

struct InvestorClosingResult {
  IdempotencyKey key;
  InvestorId investor;
  bool closed = false;
  std::string pending{};  // why it is not closed
  Money paid{};
  Money remaining{};  // as in InvestorClosed
  std::string currency{};
  Money minimum_unit{};
  std::uint64_t transfer = 0;  // that tracks the payout; 0: none
  std::string period{};        // of the final statement: everything since the last closed period
};
BOOST_DESCRIBE_STRUCT(InvestorClosingResult, (),
                      (key, investor, closed, pending, paid, remaining, currency, minimum_unit, transfer, period))

// A retry with the same key reports on the first command. Throws as require_booked.
InvestorClosingResult close_investor(NodeAccess& node, const CloseInvestor& command, const std::string& producer,
                                     std::chrono::milliseconds timeout);

}  // namespace tally
