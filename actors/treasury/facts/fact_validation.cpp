// Validation of the fields of a fact (a corporate action or non-trade payment). fact_completion.cpp fills in missing fields.
#include "actors/treasury/facts/fact_validation.hpp"

#include <algorithm>

#include "actors/rules/accounting/exchange_terms.hpp"
#include "market/boundary/possible.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

using Refused = std::optional<FactRefusal>;

// The years 1906 and 2191, so that the difference of two times cannot overflow.
constexpr Time fact_time_min{-2'000'000'000 * ns_per_s};
constexpr Time fact_time_max{7'000'000'000 * ns_per_s};
constexpr std::size_t fact_text_bytes_max = 200;

FactRefusal invalid_fact(const AccountFact& fact, const std::string& problem) {
  return {Code::FACT_INVALID, "the " + fact_title(fact) + ' ' + problem};
}

const HeldMarket* defined_market(const TreasuryState& state, ProductId product) {
  const auto market = state.markets.find(product);
  return market == state.markets.end() || market->second.terms.product.empty() ? nullptr : &market->second;
}

FactRefusal unknown_product(ProductId product) {
  return {Code::UNKNOWN_PRODUCT,
          "the account has no product '" + std::string(product.text()) + "'. Check its name, or add it to the profile first"};
}

Refused check_ranges(const AccountFact& fact) {
  for (const auto& time : {std::optional(fact.effective_at), fact.pay_at, fact.period_from})
    if (time && (*time == Time{} || *time < fact_time_min || *time > fact_time_max))
      return invalid_fact(fact, "has a date that is missing or out of range");
  if (fact.period_from && *fact.period_from > fact.effective_at)
    return invalid_fact(fact, "has a period that starts after its date");
  if (fact.pay_at && *fact.pay_at + 7 * ns_per_day < fact.effective_at)
    return invalid_fact(fact, "has a pay date more than a week before its ex-date. Check the order of the dates");
  for (const auto& amount : {fact.per_unit, fact.broker_amount, fact.broker_tax, fact.broker_fee})
    if (amount && (*amount > boundary::amount_max || *amount < -boundary::amount_max))
      return invalid_fact(fact, "has an amount that is out of range");
  for (const auto& quantity : {fact.quantity, fact.broker_position})
    if (quantity && (*quantity > boundary::quantity_max || *quantity < -boundary::quantity_max))
      return invalid_fact(fact, "has a quantity that is out of range");
  if (std::max({fact.currency.size(), fact.symbol.size(), fact.reference.size()}) > fact_text_bytes_max)
    return invalid_fact(fact, "has a currency, symbol or reference of more than 200 bytes");
  const Ratio rate_min = fact.kind == FactKind::funding || fact.kind == FactKind::interest ? -Ratio::whole(1) : Ratio{};
  if (fact.rate && (*fact.rate < rate_min || *fact.rate > Ratio::whole(1)))
    return invalid_fact(fact, "has the rate " + fact.rate->text() + ". Give it as a fraction, such as 0.15 for 15 %");
  return std::nullopt;
}

// A fee in a third asset is stored as a quantity of the product that quotes this asset.
bool name_fee_asset(const TreasuryState& state, AccountFact& fact, const std::string& quote) {
  if (fact.kind != FactKind::broker_fee || !fact.broker_amount || *fact.broker_amount >= Money{}) return false;
  for (const auto& [product, market] : state.markets) {
    if (market.terms.product.empty() || !product.text().starts_with(fact.currency)) continue;
    if (!market.terms.base_currency.empty()) continue;  // a currency is cash
    const std::string_view rest = product.text().substr(fact.currency.size());
    if (!rest.empty() && rest != quote && rest != '-' + quote && rest != '/' + quote) continue;
    fact.into = product;
    fact.quantity = Quantity::from_units(-fact.broker_amount->units() / Quantity::whole(1).units());
    fact.broker_amount.reset();
    return true;
  }
  return false;
}

// A payment in another currency needs the broker's amount, which is the only evidence that it was not converted.
bool may_have_other_currency(const AccountFact& fact) {
  return fact.broker_amount && (fact.kind == FactKind::dividend || fact.kind == FactKind::withholding_tax ||
                                fact.kind == FactKind::broker_fee || is_holding_income(fact.kind));
}

Refused check_currency(const TreasuryState& state, AccountFact& fact) {
  const auto uses_currency = [&](const auto& market) { return market.second.terms.currency == fact.currency; };
  if (const HeldMarket* market = defined_market(state, fact.product)) {
    const std::string& product_currency = market->terms.currency.empty() ? state.currency : market->terms.currency;
    if (fact.currency.empty() || fact.currency == product_currency || name_fee_asset(state, fact, product_currency)) {
      fact.currency = market->terms.currency;
      return std::nullopt;
    }
    // A step that older rules have left open cannot book another currency.
    if (!has_other_currency(state, fact) || !may_have_other_currency(fact))
      return FactRefusal{Code::CURRENCY_MISMATCH, "the " + fact_title(fact) + " is in " + fact.currency +
                                                      ", but the product is in " + product_currency + ". Give the amounts in " +
                                                      product_currency};
  } else if (fact.currency == state.currency) {
    fact.currency.clear();
  }
  if (fact.currency.empty() || fact.currency == state.currency || std::ranges::any_of(state.markets, uses_currency))
    return std::nullopt;
  return FactRefusal{Code::CURRENCY_MISMATCH, "no product of the account is in " + fact.currency + ". Give the " +
                                                  fact_title(fact) + " in " + state.currency};
}

Refused check_products(const TreasuryState& state, AccountFact& fact) {
  if (fact.kind == FactKind::interest || fact.kind == FactKind::account_charge ||
      (fact.kind == FactKind::lending_income && fact.product.empty())) {
    fact.product = {};
    return check_currency(state, fact);
  }
  if (fact.product.empty()) return invalid_fact(fact, "needs a product");
  const HeldMarket* market = defined_market(state, fact.product);
  if (!market) return unknown_product(fact.product);
  if (!market->terms.base_currency.empty()) return invalid_fact(fact, "is not possible, because the product is a currency pair");
  if (fact.price && *fact.price < Price{} && !market->terms.negative_prices) return invalid_fact(fact, "has a negative price");
  if (auto refused = check_currency(state, fact)) return refused;
  if (fact.kind != FactKind::share_exchange && fact.kind != FactKind::spin_off && fact.kind != FactKind::broker_fee)
    fact.into = {};
  if (fact.into.empty()) return std::nullopt;
  const HeldMarket* into = defined_market(state, fact.into);
  if (!into) return unknown_product(fact.into);
  if (into->terms.currency != market->terms.currency || !into->terms.base_currency.empty() || into->ended)
    return invalid_fact(fact, "needs " + std::string(fact.into.text()) + " to be a listed product in the same currency");
  return std::nullopt;
}

Refused check_cash_fact(const AccountFact& fact) {
  if (fact.broker_fee) return invalid_fact(fact, "cannot include a fee. Book the fee as a commission of its own");
  if (fact.broker_tax && fact.kind != FactKind::dividend) return invalid_fact(fact, "cannot include tax. Only a dividend can");
  switch (fact.kind) {
    case FactKind::dividend:
    case FactKind::return_of_capital:
      if (fact.per_unit && *fact.per_unit <= Money{}) return invalid_fact(fact, "needs an amount per share above zero");
      if (fact.broker_tax && *fact.broker_tax < Money{})
        return invalid_fact(fact, "has negative tax. Book a refund as a tax fact");
      if (fact.per_unit || fact.broker_amount) return std::nullopt;
      return invalid_fact(fact, "needs an amount per share, or the broker's amount");
    case FactKind::funding:
      if (fact.price && *fact.price <= Price{}) return invalid_fact(fact, "needs a mark price above zero");
      if (fact.rate || fact.per_unit || fact.broker_amount) return std::nullopt;
      return invalid_fact(fact, "needs a rate, an amount per unit, or the broker's amount");
    case FactKind::cash_in_lieu:
      if (fact.broker_amount || fact.price) return std::nullopt;
      return invalid_fact(fact, "needs the broker's amount, or its price per new share");
    case FactKind::interest:
      if (fact.broker_amount || (fact.rate && fact.period_from)) return std::nullopt;
      return invalid_fact(fact, "needs the broker's amount, or a rate and a period");
    default:
      if (fact.broker_amount || (!fact.into.empty() && fact.quantity > Quantity{})) return std::nullopt;
      return invalid_fact(fact, "needs the broker's amount, which is negative for a cost");
  }
}

Refused check_partial_offer(const HeldMarket& market, const AccountFact& fact) {
  const Quantity step = accounting::offer_step(fact, market.terms.lot);
  if (*fact.quantity > Quantity{} && fact.quantity->units() % step.units() == 0) return std::nullopt;
  return invalid_fact(fact, "needs a quantity above zero that is a multiple of " + step.text());
}

Refused check_ratio_fact(const AccountFact& fact) {
  const auto in_range = [](std::int64_t count) { return count > 0 && count <= accounting::share_count_max; };
  if (!in_range(fact.new_shares) || !in_range(fact.old_shares))
    return invalid_fact(fact, "needs a ratio of two whole numbers above zero, such as 7:1 or 1:10");
  if (fact.per_unit && fact.kind != FactKind::share_exchange)
    return invalid_fact(fact, "cannot pay cash per share. Book that cash as a return of capital first");
  if (fact.per_unit && *fact.per_unit < Money{} && !fact.quantity)
    return invalid_fact(fact, "has a subscription price, so it needs the quantity of rights that were used");
  const bool may_be_worthless = fact.kind == FactKind::spin_off;  // rights often have no price yet
  if (fact.price && *fact.price <= Price{} && !may_be_worthless) return invalid_fact(fact, "needs a price above zero");
  if (fact.kind == FactKind::split)
    return fact.new_shares == fact.old_shares ? Refused(invalid_fact(fact, "has the ratio 1:1, which changes nothing"))
                                              : std::nullopt;
  if (fact.into.empty() || fact.into == fact.product) return invalid_fact(fact, "needs another product that is delivered");
  return std::nullopt;
}

// Imported files and statements give only the day of an expiry, and report an exercise at expiry with a quantity. Both are
// normalized.
Refused check_contract_fact(const HeldMarket& market, AccountFact& fact) {
  const std::optional<ContractTerms>& contract = market.terms.contract;
  if (fact.kind != FactKind::expiry && (!contract || contract->kind == ContractKind::future))
    return invalid_fact(fact, "is not possible, because the product is not an option. Give it its contract terms in the profile");
  const bool is_early = contract && fact.quantity && !market.ended && fact.effective_at < contract->expires_at;
  if (contract && !is_early && fact.effective_at + ns_per_day > contract->expires_at) {
    fact.effective_at = contract->expires_at;
    fact.quantity.reset();
    if (fact.kind == FactKind::assignment) fact.kind = FactKind::exercise;
  } else if (contract && fact.kind == FactKind::exercise && !fact.quantity) {
    return invalid_fact(fact, "is dated before the option expires, so it needs a number of contracts");
  }
  if (fact.kind == FactKind::expiry) fact.quantity.reset();
  if (!fact.quantity && fact.kind != FactKind::assignment) return std::nullopt;
  if (fact.quantity <= Quantity{} || fact.quantity->units() % market.terms.lot.units() != 0)
    return invalid_fact(fact, "needs a number of whole contracts above zero");
  if (contract->cash_settled) return invalid_fact(fact, "is not possible before a cash-settled option expires");
  return std::nullopt;
}

}  // namespace

std::string fact_title(const AccountFact& fact) {
  std::string title = boost::describe::enum_to_string(fact.kind, "fact");
  std::ranges::replace(title, '_', ' ');
  return fact.product.empty() ? title : title + " of " + std::string(fact.product.text());
}

std::optional<FactRefusal> validate_fact(const TreasuryState& state, AccountFact& fact) {
  if (fact.kind == FactKind::conversion || is_fee(fact.kind))
    return invalid_fact(fact, "cannot be booked as a fact. Use `tally fee` for fees, and an order for a conversion");
  if (fact.kind == FactKind::write_off)
    return FactRefusal{Code::FACT_INVALID, "a write-off is no fact. Use `tally investor write-off`"};
  if (fact.kind == FactKind::opening_balance)
    return invalid_fact(fact, "cannot be booked as a fact. Use `tally investor import`");
  if (auto refused = check_ranges(fact)) return refused;
  if (auto refused = check_products(state, fact)) return refused;
  if (fact.investor && is_holding_income(fact.kind)) return invalid_fact(fact, "belongs to the holders. Leave out the investor");
  if (fact.investor && !state.account_index.contains(*fact.investor))
    return FactRefusal{Code::UNKNOWN_INVESTOR, "the account has no investor '" + std::string(fact.investor->text()) + "'"};
  if (state.second_approval && fact.investor && fact.broker_amount > Money{})
    return FactRefusal{Code::APPROVAL_REQUIRED,
                       "a credit to one investor needs a second operator. Reverse the charge with `tally fact "
                       "reverse`, or assign the broker's refund with `tally drift resolve`"};
  if (fact.kind == FactKind::exercise || fact.kind == FactKind::assignment || fact.kind == FactKind::expiry)
    return check_contract_fact(state.markets.at(fact.product), fact);
  if (accounting::is_partial_offer(fact)) {
    if (auto refused = check_partial_offer(state.markets.at(fact.product), fact)) return refused;
  } else if (fact.kind != FactKind::broker_fee || fact.into.empty()) {
    fact.quantity.reset();
  }
  if (is_cash_fact(fact.kind)) return check_cash_fact(fact);
  if (has_share_ratio(fact.kind)) return check_ratio_fact(fact);
  if (fact.kind == FactKind::ticker_change && fact.symbol.empty()) return invalid_fact(fact, "needs the new symbol");
  if (fact.kind == FactKind::cash_offer && !fact.price) return invalid_fact(fact, "needs the price per share");
  return std::nullopt;
}

std::optional<FactRefusal> validate_holders(const TreasuryState& state, const AccountFact& fact,
                                            std::vector<FactHolder>& holders) {
  sort_holders(holders);
  std::vector<FactHolder> merged;  // a fill may have several rows of one subscription
  for (const FactHolder& holder : holders) {
    const auto investor = state.account_index.find(holder.investor);
    const auto book = state.subscription_index.find(holder.subscription);
    const bool is_owner =
        investor != state.account_index.end() &&
        (book == state.subscription_index.end() ? holder.subscription.empty() && fact.product.empty()
                                                : state.subscriptions[book->second].investor == investor->second);
    if (!is_owner)
      return FactRefusal{Code::UNKNOWN_HOLDER, "the " + fact_title(fact) + " names a holder of investor '" +
                                                   std::string(holder.investor.text()) + "' that the account does not have"};
    if (merged.empty() || merged.back().investor != holder.investor || merged.back().subscription != holder.subscription)
      merged.push_back({holder.investor, holder.subscription, {}});
    merged.back().position += holder.position;
    merged.back().weight += holder.weight;
  }
  std::erase_if(merged, [](const FactHolder& holder) { return holder.position == Quantity{} && holder.weight == Money{}; });
  holders = std::move(merged);
  return std::nullopt;
}

}  // namespace tally
