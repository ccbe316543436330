// The features that an exchange needs for safe trading. order_probe.ts checks those that ccxt has no flag for.
import type { Exchange } from "ccxt";

const tickSizeMode = 4;

export function missingFeatures(exchange: Exchange, perpetual: boolean): string[] {
  const { has } = exchange;
  const features = {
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
