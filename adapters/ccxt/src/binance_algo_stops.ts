// Protective stops for Binance's USD-M perpetuals. They are algo orders, which have their own endpoints and ids. When an algo
// order triggers, it creates a regular order (its successor), which receives the fills.
import type * as ccxt from "ccxt";
import { plain } from "../../kit/decimal.js";
import { errorText } from "../../kit/lines.js";
import {
  AdapterError,
  type NewOrder,
  type Order,
  type OrderQuery,
  type OrderReference,
  type OrderStatus,
} from "../../kit/protocol.js";
import { type AlgoOrder, hasTriggered, SuccessorSearch } from "./binance_successors.js";
import type { SeparateStops } from "./dialect.js";
import { unlessNotFound } from "./errors.js";
import { dayMs } from "./paging.js";
import { optional, required, toOrder } from "./translate.js";

/** An algo order and an ordinary one may have the same number. */
const idPrefix = "algo-";
const protectiveId = /^T9[A-Z2-7]{23}$/;
const withoutSuccessor: Record<string, OrderStatus> = {
  NEW: "open",
  CANCELED: "canceled",
  EXPIRED: "expired",
  REJECTED: "rejected",
  FINISHED: "expired",
};
/** Between these ages, the lookup omits exactly those orders that have ended without a fill. Later it omits all. */
const forgetsUnfilled = { fromMs: 3 * dayMs, untilMs: 89 * dayMs };
const rememberedMax = 1000;

/** Selects by client id, because an algo id is unique only per symbol and these endpoints take no symbol. */
const selector = ({ client_id }: OrderReference) => ({ clientAlgoId: required(client_id, "client id") });

export class BinanceAlgoStops implements SeparateStops {
  /** The client ids of the cancels that Binance has confirmed. */
  private readonly cancelled = new Set<string | undefined>();

  constructor(private readonly binance: ccxt.binance) {}

  owns({ order_id, protective }: OrderReference): boolean {
    return order_id ? order_id.startsWith(idPrefix) : protective === true;
  }

  /** The stop triggers on the last traded price, which is also the price that the bars show. */
  async place(stop: NewOrder): Promise<string> {
    const placed = await this.binance.fapiPrivatePostAlgoOrder({
      algoType: "CONDITIONAL",
      symbol: this.binance.market(stop.symbol).id,
      side: stop.side.toUpperCase(),
      type: "STOP_MARKET",
      quantity: stop.quantity,
      triggerPrice: stop.stop_price,
      workingType: "CONTRACT_PRICE",
      reduceOnly: "true",
      ...selector(stop),
    });
    return idPrefix + required(placed.algoId, "algo id");
  }

  async cancel(stop: OrderReference): Promise<void> {
    const confirmation = await this.binance.fapiPrivateDeleteAlgoOrder(selector(stop)).catch(unlessNotFound);
    if (confirmation) {
      const [oldest] = this.cancelled.add(stop.client_id);
      if (this.cancelled.size > rememberedMax) this.cancelled.delete(oldest);
      return;
    }
    const algo = await this.fetch(stop);
    const successor = algo && (await this.successorOf(algo));
    if (!successor) throw new AdapterError("rejected", `Binance has no open stop ${stop.client_id}`);
    await this.binance.cancelOrder(successor, stop.symbol);
  }

  async lookUp(query: OrderQuery): Promise<Order | null> {
    const { symbol, client_id, order_id, side, quantity } = query;
    const found = (await this.fetch(query)) ?? (await this.list(symbol)).find((row) => row.clientAlgoId === client_id);
    if (found) return this.report(symbol, found);
    const ageMs = this.binance.milliseconds() - Date.parse(query.since);
    const hasEnded = this.cancelled.has(client_id) || (ageMs > forgetsUnfilled.fromMs && ageMs < forgetsUnfilled.untilMs);
    if (!hasEnded || !order_id || !side || !quantity) return null;
    return { order_id, client_id, symbol, side, quantity, filled_quantity: "0", status: "canceled" };
  }

  async resting(symbol: string, withForeign: boolean): Promise<Order[]> {
    const open = (await this.list(symbol)).filter((row) => row.algoStatus === "NEW");
    const listed = open.filter((row) => withForeign || protectiveId.test(row.clientAlgoId));
    return Promise.all(listed.map((row) => this.report(symbol, row)));
  }

  private async fetch(stop: OrderReference): Promise<AlgoOrder | undefined> {
    return (await this.binance.fapiPrivateGetAlgoOrder(selector(stop)).catch(unlessNotFound)) as AlgoOrder | undefined;
  }

  /** A Binance server without this endpoint has no algo orders. Treat it as an empty list, so accounts without stops work. */
  private async list(symbol: string): Promise<AlgoOrder[]> {
    try {
      return (await this.binance.fapiPrivateGetOpenAlgoOrders({ symbol: this.binance.market(symbol).id })) as AlgoOrder[];
    } catch (error) {
      if (/"code":\s*-5000\b|404 Not Found/.test(errorText(error))) return [];
      throw error;
    }
  }

  private async successorOf(algo: AlgoOrder): Promise<string | undefined> {
    return optional(algo.actualOrderId) ?? (hasTriggered(algo) ? new SuccessorSearch(this.binance, algo).run() : undefined);
  }

  private async report(symbol: string, algo: AlgoOrder): Promise<Order> {
    const ids = { order_id: idPrefix + algo.algoId, client_id: algo.clientAlgoId };
    const successor = await this.successorOf(algo);
    if (successor)
      return { ...toOrder(await this.binance.fetchOrder(successor, symbol), undefined), ...ids, successor_ids: [successor] };
    const status = withoutSuccessor[algo.algoStatus];
    if (!status) throw new AdapterError("unknown", `the stop is ${algo.algoStatus}, but Binance does not name its order yet`);
    const reason = status === "rejected" ? "Binance refused the stop at its trigger" : undefined;
    return {
      ...ids,
      symbol,
      side: algo.side === "BUY" ? "buy" : "sell",
      quantity: plain(algo.quantity),
      filled_quantity: "0",
      status,
      reason,
    };
  }
}
