#include "app/commands/investors/plan_weights_text.hpp"

#include <fmt/format.h>

#include "app/commands/listing.hpp"
#include "messages/money_text.hpp"

namespace tally {
namespace {

constexpr std::size_t weight_columns_max = 8;

std::string weight_text(std::optional<Ratio> weight) {
  return weight
             ? fmt::format("{:.1f}%", 100 * static_cast<double>(weight->units()) / static_cast<double>(Ratio::whole(1).units()))
             : "";
}

std::string part_heading(const PlanPart& part) {
  const std::string product(part.products.front().text());
  return part.is_held() ? product : std::string(part.source.text()) + (part.slots > 0 ? "" : ' ' + product);
}

void print_total_weights(std::ostream& out, const PlanRow& plan, const PortfolioWeights& total, Money unit) {
  Table table({{"PART"}, {"TARGET", true}, {"ACTUAL", true}, {"VALUE", true}, {"WAITS FOR A SIGNAL", true}});
  const auto add = [&](const std::string& name, std::optional<Ratio> target, const ActualWeight& actual,
                       const ActualWeight& reserved) {
    table.row({name, weight_text(target), weight_text(actual.weight), money_text(actual.value, unit),
               reserved.value > Money{} ? weight_text(reserved.weight) : ""});
  };
  for (std::size_t i = 0; i < plan.parts.size(); ++i)
    add(part_heading(plan.parts[i]), plan.parts[i].weight, total.parts[i], total.parts[i].reserved);
  if (total.outside.value != Money{}) add("(outside the plan)", {}, total.outside, {});
  add("(cash)", plan.cash_weight, total.cash, {});
  table.print(out, on_terminal());
}

void print_follower_weights(std::ostream& out, const PlanRow& plan, const std::vector<FollowerWeights>& followers, Money unit) {
  const std::size_t parts = plan.parts.size() <= weight_columns_max ? plan.parts.size() : 0;
  std::vector<Column> columns{{"INVESTOR"}, {"EQUITY", true}};
  for (std::size_t i = 0; i < parts; ++i) columns.push_back({part_heading(plan.parts[i]), true});
  columns.insert(columns.end(), {{"CASH", true}, {"IDLE CASH", true}, {"LARGEST DRIFT", true}});
  Table table(columns);
  for (const FollowerWeights& follower : followers) {
    std::vector cells{std::string(follower.investor.text()), money_text(follower.equity, unit)};
    for (std::size_t i = 0; i < parts; ++i) cells.push_back(weight_text(follower.parts[i].weight));
    cells.insert(cells.end(),
                 {weight_text(follower.cash.weight), money_text(follower.idle_cash, unit), weight_text(follower.drift)});
    table.row(cells);
  }
  table.print(out, on_terminal());
  if (parts < plan.parts.size()) out << "--json has each investor's weight of every part.\n";
}

}  // namespace

void print_plan_weights(std::ostream& out, const PlanRow& plan, const PlanWeights& weights, Money unit) {
  out << '\n';
  print_total_weights(out, plan, weights.total, unit);
  out << '\n';
  print_follower_weights(out, plan, weights.followers, unit);
}

}  // namespace tally
