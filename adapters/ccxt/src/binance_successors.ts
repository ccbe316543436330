// The search for the order that a triggered algo order has created, if Binance does not name it.
//
// A wrong "unfilled" would close the position twice, and a wrong order would book another's fills. So the search throws `unknown`
// unless the evidence allows only one result.
import type * as ccxt from "ccxt";
import { compare } from "../../kit/decimal.js";
import { AdapterError } from "../../kit/protocol.js";
import { dayMs, halvedIfFull, listAll, type Range } from "./paging.js";
import { optional, required } from "./translate.js";

export interface AlgoOrder {
  algoId: string | number;
  clientAlgoId: string;
  algoStatus: string;
  symbol: string;
  side: string;
  quantity: string;
  actualOrderId?: string;
  actualPrice?: string;
  actualQty?: string;
  createTime?: string | number;
  triggerTime?: string | number;
  updateTime?: string | number;
}

interface Trade {
  orderId: string | number;
  side: string;
  time: string | number;
}

interface PlainOrder extends Trade {
  clientOrderId: string;
  type: string;
  origQty: string;
  reduceOnly: boolean;
}

/** USD-M keeps three months of orders, trades and income. */
export const perpetualLimits = { spanMs: 7 * dayMs, retentionMs: 89 * dayMs };
const rowsMax = 1000;
/** The time that Binance's lists get to catch up, before an order is matched and before its absence counts. */
const listLagMs = { match: 5000, absence: 60_000 };
/** The algo service and the matching engine have separate clocks. */
const skewMsMax = 5000;
/** The client ids of the host's other orders, of manual orders and of liquidations. */
const otherOrigin = /^(T[A-Z2-79]{24}$|(web|ios|android|electron)_|(\w+_)?autoclose)/;

export const hasTriggered = (algo: AlgoOrder): boolean => ["TRIGGERED", "FINISHED"].includes(algo.algoStatus);

/** The period in which the successor was created. */
function triggerPeriod(algo: AlgoOrder) {
  const from = Number(required(optional(algo.triggerTime) ?? algo.createTime, "time of the stop"));
  return { from: from - skewMsMax, to: Math.max(from, Number(required(algo.updateTime, "time of the stop"))) + skewMsMax };
}

/** Binance may cut a reduce-only order down to the position. */
function fits(order: PlainOrder, algo: AlgoOrder): boolean {
  const { from, to } = triggerPeriod(algo);
  const inPeriod = Number(order.time) >= from && Number(order.time) <= to;
  return inPeriod && order.side === algo.side && compare(order.origQty, algo.quantity) <= 0;
}

const isNamedBy = (order: PlainOrder, algo: AlgoOrder): boolean =>
  order.clientOrderId === algo.clientAlgoId || String(order.orderId) === optional(algo.actualOrderId);

export class SuccessorSearch {
  constructor(
    private readonly binance: ccxt.binance,
    private readonly stop: AlgoOrder,
  ) {}

  /** Returns the successor's id, or nothing if the stop has ended without a fill. */
  async run(): Promise<string | undefined> {
    const { stop } = this;
    const period = triggerPeriod(stop);
    const ageMs = this.binance.milliseconds() - period.to;
    const requireAge = (ms: number) => {
      if (ageMs < ms) throw new AdapterError("unknown", `the stop is ${stop.algoStatus}, but Binance names no order yet`);
    };
    const orders = await this.list<PlainOrder>("fapiPrivateGetAllOrders", period);
    const named = orders.find((order) => isNamedBy(order, stop));
    if (named) return String(named.orderId);
    requireAge(listLagMs.match);
    const matched = await this.matchByTerms(
      orders.filter((order) => fits(order, stop) && !otherOrigin.test(order.clientOrderId)),
    );
    if (matched) return String(matched.orderId);
    requireAge(listLagMs.absence);
    if (stop.algoStatus !== "FINISHED" || optional(stop.actualPrice) || optional(stop.actualQty))
      this.doubt("its order is not listed");
    if (this.binance.milliseconds() - period.from > perpetualLimits.retentionMs) this.doubt("its trades are no longer listed");
    await this.requireOtherOwners(await this.list<Trade>("fapiPrivateGetUserTrades", period), orders);
    return undefined;
  }

  private async matchByTerms(fitting: PlainOrder[]): Promise<PlainOrder | undefined> {
    if (fitting.length === 0) return undefined;
    const algos = await this.list<AlgoOrder>("fapiPrivateGetAllAlgoOrders", { from: 0, to: triggerPeriod(this.stop).to });
    const others = algos.filter((algo) => hasTriggered(algo) && algo.clientAlgoId !== this.stop.clientAlgoId);
    const unclaimed = fitting.filter((order) => !others.some((algo) => isNamedBy(order, algo)));
    const [order] = unclaimed;
    if (!order) return undefined;
    if (unclaimed.length > 1) this.doubt("several orders fit it");
    if (others.some((algo) => !optional(algo.actualOrderId) && fits(order, algo)))
      this.doubt(`order ${order.orderId} fits another stop too`);
    if (order.type !== "MARKET" || !order.reduceOnly) this.doubt(`order ${order.orderId} fits it only in part`);
    return order;
  }

  /** Each trade on the stop's side must belong to an order that was ruled out, or that is older than the trigger. */
  private async requireOtherOwners(trades: Trade[], ruledOut: PlainOrder[]): Promise<void> {
    const { symbol, side } = this.stop;
    const owners = new Set(trades.filter((trade) => trade.side === side).map((trade) => String(trade.orderId)));
    for (const order of ruledOut) owners.delete(String(order.orderId));
    for (const orderId of owners) {
      const order = (await this.binance.fapiPrivateGetOrder({ symbol, orderId })) as PlainOrder;
      if (fits(order, this.stop) || isNamedBy(order, this.stop)) this.doubt(`the trades of order ${orderId} may be its own`);
    }
  }

  private list<Row>(endpoint: `fapiPrivateGet${"AllOrders" | "AllAlgoOrders" | "UserTrades"}`, period: Omit<Range, "key">) {
    const fetch = async (range: Range) => {
      const to = Math.min(range.to, period.to);
      if (range.from > to) return { rows: [] };
      const rows = await this.binance[endpoint]({ symbol: this.stop.symbol, startTime: range.from, endTime: to, limit: rowsMax });
      return halvedIfFull({ ...range, to }, rows as Row[], rowsMax);
    };
    return listAll({ ...perpetualLimits, fetch }, period.from);
  }

  private doubt(reason: string): never {
    throw new AdapterError(
      "unknown",
      `the stop is ${this.stop.algoStatus} without an order id, and ${reason}. Check at Binance, then use \`tally broker resolve\``,
    );
  }
}
