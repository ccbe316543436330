// The features without which an exchange is refused for trading.
import type { Exchange } from "ccxt";

const tickSizeMode = 4;

/** The code of the exchange's class and of its parents, without ccxt's base classes and without comments. */
function sourceOf(exchange: Exchange): string {
  let source = "";
  for (let type = exchange.constructor; /^[a-z]/.test(type.name); type = Object.getPrototypeOf(type)) source += `${type}\n`;
  return source.replace(/^\s*(\/\/|\/?\*).*$/gm, "");
}

/** ccxt has no flag for this. A class must read the id from a caller's parameters, and return it in its orders. */
function hasClientOrderIds(exchange: Exchange): boolean {
  const source = sourceOf(exchange);
  return /\(param\w*, .*'clientOrderId'/.test(source) && /'clientOrderId': (?!undefined)/.test(source);
}

export function missingFeatures(exchange: Exchange, perpetual: boolean): string[] {
  const { has } = exchange;
  const features = {
    "client order ids": hasClientOrderIds(exchange),
    "placing orders (createOrder)": has.createOrder,
    "cancelling orders (cancelOrder)": has.cancelOrder,
    "order lookup (fetchOrder)": has.fetchOrder,
    "a list of open orders (fetchOpenOrders)": has.fetchOpenOrders,
    "a list of closed orders (fetchClosedOrders)": has.fetchClosedOrders || has.fetchOrders,
    "a list of fills (fetchMyTrades)": has.fetchMyTrades,
    "balances (fetchBalance)": has.fetchBalance,
    "fixed lot and tick sizes": exchange.precisionMode === tickSizeMode,
    "positions (fetchPositions)": !perpetual || has.fetchPositions,
    "a list of funding payments (fetchFundingHistory)": !perpetual || has.fetchFundingHistory,
  };
  return Object.entries(features).flatMap(([name, present]) => (present ? [] : [name]));
}
