// Adding an investor by their full name. Unlike a plain deposit, this refuses to credit an existing investor.
#pragma once

#include "app/gateway/api/action.hpp"

namespace tally {

struct NewInvestor {
  std::string name{};
  std::string amount{};                   // of the first deposit
  std::optional<std::string> investor{};  // the id; default: derived from the name. A namesake needs one
};
BOOST_DESCRIBE_STRUCT(NewInvestor, (), (name, amount, investor))

// Both throw Denied if the investor exists, unless the request is a retry.
HttpAnswer preview_new_investor(RequestContext& context);
HttpAnswer add_new_investor(RequestContext& context);

}  // namespace tally
