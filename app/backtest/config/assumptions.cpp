// Prints and saves the default configuration that a backtest generates (Config::made_up) if --config is not given.
#include "app/backtest/config/assumptions.hpp"

#include "app/backtest/config/config_plan.hpp"
#include "app/noun_count.hpp"
#include "messages/money_text.hpp"

namespace tally::backtest {
namespace {

std::string exact_percent(Ratio ratio) { return Ratio::from_units(ratio.units() * 100).text() + " %"; }

std::string assumed_sizes_text(const Config& config) {
  if (config.account) return "the sizes of account " + std::string(config.profile.account.account.text());
  if (!config.plans.empty()) return "the plan's weights";
  const Ratio risk = (config.groups.empty() ? config.subscriptions.front().terms : config.groups.front().terms).risk_fraction;
  return risk == Ratio::whole(1) ? "fully invested" : "risk " + exact_percent(risk) + " per trade";
}

}  // namespace

std::string plan_parts_text(const InvestmentPlan& plan) {
  std::string text;
  for (const PlanPart& part : plan.parts) {
    text += (text.empty() ? "" : ", ") + exact_percent(part.weight);
    if (!part.is_held()) text.append(" ").append(part.source.text()).append(" in");
    for (const ProductId product : part.products) text.append(" ").append(product.text());
  }
  return text;
}

std::string assumptions_text(const Config& config) {
  const Profile& profile = config.profile;
  Money capital;
  for (const InvestorChoice& investor : config.investors) capital += investor.deposit;
  std::string text =
      "Assumed: capital " + money_text(capital, profile.account.minimum_unit) + ' ' + profile.account.currency + ", " +
      assumed_sizes_text(config) +
      (config.plans.empty() ? ""
                            : plan_calendar_text(config.calendar, std::ranges::all_of(config.plans, &FollowedPlan::reinvest))) +
      ", fee " + exact_percent(profile.venue.taker_fee) +
      (profile.venue.per_unit + profile.venue.per_order_min > Money{} ? " plus commission" : "") + ", spread " +
      noun_count(2 * static_cast<std::uint64_t>(profile.venue.half_spread_ticks), "tick") + ", slippage " +
      exact_percent(profile.venue.slippage);
  if (!config.strategies.empty())
    if (const auto& program = config.strategies.front().program->extensions.program)
      text += ", lookback " + noun_count(program->lookback, "bar");
  return text + '.';
}

void save_default_config(const Config& config, const OutputDirectory& directory) {
  std::string path_prefix;
  for (const char c : std::filesystem::relative(".", std::filesystem::absolute(directory.path())).string() + '/')
    path_prefix.append(c == '\'' ? 2 : 1, c);
  std::string text = config.made_up;
  for (const std::string_view key : {"file: '", "tape: '", "\nplan: '"})
    for (std::size_t at = text.find(key); at != std::string::npos; at = text.find(key, at + 1))
      if (text[at + key.size()] != '/') text.insert(at + key.size(), path_prefix);
  directory.write("config.yaml", text);
}

}  // namespace tally::backtest
