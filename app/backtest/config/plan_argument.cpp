// Resolves the --plan option to a plan file and its strategies, and validates the options that go with it.
#include "app/backtest/config/plan_argument.hpp"

#include "app/backtest/config/config_plan.hpp"
#include "app/backtest/prices/bars_argument.hpp"
#include "app/exit_code.hpp"
#include "node/config/data_directory.hpp"

namespace tally::backtest {
namespace {

std::filesystem::path bundled_example(const char* folder, const std::string& name) {
  return profile_file({}, {}).parent_path() / folder / (name + ".yaml");
}

std::string calendar_key_text(const std::string& key, const std::string& value, const auto& parse) try {
  if (value.empty()) return "";
  parse(value);
  return key + ": " + value + '\n';
} catch (const std::exception& error) {
  throw CommandFailed(exit_usage, "--" + key + ": " + error.what());
}

}  // namespace

void check_plan_options(const DefaultSettings& settings, bool has_account, bool has_order_type) {
  const bool needs_plan = settings.reinvest || !(settings.deposit + settings.withdraw + settings.rebalance).empty();
  if (settings.plan.empty() && !has_account && needs_plan)
    throw CommandFailed(exit_usage,
                        "--deposit, --withdraw, --rebalance and --reinvest apply to a plan. Add --plan FILE. A plan may follow "
                        "strategies. See docs/reference/plan-backtests.md.");
  for (const auto& [is_set, option, key] : {std::tuple{!settings.risk.empty(), "--risk", "risk"},
                                            {!settings.slots.empty(), "--slots", "slots"},
                                            {has_order_type, "--order-type", "entry"}})
    if (is_set && !settings.plan.empty())
      throw CommandFailed(exit_usage,
                          std::string(option) + " cannot be combined with --plan. Set '" + key + "' in the plan's parts.");
}

std::filesystem::path plan_file_named(const std::string& named) {
  for (const std::filesystem::path& file : {std::filesystem::path(named), bundled_example("plans", named)})
    if (std::error_code unreadable; std::filesystem::is_regular_file(file, unreadable)) return file;
  throw CommandFailed(exit_usage,
                      "--plan: cannot find file '" + named +
                          "'. Pass a plan file, the example sixty_forty, or --data with the name of an account's plan.");
}

namespace {

std::optional<std::filesystem::path> find_strategy_beside_plan(const std::filesystem::path& plan, const std::string& source) {
  for (const std::filesystem::path& file :
       {plan.parent_path() / (source + ".yaml"), plan.parent_path() / (source + ".py"), bundled_example("strategies", source)})
    if (std::error_code unreadable; file != plan && std::filesystem::is_regular_file(file, unreadable)) return file;
  return std::nullopt;
}

}  // namespace

bool has_strategy_beside_plan(const std::filesystem::path& plan, const std::string& source) {
  return find_strategy_beside_plan(plan, source).has_value();
}

std::filesystem::path strategy_beside_plan(const std::filesystem::path& plan, const std::string& source) {
  if (const auto file = find_strategy_beside_plan(plan, source)) return *file;
  throw CommandFailed(exit_usage, "the plan follows '" + source + "', but there is no such strategy. Put " + source +
                                      ".yaml beside the plan, or pass --strategy FILE or --signals " + source + "=FILE.");
}

std::map<std::string, std::vector<std::string>> products_by_source(const InvestmentPlan& plan) {
  std::map<std::string, std::vector<std::string>> products;
  for (const PlanPart& part : plan.parts)
    for (const ProductId product : part.products)
      products[part.is_held() ? "" : std::string(part.source.text())].emplace_back(product.text());
  return products;
}

std::string plan_options_text(const DefaultSettings& settings) {
  std::string text = calendar_key_text("deposit", settings.deposit, recurring_payment_of);
  text += calendar_key_text("withdraw", settings.withdraw, recurring_payment_of);
  text += calendar_key_text("rebalance", settings.rebalance, months_of_period);
  if (settings.reinvest) text += "reinvest: true\n";
  if (settings.plan.empty()) return text;
  const std::string capital =
      settings.capital == "0" && !settings.deposit.empty()
          ? recurring_payment_of(settings.deposit).amount.text()
          : std::to_string(parse_integer_option("--capital", settings.capital, default_deposit, 1'000'000'000));
  return text + "investors:\n  - {investor: me, deposit: " + capital + "}\n";
}

}  // namespace tally::backtest
