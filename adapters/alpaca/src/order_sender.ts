// Submits new orders. For a hard-to-borrow stock, Alpaca accepts only day orders, even from an account that is long.
import type { trading } from "@alpacahq/alpaca-trade-api";
import { sign, truncate } from "../../kit/decimal.js";
import { AdapterError, type NewOrder, OrderRefused } from "../../kit/protocol.js";
import { type Client, isRefusal, required } from "./client.js";
import { hasFraction } from "./fractions.js";
import { mayBecomeDayOrder, toOrderRequest } from "./orders.js";

const dayOrdersOnly = /only day orders/i;

const isFractionalExit = (order: NewOrder): boolean =>
  order.side === "sell" && order.reduce_only && hasFraction(order.quantity) && mayBecomeDayOrder(order);

export class OrderSender {
  private readonly refusedStops = new Set<string>();

  constructor(private readonly client: Client) {}

  /** Returns the order's id. A refused order certainly does not exist, so another can take its place. */
  async place(order: NewOrder): Promise<string> {
    try {
      return await this.post(order);
    } catch (error) {
      // The host itself remedies a refusal that has a reason, such as an order that is too large.
      if (isFractionalExit(order) && isRefusal(error, /./) && !(error instanceof OrderRefused))
        return this.sellWholeShares(order, error);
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

  /** A fraction must not hold the rest of an exit. The host sees the smaller order end, and tries the fraction again. */
  private sellWholeShares(order: NewOrder, refusal: AdapterError): Promise<string> {
    const quantity = truncate(order.quantity, 0);
    if (sign(quantity) > 0) return this.place({ ...order, quantity });
    throw new AdapterError("rejected", `${refusal.message}. If this persists, close the fraction at Alpaca and assign the drift`);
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
