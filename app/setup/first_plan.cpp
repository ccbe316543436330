// Records a new account's first investment plan, `main`.
#include "app/setup/first_plan.hpp"

#include <algorithm>
#include <cctype>
#include <iostream>

#include "actors/treasury/plans/plans.hpp"
#include "node/client/command_result.hpp"
#include "node/core/fresh_key.hpp"
#include "node/views/plan_notes.hpp"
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

const char* income_summary(std::optional<bool> reinvests) {
  if (!reinvests) return "  Dividends stay cash. To reinvest them, run `tally plan reinvest main --always`.\n";
  return *reinvests ? "  It reinvests dividends and interest.\n" : "";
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

std::string with_plan_products(InvestmentPlan& plan, std::string given, const std::string& known) {
  for (PlanPart& part : plan.parts)
    for (ProductId& product : part.products) {
      const std::string written(product.text());
      const auto name_of = [](const std::string& item) { return products_named(item, false).front().defined.product; };
      const auto item_in = [&, name = name_of(written)](const std::string& list) -> std::optional<std::string> {
        for (const std::string& item : list_items(list))
          if (name_of(item) == name || item.ends_with('=' + written)) return item;
        return std::nullopt;
      };
      const auto listed = item_in(given);
      const std::string item = listed.value_or(item_in(known).value_or(written));
      if (!listed) given.append(",").append(item);
      product = name_of(item);
    }
  return given;
}

std::string record_offered_plan(const CommandLine& line, const AccountPlan& account) {
  const auto node = open_node(line.where);
  const auto book = [&](const Message& command) {
    const CommandAnswer answer = node->submit(command, line.producer());
    require_booked(answer, command);
    for (const std::string& note : answer.notes) std::cerr << note << ".\n";
  };
  InvestmentPlan plan = *account.offered;
  plan.name = PlanId("main");
  const OperatorId by = first_plan_author(line.by);
  book(SetPlan{fresh_key(), by, plan});
  const std::optional<bool> reinvests = account.offered->reinvest;
  if (reinvests) book(ReinvestIncome{fresh_key(), by, plan.name, reinvestment_for(*reinvests)});
  book(FollowPlan{fresh_key(), by, account.investor, plan.name});
  std::vector<std::string> parts;
  parts.reserve(plan.parts.size());
  for (const PlanPart& part : plan.parts) {
    std::string& text = parts.emplace_back(Ratio::from_units((part.weight.units() + 50'000) / 100'000 * 10'000'000).text());
    text.append(" % ").append(part.is_held() ? "" : part.source.text()).append(part.is_held() ? "" : " on ");
    text.append(part.slots > 0 ? "a group" : part.products.front().text());
  }
  const std::string cash = plan_cash_note(plan);
  return "  " + std::string(account.investor.text()) + " follows the plan main: " + abridged_names(parts) +
         (cash.empty() ? "" : ". " + cash) + ".\n" + income_summary(reinvests);
}

}  // namespace tally
