#include "app/setup/account_plan.hpp"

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
  return whole_units(Money::from_units(amount.units() / denominator * numerator), one_cent).whole;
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
  out << "\nstrategies:\n";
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

Money AccountPlan::exposure_max() const { return whole_units(std::max(cash, Money{}) + survey.holdings_value, one_cent).whole; }
Money AccountPlan::daily_loss_max() const { return cents_of_fraction(exposure_max(), 3, 100); }

std::string first_profile_text(const AccountPlan& plan) {
  std::ostringstream out;
  out << "# Written by `tally init`. After an edit, run `tally config apply`. See docs/configuration.md for all keys.\n"
      << "account: {account: " << plan_scalar(plan.account.text()) << ", currency: " << plan_scalar(plan.currency()) << "}\n"
      << "clock: live\n";
  write_plan_service(plan, out);
  write_plan_products(plan, out);
  out << "\ntradepicker: {maxOpenPositions: " << plan.products.size() << "}\n"
      << "limits:  # the amounts fit the first deposit, and do not grow with the account\n"
      << "  grossNotionalMax: " << plan.exposure_max().text() << '\n'
      << "  orderNotionalMax: " << plan.exposure_max().text() << '\n'
      << "  dailyLossMax: " << plan.daily_loss_max().text() << '\n'
      << "  drawdownMax: 0.2\n"
      << "  leverageMax: 2  # each subscription enters at 1 or less, but fees and losses raise the leverage of its position\n"
      << "  positionMax: 1000000000  # in units of any product, so the notional limits apply first\n"
      << "  orderQuantityMax: 1000000000\n";
  return out.str();
}

std::vector<AddSubscription> first_subscriptions(const AccountPlan& plan, Money capital) {
  std::vector<AddSubscription> subscriptions;
  std::map<ProductId, int> counts;
  for (const ChosenStrategy& strategy : plan.strategies)
    for (const StrategyBinding& bound : strategy.bind) {
      std::string name = std::string(plan.investor.text()).append("-").append(bound.product.text());
      if (const int count = ++counts[bound.product]; count > 1) name += '-' + std::to_string(count);
      // If a program's stops are unknown, its entries without one are denied unless the user has chosen a size.
      SubscriptionTerms terms = strategy::default_sizing(strategy.stops.always.value_or(!plan.risk));
      terms.risk_fraction = plan.risk.value_or(terms.risk_fraction);
      subscriptions.push_back(
          {fresh_key(), SubscriptionId(name), plan.investor, SignalSourceId(strategy.name), bound.product, {}, terms});
    }
  for (AddSubscription& one : subscriptions) one.capital = cents_of_fraction(capital, 1, std::ssize(subscriptions));
  return subscriptions;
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
