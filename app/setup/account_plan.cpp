// Turns the answers to `tally init` (an AccountPlan) into the new account's YAML profile, first subscriptions and opening
// balances.
#include "app/setup/account_plan.hpp"

#include <algorithm>
#include <numeric>
#include <sstream>

#include "files/time_text.hpp"
#include "files/wall_time.hpp"
#include "node/core/failure.hpp"
#include "node/core/fresh_key.hpp"
#include "strategy/engine/default_sizing.hpp"

namespace tally {
namespace {

Money cents_of_fraction(Money amount, std::int64_t numerator, std::int64_t denominator) {
  return whole_units(Money::from_units(amount.units() * numerator / denominator), one_cent).whole;
}

std::string plan_scalar(std::string_view text) {
  YAML::Emitter out;
  out << YAML::Flow << YAML::BeginSeq << std::string(text) << YAML::EndSeq;
  return {out.c_str() + 1, out.size() - 2};
}

void write_plan_service(const AccountPlan& plan, std::ostream& out) {
  if (plan.broker) out << "venue: {venue: " << plan_scalar(plan.broker->venue()) << "}\n";
  out << "\nservice:  # the processes that tallyd runs\n";
  if (plan.broker)
    out << "  broker: broker.yaml\n";
  else
    out << "  broker: simulated\n  syntheticBars: " << std::gcd(plan.bar_ns() / ns_per_s, 5) << "s\n";
  out << "  console: " << (plan.console ? "true" : "false") << '\n';
  out << "  barsMaxMb: " << (plan.broker ? 1024 : 128) << "  # disk space for past bars. Statements do not depend on it\n";
  if (!plan.broker || plan.broker->feed_interval().empty()) return;
  out << "  feeds: {binance: feed.yaml}\n"
      << "\nfeeds:  # list a new product here and in feed.yaml too\n"
      << "  - feed: binance\n    tape: tape/binance\n    begin: now\n    latenessMs: 1000\n    products:\n";
  for (const BrokerProduct& product : plan.products) {
    const std::string name = plan_scalar(product.defined.product.text());
    out << "      - {product: " << name << ", seenAs: " << name << ", bars: " << plan.broker->feed_interval()
        << ", from: venue}\n";
  }
}

void write_plan_products(const AccountPlan& plan, std::ostream& out) {
  out << "\nproducts:\n";
  for (const BrokerProduct& product : plan.products) {
    out << "  - {product: " << plan_scalar(product.defined.product.text());
    if (!plan.broker) out << ", lot: 0.001, tick: 0.01";
    if (plan.broker && product.symbol != product.defined.product.text()) out << ", symbol: " << plan_scalar(product.symbol);
    out << "}\n";
  }
  if (!plan.strategies.empty()) out << "\nstrategies:\n";
  for (const ChosenStrategy& strategy : plan.strategies) {
    out << "  - {file: " << plan_scalar(strategy.file) << ", bind: {";
    const StrategyBinding& first = strategy.bind.front();
    const bool is_list = strategy.bind.size() > 1 && first.role == strategy.bind.back().role;
    if (is_list) out << plan_scalar(first.role) << ": [";
    for (const StrategyBinding& bound : strategy.bind)
      out << (&bound == &first ? "" : ", ") << (is_list ? "" : plan_scalar(bound.role) + ": ")
          << plan_scalar(bound.product.text());
    out << (is_list ? "]}}\n" : "}}\n");
  }
}

}  // namespace

std::int64_t AccountPlan::bar_ns() const {
  std::int64_t length = 0;
  for (const ChosenStrategy& strategy : strategies) length = std::gcd(length, strategy.bar_ns);
  return length;
}

FirstLimits first_limits(const AccountPlan& plan) {
  constexpr FirstLimits only_held{.daily_loss_percent = 20, .drawdown_percent = 100};
  constexpr Ratio leverage_max = Ratio::whole(250);  // an order may be four times that, and a limit is at most 1,000
  FirstLimits limits;
  if (!plan.offered) return limits;
  Ratio held, invested, leverage = Ratio::whole(1);
  for (const PlanPart& part : plan.offered->parts) {
    invested += part.weight;
    if (part.is_held()) held += part.weight;
    leverage = std::clamp(part.terms.leverage_max, leverage, leverage_max);
  }
  const auto widened = [&](std::int64_t from, std::int64_t to) {
    return from + (to - from) * held.units() / std::max<std::int64_t>(invested.units(), 1);
  };
  limits.daily_loss_percent = widened(limits.daily_loss_percent, only_held.daily_loss_percent);
  limits.drawdown_percent = widened(limits.drawdown_percent, only_held.drawdown_percent);
  limits.exposure = (limits.exposure * leverage.units() - 1) / Ratio::whole(1).units() + 1;
  return limits;
}

std::string first_profile_text(const AccountPlan& plan) {
  const FirstLimits limits = first_limits(plan);
  const auto fraction = [](std::int64_t percent) { return Ratio::from_units(Ratio::whole(percent).units() / 100).text(); };
  std::ostringstream out;
  out << "# Written by `tally init`. After an edit, run `tally config apply`. See docs/configuration.md for all keys.\n"
      << "account: {account: " << plan_scalar(plan.account.text()) << ", currency: " << plan_scalar(plan.currency()) << "}\n"
      << "clock: live\n";
  write_plan_service(plan, out);
  write_plan_products(plan, out);
  out << "\ntradepicker: {maxOpenPositions: 10000}  # so large that products can be added\n"
      << "limits:  # fractions of the account's equity, so they follow deposits and profits\n"
      << "  grossNotionalFractionMax: " << limits.exposure
      << "  # twice that of an entry, because fees and losses raise the leverage of a position\n"
      << "  orderNotionalFractionMax: " << 2 * limits.exposure
      << "  # a reversal closes one position and opens the next in one order\n"
      << "  dailyLossFractionMax: " << fraction(limits.daily_loss_percent) << '\n'
      << "  dailyLossHaltEnds: true  # at the end of the UTC day\n"
      << "  drawdownMax: " << fraction(limits.drawdown_percent) << '\n'
      << "  positionMax: 1000000000000000000  # in units of any product, so the notional limits apply first\n"
      << "  orderQuantityMax: 1000000000000000000\n";
  if (plan.survey.has_delayed_quotes)
    out << "  markAgeMsMax: 1800000  # the broker's quotes are delayed. Remove this line if you subscribe to them\n";
  return out.str();
}

FirstSubscriptions first_subscriptions(const AccountPlan& plan, Money capital) {
  std::int64_t capital_parts = 0;
  for (const ChosenStrategy& strategy : plan.strategies) capital_parts += std::ssize(strategy.bind);
  FirstSubscriptions first;
  std::map<ProductId, int> counts;
  const std::string prefix = std::string(plan.investor.text()) + '-';
  for (const ChosenStrategy& strategy : plan.strategies) {
    // If it is unknown whether a strategy's entries have a stop ratio, require one, unless the user has chosen a position size.
    SubscriptionTerms terms =
        strategy::default_sizing(strategy.stops.always.value_or(!strategy.risk), strategy.slots.has_value());
    terms.risk_fraction = strategy.risk.value_or(terms.risk_fraction);
    const SignalSourceId source(strategy.name);
    if (strategy.slots) {
      AddGroup group{fresh_key(),
                     GroupId(prefix + strategy.name),
                     plan.investor,
                     source,
                     {},
                     cents_of_fraction(capital, std::ssize(strategy.bind), capital_parts),
                     *strategy.slots,
                     terms};
      for (const StrategyBinding& bound : strategy.bind) {
        member_of_group(group.group, bound.product);  // throws if the name is too long
        group.products.push_back(bound.product);
      }
      first.groups.push_back(std::move(group));
      continue;
    }
    for (const StrategyBinding& bound : strategy.bind) {
      std::string name = prefix + std::string(bound.product.text());
      if (const int count = ++counts[bound.product]; count > 1) name += '-' + std::to_string(count);
      first.single.push_back({fresh_key(), SubscriptionId(name), plan.investor, source, bound.product,
                              cents_of_fraction(capital, 1, capital_parts), terms});
    }
  }
  return first;
}

std::string sole_owner_table(const AccountPlan& plan) {
  std::ostringstream out;
  out << "investor,cash,product,quantity,cost,price,date\n"
      << plan.investor.text() << ',' << plan.survey.cash.text() << ",,,,,\n";
  for (const auto& [product, holding] : plan.survey.holdings) {
    if (!holding.price)
      throw BadRequest("the broker reports no price for " + std::string(product.text()) + ". Name a table that has one");
    out << plan.investor.text() << ",," << product.text() << ',' << holding.quantity.text() << ','
        << holding.entry_price.value_or(*holding.price).text() << ',' << holding.price->text() << ',' << iso_date(wall_time())
        << '\n';
  }
  return out.str();
}

}  // namespace tally
