// Orders that Alpaca has replaced, after a corporate action or an edit on its website. A replacement has new ids, and can still
// fill. The host sees the whole chain as one order with the original's ids.
import type { trading } from "@alpacahq/alpaca-trade-api";
import { add, compare, subtract } from "../../kit/decimal.js";
import { AdapterError, type Fill, type Order } from "../../kit/protocol.js";
import { type Client, isRefusal, unlessMissing } from "./client.js";
import { toOrder } from "./orders.js";

const linksMax = 50;
const rememberedMax = 10_000;

/** Alpaca does not document whether a replacement includes the earlier fills, so this is inferred from its quantities. */
const startsAtZero = (next: Order, previous: Order): boolean =>
  compare(next.filled_quantity, previous.filled_quantity) < 0 ||
  compare(next.quantity, subtract(previous.quantity, previous.filled_quantity)) === 0;

function remember<Value>(map: Map<string, Value>, id: string, value: Value): void {
  const [oldest = ""] = map.set(id, value).keys();
  if (map.size > rememberedMax) map.delete(oldest);
}

/** The maps are caches. The host looks up its open orders after a restart, which fills them again. */
export class OrderChains {
  /** The original's id, by the id of any link. */
  private readonly originals = new Map<string, string>();
  /** The newest link of each open chain, by the original's id. */
  private readonly open = new Map<string, Pick<Order, "order_id" | "symbol" | "cancel_pending"> & { isStop: boolean }>();
  /** The result of `startsAtZero` by link, because later fills can hide the evidence. */
  private readonly fromZero = new Map<string, true>();

  constructor(private readonly client: Client) {}

  /** The number of open stop orders without a pending cancel. */
  restingStops(): number {
    return [...this.open.values()].filter((order) => order.isStop && !order.cancel_pending).length;
  }

  notePlaced(order_id: string, symbol: string, isStop: boolean): void {
    if (this.originals.has(order_id)) return; // the stream reported the order before the response arrived
    remember(this.originals, order_id, order_id);
    remember(this.open, order_id, { order_id, symbol, isStop });
  }

  /** The state of the chain that this order belongs to. */
  async report(member: trading.Order): Promise<Order> {
    const [first = member] = (await this.walk(member, (link) => link.replaces)).reverse();
    const original = toOrder(first);
    const { order_id, client_id } = original;
    let [newest, uncounted] = [original, "0"];
    remember(this.originals, order_id, order_id);
    for (const next of (await this.walk(first, (link) => (link.status === "replaced" ? link.replacedBy : null))).map(toOrder)) {
      if (startsAtZero(next, newest)) remember(this.fromZero, next.order_id, true);
      if (this.fromZero.has(next.order_id)) uncounted = add(uncounted, newest.filled_quantity);
      remember(this.originals, next.order_id, order_id);
      newest = next;
    }
    if (newest.status === "open") remember(this.open, order_id, { ...newest, isStop: !!first.stopPrice });
    else this.open.delete(order_id);
    const [quantity, filled_quantity] = [add(uncounted, newest.quantity), add(uncounted, newest.filled_quantity)];
    return { ...newest, order_id, client_id, quantity, filled_quantity };
  }

  async cancel(id: string): Promise<void> {
    const newestId = () => this.open.get(id)?.order_id ?? id;
    const send = async (orderId: string) => {
      try {
        await this.client.trade("exit", (trading) => trading.orders.deleteOrderByOrderID({ orderId }));
      } catch (error) {
        if (!isRefusal(error, /pending.cancel/i)) throw error;
      }
      const newest = this.open.get(id);
      if (newest) this.open.set(id, { ...newest, cancel_pending: true });
    };
    const tried = newestId();
    try {
      await send(tried);
    } catch (error) {
      if (error instanceof AdapterError && error.code === "rejected") await this.report(await this.fetch(id));
      if ([id, tried].includes(newestId())) throw error;
      await send(newestId());
    }
  }

  /** A fill of an unknown order may be the first sign that an open order in its symbol was replaced. */
  async withOriginalIds(fills: Fill[]): Promise<Fill[]> {
    const symbols = new Set(fills.filter((fill) => !this.originals.has(fill.order_id)).map((fill) => fill.symbol));
    for (const [orderId, { symbol }] of [...this.open]) {
      if (!symbols.has(symbol)) continue;
      const order = await this.client.query((trading) => trading.orders.getOrderByOrderID({ orderId }).catch(unlessMissing));
      if (order) await this.report(order);
    }
    return fills.map((fill) => ({ ...fill, order_id: this.originals.get(fill.order_id) ?? fill.order_id }));
  }

  /** The links after `start`, nearest first. */
  private async walk(start: trading.Order, step: (link: trading.Order) => string | null | undefined): Promise<trading.Order[]> {
    const links: trading.Order[] = [];
    for (let id = step(start); id; id = step(links.at(-1) ?? start)) {
      if (links.length === linksMax)
        throw new AdapterError("unknown", `order ${start.id} was replaced more than ${linksMax} times. Check it at Alpaca`);
      links.push(await this.fetch(id));
    }
    return links;
  }

  private async fetch(orderId: string): Promise<trading.Order> {
    const order = await this.client.trade("exit", (trading) =>
      trading.orders.getOrderByOrderID({ orderId }).catch(unlessMissing),
    );
    if (!order) throw new AdapterError("unknown", `Alpaca does not list order ${orderId} yet`);
    return order;
  }
}
