#include "app/setup/ibkr_setup.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iostream>

#include "app/setup/prompt.hpp"
#include "node/broker/external/adapter_link.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

std::string chosen_listing(const BrokerProduct& product, const std::vector<adapter_wire::WireObject>& listings,
                           bool interactive) {
  if (listings.size() == 1) return listings.front().text("symbol");
  const std::string name(product.defined.product.text());
  std::string choices = name + " has several listings:\n";
  for (std::size_t i = 0; i < listings.size(); ++i)
    choices += "  " + std::to_string(i + 1) + ". " + listings[i].text("symbol") + "  " + listings[i].text("description") + '\n';
  if (!interactive)
    throw BadRequest("--product: " + choices + "Choose one, as in --product " + name + '=' + listings.at(0).text("symbol"));
  std::cerr << choices;
  std::size_t number = 0;
  answer_question({"--product", "Listing of " + name + " (its number)"}, "", true, [&](const std::string& text) {
    if (!yaml_text::read_number(text, number) || number < 1 || number > listings.size())
      throw BadRequest("type a number from 1 to " + std::to_string(listings.size()));
  });
  return listings[number - 1].text("symbol");
}

}  // namespace

bool is_at_ibkr(const AccountPlan& plan) { return plan.broker && plan.broker->adapter() == "ibkr"; }

void require_ibkr_scope(const AccountPlan& plan, const ProtectionAnswers& protection) {
  if (!protection.stop_multiple.empty() && protection.stop_multiple != "none" && protection.stop_multiple != "no")
    throw BadRequest(
        "--stop-multiple: no stop order rests at Interactive Brokers. Omit this option. With `tally protection stop`, a running "
        "node can watch a stop instead");
  for (const ChosenStrategy& strategy : plan.strategies)
    if (strategy.stops.goes_short)
      throw BadRequest("--strategy: " + strategy.name +
                       " sells short, but an account at Interactive Brokers is long-only. Remove its short entries");
  for (const PlanPart& part : plan.offered.value_or(PlanFile{}).parts)
    if (part.terms.leverage_max > Ratio::whole(1))
      throw BadRequest(
          "--plan: a part has leverage, but an account at Interactive Brokers does not borrow. Set its leverage to 1");
}

void choose_ibkr_listings(AccountPlan& plan, const std::filesystem::path& folder, bool interactive) try {
  ExternalSettings settings = read_external_settings(plan.broker->config(folder));
  settings.symbols.clear();
  AdapterLink link(settings);
  link.initialize("check");
  const auto described = link.call("describe_account");
  const adapter_wire::WireObject account(described), found_settings = account.object("settings");
  if (plan.broker->is_preset()) plan.broker->set_currency(account.text("currency"));
  for (const auto& setting : found_settings.json())
    plan.broker->set(std::string(setting.key()) + '=' + found_settings.text(setting.key()));
  for (std::size_t i = 0; i < plan.products.size(); ++i) {
    const auto found = link.call("search", {{"query", plan.products[i].symbol}, {"currency", plan.currency()}});
    const std::string symbol = chosen_listing(plan.products[i], adapter_wire::WireObject(found).objects("listings"), interactive);
    if (std::ranges::count(plan.products.begin(), plan.products.begin() + static_cast<std::ptrdiff_t>(i), symbol,
                           &BrokerProduct::symbol) > 0)
      throw BadRequest("--product: two products are the same listing, " + symbol + ". Remove one");
    plan.broker->set_symbol(i, plan.products[i].symbol = symbol);
  }
} catch (const AdapterError& error) {
  if (error.code == AdapterError::Code::rejected) throw BadRequest(std::string("--product: ") + error.what());
  throw Failure(std::string("cannot read the account at Interactive Brokers: ") + error.what());
}

}  // namespace tally
