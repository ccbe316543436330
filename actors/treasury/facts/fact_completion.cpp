// Completes a fact (a corporate action or non-trade payment) at its effective time. Fills in its holders, any missing price, and
// whether an option is exercised.
#include <algorithm>
#include <cstdlib>
#include <tuple>

#include "actors/rules/accounting/exchange_terms.hpp"
#include "actors/treasury/interest/cost_shares.hpp"
#include "actors/treasury/facts/fact_announcements.hpp"
#include "actors/treasury/facts/fact_transfer_fees.hpp"
#include "actors/treasury/facts/fact_validation.hpp"
#include "actors/treasury/facts/lending.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr Price exercise_threshold = Price::from_units(10'000'000);  // 0.01 in the money
constexpr std::int64_t jump_age_max_ns = 7 * ns_per_day;

FactRefusal price_missing(const AccountFact& fact, ProductId product) {
  return {Code::PRICE_MISSING, "the " + fact_title(fact) + " needs a price of " + std::string(product.text()) +
                                   ", and none is known. Give it with the fact"};
}

std::optional<Price> known_price(const TreasuryState& state, ProductId product) {
  const auto market = state.markets.find(product);
  return market == state.markets.end() ? std::nullopt : market->second.price;
}

// Only subscriptions hold foreign cash, so an investor's row moves to their first subscription in that currency.
void move_to_currency(const TreasuryState& state, const std::string& currency, std::vector<FactHolder>& holders) {
  const auto is_in_currency = [&](SubscriptionId subscription) {
    const auto market = state.markets.find(state.book_of(subscription).product);
    return market != state.markets.end() && market->second.terms.currency == currency;
  };
  for (FactHolder& holder : holders)
    if (holder.subscription.empty()) holder.subscription = subscription_in_currency(state, holder.investor, currency);
  std::erase_if(holders,
                [&](const FactHolder& holder) { return holder.subscription.empty() || !is_in_currency(holder.subscription); });
  sort_holders(holders);
}

std::vector<FactHolder> account_holders(const TreasuryState& state, const FactRecord& record) {
  const AccountFact& fact = record.fact;
  if (!fact.investor && is_transfer_fee(fact)) return {};
  const auto bearer = fact.investor || record.period || fact.kind != FactKind::account_charge ? fact.investor : state.charges_to;
  std::vector<FactHolder> holders;
  if (bearer && (fact.currency.empty() || state.account_index.contains(*bearer))) {
    holders.push_back({*bearer, {}, {}, Money::whole(1)});
  } else if (record.holders) {
    holders = *record.holders;
  } else if (fact.kind == FactKind::interest) {
    holders = interest_balances(state, fact.currency);
  } else if (fact.kind == FactKind::lending_income) {
    holders = lent_values(state, {});
  } else {
    for (const auto& [investor, index] : state.account_index)
      if (const Money equity = equity_of(state, index); equity > Money{}) holders.push_back({investor, {}, {}, equity});
  }
  if (!fact.currency.empty()) move_to_currency(state, fact.currency, holders);
  return holders;
}

// The holders of a split, with their positions after it.
std::vector<FactHolder> holders_after_split(const TreasuryState& state, const FactRecord& split) {
  std::vector<FactHolder> holders;
  for (const ConvertedRow& row : accounting::allocate_ratio(split.fact, *split.holders, allocation_terms(state, split.fact)).rows)
    holders.push_back({row.investor, row.subscription, row.after});
  return holders;
}

std::vector<FactHolder> product_holders(const TreasuryState& state, FactRecord& record) {
  AccountFact& fact = record.fact;
  if (fact.kind == FactKind::withholding_tax) {
    if (const std::uint64_t number = taxed_dividend(state, fact); number != 0) {
      const FactRecord& dividend = state.facts.records.at(number);
      fact.period_from = dividend.fact.effective_at;
      return *dividend.holders;
    }
  }
  if (fact.kind == FactKind::dividend || fact.kind == FactKind::return_of_capital) {
    const std::uint64_t number = find_fact(state.facts, fact.product, [&](const FactRecord& other) {
      return other.fact.kind == FactKind::split && other.paid && other.fact.effective_at == fact.effective_at;
    });
    if (number != 0) {
      const FactRecord& split = state.facts.records.at(number);
      return fact.per_old_share ? *split.holders : holders_after_split(state, split);
    }
  }
  return record.holders && !ends_product(fact) ? *record.holders : present_holders(state, fact.product);
}

// The price at the effective time of a late fact. Empty unless the command supplied one and the treasury has only a later price.
std::optional<Price> past_mark(const TreasuryState& state, const FactRecord& record) {
  const AccountFact& fact = record.fact;
  if (!record.period || record.period->marks.empty() || state.markets.at(fact.product).priced_at <= fact.effective_at)
    return std::nullopt;
  return split_adjusted_price_at(state, record.period->marks.back(), fact.effective_at);
}

// A charge dated before the first deposit is allocated to the current investors.
void set_holders_from_period(const TreasuryState& state, FactRecord& record) {
  if (record.period->assumed) record.fact.period_from = period_start(state, record.fact, *record.period);
  record.holders = period_holders(state, record.fact, *record.period);
  if (record.fact.kind == FactKind::account_charge && record.holders->empty()) record.holders.reset();
}

// Whether the price recently moved by the split's ratio, to within a quarter.
bool jumped_by_ratio(const HeldMarket& market, const AccountFact& split) {
  if (!market.last_jump || market.last_jump->at + jump_age_max_ns < split.effective_at) return false;
  const Int128 expected = price_after_split(market.last_jump->from, split.new_shares, split.old_shares).units();
  const Int128 observed = market.last_jump->to.units();
  return 4 * std::max(expected, observed) <= 5 * std::min(expected, observed);
}

// A split dated after its price jump would adjust post-split prices again, so it is redated to just before the jump.
std::optional<FactRefusal> complete_split(const HeldMarket& market, std::optional<Price> last_close, AccountFact& fact) {
  if (!jumped_by_ratio(market, fact)) return std::nullopt;
  // After an outage, the jump starts from a stale price, so prefer the last close.
  const PriceJump& jump = *market.last_jump;
  if (!fact.price && last_close && jump.at > fact.effective_at && abs(*last_close - jump.from) < abs(*last_close - jump.to))
    fact.price = last_close;
  if (!fact.price) fact.price = market.last_jump->from;
  if (market.last_jump->at > fact.effective_at) return std::nullopt;
  const auto traded_since = [&](const auto& holder) { return holder.second.traded_at >= market.last_jump->at; };
  if (market.last_jump->at < fact.effective_at && std::ranges::any_of(market.holders, traded_since))
    return FactRefusal{Code::SPLIT_DATED_LATE, "the price of " + std::string(fact.product.text()) +
                                                   " moved by this ratio before the split's date, and it was traded since. Give "
                                                   "the split's ex-date"};
  fact.effective_at = market.last_jump->at + -1;
  return std::nullopt;
}

std::optional<FactRefusal> complete_ratio(const TreasuryState& state, FactRecord& record) {
  AccountFact& fact = record.fact;
  const HeldMarket& market = state.markets.at(fact.product);
  if (fact.kind == FactKind::split)
    if (auto refused = complete_split(market, past_mark(state, record), fact)) return refused;
  if (!fact.price) fact.price = past_mark(state, record);
  if (fact.price) return std::nullopt;
  const std::optional<Price> delivered = known_price(state, fact.into);
  if (fact.kind == FactKind::spin_off)
    fact.price = delivered;
  else if (delivered)
    fact.price = price_after_split(*delivered, fact.old_shares, fact.new_shares) + accounting::cash_per_share(fact);
  else if (market.price && fact.kind == FactKind::split && market.priced_at > fact.effective_at)
    fact.price = price_after_split(*market.price, fact.old_shares, fact.new_shares);
  else
    fact.price = market.price;
  if (!fact.price && fact.per_unit.value_or(Money{}) < Money{}) fact.price = Price{};  // the new shares are valued at cost
  if (fact.price || record.holders->empty()) return std::nullopt;
  return price_missing(fact, fact.kind == FactKind::split ? fact.product : fact.into);
}

std::optional<FactRefusal> check_cash_part(const AccountFact& fact) {
  if (!fact.per_unit || !fact.price || accounting::cash_per_share(fact) < *fact.price) return std::nullopt;
  return FactRefusal{Code::FACT_INVALID, "the " + fact_title(fact) + " pays " + fact.per_unit->text() +
                                             " per share, which leaves nothing of the price " + fact.price->text() +
                                             ". Give the value of the whole offer as its price"};
}

std::optional<FactRefusal> check_offered_quantity(const TreasuryState& state, const FactRecord& record) {
  const AccountFact& fact = record.fact;
  const Int128 step = accounting::offer_step(fact, state.markets.at(fact.product).terms.lot).units();
  Quantity held;
  for (const FactHolder& holder : *record.holders)
    if (holder.position > Quantity{}) held += Quantity::from_units(holder.position.units() / step * step);
  held = std::min(held, accounting::net_position(*record.holders));
  if (*fact.quantity <= held) return std::nullopt;
  return FactRefusal{Code::FACT_MISMATCH, "the " + fact_title(fact) + " is for " + fact.quantity->text() +
                                              " shares, but the account can deliver only " + held.text() +
                                              ". Check the quantity and the date"};
}

bool can_deliver(const TreasuryState& state, const HeldMarket& option) {
  const auto underlying = state.markets.find(option.terms.contract->underlying);
  return !option.terms.contract->cash_settled && underlying != state.markets.end() && !underlying->second.terms.product.empty() &&
         underlying->second.terms.currency == option.terms.currency && underlying->second.multiplier == Multiplier(1) &&
         !underlying->second.ended;
}

std::optional<FactRefusal> complete_exercise(const TreasuryState& state, AccountFact& fact, std::span<const FactHolder> holders) {
  const HeldMarket& market = state.markets.at(fact.product);
  const ContractTerms& contract = *market.terms.contract;
  if (!can_deliver(state, market))
    return FactRefusal{Code::UNKNOWN_PRODUCT, "the " + fact_title(fact) + " delivers '" +
                                                  std::string(contract.underlying.text()) +
                                                  "'. Add it to the profile, in the same currency and with multiplier 1"};
  const Quantity net = accounting::net_position(holders);
  if (fact.quantity && *fact.quantity > (fact.kind == FactKind::assignment ? -net : net))
    return FactRefusal{Code::FACT_MISMATCH, "the " + fact_title(fact) + " is for " + fact.quantity->text() +
                                                " contracts, but the account's position is " + net.text()};
  if (!fact.price) fact.price = known_price(state, contract.underlying).value_or(contract.strike);
  return std::nullopt;
}

std::optional<FactRefusal> complete_fee_asset(const TreasuryState& state, AccountFact& fact) {
  const HeldMarket& asset = state.markets.at(fact.into);
  if (!fact.price) fact.price = asset.price;
  if (!fact.price) return price_missing(fact, fact.into);
  Quantity held;
  for (const FactHolder& holder : present_holders(state, fact.into))
    if (holder.position > Quantity{} && fact.investor.value_or(holder.investor) == holder.investor) held += holder.position;
  if (held < *fact.quantity)
    return FactRefusal{Code::FACT_MISMATCH, "the " + fact_title(fact) + " was paid with " + fact.quantity->text() + " of " +
                                                std::string(fact.into.text()) + ", but its owners hold only " + held.text()};
  fact.broker_amount = -notional(*fact.price, *fact.quantity, asset.multiplier);
  return std::nullopt;
}

}  // namespace

std::uint64_t taxed_dividend(const TreasuryState& state, const AccountFact& tax) {
  std::uint64_t newest = 0;
  Time newest_at;
  const auto listed = state.facts.by_product.find(tax.product);
  if (listed == state.facts.by_product.end()) return 0;
  for (const std::uint64_t number : listed->second.numbers) {
    const FactRecord& record = state.facts.records.at(number);
    const Time ex_date = record.fact.effective_at;
    if (record.fact.kind != FactKind::dividend || record.status == FactStatus::scheduled || record.status == FactStatus::reversed)
      continue;
    // The next dividend may go ex before this tax's dividend is paid.
    const bool is_untaxed =
        is_announced_dividend(record.fact) && (record.paid || *record.fact.pay_at > tax.effective_at + ns_per_day);
    if (is_untaxed && !tax.period_from) continue;
    const bool fits = tax.period_from ? std::abs(ex_date - *tax.period_from) < ns_per_day : ex_date <= tax.effective_at;
    if (fits && (newest == 0 || ex_date >= newest_at)) std::tie(newest, newest_at) = std::pair(number, ex_date);
  }
  return newest;
}

accounting::AllocationTerms allocation_terms(const TreasuryState& state, const AccountFact& fact) {
  if (fact.product.empty() || has_other_currency(state, fact)) {
    accounting::AllocationTerms terms{state.minimum_unit};
    if (!fact.product.empty()) terms.multiplier = state.markets.at(fact.product).multiplier;
    for (const auto& [product, market] : state.markets)
      if (!fact.currency.empty() && market.terms.currency == fact.currency) return {market.terms.minimum_unit, terms.multiplier};
    return terms;
  }
  const HeldMarket& market = state.markets.at(has_share_ratio(fact.kind) && !fact.into.empty() ? fact.into : fact.product);
  const auto listed = state.facts.by_product.find(fact.product);  // a fact from before the upgrade keeps its allocation
  const bool is_older = listed != state.facts.by_product.end() && fact.effective_at <= listed->second.newest_under_rules_6;
  return {market.terms.minimum_unit, market.multiplier, market.terms.lot, /*ties_by_date=*/!is_older};
}

void decide_exercise(const TreasuryState& state, AccountFact& fact) {
  const HeldMarket& market = state.markets.at(fact.product);
  if (!market.terms.contract || market.terms.contract->kind == ContractKind::future || fact.quantity) return;
  const ContractTerms& contract = *market.terms.contract;
  const bool is_undecided = fact.kind == FactKind::expiry ? !fact.price : fact.kind == FactKind::exercise;
  const bool broker_exercised = fact.kind == FactKind::exercise && !fact.price && can_deliver(state, market);
  const std::optional<Price> underlying = fact.price ? fact.price : known_price(state, contract.underlying);
  if (!is_undecided || broker_exercised || !underlying) return;
  const Price intrinsic = contract.kind == ContractKind::call ? *underlying - contract.strike : contract.strike - *underlying;
  const bool delivers = intrinsic >= exercise_threshold && can_deliver(state, market);
  fact.kind = delivers ? FactKind::exercise : FactKind::expiry;
  fact.price = delivers ? *underlying : intrinsic >= exercise_threshold ? intrinsic : Price{};
}

std::optional<FactRefusal> complete_fact(const TreasuryState& state, FactRecord& record) {
  AccountFact& fact = record.fact;
  if (record.accrued) return std::nullopt;
  if (fact.kind == FactKind::account_charge && state.charges_to && record.status == FactStatus::scheduled) record.period.reset();
  if (record.period && is_period_cost(fact)) set_holders_from_period(state, record);
  if (fact.product.empty()) {
    record.holders = account_holders(state, record);
    return std::nullopt;
  }
  const HeldMarket& market = state.markets.at(fact.product);
  if (market.ended && !is_cash_fact(fact.kind))
    return FactRefusal{Code::PRODUCT_ENDED, "the " + fact_title(fact) + " is not possible, because the product has been settled"};
  decide_exercise(state, fact);
  record.holders = product_holders(state, record);
  if (accounting::is_partial_offer(fact))
    if (auto refused = check_offered_quantity(state, record)) return refused;
  if (has_share_ratio(fact.kind)) {
    if (auto refused = complete_ratio(state, record)) return refused;
    return check_cash_part(fact);
  }
  if (fact.kind == FactKind::exercise || fact.kind == FactKind::assignment)
    return complete_exercise(state, fact, *record.holders);
  if (fact.kind == FactKind::broker_fee && fact.quantity) return complete_fee_asset(state, fact);
  if (is_settlement(fact.kind) && !fact.price)
    fact.price = fact.kind == FactKind::expiry ? market.price.value_or(Price{}) : Price{};
  if (fact.kind == FactKind::funding && fact.rate && !fact.price) {
    fact.price = past_mark(state, record);
    if (!fact.price) fact.price = market.price;
    if (!fact.price && !record.holders->empty()) return price_missing(fact, fact.product);
  }
  return std::nullopt;
}

}  // namespace tally
