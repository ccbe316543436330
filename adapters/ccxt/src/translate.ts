// Converts ccxt's structures to protocol objects. ccxt types its numbers as `number`, but they are strings here (see create.ts).
import type * as ccxt from "ccxt";
import { compare, negate, plain, sign } from "../../kit/decimal.js";
import { type Fact, type Fill, isoTime, type Order, type OrderStatus, type Position, type Side } from "../../kit/protocol.js";

/** Exchanges write an absent price or limit as zero or as an empty string. */
export function optional(value: string | number | undefined): string | undefined {
  return value && sign(plain(value)) !== 0 ? plain(value) : undefined;
}

/** The strictest of the limits that are present. */
export const lowest = (...limits: (string | number | undefined)[]): string | undefined =>
  limits.flatMap((limit) => optional(limit) ?? []).sort(compare)[0];

export function required<Value>(value: Value | undefined, name: string): Value {
  if (value === undefined) throw new Error(`the exchange's response has no ${name}`);
  return value;
}

/**
 * Selects the rows to translate. A list may cover the whole account, and ccxt leaves a row incomplete if it does not know its
 * market. A row without any symbol may be ours, so its translation must fail.
 */
export const inSymbols = <Row extends { symbol?: string }>(rows: Row[], symbols: string[]): Row[] =>
  rows.filter(({ symbol }) => symbol === undefined || symbols.includes(symbol));

const sideOf = (side: string | undefined): Side => (side === "buy" || side === "sell" ? side : required<Side>(undefined, "side"));

function statusOf(order: ccxt.Order, complete: boolean): OrderStatus {
  const { status } = order;
  // ccxt also reports Bybit's PartiallyFilledCanceled as closed.
  if (status === "closed") return complete ? "filled" : "canceled";
  return status === "canceled" || status === "expired" || status === "rejected" ? status : "open";
}

export function toOrder(order: ccxt.Order, client_id: string | undefined): Order {
  // An order that somebody placed for an amount of money has no quantity.
  const quantity = plain(order.amount ?? order.filled);
  const filled_quantity = plain(order.filled);
  return {
    order_id: required(order.id, "order id"),
    client_id,
    symbol: required(order.symbol, "symbol"),
    side: sideOf(order.side),
    quantity,
    filled_quantity,
    status: statusOf(order, compare(filled_quantity, quantity) >= 0),
    // `pending_cancel` is specific to Coinbase.
    ...((order.status === "canceling" || order.info?.pending_cancel === true) && { cancel_pending: true }),
  };
}

export function toFill(trade: ccxt.Trade): Fill {
  const fees = (trade as { fees?: ccxt.Fee[] }).fees ?? [trade.fee];
  return {
    id: required(trade.id, "trade id"),
    order_id: required(trade.order, "order id for a trade"),
    symbol: required(trade.symbol, "symbol"),
    side: sideOf(trade.side),
    quantity: plain(trade.amount),
    price: plain(trade.price),
    time: isoTime(required(trade.timestamp, "trade time")),
    fees: fees.flatMap((fee) => {
      const amount = optional(fee?.cost);
      return amount ? [{ amount, currency: required(fee?.currency, "fee currency") }] : [];
    }),
  };
}

export function toPosition(position: ccxt.Position): Position {
  const size = plain(required(position.contracts, "position size"));
  if (sign(size) > 0) required(position.side, "position side");
  return {
    symbol: required(position.symbol, "symbol"),
    quantity: position.side === "short" ? negate(size) : size,
    entry_price: optional(position.entryPrice),
    mark_price: optional(position.markPrice),
    liquidation_price: optional(position.liquidationPrice),
  };
}

export function toFunding(payment: ccxt.FundingHistory): Fact {
  const time = required(payment.timestamp, "funding time");
  return {
    id: `funding-${payment.symbol}-${payment.id ?? time}`,
    kind: "funding",
    time: isoTime(time),
    symbol: payment.symbol,
    currency: payment.code,
    amount: plain(payment.amount),
  };
}
