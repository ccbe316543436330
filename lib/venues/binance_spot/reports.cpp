// Converts Binance trades and transfers to the account's messages. VenueFactReported is a balance change that is not a fill in
// one of the account's products.
#include "venues/binance_spot/reports.hpp"

#include <algorithm>

#include "venues/broker.hpp"

namespace tally::binance_spot {
namespace {

template <class Id>
std::optional<Id> id_of(std::string_view text) {
  try {
    if (!text.empty()) return Id(text);
  } catch (const NameError&) {
  }
  return std::nullopt;
}

// Truncates to the nine decimals of Quantity. Binance assets have only eight.
Quantity quantity_of(Money amount) { return Quantity::from_units(amount.units() / 1'000'000'000); }

}  // namespace

ExecutionId execution_of(const std::string& symbol, std::int64_t trade) {
  const std::string number = "-" + std::to_string(trade);
  if (const auto id = id_of<ExecutionId>(symbol + number)) return *id;
  std::string bytes;  // a symbol may contain non-ASCII characters
  for (const char c : symbol) bytes += std::to_string(static_cast<unsigned char>(c) % 100);
  return ExecutionId(bytes.substr(0, ExecutionId::length_max - number.size()) + number);
}

ClientOrderId order_id_of(const std::string& client_id, std::int64_t venue_id) {
  if (const ClientOrderId own = own_order_id_in(client_id); !own.empty())
    return own;  // also matches the ID of a replacement order
  const auto id = id_of<ClientOrderId>(client_id);
  return id ? *id : ClientOrderId("binance-" + std::to_string(venue_id));
}

Message trade_report(const TradeSeen& trade, const ClientOrderId& order, const Market& market, const std::string& currency,
                     AccountId account) {
  ExecutionReported report;
  report.order = order;
  report.venue_order = VenueOrderId(std::to_string(trade.order));
  report.execution = execution_of(trade.symbol, trade.id);
  report.type = ExecutionType::trade;
  report.product = market.product;
  report.side = trade.side;
  report.last_quantity = trade.quantity;
  report.last_price = trade.price;
  report.at = trade.at;
  report.account = account;
  if (trade.fee == Money{}) return report;
  if (trade.fee_asset == currency) {
    report.fee = trade.fee;
    return report;
  }
  TradeReported in_kind{report.execution, report, {}, {}, {}};
  if (trade.fee_asset == market.base) {
    in_kind.kept = quantity_of(trade.fee);  // the venue withheld this quantity as its fee
  } else {
    in_kind.fee_asset = trade.fee_asset;
    in_kind.fee_amount = trade.fee;
  }
  return in_kind;
}

ProductId product_of_asset(const std::string& asset, const std::vector<Market>& markets) {
  const auto market = std::ranges::find(markets, asset, &Market::base);
  return asset.empty() || market == markets.end() ? ProductId{} : market->product;
}

// Reports the cash effect of a trade in a symbol that is not one of the account's products.
std::optional<VenueFactReported> unlisted_symbol_trade_report(const TradeSeen& trade, const std::string& currency,
                                                              AccountId account) {
  if (!trade.symbol.ends_with(currency)) return std::nullopt;
  const Money trade_value = notional(trade.price, trade.quantity);
  VenueFactReported fact;
  fact.execution = execution_of(trade.symbol, trade.id);
  fact.account = account;
  fact.amount = trade.side == Side::buy ? -trade_value : trade_value;
  if (trade.fee_asset == currency) fact.amount -= trade.fee;
  fact.cause = "a trade in " + trade.symbol + ", which is not a product of this account";
  fact.at = trade.at;
  return fact;
}

std::optional<VenueFactReported> transfer_report(const TransferSeen& transfer, const std::vector<Market>& markets,
                                                 const std::string& currency, AccountId account) {
  VenueFactReported fact;
  const std::string text = transfer.asset + "-" + std::to_string(transfer.at.ns / ns_per_ms) + "/" + transfer.amount.text();
  const auto id = id_of<ExecutionId>(std::string_view(text).substr(0, ExecutionId::length_max));
  if (!id) return std::nullopt;
  fact.execution = *id;
  fact.account = account;
  fact.cause = "transfer";
  fact.at = transfer.at;
  if (transfer.asset == currency) return std::nullopt;  // reconciliation matches the balance with the pending transfers
  const auto market = std::ranges::find(markets, transfer.asset, &Market::base);
  if (market == markets.end()) return std::nullopt;
  fact.product = market->product;
  fact.quantity = quantity_of(transfer.amount);
  return fact;
}

}  // namespace tally::binance_spot
