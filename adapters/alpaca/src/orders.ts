// Converts orders and fills between Alpaca's API and the adapter protocol.
import type { trading } from "@alpacahq/alpaca-trade-api";
import { compare, plain } from "../../kit/decimal.js";
import type { Fill, NewOrder, Order, OrderStatus, Page } from "../../kit/protocol.js";
import { type Client, required } from "./client.js";
import { hasFraction } from "./fractions.js";

export type Activity = trading.GetAccountActivities200ResponseInner;

const activitiesPerPage = 100;

// Every other status may still be followed by a fill. That includes `done_for_day`, since a GTC order resumes the next day.
const endings: Partial<Record<trading.OrderStatus, OrderStatus>> = {
  filled: "filled",
  canceled: "canceled",
  replaced: "canceled",
  expired: "expired",
  rejected: "rejected",
};

/** A protective stop must outlast the close, and an IOC or FOK entry must not wait. */
export const mayBecomeDayOrder = (order: NewOrder): boolean =>
  !order.protective && (order.time_in_force === "gtc" || (order.type === "market" && order.reduce_only));

/** Alpaca accepts only day orders for a fraction or a hard-to-borrow stock, but no day orders for a crypto pair. */
function isForDay(order: NewOrder): boolean {
  if (order.symbol.includes("/")) return false;
  return hasFraction(order.quantity) ? mayBecomeDayOrder(order) : order.type === "market" && order.time_in_force === "gtc";
}

export function toOrderRequest(order: NewOrder): trading.CreateOrderRequest {
  return {
    clientOrderId: order.client_id,
    symbol: order.symbol,
    side: order.side,
    type: order.type,
    qty: order.quantity,
    limitPrice: order.limit_price,
    stopPrice: order.stop_price,
    timeInForce: isForDay(order) ? "day" : order.time_in_force,
    positionIntent: order.reduce_only ? `${order.side}_to_close` : undefined,
  };
}

export function toOrder(order: trading.Order): Order {
  const filled = plain(order.filledQty ?? "0");
  const status = required(order.status, "status");
  const complete = order.qty && compare(filled, order.qty) >= 0;
  // If the host requested the order as GTC, it resubmits the unfilled quantity at the next open.
  const missedSession = status === "expired" && order.type === "market" && order.timeInForce === "day";
  return {
    order_id: required(order.id, "id"),
    client_id: order.clientOrderId,
    symbol: required(order.symbol, "symbol"),
    side: required(order.side, "side") === "buy" ? "buy" : "sell",
    // An order that somebody placed for a dollar amount has no quantity.
    quantity: plain(order.qty ?? filled),
    filled_quantity: filled,
    status: endings[status] ?? (complete ? "filled" : "open"),
    cancel_pending: status === "pending_cancel" || undefined,
    reason: status === "replaced" ? "the order was replaced outside Tallystick" : undefined,
    ...(missedSession && { cause: "market_closed", reason: "the market closed before the order was filled" }),
  };
}

/** An activity's id is a timestamp, "::" and a UUID. */
export const activityId = (activity: Activity): string => required(activity.id, "id").replace(/^.*::/, "");

export function toFill(activity: Activity): Fill {
  return {
    id: activityId(activity),
    order_id: required(activity.orderId, "order_id"),
    symbol: required(activity.symbol, "symbol"),
    side: required(activity.side, "side") === "buy" ? "buy" : "sell", // or sell_short
    quantity: plain(required(activity.qty, "qty")),
    price: plain(required(activity.price, "price")),
    time: required(activity.transactionTime, "transaction_time").toISOString(),
  };
}

/** Fetches one page of account activities, oldest first. */
export async function activityPage(client: Client, filter: trading.GetAccountActivitiesRequest): Promise<Page<Activity>> {
  const request = { ...filter, direction: "asc", pageSize: activitiesPerPage } as const;
  const rows = await client.query((trading) => trading.accountActivities.getAccountActivities(request));
  return { rows, next: rows.length < activitiesPerPage ? undefined : rows.at(-1)?.id };
}

/** Fetches one page of the fills in the time range [from, to), for all symbols. */
export async function fillPage(
  client: Client,
  { from, to }: { from: number; to?: number },
  pageToken?: string,
): Promise<Page<Fill>> {
  const until = to === undefined ? undefined : new Date(to);
  const { rows, next } = await activityPage(client, { activityTypes: ["FILL"], after: new Date(from - 1), until, pageToken });
  return { rows: rows.map(toFill), next };
}
