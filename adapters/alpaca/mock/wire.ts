// Responses of the mock. Each is built as one of the SDK's types and encoded by the SDK, so the compiler checks the mock.
import { trading } from "@alpacahq/alpaca-trade-api";
import { multiply, sign, subtract } from "../../kit/decimal.js";
import type { MockFill, MockOrder } from "../../kit/mock_account.js";
import type { MockResponse } from "../../kit/mock_broker.js";

/** The SDK's type also accepts any other field, which would hide a misspelled one. */
type Declared<Type> = { [Key in keyof Type as string extends Key ? never : Key]: Type[Key] };
export type MockActivity = Declared<trading.GetAccountActivities200ResponseInner> & { id: string; description?: string };

export const uuid = (serial: string | number): string => `00000000-0000-4000-8000-${String(serial).padStart(12, "0")}`;
export const activityId = (time: Date, serial: string | number): string =>
  `${time.toISOString().replace(/\D/g, "")}::${uuid(serial)}`;
export const failure = (status: number, code: number, message: string): MockResponse => ({ status, body: { code, message } });

export type ChainedOrder = MockOrder & { replaces?: string; replacedBy?: string };

export function wireOrder(order: ChainedOrder): unknown {
  const open = order.cancel_pending ? "pending_cancel" : sign(order.filled_quantity) > 0 ? "partially_filled" : "new";
  return trading.OrderToJSON({
    id: uuid(order.order_id),
    clientOrderId: order.client_id,
    createdAt: new Date(order.created),
    submittedAt: new Date(order.created),
    updatedAt: new Date(order.updated),
    assetClass: "us_equity",
    symbol: order.symbol,
    side: order.side,
    type: order.type,
    timeInForce: order.time_in_force,
    notional: null,
    qty: order.quantity,
    filledQty: order.filled_quantity,
    limitPrice: order.limit_price ?? null,
    stopPrice: order.stop_price ?? null,
    replaces: order.replaces ? uuid(order.replaces) : null,
    replacedBy: order.replacedBy ? uuid(order.replacedBy) : null,
    status: order.replacedBy ? "replaced" : order.status === "open" ? open : order.status,
  } satisfies Declared<trading.Order>);
}

export function fillActivity(fill: MockFill, shortSale: boolean): MockActivity {
  const transactionTime = new Date(fill.time);
  return {
    id: activityId(transactionTime, fill.id),
    activityType: "FILL",
    transactionTime,
    orderId: uuid(fill.order_id),
    symbol: fill.symbol,
    side: shortSale ? "sell_short" : fill.side,
    qty: fill.quantity,
    price: fill.price,
  };
}

export function wireActivity(activity: MockActivity): unknown {
  const date = activity.date?.toISOString().slice(0, 10);
  return { ...trading.GetAccountActivities200ResponseInnerToJSON(activity), date, description: activity.description };
}

export function wirePosition(symbol: string, qty: string, entry: string, price: string): unknown {
  return trading.PositionToJSON({
    assetId: uuid(1),
    assetClass: "us_equity",
    assetMarginable: true,
    exchange: "NASDAQ",
    symbol,
    qty,
    side: sign(qty) < 0 ? "short" : "long",
    avgEntryPrice: entry,
    costBasis: multiply(qty, entry),
    currentPrice: price,
    lastdayPrice: price,
    marketValue: multiply(qty, price),
    changeToday: "0",
    unrealizedPl: multiply(qty, subtract(price, entry)),
    unrealizedPlpc: "0",
    unrealizedIntradayPl: "0",
    unrealizedIntradayPlpc: "0",
  } satisfies trading.Position);
}

export function wireAsset(symbol: string, easyToBorrow: boolean, fractionable: boolean): unknown {
  return trading.AssetsToJSON({
    id: uuid(1),
    _class: "us_equity",
    exchange: "NASDAQ",
    symbol,
    name: `${symbol} Inc.`,
    status: "active",
    tradable: true,
    marginable: true,
    fractionable,
    shortable: true,
    borrowStatus: easyToBorrow ? "easy_to_borrow" : "hard_to_borrow",
  } satisfies trading.Assets);
}
