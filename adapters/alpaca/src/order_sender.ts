// Submits new orders. For a hard-to-borrow stock, Alpaca accepts only day orders, even from an account that is long.
import type { trading } from "@alpacahq/alpaca-trade-api";
import { AdapterError, type NewOrder, OrderRefused } from "../../kit/protocol.js";
import { type Client, isRefusal, required } from "./client.js";
import { mayBecomeDayOrder, toOrderRequest } from "./orders.js";

const dayOrdersOnly = /only day orders/i;

export class OrderSender {
  private readonly refusedStops = new Set<string>();

  constructor(private readonly client: Client) {}

  /** Returns the order's id. A refused order certainly does not exist, so a day order can take its place. */
  async place(order: NewOrder): Promise<string> {
    try {
      return await this.post(order);
    } catch (error) {
      if (!isRefusal(error, dayOrdersOnly)) throw error;
      if (order.protective) {
        // A day order would leave the position unprotected at the next open.
        this.refusedStops.add(order.symbol);
        throw new OrderRefused("stops_unsupported", error.message);
      }
      if (!mayBecomeDayOrder(order)) throw error;
      return this.post({ ...order, time_in_force: "day" });
    }
  }

  /** False at least once after a refusal, because the host places the stop again only when the instrument changes. */
  takesStops({ symbol, borrowStatus }: trading.Assets): boolean {
    return !(borrowStatus === "hard_to_borrow" ? this.refusedStops.has(symbol) : this.refusedStops.delete(symbol));
  }

  private async post(order: NewOrder): Promise<string> {
    if (Date.now() > Date.parse(order.deadline)) throw new AdapterError("unavailable", "the order's deadline has passed");
    const kind = order.reduce_only ? "exit" : "entry";
    const placed = await this.client.trade(kind, (trading) =>
      trading.orders.postOrder({ createOrderRequest: toOrderRequest(order) }),
    );
    return required(placed.id, "id");
  }
}
