// Handles facts (dividends and other non-trade payments) that the broker pays in a currency other than the product's. A third
// currency is neither the product's nor the account's.
#include "actors/treasury/facts/payment_currency.hpp"

#include <cstdlib>

#include "actors/rules/accounting/cash_allocation.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/treasury/facts/fact_validation.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

bool has_third_currency(const TreasuryState& state, const AccountFact& fact) {
  return has_other_currency(state, fact) && fact.currency != state.currency;
}

bool have_a_common_date(const AccountFact& a, const AccountFact& b) {
  return std::abs(a.effective_at - b.effective_at) < ns_per_day ||
         std::abs(a.pay_at.value_or(a.effective_at) - b.pay_at.value_or(b.effective_at)) <= 3 * ns_per_day;
}

}  // namespace

std::string cash_currency(const TreasuryState& state, const AccountFact& fact) {
  return fact.currency == state.currency && has_other_currency(state, fact) ? "" : fact.currency;
}

bool has_other_currency(const TreasuryState& state, const AccountFact& fact) {
  if (fact.currency.empty() || !books_other_currencies(state.rules)) return false;
  const auto market = state.markets.find(fact.product);
  return !fact.product.empty() && market != state.markets.end() && market->second.terms.currency != fact.currency;
}

SubscriptionId subscription_in_currency(const TreasuryState& state, InvestorId investor, const std::string& currency) {
  for (const SubscriptionId subscription : state.accounts[state.account_index.at(investor)].subscriptions) {
    const auto market = state.markets.find(state.book_of(subscription).product);
    if (market != state.markets.end() && market->second.terms.currency == currency) return subscription;
  }
  return {};
}

std::optional<FactRefusal> check_payment_currency(const TreasuryState& state, const FactRecord& record) {
  const AccountFact& fact = record.fact;
  const auto is_duplicate = [&](const FactRecord& other) {
    return other.status != FactStatus::scheduled && other.fact.kind == fact.kind && other.fact.currency != fact.currency &&
           have_a_common_date(other.fact, fact);
  };
  if (const std::uint64_t duplicate = fact.kind == FactKind::dividend ? find_fact(state.facts, fact.product, is_duplicate) : 0;
      duplicate != 0)
    return FactRefusal{Code::FACT_CONFLICT,
                       "the " + fact_title(fact) +
                           " is already booked in another currency. If that is wrong, reverse it first with `tally undo fact " +
                           std::to_string(duplicate) + "`"};
  if (!record.holders || !has_third_currency(state, fact)) return std::nullopt;
  for (const FactHolder& holder : *record.holders)
    if (subscription_in_currency(state, holder.investor, fact.currency).empty())
      return FactRefusal{Code::CURRENCY_MISMATCH, "the " + fact_title(fact) + " is in " + fact.currency + ", which " +
                                                      std::string(holder.investor.text()) +
                                                      " cannot hold. Add a subscription for them to a product in " +
                                                      fact.currency + ". Its capital may be 0"};
  return std::nullopt;
}

void move_to_payment_currency(const TreasuryState& state, const AccountFact& fact, std::vector<CashRow>& rows) {
  if (!has_third_currency(state, fact)) return;
  for (CashRow& row : rows) row.subscription = subscription_in_currency(state, row.investor, fact.currency);
  rows = accounting::row_differences({}, rows, allocation_terms(state, fact).unit);  // merges the rows of each subscription
}

}  // namespace tally
