// Validates and values a table of imported opening balances: the cash, lots and high-water marks that investors start with.
#include "actors/treasury/bookings/opening_balances.hpp"

#include <algorithm>
#include <set>

#include "actors/rules/proportion.hpp"
#include "actors/rules/wording.hpp"
#include "market/boundary/possible.hpp"
#include "messages/codes.hpp"
#include "messages/holdings.hpp"

namespace tally {
namespace {

std::string plain_spelling(InvestorId investor) {
  std::string name(investor.text());
  for (char& letter : name)
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  return name.substr(0, name.find_last_not_of('.') + 1);
}

class OpeningPlanner {
 public:
  OpeningPlanner(const TreasuryState& state, Time now) : state_(state), now_(now) {}

  OpeningPlan plan(const std::vector<OpeningRow>& rows) {
    try {
      check_investors(rows);
      // Foreign cash is added to a holding in the same currency, so lots are processed before cash.
      for (const auto step : {&OpeningPlanner::add_terms, &OpeningPlanner::add_lot, &OpeningPlanner::add_cash})
        for (const OpeningRow& row : rows) refuse_if(row.investor, (this->*step)(row));
      for (auto& [investor, balance] : balances_)
        if (!incomplete_.contains(investor)) refuse_if(investor, value(balance));
    } catch (const DecimalError&) {
      refuse({Code::OPENING_INVALID, "an amount is out of range. Check the cash, the quantities and the costs"});
    }
    OpeningPlan result{{}, refusal_};
    if (!refusal_)
      for (auto& [investor, balance] : balances_) result.balances.push_back(std::move(balance));
    return result;
  }

 private:
  // The first problem determines the error code. Each further problem adds a line to the reason.
  void refuse(FactRefusal problem) {
    constexpr std::size_t listed_max = 20;
    if (reasons_.size() > listed_max || !reasons_.insert(problem.reason).second) return;
    if (!refusal_)
      refusal_ = std::move(problem);
    else
      refusal_->reason += '\n' + (reasons_.size() > listed_max ? "Further problems are not listed" : problem.reason);
  }

  void refuse_if(InvestorId investor, const std::string& reason) {
    if (reason.empty()) return;
    incomplete_.insert(investor);
    refuse({Code::OPENING_INVALID, "investor '" + std::string(investor.text()) + "': " + reason});
  }

  // Rejects two spellings of one name. They would give part of an investor's money to somebody else, and the totals would still
  // match the broker's.
  void check_investors(const std::vector<OpeningRow>& rows) {
    std::map<std::string, InvestorId> spelled;
    for (const OpeningRow& row : rows)
      if (const InvestorId first = spelled.try_emplace(plain_spelling(row.investor), row.investor).first->second;
          first != row.investor)
        refuse_if(row.investor, "the name looks like '" + std::string(first.text()) +
                                    "'. Use one spelling, or a distinct name for another investor");
    for (const OpeningRow& row : rows)
      if (owns_anything(row.investor))
        refuse({Code::INVESTOR_EXISTS,
                "investor '" + std::string(row.investor.text()) + "' already has money in the account. Remove their rows"});
  }

  bool owns_anything(InvestorId investor) const {
    if (state_.opening.contains(investor) || state_.payouts.contains(investor)) return true;
    const auto index = state_.account_index.find(investor);
    if (index == state_.account_index.end()) return false;
    const InvestorAccount& account = state_.accounts[index->second];
    const auto holds = [this](SubscriptionId name) { return stake_of(state_, state_.book_of(name)).position != Quantity{}; };
    return abs(equity_of(state_, index->second)) >= state_.minimum_unit || std::ranges::any_of(account.subscriptions, holds);
  }

  // Each step returns why the row is invalid, or an empty string.
  std::string add_terms(const OpeningRow& row) {
    if (row.investor.empty()) return "every row needs an investor";
    OpeningBalance& balance = balances_.try_emplace(row.investor, OpeningBalance{row.investor}).first->second;
    if (row.price && prices_.try_emplace(row.product, *row.price).first->second != *row.price)
      return "the table has two prices for " + std::string(row.product.text()) +
             ". Give today's price in `price`, and the purchase price in `cost`";
    if (!row.high_water_mark) return {};
    if (*row.high_water_mark < Money{} || *row.high_water_mark > boundary::amount_max)
      return "the high-water mark is out of range. Give the highest equity on which a fee was paid";
    if (balance.high_water_mark != Money{} && balance.high_water_mark != *row.high_water_mark)
      return "the rows have different high-water marks. Give one for the investor's whole equity";
    balance.high_water_mark = *row.high_water_mark;
    return {};
  }

  std::string check_subscription(const OpeningRow& row) const {
    if (row.subscription.empty()) return {};
    const std::string name = "subscription '" + std::string(row.subscription.text()) + "'";
    if (!state_.subscription_index.contains(row.subscription))
      return "there is no " + name +
             ". Add it with a capital of 0, or leave the cell empty to keep the lot outside every strategy";
    const SubscriptionBook& book = state_.book_of(row.subscription);
    if (state_.accounts[book.investor].investor != row.investor) return name + " belongs to another investor";
    if (book.product != row.product) return name + " trades another product";
    return book.in_group ? name + " is a member of a group, which cannot take over a lot. Leave the cell empty" : "";
  }

  std::string check_lot(const OpeningRow& row) const {
    const std::string name(row.product.text());
    const auto market = state_.markets.find(row.product);
    if (market == state_.markets.end() || market->second.terms.product.empty())
      return "the account has no product '" + name + "'. Add it to the profile";
    const ProductDefined& terms = market->second.terms;
    if (!terms.base_currency.empty()) return name + " is a currency pair. Enter the amount as cash in " + terms.base_currency;
    if (market->second.ended) return name + " has expired or was delisted. Remove the row";
    if (row.quantity == Quantity{} || abs(row.quantity) > boundary::quantity_max)
      return "the quantity of " + name + " is zero or out of range";
    if (row.quantity < Quantity{} && !state_.allows_short) return "the broker allows no short position in " + name;
    if ((row.cost < Price{} && !terms.negative_prices) || row.total_cost.value_or(Money{}) < Money{})
      return "the cost of " + name + " is negative. For a short position, only the quantity is negative";
    if (row.price && !boundary::may_trade_at(*row.price, terms.negative_prices))
      return "the price of " + name + " must be above 0";
    if (row.opened_at == Time{} || (row.opened_at > now_ && now_.ns >= ns_per_day))  // a bar-driven clock may not have started
      return "the date of a lot of " + name + " is missing or in the future";
    if (!recent_price(state_, row.product, now_) && !prices_.contains(row.product))
      return "no recent price of " + name + " is known. Start its market data, or give today's price in the column `price`";
    return check_subscription(row);
  }

  std::string add_lot(const OpeningRow& row) {
    if (row.investor.empty()) return {};
    if (row.product.empty())
      return row.quantity == Quantity{} && row.subscription.empty() ? ""
                                                                    : "a row with a quantity or a subscription needs a product";
    if (std::string why = check_lot(row); !why.empty()) return why;
    const Multiplier multiplier = state_.markets.at(row.product).multiplier;
    OpeningHolding& holding = holding_for(row.investor, row.product, row.subscription);
    if (sign(opening_position(holding)) == -sign(row.quantity))
      return "one holding of " + std::string(row.product.text()) + " has long and short lots. List only the open lots";
    Money cost = notional(row.cost, row.quantity, multiplier);
    if (row.total_cost) cost = row.quantity < Quantity{} ? -*row.total_cost : *row.total_cost;
    holding.lots.push_back({row.quantity, cost, row.opened_at});
    const std::optional<Price> mark = recent_price(state_, row.product, now_);
    holding.price = mark ? *mark : prices_.at(row.product);
    holding.market_value = notional(holding.price, opening_position(holding), multiplier);
    if (std::max(abs(cost), abs(holding.market_value)) > boundary::amount_max) decimal_text::overflow("a lot");
    return {};
  }

  // Only a subscription can hold a foreign currency.
  std::string add_cash(const OpeningRow& row) {
    if (row.investor.empty()) return {};
    OpeningBalance& balance = balances_.at(row.investor);
    if (abs(row.cash) > boundary::amount_max) decimal_text::overflow("cash");
    if (row.currency.empty() || row.currency == state_.currency || row.cash == Money{}) {
      balance.equity += row.cash;
      return {};
    }
    const auto uses_currency = [&](const auto& market) { return market.second.terms.currency == row.currency; };
    const auto market = std::ranges::find_if(state_.markets, uses_currency);
    if (market == state_.markets.end())
      return "no product is quoted in the currency of the cash. Check it, or add one to the profile";
    const auto held = std::ranges::find(balance.holdings, row.currency, &OpeningHolding::currency);
    (held != balance.holdings.end() ? *held : holding_for(row.investor, market->first, {})).foreign_value += row.cash;
    return {};
  }

  // A subscription left over from a reversed import is reused, so its name does not count as taken.
  bool is_taken(SubscriptionId name, InvestorId investor, ProductId product) const {
    if (!state_.subscription_index.contains(name)) return false;
    const SubscriptionBook& book = state_.book_of(name);
    return book.source != delivery_source() || book.product != product || state_.accounts[book.investor].investor != investor;
  }

  SubscriptionId name_outside_strategies(InvestorId investor, ProductId product) {
    const std::pair owner(investor, product);
    std::string name = std::string(investor.text()) + '.' + std::string(product.text());
    for (;; name = "opening-" + std::to_string(fingerprint_of(name) % 1'000'000'000'000)) {
      if (name.size() > Symbol::length_max || is_taken(SubscriptionId(name), investor, product)) continue;
      if (new_names_.try_emplace(name, owner).first->second == owner) return SubscriptionId(name);
    }
  }

  OpeningHolding& holding_for(InvestorId investor, ProductId product, SubscriptionId named) {
    const SubscriptionId name = named.empty() ? name_outside_strategies(investor, product) : named;
    std::vector<OpeningHolding>& holdings = balances_.at(investor).holdings;
    const auto found = std::ranges::find(holdings, name, &OpeningHolding::subscription);
    if (found != holdings.end()) return *found;
    return holdings.emplace_back(OpeningHolding{name, product, state_.markets.at(product).terms.currency});
  }

  // Returns the holding's contribution to equity. The cash already includes the P&L of a margined position, up to the price in
  // the imported table.
  Money value(OpeningHolding& holding) const {
    std::ranges::stable_sort(holding.lots, {}, &OpeningLot::opened_at);
    const Price rate = holding.currency.empty() ? Price::whole(1) : rate_of(state_, holding.currency);
    Money holding_equity = holding.foreign_value + holding.market_value;
    if (const HeldMarket& market = state_.markets.at(holding.product); market.terms.margin) {
      const auto settled = prices_.find(holding.product);
      holding_equity -=
          notional(settled == prices_.end() ? holding.price : settled->second, opening_position(holding), market.multiplier);
    }
    if (!holding.currency.empty()) holding.foreign_value = holding_equity;
    const bool exists = state_.subscription_index.contains(holding.subscription);
    const Ratio leverage = exists ? state_.book_of(holding.subscription).leverage_max : Ratio::whole(1);
    const Money required = scaled(abs(holding.market_value), Ratio::whole(1), leverage, Rounding::up);
    holding.capital = in_account_currency(std::max(holding_equity, required), rate);
    return in_account_currency(holding_equity, rate);
  }

  std::string value(OpeningBalance& balance) const {
    Money capital;
    for (OpeningHolding& holding : balance.holdings) {
      const auto rate = state_.rates.find(holding.currency);
      if (!holding.currency.empty() &&
          (rate == state_.rates.end() || (now_ - rate->second.at) / ns_per_ms > state_.rate_age_ms_max))
        return "the exchange rate of " + holding.currency + " is missing or stale. Start its market data first";
      balance.equity += value(holding);
      capital += holding.capital;
    }
    if (balance.equity <= Money{} || balance.equity > boundary::amount_max)
      return "the opening equity would be " + recorded_money_text(balance.equity) + ". Check the cash and the quantities";
    if (capital > balance.equity)  // the holdings are leveraged
      for (OpeningHolding& holding : balance.holdings)
        holding.capital = proportion_of(balance.equity, holding.capital.units(), capital.units());
    balance.high_water_mark = std::max(balance.high_water_mark, balance.equity);
    return {};
  }

  const TreasuryState& state_;
  Time now_;
  std::map<InvestorId, OpeningBalance> balances_;
  std::map<ProductId, Price> prices_;  // from the table
  std::map<std::string, std::pair<InvestorId, ProductId>> new_names_;
  std::optional<FactRefusal> refusal_;
  std::set<std::string> reasons_;
  std::set<InvestorId> incomplete_;  // a row was refused, so their equity is unknown
};

}  // namespace

OpeningPlan plan_opening(const TreasuryState& state, const std::vector<OpeningRow>& rows, Time now) {
  if (rows.empty() || rows.size() > opening_rows_max)
    return {{},
            FactRefusal{Code::OPENING_INVALID, "a table must have between 1 and " + std::to_string(opening_rows_max) + " rows"}};
  return OpeningPlanner(state, now).plan(rows);
}

std::uint32_t opening_digest(const std::vector<OpeningRow>& rows) {
  std::string text;
  for (const OpeningRow& row : rows) {
    for (const std::string_view name : {row.investor.text(), row.product.text(), row.subscription.text()})
      text.append(name) += ' ';
    for (const std::string& cell : {row.cash.text(), row.currency, row.quantity.text(), row.cost.text(),
                                    std::to_string(row.opened_at.ns), row.price.value_or(Price{}).text(),
                                    row.high_water_mark.value_or(Money{}).text(), row.total_cost.value_or(Money{}).text()})
      text.append(cell) += ' ';
  }
  return static_cast<std::uint32_t>(fingerprint_of(text));
}

std::optional<std::uint32_t> known_opening_digest(const TreasuryState& state, const IdempotencyKey& key) {
  const std::uint64_t fingerprint = fingerprint_of(key.text());
  const auto booked = state.imports.find(fingerprint);
  return booked ? booked : state.bookings.keys.find(fingerprint);
}

std::optional<Price> recent_price(const TreasuryState& state, ProductId product, Time now) {
  const HeldMarket& market = state.markets.at(product);
  return (now - market.priced_at) / ns_per_ms > state.mark_age_ms_max ? std::nullopt : market.price;
}

Quantity opening_position(const OpeningHolding& holding) {
  Quantity sum;
  for (const OpeningLot& lot : holding.lots) sum += lot.quantity;
  return sum;
}

}  // namespace tally
