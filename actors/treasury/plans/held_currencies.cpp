// Decides which held parts buy their currency, and which have chosen a loan.
#include "actors/treasury/plans/held_currencies.hpp"

#include <algorithm>

#include "actors/rules/old_journals.hpp"
#include "actors/treasury/plans/plans.hpp"

namespace tally {
namespace {

// Null unless the part holds one known product.
const ProductDefined* held_product_of(const TreasuryState& state, const PlanPart& part) {
  const auto market =
      part.is_held() && part.products.size() == 1 ? state.markets.find(part.products.front()) : state.markets.end();
  return market == state.markets.end() ? nullptr : &market->second.terms;
}

// A margined position is not paid, so it needs no pair. With one, it converts its P&L.
bool has_currency_to_convert(const ProductDefined& product) {
  return !product.currency.empty() && !(product.margin && product.conversion_pair.empty());
}

// None if the subscription is not a held part of its investor's plan.
std::optional<bool> plan_asks_for_loan(const TreasuryState& state, const SubscriptionBook& book) {
  const InvestmentPlan* plan = plan_of(state, state.accounts[book.investor].investor);
  if (!plan) return std::nullopt;
  for (const PlanPart& part : plan->parts)
    if (part.is_held() && part.products.front() == book.product)
      return !part.auto_convert && !state.plans.older.contains(plan->name);
  return std::nullopt;
}

}  // namespace

InvestmentPlan without_needless_conversions(const TreasuryState& state, InvestmentPlan plan) {
  for (PlanPart& part : plan.parts)
    if (const ProductDefined* product = held_product_of(state, part); product && !has_currency_to_convert(*product))
      part.auto_convert = false;
  return plan;
}

// An older plan keeps borrowing while the account cannot convert, because it could not buy otherwise.
InvestmentPlan plan_as_written(const TreasuryState& state, InvestmentPlan plan) {
  for (PlanPart& part : plan.parts)
    if (const ProductDefined* product = held_product_of(state, part))
      part.auto_convert = part.auto_convert || !has_currency_to_convert(*product) ||
                          (state.plans.older.contains(plan.name) && conversion_obstacle(state, *product).empty());
  return plan;
}

std::string conversion_obstacle(const TreasuryState& state, const ProductDefined& product) {
  if (!has_currency_to_convert(product)) return "";
  const auto pair = state.markets.find(product.conversion_pair);
  if (pair == state.markets.end())
    return "the account has no pair that buys " + product.currency + ". Add a product with `baseCurrency: " + product.currency +
           "` to the profile";
  if (!state.costs.remote || !state.markets.at(product.product).orders.is_listed || pair->second.orders.is_listed) return "";
  return "the broker has not listed the pair " + std::string(product.conversion_pair.text()) +
         ". Correct its symbol, and run `tally broker check`";
}

bool borrows_by_choice(const TreasuryState& state, const SubscriptionBook& book) {
  return plan_asks_for_loan(state, book).value_or(book.chose_loan);
}

void convert_in_older_plans(TreasuryState& state) {
  if (!completes_plan_trades(state.rules)) return;
  for (const PlanId name : state.plans.older) {
    InvestmentPlan& plan = state.plans.offered.at(name);
    plan = without_needless_conversions(state, plan_as_written(state, plan));
  }
}

void record_conversion_choice(const TreasuryState& state, SubscriptionBook& book, bool auto_convert) {
  const bool has_converted = std::exchange(book.auto_convert, auto_convert);
  book.chose_loan = !auto_convert && book.source == holding_source() &&
                    (has_converted || book.chose_loan || plan_asks_for_loan(state, book).value_or(false));
}

}  // namespace tally
