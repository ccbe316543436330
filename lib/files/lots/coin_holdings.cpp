// Merges a statement's crypto trades into one position per coin, whatever their quote currency. Each trade is converted to the
// currency of the coin's first trade. A trade between two coins carries over the cost basis.
#include "files/lots/coin_holdings.hpp"

#include <algorithm>
#include <utility>

#include "files/lots/statement.hpp"
#include "files/statements/export_rows.hpp"

namespace tally {
namespace {

constexpr std::int64_t coin_rate_age_max = 7 * ns_per_day;

std::string pegged_currency(std::string_view asset) {
  return std::string(index_in_name_list("USDT USDC BUSD FDUSD TUSD USDP DAI", asset) == std::string_view::npos ? asset : "USD");
}

class CoinHoldings {
 public:
  explicit CoinHoldings(BrokerStatement& statement) : statement_(statement) {}

  void merge() {
    std::vector<ImportedTrade> trades = std::exchange(statement_.trades, {});
    statement_.trades.reserve(trades.size());
    for (const ImportedTrade& one : trades) collect_pairs_and_rates(one);
    for (ImportedTrade& one : trades) merge_trade(std::move(one));
    std::ranges::stable_sort(statement_.actions, {}, &ImportedAction::at);
  }

 private:
  struct Holding {
    std::string symbol, currency;
    Quantity position{};
  };
  struct Rate {
    Money given, received;
  };

  static BookKey key_of(const Trade& trade, const std::string& coin) { return {trade.key.account, trade.key.strategy, coin}; }

  void collect_pairs_and_rates(const ImportedTrade& one) {
    const Trade& trade = one.trade;
    if (one.coin.empty() || !is_cash_asset(trade.currency)) return;
    first_pairs_.try_emplace(key_of(trade, one.coin), Holding{trade.key.symbol, trade.currency});
    const Money base = notional(Price::whole(1), trade.quantity.value), quote = abs(one.paid());
    if (!is_cash_asset(one.coin) || base == Money{} || quote == Money{}) return;
    rates_[{pegged_currency(one.coin), pegged_currency(trade.currency)}][trade.at] = {base, quote};
    rates_[{pegged_currency(trade.currency), pegged_currency(one.coin)}][trade.at] = {quote, base};
  }

  Holding* find(const Trade& trade, const std::string& coin) {
    const auto found = holdings_.find(key_of(trade, coin));
    return found == holdings_.end() ? nullptr : &found->second;
  }

  // The holding that receives a coin that arrives without a price. An empty `currency` matches any currency.
  Holding& receiver(const Trade& trade, const std::string& coin, const std::string& currency) {
    const auto pair = first_pairs_.find(key_of(trade, coin));
    const bool fits =
        pair != first_pairs_.end() && (currency.empty() || pegged_currency(pair->second.currency) == pegged_currency(currency));
    return holdings_.try_emplace(key_of(trade, coin), fits ? pair->second : Holding{coin, currency.empty() ? "USDT" : currency})
        .first->second;
  }

  // The exchange rate of the file's nearest trade between the two currencies, within a week.
  std::optional<Rate> rate_for(const Trade& trade, const std::string& currency) {
    const std::map<Time, Rate>& rates = rates_[{pegged_currency(trade.currency), pegged_currency(currency)}];
    if (rates.empty()) return std::nullopt;
    auto nearest = rates.lower_bound(trade.at);
    if (nearest == rates.end() || (nearest != rates.begin() && trade.at - std::prev(nearest)->first < nearest->first - trade.at))
      --nearest;
    return std::abs(nearest->first - trade.at) <= coin_rate_age_max ? std::optional(nearest->second) : std::nullopt;
  }

  bool convert(ImportedTrade& one, const std::string& currency) {
    Trade& trade = one.trade;
    if (trade.currency == currency || trade.currency.empty()) return true;
    const bool at_par = pegged_currency(trade.currency) == pegged_currency(currency);
    if (!at_par) {
      const auto rate = rate_for(trade, currency);
      if (!rate) return false;
      trade.cost = prorated(one.paid(), rate->received, rate->given);
      trade.fee.value = prorated(trade.fee.value, rate->received, rate->given);
      trade.price = {price_per_unit(*trade.cost, one.change())};
    }
    ++statement_
          .notes["in " + trade.currency + " converted to " + currency + (at_par ? " at 1:1" : " at the file's nearest rate")];
    return true;
  }

  bool book_coin_swap(const ImportedTrade& one) {
    const Trade& trade = one.trade;
    if (trade.currency.empty() || is_cash_asset(trade.currency) || !trade.key.strategy.empty()) return false;
    if (one.coin == trade.key.symbol) return false;  // the row is valued in the user's own currency
    const bool buys = trade.side == Side::buy;
    Holding* const given = find(trade, buys ? trade.currency : one.coin);
    if (given == nullptr || given->currency == trade.currency) return false;
    Holding& received = receiver(trade, buys ? one.coin : trade.currency, given->currency);
    const Quantity quote = abs(nearest_written_quantity({one.paid() + trade.fee.value}).value);
    if (pegged_currency(received.currency) != pegged_currency(given->currency))
      report_missing_rate(one, given->currency, received.currency);
    // Add 1 ns, because an action is applied before trades with the same timestamp.
    ImportedAction action{FactKind::share_exchange,
                          trade.at + 1,
                          one.line,
                          trade.key.account,
                          given->symbol,
                          received.symbol,
                          received.currency,
                          buys ? quote : trade.quantity.value,
                          buys ? trade.quantity.value : quote};
    action.partial = true;
    earliest_ = action.at;
    given->position -= action.before;
    received.position += action.after;
    statement_.actions.push_back(std::move(action));
    ++statement_.notes["between two coins booked at the cost basis of the coin that was given"];
    return true;
  }

  void report_missing_rate(const ImportedTrade& one, const std::string& from, const std::string& to) {
    statement_.mismatches.push_back({one.line,
                                     "the trade in " + one.coin + " needs a rate between " + from + " and " + to +
                                         ", and the file has none within a week. Convert the row to " + to,
                                     true});
  }

  void pay_fee(const ImportedTrade& one) {
    Holding* const asset = find(one.trade, one.fee_asset);
    if (asset == nullptr) return;
    const Quantity fee = std::min(nearest_written_quantity({one.asset_fee}).value, asset->position);
    if (fee <= Quantity{}) return;
    asset->position -= fee;
    statement_.trades.push_back(
        imported_trade({key_of(one.trade, asset->symbol), asset->currency, one.trade.at, {-fee}, {}}, one.line));
    statement_.trades.back().origin = TradeOrigin::transfer;
  }

  void merge_trade(ImportedTrade one) {
    Trade& trade = one.trade;
    trade.at = std::max(trade.at, earliest_);
    one.exchanges_cash = one.exchanges_cash || is_cash_asset(one.coin);
    pay_fee(one);
    if (!one.coin.empty() && !one.exchanges_cash) {
      if (book_coin_swap(one)) return;
      Holding& holding =
          trade.currency.empty()
              ? receiver(trade, one.coin, {})
              : holdings_.try_emplace(key_of(trade, one.coin), Holding{trade.key.symbol, trade.currency}).first->second;
      if (convert(one, holding.currency)) {
        if (trade.key.symbol != holding.symbol) trade.order += trade.key.symbol;  // each pair numbers its own trades
        trade.key.symbol = holding.symbol;
        trade.currency = holding.currency;
        holding.position += one.change();
      } else {
        report_missing_rate(one, trade.currency, holding.currency);
        if (trade.key.symbol == holding.symbol) trade.key.symbol += '.' + trade.currency;
      }
    }
    statement_.trades.push_back(std::move(one));
  }

  BrokerStatement& statement_;
  std::map<BookKey, Holding> holdings_, first_pairs_;  // by coin
  std::map<std::pair<std::string, std::string>, std::map<Time, Rate>> rates_;
  Time earliest_{INT64_MIN};  // keeps trades of the same second after a preceding coin-to-coin trade
};

}  // namespace

bool is_cash_asset(std::string_view asset) {
  return index_in_name_list("USD EUR GBP JPY CHF CAD AUD NZD TRY BRL NOK SEK DKK PLN CZK RON RUB UAH ZAR MXN ARS SGD HKD CNH INR",
                            pegged_currency(asset)) != std::string_view::npos;
}

std::string coin_of_pair(std::string_view symbol) {
  const std::string quote = quote_currency_of(symbol);
  if (quote.empty() || symbol.size() < quote.size() + 3) return {};  // GBTC is a share
  symbol.remove_suffix(quote.size());
  if (symbol.find_last_of("-/_.") == symbol.size() - 1) symbol.remove_suffix(1);
  return std::string(symbol);
}

void merge_coin_holdings(BrokerStatement& statement) {
  if (std::ranges::any_of(statement.trades, [](const ImportedTrade& one) { return !one.coin.empty(); }))
    CoinHoldings(statement).merge();
}

}  // namespace tally
