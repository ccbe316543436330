// The endpoint that adds an investor by full name. Unlike a plain deposit, it refuses to credit an existing investor.
#pragma once

#include "app/gateway/api/plan_actions.hpp"

namespace tally {

struct NewInvestor {
  std::string name{};
  std::string amount{};  // the first deposit
  // The id, by default derived from the name. Required if another investor has the same name.
  std::optional<std::string> investor{};
  std::optional<std::string> plan{};  // default: none
};
BOOST_DESCRIBE_STRUCT(NewInvestor, (), (name, amount, investor, plan))

struct InvestorPreview {
  std::vector<std::string> lines{};  // `lines` and `questions` are as in BookingPreview
  std::vector<std::string> questions{};
  InvestorId investor{};
  std::optional<PlanPreview> investment{};  // none without a plan
};
BOOST_DESCRIBE_STRUCT(InvestorPreview, (), (lines, questions, investor, investment))

// Both throw Denied if the investor exists, unless the request is a retry.
HttpAnswer preview_new_investor(RequestContext& context);
HttpAnswer add_new_investor(RequestContext& context);

}  // namespace tally
