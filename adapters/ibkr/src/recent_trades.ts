// The Web API's list of executions, which covers today and the six days before.
//
// Invariant: a session's first list is never used, because it is falsely empty.
import { abs, plain } from "../../kit/decimal.js";
import { AdapterError, type Fill, isoTime, type Setup, type Side } from "../../kit/protocol.js";
import { required, requiredList } from "./client.js";
import { symbolAmong } from "./contracts.js";
import { dayMs } from "./durations.js";
import { fillId, orderIds } from "./order_ids.js";
import { SlowEndpoint } from "./pacing.js";
import type { Session } from "./session.js";

export interface WireTrade {
  execution_id: string;
  conid?: number | string;
  account?: string;
  order_id?: number;
  order_ref?: string;
  side?: string;
  size?: number;
  price?: string;
  commission?: string;
  trade_time_r?: number;
  liquidation_trade?: string;
}

/** The list certainly reaches this far back, in whichever time zone IBKR counts its days. */
export const recentTradesStart = (): number => Date.now() - 6 * dayMs;

export function sideOf(text: string | undefined): Side {
  if (/^(B|BUY|BOT)$/.test(text ?? "")) return "buy";
  if (/^(S|SELL|SLD)$/.test(text ?? "")) return "sell";
  throw new AdapterError("unknown", `a response from IBKR has the unknown side ${text}`);
}

/** IBKR may write a number with thousands separators. */
export const numberOf = (value: string | number | undefined, name: string): string =>
  plain(String(required(value, name)).replaceAll(",", ""));

/** The fill has no `fees` while IBKR has not added its commission. */
export function toFill(trade: WireTrade, symbol: string, currency: string): Fill {
  const id = fillId(required(trade.execution_id, "execution_id"));
  return {
    id,
    ...orderIds(trade.order_ref, trade.order_id ?? id),
    symbol,
    side: sideOf(trade.side),
    quantity: abs(numberOf(trade.size, "size")),
    price: numberOf(trade.price, "price"),
    time: isoTime(required(trade.trade_time_r, "trade_time_r")),
    fees: trade.commission ? [{ amount: numberOf(trade.commission, "commission"), currency }] : undefined,
    liquidation: trade.liquidation_trade === "1" || undefined,
  };
}

export class RecentTrades {
  private readonly endpoint: SlowEndpoint<{ rows: WireTrade[]; isFirst: boolean; followsEmpty: boolean }>;
  private last = { session: 0, isEmpty: false };

  constructor(
    private readonly session: Session,
    private readonly setup: Setup,
  ) {
    this.endpoint = new SlowEndpoint("trades", session.client.options, async () => {
      const response = await session.queryOnce<WireTrade[]>("/iserver/account/trades", { query: { days: 7 } });
      if (!response) return { rows: [], isFirst: true, followsEmpty: false };
      const rows = requiredList(response, "trades");
      const previous = this.last;
      this.last = { session: session.number, isEmpty: rows.length === 0 };
      return { rows, isFirst: previous.session !== session.number, followsEmpty: previous.isEmpty };
    });
  }

  /**
   * A new login at the gateway can start a session unnoticed. So an empty list counts only after another empty one. With
   * `provesAbsence`, both are requested after this call.
   */
  async fills(provesAbsence: boolean): Promise<Fill[]> {
    const readsMax = 4;
    for (let read = 1; read <= readsMax; read++) {
      const { rows, isFirst, followsEmpty } = await this.endpoint.request();
      const isConfirmed = rows.length > 0 || (followsEmpty && (read > 1 || !provesAbsence));
      if (!isFirst && isConfirmed) return this.toFills(rows);
    }
    throw new AdapterError("unknown", "IBKR's list of fills is not ready, because its session keeps restarting");
  }

  private toFills(rows: WireTrade[]): Fill[] {
    const { symbols, currency } = this.setup;
    const newest = new Map<string, Fill>();
    for (const row of [...rows].sort((a, b) => String(a.execution_id).localeCompare(String(b.execution_id)))) {
      const symbol = symbolAmong(symbols, row.conid);
      if (!symbol || (row.account ?? this.session.account) !== this.session.account) continue;
      const fill = toFill(row, symbol, currency);
      newest.set(fill.id, fill);
    }
    return [...newest.values()];
  }
}
