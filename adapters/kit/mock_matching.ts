// Order matching for mock brokers. It injects faults ("mishaps") in a fixed cycle, and can fill market orders automatically.
import { setTimeout as sleep } from "node:timers/promises";
import { add, divide, round, sign, subtract } from "./decimal.js";
import type { MockOrder } from "./mock_account.js";
import type { MockBroker, MockRequest, MockResponse } from "./mock_broker.js";

// The faults come early in the cycle, so that a short run sees them all. A cycle executes an odd number of orders, so the faults
// hit entries and exits alternately.
const cycle: ("late" | "halt" | "none")[] = ["none", "late", "halt", ...Array(23).fill("none")];
const lateMs = 400;
const fillPauseMs = 15;
const partsMax = 5;

export class MockMatching {
  readonly mishaps = { late: 0, halt: 0, none: 0 };
  fillsOrders = false;
  private requests = 0;

  constructor(
    private readonly broker: MockBroker,
    private readonly paper = false,
  ) {}

  respond(request: MockRequest): MockResponse {
    const { orders } = this.broker.account;
    const mishap = this.paper ? "none" : (cycle[this.requests++ % cycle.length] ?? "none");
    this.mishaps[mishap]++;
    if (mishap === "halt") return this.broker.refusal("halt");
    const known = orders.length;
    const response = this.broker.respond({ ...request, checksClientId: true, silent: mishap === "late" });
    const order = orders[known];
    // Some adapters send a market order as an IOC limit order.
    if (this.paper && order?.type === "limit" && order.time_in_force === "ioc") void this.fillInParts(order);
    if (order?.type !== "market") return response;
    if (mishap === "none") {
      void this.fillInParts(order);
      return response;
    }
    orders.pop();
    setTimeout(() => this.processLate(order), lateMs);
    return { status: 504, body: "Gateway Timeout" };
  }

  private processLate(order: MockOrder): void {
    const { orders } = this.broker.account;
    if (this.broker.uniqueIds && orders.some((other) => other.client_id === order.client_id)) return;
    orders.push(order);
    void this.fillInParts(order);
  }

  private async fillInParts(order: MockOrder): Promise<void> {
    if (!this.fillsOrders) return;
    const { account } = this.broker;
    const { price, lot, slippage } = this.broker.execution();
    let worse = "0";
    for (let parts = partsMax - (Number(order.order_id) % partsMax); order.status === "open"; parts--) {
      const open = subtract(order.quantity, order.filled_quantity);
      const quantity = parts === 1 ? open : round(divide(open, String(parts)), lot);
      worse = add(worse, slippage);
      if (sign(quantity) > 0) account.fill(order, { quantity, price: (order.side === "buy" ? add : subtract)(price, worse) });
      await sleep(fillPauseMs);
    }
  }
}
