// Reads the plan of a backtest, and its recurring payments and rebalances. The account validates the plan when the run starts.
#include "app/backtest/config/config_plan.hpp"

#include "app/backtest/config/config_market.hpp"
#include "app/backtest/config/config_terms.hpp"
#include "app/backtest/config/plan_file.hpp"

namespace tally::backtest {
namespace {

std::string name_of_period(std::int32_t months) { return months == 1 ? "month" : months == 3 ? "quarter" : "year"; }

PlanFile read_offered_plan(YamlSection& top, const Config& config) {
  if (!config.account || top.has("plan"))
    top.refuse("dataPlan", "names a plan of an account. Use it with 'data', and without 'plan'");
  const auto wanted = top.value<std::string>("dataPlan");
  std::string names;
  for (const auto& [name, plan] : config.account->offered_plans) {
    if (name.text() == wanted) return {plan, config.account->reinvesting_plans.contains(name)};
    names.append(names.empty() ? "" : ", ").append(name.text());
  }
  top.refuse("dataPlan",
             "the account has no plan '" + wanted + "'. Pass a plan file" + (names.empty() ? "" : ", or one of: " + names));
}

PlanFile read_named_plan(YamlSection& top, Config& config) {
  if (top.has("dataPlan")) return read_offered_plan(top, config);
  if (top.is_section("plan")) {
    YamlSection section = top.section("plan");
    const PlanId name =
        section.has("name") ? read_at(section, "name", [](const std::string& text) { return PlanId(text); }) : PlanId();
    PlanFile plan = read_plan(section);
    plan.name = name;
    return plan;
  }
  config.plan_file = file_beside(config, top.value<std::string>("plan"));
  PlanTableOptions options;
  top.optional("planColumns", options.table.columns);
  options.is_source = [&](const std::string& name) {
    const auto is_named = [&](const StrategyChoice& choice) { return choice.source().text() == name; };
    if (!config.signal_files.empty()) return true;
    return config.account ? std::ranges::any_of(config.strategies, is_named) : !config.strategies.empty();
  };
  PlanFile plan = read_plan_file(config.plan_file, options);
  config.plan_reading = plan.reading;
  return plan;
}

// Empty if the backtest can trade the product for this part.
std::string missing_input_of(const Config& config, const PlanPart& part, ProductId product) {
  const std::string name(product.text()), source(part.source.text());
  const BarSource* bars = config.bars_of(product);
  if (!bars) return "needs the prices of " + name + ". Add --bars " + name + "=FILE, or list it under 'bars'";
  if (bars->of != BarsOf::product) return "cannot roll the contracts of " + name + ". Test them with a subscription";
  if (const ProductId pair = config.product(product)->conversion_pair;
      part.auto_convert && !pair.empty() && !config.bars_of(pair))
    return "needs the prices of " + std::string(pair.text()) + " to buy the currency of " + name +
           ". List it under 'bars', or write `autoConvert: false` in the plan to borrow the currency";
  if (part.is_held() || config.has_signals(part.source, product)) return "";
  return "no strategy or signal file named '" + source + "' trades " + name +
         ". Add one, or remove the source to hold the product";
}

}  // namespace

void read_followed_plan(YamlSection& top, Config& config) {
  const PlanFile named = read_named_plan(top, config);
  FollowedPlan followed{named, {}, named.reinvest.value_or(false)};
  if (followed.plan.name.empty()) followed.plan.name = PlanId("main");
  for (const PlanPart& part : followed.plan.parts)
    for (const ProductId product : part.products)
      if (const std::string missing = missing_input_of(config, part, product); !missing.empty())
        top.refuse(top.has("plan") ? "plan" : "dataPlan", missing);
  for (const InvestorChoice& choice : config.investors) followed.investors.push_back(choice.investor);
  if (config.account)  // its own investors were replaced
    std::erase_if(config.profile.fees, [&](const FeeTerms& terms) {
      return !terms.investor.empty() && std::ranges::count(followed.investors, terms.investor) == 0;
    });
  config.plans = {std::move(followed)};
}

void read_plan_calendar(YamlSection& top, Config& config) {
  for (const char* key : {"deposit", "withdraw", "rebalance", "reinvest"})
    if (top.has(key) && config.plans.empty())
      top.refuse(key, "applies to a plan, but no investor follows one. Add --plan, or the key 'plan'");
  const Money unit = config.profile.account.minimum_unit;
  for (const auto& [key, payment] : {std::pair{"deposit", &config.calendar.deposit}, {"withdraw", &config.calendar.withdrawal}}) {
    if (top.has(key)) *payment = read_at(top, key, recurring_payment_of);
    if (payment->amount.units() % unit.units() != 0) top.refuse(key, "must be a multiple of " + unit.text());
  }
  if (top.has("rebalance")) config.calendar.rebalance_months = read_at(top, "rebalance", months_of_period);
  for (FollowedPlan& followed : config.plans) top.optional("reinvest", followed.reinvest);
  if (config.has_held_parts() && !config.profile.fees.empty() && config.calendar.rebalance_months == 0 &&
      !config.calendar.has_payments())
    config.notes.emplace_back(
        "Held products are not sold to pay fees, so unpaid fees act like a free loan. To pay them, add --rebalance year.");
}

std::int32_t months_of_period(const std::string& text) {
  for (const std::int32_t months : {1, 3, 12})
    if (text == name_of_period(months) || text == name_of_period(months) + "ly") return months;
  throw std::invalid_argument("'" + text + "' is not one of month, quarter, year");
}

RecurringPayment recurring_payment_of(const std::string& text) {
  const std::size_t slash = text.find_first_not_of("0123456789.");
  if (slash == 0 || slash == std::string::npos || text[slash] != '/')
    throw std::invalid_argument("'" + text + "' is not an amount per month, quarter or year. Write it as 500/month");
  const Money amount = Money::parse(text.substr(0, slash));
  if (amount == Money{} || amount > Money::whole(1'000'000'000))
    throw std::invalid_argument("the amount must be above 0 and at most 1000000000");
  return {amount, months_of_period(text.substr(slash + 1))};
}

std::string plan_calendar_text(const PlanCalendar& calendar, bool reinvests) {
  std::string text = reinvests ? ", income reinvested" : "";
  for (const auto& [name, payment] : {std::pair{", deposit ", calendar.deposit}, {", withdraw ", calendar.withdrawal}})
    if (payment.months > 0) text += name + payment.amount.text() + '/' + name_of_period(payment.months);
  return text +
         (calendar.rebalance_months > 0 ? ", rebalance each " + name_of_period(calendar.rebalance_months) : ", no rebalancing");
}

}  // namespace tally::backtest
