// Values investors' equity and positions at the treasury's newest prices and exchange rates, and reports when that valuation is
// unreliable: a stale price or rate, a possible stock split, or a reconciliation break (drift).
#include "actors/treasury/valuation.hpp"

#include <algorithm>
#include <tuple>

#include "actors/treasury/fees/delayed_fees.hpp"
#include "actors/treasury/fees/price_doubt.hpp"
#include "actors/treasury/plans/restore_hold.hpp"
#include "market/market_data/market_hours.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

bool is_older_than(Time at, std::int64_t age_ms_max, Time now) { return (now - at) / ns_per_ms > age_ms_max; }

struct CurrencyValues {
  Money home;
  boost::container::flat_map<std::string, Money> foreign;
};

// Balances and positions, each in its own currency.
CurrencyValues values_by_currency(const TreasuryState& state, const InvestorAccount& account) {
  CurrencyValues values{account.cash + account.unpaid, account.foreign};
  for (const auto& [product, position] : account.positions) {
    const HeldMarket& market = state.markets.at(product);
    (market.terms.currency.empty() ? values.home : values.foreign[market.terms.currency]) += market_value(market, position);
  }
  return values;
}

bool is_rate_stale(const TreasuryState& state, const std::string& currency, Time now) {
  const auto rate = state.rates.find(currency);
  return rate == state.rates.end() || is_older_than(rate->second.at, state.rate_age_ms_max, now);
}

// The part of a position's market value that changes the balance on which interest is paid.
Money interest_balance_adjustment(const HeldMarket& market, Quantity position) {
  const bool is_short_stock = position < Quantity{} && !market.terms.contract;
  const bool is_option = market.terms.contract && market.terms.contract->kind != ContractKind::future;
  return is_short_stock || (market.terms.margin && !is_option) ? market_value(market, position) : Money{};
}

std::optional<FactRefusal> find_valuation_problem(const TreasuryState& state, InvestorIndex investor, Time now,
                                                  bool accepts_stale = false) {
  for (const auto& [number, drift] : state.drifts)
    if (drift.kind == DriftKind::position && has_held_since(state, investor, drift.product, drift.origin.first_at))
      return FactRefusal{Code::DRIFT_OPEN, "the broker's position in " + std::string(drift.product.text()) +
                                               " differs from the books. Resolve the drift first (see `tally drift list`)"};
  for (const auto& [product, market] : state.markets) {
    if (market.open == 0) continue;
    const std::string name(product.text());
    if (!accepts_stale && is_mark_stale(state, product, now) && has_held_since(state, investor, product, Time{INT64_MAX}))
      return FactRefusal{
          Code::MARK_STALE,
          "the price of " + name + " is stale. Check its market data, or confirm the price with `tally price confirm`"};
    if (may_have_split(state, product, now) && has_held_since(state, investor, product, market.last_jump->at))
      return FactRefusal{Code::PRICE_JUMP, "the price of " + name +
                                               " jumped as it would in a stock split. Book the split, or confirm the price with "
                                               "`tally price confirm`"};
  }
  if (accepts_stale) return std::nullopt;
  if (const auto currency = stale_currency(state, investor, now))
    return FactRefusal{Code::RATE_STALE, "the exchange rate of " + *currency + " is missing or stale. Check its market data"};
  if (state.restore.active) return restore_refusal();
  return std::nullopt;
}

}  // namespace

Price rate_of(const TreasuryState& state, const std::string& currency) {
  const auto rate = state.rates.find(currency);
  return rate == state.rates.end() ? Price{} : rate->second.price;
}

Money market_value(const HeldMarket& market, Quantity quantity) {
  return notional(market.price.value_or(Price{}), quantity, market.multiplier);
}

Money equity_of(const TreasuryState& state, InvestorIndex investor) {
  CurrencyValues values = values_by_currency(state, state.accounts[investor]);
  for (const auto& [currency, value] : values.foreign) values.home += in_account_currency(value, rate_of(state, currency));
  return values.home;
}

std::optional<InvestorId> first_investor_with(const TreasuryState& state, Money equity_min, InvestorId except) {
  for (InvestorIndex index = 0; index < state.accounts.size(); ++index) {
    const InvestorId investor = state.accounts[index].investor;
    if (investor != except && !state.leavers.contains(investor) && equity_of(state, index) >= equity_min) return investor;
  }
  return std::nullopt;
}

Money unallotted_cash(const TreasuryState& state, const InvestorAccount& account) {
  Money cash = account.cash - account.buffer - account.payable;
  for (const SubscriptionId subscription : account.subscriptions) cash -= state.book_of(subscription).cash;
  return cash;
}

Stake stake_of(const TreasuryState& state, const SubscriptionBook& book) {
  Stake stake{book.cash, {}, 1, book.receivable, book.payable};
  const auto found = state.markets.find(book.product);
  if (found == state.markets.end()) return stake;
  const HeldMarket& market = found->second;
  if (const auto holder = market.holders.find(book.subscription); holder != market.holders.end())
    stake.position = holder->second.position;
  stake.multiplier = market.multiplier;
  stake.margin = market.terms.margin;
  stake.contract = market.terms.contract;
  if (market.terms.currency.empty()) return stake;
  stake.foreign = book.foreign;
  stake.foreign->rate = rate_of(state, market.terms.currency);
  return stake;
}

Price mark_of(const TreasuryState& state, const SubscriptionBook& book) {
  const auto market = state.markets.find(book.product);
  return market == state.markets.end() ? Price{} : market->second.price.value_or(Price{});
}

void sort_holders(std::vector<FactHolder>& holders) {
  std::ranges::sort(holders, [](const FactHolder& a, const FactHolder& b) {
    return std::tie(a.investor, a.subscription) < std::tie(b.investor, b.subscription);
  });
}

std::vector<FactHolder> present_holders(const TreasuryState& state, ProductId product) {
  std::vector<FactHolder> holders;
  if (const auto market = state.markets.find(product); market != state.markets.end())
    for (const auto& [subscription, holder] : market->second.holders)
      if (holder.position != Quantity{})
        holders.push_back({state.accounts[holder.investor].investor, subscription, holder.position});
  sort_holders(holders);
  return holders;
}

std::vector<FactHolder> interest_balances(const TreasuryState& state, const std::string& currency) {
  std::vector<FactHolder> holders;
  for (const InvestorAccount& account : state.accounts) {
    Money home = account.cash;
    for (const SubscriptionId subscription : account.subscriptions) {
      const SubscriptionBook& book = state.book_of(subscription);
      const auto market = state.markets.find(book.product);
      if (market == state.markets.end() || market->second.terms.currency != currency) continue;
      const Money value = interest_balance_adjustment(market->second, stake_of(state, book).position);
      if (currency.empty())
        home += value;
      else
        holders.push_back({account.investor, subscription, {}, book.foreign.cash + value});
    }
    if (currency.empty()) holders.push_back({account.investor, {}, {}, home});
  }
  std::erase_if(holders, [](const FactHolder& holder) { return holder.weight == Money{}; });
  sort_holders(holders);
  return holders;
}

std::optional<std::string> stale_currency(const TreasuryState& state, InvestorIndex investor, Time now) {
  const CurrencyValues values = values_by_currency(state, state.accounts[investor]);
  for (const auto& [currency, value] : values.foreign) {
    const bool has_balance = value != Money{} || state.accounts[investor].foreign.contains(currency);
    if (has_balance && is_rate_stale(state, currency, now)) return currency;
  }
  return std::nullopt;
}

bool is_mark_stale(const TreasuryState& state, ProductId product, Time now) {
  const auto market = state.markets.find(product);
  if (market == state.markets.end() || market->second.open == 0) return false;
  const HeldMarket& held = market->second;
  return open_time_between(std::max(held.priced_at, held.confirmed_at), now, held.closure) / ns_per_ms > state.mark_age_ms_max;
}

bool has_held_since(const TreasuryState& state, InvestorIndex investor, ProductId product, Time at) {
  const auto market = state.markets.find(product);
  if (market == state.markets.end()) return false;
  return std::ranges::any_of(state.accounts[investor].subscriptions, [&](SubscriptionId subscription) {
    const auto holder = market->second.holders.find(subscription);
    return holder != market->second.holders.end() && holder->second.held_since(at);
  });
}

bool may_have_split(const TreasuryState& state, ProductId product, Time now) {
  const auto market = state.markets.find(product);
  return market != state.markets.end() && market->second.last_jump && !market->second.ended &&
         !is_older_than(market->second.last_jump->at, state.mark_age_ms_max, now);
}

std::optional<FactRefusal> check_valuation(const TreasuryState& state, InvestorIndex investor, Time now) {
  return find_valuation_problem(state, investor, now);
}

std::optional<FactRefusal> check_positions(const TreasuryState& state, InvestorIndex investor, Time now) {
  return find_valuation_problem(state, investor, now, true);
}

std::vector<ProductId> products_to_mark(const TreasuryState& state) {
  std::set<ProductId> products;
  for (const auto& [product, market] : state.markets) {
    if (market.open > 0 || (!market.terms.currency.empty() && !market.holders.empty() && !market.ended)) products.insert(product);
    if (market.open > 0 && market.terms.contract && !market.terms.contract->underlying.empty())
      products.insert(market.terms.contract->underlying);
  }
  // The assignment of a drift may open a position and clear a waiting payout in one step.
  for (const auto& [number, drift] : state.drifts)
    if (!state.payouts.empty() && drift.kind == DriftKind::position && state.markets.contains(drift.product))
      products.insert(drift.product);
  return {products.begin(), products.end()};
}

}  // namespace tally
