// The fills in a Flex statement. They have the same ids as in the Web API.
import { abs, negate, plain } from "../../kit/decimal.js";
import { type Fill, isoTime } from "../../kit/protocol.js";
import { symbolAmong } from "./contracts.js";
import { type FlexStatement, field, timeOf } from "./flex_statement.js";
import { fillId, orderIds } from "./order_ids.js";
import { sideOf } from "./recent_trades.js";

export function flexFills({ trades }: FlexStatement, symbols: string[]): Fill[] {
  const newest = new Map<string, Fill>();
  for (const row of trades) {
    const symbol = symbolAmong(symbols, field(row, "conid"));
    // A cancellation, or the sale of a fraction after a split, is no execution. The host finds it in the position.
    if (!symbol || row.buySell?.includes("Ca.") || row.ibExecID === "") continue;
    const id = fillId(field(row, "ibExecID", "execID"));
    const currency = field(row, "ibCommissionCurrency", "commissionCurrency", "currency");
    newest.set(id, {
      id,
      ...orderIds(row.orderReference, row.ibOrderID || row.orderID || id),
      symbol,
      side: sideOf(field(row, "buySell")),
      quantity: abs(field(row, "quantity")),
      price: plain(field(row, "tradePrice", "price")),
      time: isoTime(timeOf(field(row, "dateTime"))),
      fees: [{ amount: negate(field(row, "ibCommission", "commission")), currency }],
    });
  }
  return [...newest.values()];
}
