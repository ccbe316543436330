// Records a new account's default investment plan, `main`, with the proportions of the first investor's subscriptions.
#include "app/setup/first_plan.hpp"

#include <algorithm>
#include <cctype>

#include "actors/treasury/plans/plans.hpp"
#include "node/core/fresh_key.hpp"
#include "node/operations/answers/command_result.hpp"
#include "node/views/plan_rows.hpp"

namespace tally {
namespace {

// Converts --by into a valid OperatorId, because `tally init` accepts any text for it.
OperatorId first_plan_author(std::string name) {
  std::ranges::replace_if(
      name,
      [](unsigned char c) {
        return !std::isalnum(c) && std::string_view("._:/@").find(static_cast<char>(c)) == std::string_view::npos;
      },
      '-');
  return OperatorId(name.empty() ? "operator" : name.substr(0, Symbol::length_max));
}

}  // namespace

std::string record_first_plan(const CommandLine& line, InvestorId investor, bool investor_follows_plan) {
  const auto node = open_node(line.where);
  const auto journal = node->journal();
  ShardReading reading(*journal, node->account());
  const InvestmentPlan plan{PlanId("main"), plan_parts_from_portfolio(reading, node->account(), investor, {})};
  if (check_plan(reading.state<Treasury>(node->account()), plan)) return "";
  const auto book = [&](const Message& command) { require_booked(node->submit(command, line.producer()), command); };
  const OperatorId by = first_plan_author(line.by);
  const std::string name(investor.text());
  const std::string text = "  The plan main has these proportions, and `tally investor add` invests by it.\n";
  book(SetPlan{fresh_key(), by, plan});
  if (!investor_follows_plan)
    return text + "  To invest new deposits of " + name + " too, run `tally investor plan " + name + " main`.\n";
  book(FollowPlan{fresh_key(), by, investor, plan.name});
  book(KeepCash{fresh_key(), by, investor});  // the first deposit is already allocated, even if not yet posted
  return text + "  New deposits of " + name + " follow it too.\n";
}

}  // namespace tally
