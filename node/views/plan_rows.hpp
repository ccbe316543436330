// Investment plans (model portfolios) and their investors, as the command line and the API show them.
#pragma once

#include "node/storage/shard_reading.hpp"

namespace tally {

using NewestMarks = std::map<ProductId, MarkCaptured>;

struct PlanRow : InvestmentPlan {
  Ratio cash_weight = Ratio::whole(1);
  std::vector<InvestorId> investors{};
  std::vector<InvestorId> differing{};  // investors who need a rebalance to match the plan
  std::optional<bool> reinvest{};       // none: nobody has decided, so income stays cash
};
BOOST_DESCRIBE_STRUCT(PlanRow, (InvestmentPlan), (cash_weight, investors, differing, reinvest))

// If `only` is set, returns just that investor's plan, and lists no other investor.
std::vector<PlanRow> plan_rows(ShardReading& reading, Symbol account, const std::optional<std::string>& only = {},
                               const NewestMarks& marks = {});

// Whether a rebalance would change the investor's parts or terms, or would correct a weight that is more than five percentage
// points off. `marks` may be newer than the journal's.
bool differs_from_plan(ShardReading& reading, Symbol account, InvestorId investor, const NewestMarks& marks = {});

// A follower's paid income that is not invested, if it is above 1 % of their equity and would buy something. Otherwise zero.
Money large_idle_income(ShardReading& reading, Symbol account, InvestorId investor);

// Derives plan parts from an investor's portfolio, one for each active subscription or group with equity. A weight is the part's
// fraction of those equities plus the free cash. `marks` may be newer than the journal's.
std::vector<PlanPart> plan_parts_from_portfolio(ShardReading& reading, Symbol account, InvestorId investor,
                                                std::span<const MarkCaptured> marks);

// The most common sizing terms among a source's active subscriptions. Caps in money are personal, and are left out.
struct SuggestedTerms {
  SignalSourceId source;
  SubscriptionTerms terms;
  std::uint32_t followers = 0;  // the number of subscriptions with these terms
};
BOOST_DESCRIBE_STRUCT(SuggestedTerms, (), (source, terms, followers))

std::map<SignalSourceId, SuggestedTerms> suggested_terms(ShardReading& reading, SubscriptionId except = {});

// Joins names and shortens a long list, as in "ann, bob and 12 more".
inline constexpr std::size_t abridged_names_max = 8;
std::string abridged_names(const std::vector<std::string>& names);

}  // namespace tally
