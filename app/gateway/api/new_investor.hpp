// Adding an investor by their full name. Unlike a plain deposit, this refuses to credit an existing investor.
#pragma once

#include "app/gateway/api/plan_actions.hpp"

namespace tally {

struct NewInvestor {
  std::string name{};
  std::string amount{};                   // of the first deposit
  std::optional<std::string> investor{};  // the id; default: derived from the name. A namesake needs one
  std::optional<std::string> plan{};      // default: none
};
BOOST_DESCRIBE_STRUCT(NewInvestor, (), (name, amount, investor, plan))

struct InvestorPreview {
  std::vector<std::string> lines{};  // these two as in BookingPreview
  std::vector<std::string> questions{};
  InvestorId investor{};
  std::optional<PlanPreview> investment{};  // none without a plan
};
BOOST_DESCRIBE_STRUCT(InvestorPreview, (), (lines, questions, investor, investment))

// Both throw Denied if the investor exists, unless the request is a retry.
HttpAnswer preview_new_investor(RequestContext& context);
HttpAnswer add_new_investor(RequestContext& context);

}  // namespace tally
