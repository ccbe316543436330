// Conversion of Binance trades and transfers to the account's messages. Pure.
#pragma once

#include "venues/binance_spot/protocol.hpp"
#include "messages/message.hpp"

namespace tally::binance_spot {

// Maps a Binance symbol to a product of the account.
struct Market {
  ProductId product;
  std::string symbol;
  std::string base;  // base asset, empty until the venue has reported it
};

// The execution ID includes the symbol, because trade IDs are unique only per symbol.
ExecutionId execution_of(const std::string& symbol, std::int64_t trade);
// Converts Binance's client order ID. If an external order's ID is not a valid ClientOrderId, the venue's order ID is used.
ClientOrderId order_id_of(const std::string& name, std::int64_t number);

// Builds the fill report. A fee in the account currency gives an ExecutionReported. A fee in the base asset or a third asset
// gives a TradeReported.
Message trade_report(const TradeSeen& trade, const ClientOrderId& order, const Market& market, const std::string& currency,
                     AccountId account);
// Returns the product whose base asset is `asset`, or an empty ID.
ProductId product_of_asset(const std::string& asset, const std::vector<Market>& markets);
// Reports the cash effect of a trade in a symbol that is not one of the account's products. Returns nullopt if the symbol is not
// quoted in the account currency.
std::optional<VenueFactReported> unlisted_symbol_trade_report(const TradeSeen& trade, const std::string& currency,
                                                              AccountId account);
std::optional<VenueFactReported> transfer_report(const TransferSeen& transfer, const std::vector<Market>& markets,
                                                 const std::string& currency, AccountId account);

}  // namespace tally::binance_spot
