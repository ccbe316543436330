// The lookup and the cancel of orders. IBKR forgets an order on the next day, so an earlier one is rebuilt from its fills.
//
// Invariant: an order counts as absent or as expired only if a complete list of orders and a complete list of fills agree.
import { add, compare, sign } from "../../kit/decimal.js";
import { AdapterError, type Order, type OrderQuery, type OrderReference } from "../../kit/protocol.js";
import { required } from "./client.js";
import { requiredConid, symbolAmong } from "./contracts.js";
import { dayMs, minuteMs } from "./durations.js";
import type { Fills } from "./fills.js";
import type { Schedules } from "./hours.js";
import { isClientId, orderIds } from "./order_ids.js";
import type { ListedOrder, OrderList } from "./order_list.js";
import { numberOf, sideOf } from "./recent_trades.js";
import type { Session } from "./session.js";

export interface WireStatus {
  order_id: number;
  order_ref?: string;
  side?: string;
  order_status?: string;
  total_size?: string;
  cum_fill?: string;
  filled_quantity?: string;
}

/** The host sends a GTC order again at the next open if it ends like this. */
const expiry = { status: "expired", cause: "market_closed", reason: "the day order ended at the close" } as const;
const listLagMsMax = 10 * minuteMs;
const cutOff = () => new AdapterError("unknown", "IBKR lists only 1,000 orders a day, and the account has reached that");

export const statusAsListed = (status: WireStatus, reference?: string): ListedOrder => ({
  orderId: status.order_id,
  order_ref: status.order_ref ?? reference,
  side: status.side,
  status: status.order_status,
  totalSize: status.total_size,
  filledQuantity: required(status.cum_fill ?? status.filled_quantity, "cum_fill"),
});

/** An unknown status counts as open, so that the host never replaces an order that may still fill. */
export function toOrder(row: ListedOrder, symbol: string, knownQuantity?: string): Order {
  const filled = numberOf(row.filledQuantity ?? 0, "filledQuantity");
  const total = numberOf(row.totalSize ?? add(filled, numberOf(row.remainingQuantity ?? 0, "remainingQuantity")), "totalSize");
  const quantity = sign(total) > 0 ? total : (knownQuantity ?? total);
  const ends: Record<string, Partial<Order>> = {
    Filled: { status: "filled", filled_quantity: sign(filled) > 0 ? filled : quantity },
    Cancelled: { status: "canceled" },
    Inactive: { status: "rejected", reason: "IBKR has made the order inactive. Its Client Portal shows the reason" },
    PendingCancel: { cancel_pending: true },
    PreCancelled: { cancel_pending: true },
  };
  const order = { ...orderIds(row.order_ref, required(row.orderId, "orderId")), symbol, side: sideOf(row.side), quantity };
  return { ...order, filled_quantity: filled, status: "open", ...ends[required(row.status, "status")] };
}

export class Orders {
  constructor(
    private readonly session: Session,
    private readonly list: OrderList,
    private readonly fills: Fills,
    private readonly schedules: Schedules,
    private readonly symbols: string[],
  ) {}

  async open(): Promise<Order[]> {
    const { orders, isCutOff } = await this.list.read();
    if (isCutOff) throw cutOff();
    return orders.flatMap((row) => {
      const symbol = symbolAmong(this.symbols, row.conid);
      const order = symbol ? toOrder(row, symbol) : undefined;
      return order?.status === "open" ? [order] : [];
    });
  }

  async find(query: OrderQuery): Promise<Order | null> {
    const id = required(query.order_id ?? query.client_id, "client_id");
    const row = (await this.status(id)) ?? (await this.listed(id));
    if (!row) return this.rebuild(id, query);
    const order = toOrder(row, query.symbol, query.quantity);
    // An inactive order could be activated later.
    if (order.status === "rejected" && order.client_id) await this.discard(String(row.orderId));
    const hasExpired = order.status === "canceled" && (await this.hasClosedSince(query));
    return hasExpired ? { ...order, ...expiry } : order;
  }

  async cancel(reference: OrderReference): Promise<void> {
    const id = required(reference.order_id ?? reference.client_id, "client_id");
    const ibkrId = this.list.ibkrId(id) ?? (await this.listed(id))?.orderId;
    if (!ibkrId) throw new AdapterError("rejected", "IBKR does not list the order");
    await this.delete(String(ibkrId)).catch((error) => {
      if (!/pending.?cancel/i.test(error.message)) throw error;
    });
  }

  private async delete(ibkrId: string): Promise<void> {
    const { session } = this;
    await session.ensure();
    const request = { method: "DELETE", isExclusive: true } as const;
    await session.client.pacer.exclusively(() => session.send(`/iserver/account/${session.account}/order/${ibkrId}`, request));
  }

  /** Cancels an order that may already have ended. */
  private async discard(ibkrId: string): Promise<void> {
    await this.delete(ibkrId).catch((error) => {
      if (error.code !== "rejected") throw error;
    });
  }

  /** This request is fast, but it needs IBKR's id, and fails for an earlier day's order. */
  private async status(id: string): Promise<ListedOrder | undefined> {
    const ibkrId = this.list.ibkrId(id);
    if (!ibkrId) return undefined;
    try {
      const status = await this.session.query<WireStatus>(`/iserver/account/order/status/${ibkrId}`);
      return statusAsListed(status, isClientId(id) ? id : undefined);
    } catch (error) {
      if (error instanceof AdapterError && (error.code === "unknown" || error.code === "rejected")) return undefined;
      throw error;
    }
  }

  private async listed(id: string): Promise<ListedOrder | undefined> {
    const { orders, isCutOff } = await this.list.read();
    const row = orders.find((order) => order.order_ref === id || String(order.orderId) === id);
    if (!row && isCutOff) throw cutOff();
    return row;
  }

  private async hasClosedSince({ symbol, since }: OrderQuery): Promise<boolean> {
    const { isOpen, lastClose } = await this.schedules.hours(requiredConid(symbol));
    return !isOpen || Date.parse(since) < (lastClose ?? Date.now() - dayMs / 2);
  }

  private async rebuild(id: string, query: OrderQuery): Promise<Order | null> {
    const { symbol, since } = query;
    const { fills, anonymous, isComplete } = await this.fills.history(Date.parse(since), true);
    const own = fills.filter((fill) => fill.order_id === id && fill.symbol === symbol);
    const filled = add(...own.map((fill) => fill.quantity));
    const order = () => ({
      ...orderIds(id, id),
      symbol,
      side: required(own[0]?.side ?? query.side, "side"),
      quantity: query.quantity ?? filled,
      filled_quantity: filled,
    });
    if (own.length > 0 && compare(filled, query.quantity ?? filled) >= 0) return { ...order(), status: "filled" };
    if (!isComplete)
      throw new AdapterError("unknown", "IBKR lists the fills of only seven days. An older order needs a Flex token");
    if (anonymous.some((fill) => fill.symbol === symbol && fill.side === (query.side ?? fill.side)))
      throw new AdapterError("unknown", "IBKR lists a fill without an order reference, which may be this order's");
    // The host compares the position before it trusts this.
    if (own.length === 0 && !query.order_id) return null;
    if (Date.now() - Date.parse(since) < listLagMsMax || !(await this.hasClosedSince(query)))
      throw new AdapterError("unknown", "IBKR has accepted the order, but does not list it");
    return { ...order(), ...expiry };
  }
}
