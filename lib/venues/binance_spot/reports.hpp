// Trades and transfers as the account hears of them. Pure.
#pragma once

#include "venues/binance_spot/protocol.hpp"
#include "messages/message.hpp"

namespace tally::binance_spot {

// What a symbol is to the account.
struct Market {
  ProductId product;
  std::string symbol;
  std::string base;  // empty until the venue has said it
};

// Trades are numbered for each symbol.
ExecutionId execution_of(const std::string& symbol, std::int64_t trade);
// A name as an order's id: of a stranger's that does not fit, the venue's number.
ClientOrderId order_id_of(const std::string& name, std::int64_t number);

// The fee is in the account's currency, a part of what was traded, or of another asset: each has its place.
Message trade_report(const TradeSeen& trade, const ClientOrderId& order, const Market& market, const std::string& currency,
                     AccountId account);
// The account's product whose unit is `asset`; empty if there is none.
ProductId product_of_asset(const std::string& asset, const std::vector<Market>& markets);
// Of a symbol that is no product of the account's; nothing where its currency is not touched.
std::optional<VenueFactReported> stranger_trade(const TradeSeen& trade, const std::string& currency, AccountId account);
std::optional<VenueFactReported> transfer_report(const TransferSeen& transfer, const std::vector<Market>& markets,
                                                 const std::string& currency, AccountId account);

}  // namespace tally::binance_spot
