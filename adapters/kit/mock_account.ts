// The books of a mock broker: orders, fills, balances and positions. A mock translates them into its broker's API.
import { abs, add, compare, divide, multiply, negate, round, sign, subtract, truncate } from "./decimal.js";
import { AdapterError, type Amount, type Fill, isoTime, type NewOrder, type Order } from "./protocol.js";

export interface MockMarket {
  symbol: string;
  /** A perpetual's P&L reaches the balance when the position shrinks. Everything else is paid in full. */
  perpetual: boolean;
  /** The asset that a spot market trades. */
  base?: string;
}

export type MockOrderTerms = Omit<NewOrder, "deadline" | "short_sale">;
export type MockOrder = MockOrderTerms & Order & { created: number; updated: number };
export type MockFill = Fill & { fees: Amount[]; late: boolean; duplicate: boolean };
export type FillTerms = Pick<Fill, "quantity" | "price" | "liquidation"> & { late?: boolean; duplicate?: boolean; time?: string };

/** Whether a stop order triggers at this price. */
export const triggersAt = ({ side, stop_price }: Pick<MockOrderTerms, "side" | "stop_price">, price: string): boolean =>
  !!stop_price && compare(price, stop_price) !== (side === "buy" ? -1 : 1);

export class MockAccount {
  readonly orders: MockOrder[] = [];
  readonly fills: MockFill[] = [];
  /** The broker's fees for a fill. */
  fees: (order: MockOrder, terms: FillTerms) => Amount[] = () => [];
  /** Called for each fill that becomes visible, and twice for a duplicate. A mock with a stream sends it there. */
  onFill: (fill: MockFill) => void = () => {};
  /** The unit to which the cash of each fill is rounded. */
  cashUnit = "1e-18";
  /** The broker's clock. */
  now = () => Date.now();
  /** The time until a fill is listed. The order and the balances show it at once. */
  listLagMs = 0;
  /** The time for which an accepted cancel stays pending. The order can still fill. */
  cancelLagMs = 0;
  /** The number of cancel requests for orders that already had a cancel pending. */
  repeatedCancels = 0;
  private ordersPlaced = 0;
  private readonly balances = new Map<string, string>();
  private readonly positions = new Map<string, { quantity: string; entry: string }>();

  constructor(
    readonly markets: MockMarket[],
    readonly currency: string,
    cash: string,
  ) {
    this.credit(currency, cash);
  }

  balance(currency: string): string {
    return this.balances.get(currency) ?? "0";
  }

  allBalances(): Amount[] {
    return [...this.balances].map(([currency, amount]) => ({ currency, amount }));
  }

  credit(currency: string, amount: string): void {
    this.balances.set(currency, add(this.balance(currency), amount));
  }

  position(symbol: string): { quantity: string; entry: string } {
    const { base } = this.market(symbol);
    if (base) return { quantity: this.balance(base), entry: "0" };
    return this.positions.get(symbol) ?? { quantity: "0", entry: "0" };
  }

  setPosition(symbol: string, quantity: string, entry: string): void {
    this.positions.set(symbol, { quantity, entry });
  }

  /** Order ids count up from 1001. A repeated client id is accepted, so that a test can see it. */
  place(terms: MockOrderTerms): MockOrder {
    const now = this.now();
    const order_id = String(1001 + this.ordersPlaced++);
    const order: MockOrder = { ...terms, order_id, filled_quantity: "0", status: "open", created: now, updated: now };
    this.orders.push(order);
    return order;
  }

  byClientId(client_id: string): MockOrder {
    const order = this.orders.find((order) => order.client_id === client_id);
    if (!order) throw new AdapterError("rejected", `no order has the client id ${client_id}`);
    return order;
  }

  /** Returns false if the order had already ended. */
  cancel(order: MockOrder, status: "canceled" | "expired" | "rejected" = "canceled"): boolean {
    if (order.status !== "open") return false;
    order.status = status;
    order.cancel_pending = undefined;
    order.updated = this.now();
    return true;
  }

  /** Handles a client's cancel request. Returns false if the order has ended, or a cancel is already pending. */
  requestCancel(order: MockOrder, onEnd = () => {}): boolean {
    if (order.status !== "open") return false;
    if (order.cancel_pending) {
      this.repeatedCancels++;
      return false;
    }
    order.cancel_pending = true;
    const end = () => this.cancel(order) && onEnd();
    if (this.cancelLagMs > 0) setTimeout(end, this.cancelLagMs).unref();
    else end();
    return true;
  }

  fill(order: MockOrder, terms: FillTerms): MockFill {
    const filled = add(order.filled_quantity, terms.quantity);
    if (order.status !== "open" || compare(filled, order.quantity) > 0)
      throw new AdapterError("rejected", `order ${order.client_id} does not have ${terms.quantity} open`);
    order.filled_quantity = filled;
    order.updated = this.now();
    if (compare(filled, order.quantity) === 0) Object.assign(order, { status: "filled", cancel_pending: undefined });
    const { order_id, client_id, symbol, side } = order;
    const fill: MockFill = {
      id: String(5001 + this.fills.length),
      order_id,
      client_id,
      symbol,
      side,
      quantity: terms.quantity,
      price: terms.price,
      time: terms.time ?? isoTime(order.updated),
      fees: this.fees(order, terms),
      liquidation: terms.liquidation,
      late: terms.late || this.listLagMs > 0,
      duplicate: terms.duplicate ?? false,
    };
    this.fills.push(fill);
    this.settle(fill);
    if (!fill.late) this.publish(fill);
    else if (!terms.late) setTimeout(() => this.release([fill]), this.listLagMs);
    return fill;
  }

  release(fills = this.fills): void {
    for (const fill of fills.filter((fill) => fill.late)) {
      fill.late = false;
      this.publish(fill);
    }
  }

  /** Lists the fills for a broker without a stream, oldest first. Late fills are omitted, and duplicates appear twice. */
  listedFills(): MockFill[] {
    return this.fills.flatMap((fill) => (fill.late ? [] : fill.duplicate ? [fill, fill] : [fill]));
  }

  private market(symbol: string): MockMarket {
    const market = this.markets.find((market) => market.symbol === symbol);
    if (!market) throw new AdapterError("rejected", `the mock has no market ${symbol}`);
    return market;
  }

  private publish(fill: MockFill): void {
    this.onFill(fill);
    if (fill.duplicate) this.onFill(fill);
  }

  private settle(fill: MockFill): void {
    const { base, perpetual } = this.market(fill.symbol);
    const change = fill.side === "buy" ? fill.quantity : negate(fill.quantity);
    for (const fee of fill.fees) this.credit(fee.currency, negate(fee.amount));
    if (!perpetual) this.credit(this.currency, negate(round(multiply(change, fill.price), this.cashUnit)));
    if (base) {
      this.credit(base, change);
      return;
    }
    const before = this.position(fill.symbol);
    const quantity = add(before.quantity, change);
    if (sign(before.quantity) !== -sign(change)) {
      const cost = add(multiply(before.quantity, before.entry), multiply(change, fill.price));
      this.setPosition(fill.symbol, quantity, truncate(divide(cost, quantity), 8));
      return;
    }
    const crosses = compare(abs(change), abs(before.quantity)) >= 0;
    const closed = crosses ? before.quantity : negate(change);
    if (perpetual) this.credit(this.currency, truncate(multiply(closed, subtract(fill.price, before.entry)), 8));
    this.setPosition(fill.symbol, quantity, !crosses ? before.entry : sign(quantity) === 0 ? "0" : fill.price);
  }
}
