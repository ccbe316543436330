// IBKR's list of the working orders and of those that have ended today.
//
// Invariant: only a list with `snapshot: true` is used. A session's first list lacks that, and is falsely empty.
import { AdapterError } from "../../kit/protocol.js";
import { requiredList } from "./client.js";
import { isClientId } from "./order_ids.js";
import { SlowEndpoint } from "./pacing.js";
import type { Session } from "./session.js";

export interface ListedOrder {
  orderId: number;
  order_ref?: string;
  acct?: string;
  conid?: number;
  side?: string;
  status?: string;
  totalSize?: number | string;
  filledQuantity?: number | string;
  remainingQuantity?: number | string;
}

const readsMax = 3;
const rowsMax = 1000;
const idsMax = 10 * rowsMax;

export class OrderList {
  private readonly endpoint: SlowEndpoint<{ orders?: ListedOrder[]; snapshot?: boolean } | undefined>;
  private readonly ibkrIds = new Map<string, string>();

  constructor(private readonly session: Session) {
    this.endpoint = new SlowEndpoint("orders", session.client.options, () => session.queryOnce("/iserver/account/orders"));
  }

  /** `isCutOff` is true if IBKR may have left orders out. */
  async read(): Promise<{ orders: ListedOrder[]; isCutOff: boolean }> {
    for (let read = 0; read < readsMax; read++) {
      const response = await this.endpoint.request();
      if (response?.snapshot !== true) continue;
      const all = requiredList(response.orders, "orders");
      const orders = all.filter((order) => (order.acct ?? this.session.account) === this.session.account);
      for (const { order_ref, orderId } of orders) if (isClientId(order_ref)) this.remember(order_ref, String(orderId));
      return { orders, isCutOff: all.length >= rowsMax };
    }
    throw new AdapterError("unknown", "IBKR's list of orders is not ready yet");
  }

  remember(clientId: string, ibkrId: string): void {
    if (this.ibkrIds.size >= idsMax) this.ibkrIds.clear(); // the next list restores those that are still needed
    this.ibkrIds.set(clientId, ibkrId);
  }

  /** IBKR's own id for an order id of the host, if it is known without a request. */
  ibkrId(orderId: string): string | undefined {
    return /^\d+$/.test(orderId) ? orderId : this.ibkrIds.get(orderId);
  }
}
