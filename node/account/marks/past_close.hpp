// The search for a product's last close up to a past time, in the bars that the venue has recorded and then in the broker's
// history. It has connections of its own, so it works before the account has logged in.
#pragma once

#include <chrono>

#include "venues/market_queries.hpp"

namespace tally {

struct PastCloseQuery {
  ProductId product{};
  Time after{};  // time of the newest price that the caller has
  Time until{};
};

// The reply's `at` is zero if no close after `after` was found. Its status is try_again if a later close may have been missed.
QuoteReply find_past_close(const std::string& address, Symbol venue, const PastCloseQuery& query,
                           std::chrono::milliseconds timeout);

}  // namespace tally
