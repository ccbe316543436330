// The mock's orders: their questions, their lists, and what IBKR forgets about them.
import { compare, isMultiple, plain, subtract } from "../../kit/decimal.js";
import type { MockAccount, MockFill, MockOrder } from "../../kit/mock_account.js";
import type { MockResponse } from "../../kit/mock_broker.js";
import { dayMs } from "../src/durations.js";
import { type MockMarket, price, symbolOf } from "./market.js";
import { failure, ok, refused, unavailable } from "./responses.js";
import type { TradingSession } from "./sessions.js";

export interface Ticket {
  acctId: string;
  conid: number;
  cOID: string;
  side: "BUY" | "SELL";
  quantity: number;
  orderType: "MKT" | "LMT";
  price?: number;
  tif: string;
}

interface Question {
  id: string;
  ticket: Ticket;
  /** The ids of this question and of those that follow it. */
  messageIds: string[];
  isValid: boolean;
}

const statusNames = { open: "Submitted", filled: "Filled", canceled: "Cancelled", expired: "Cancelled", rejected: "Inactive" };

export const conidOf = ({ symbol }: { symbol: string }): number => Number(symbol.split("@")[1]);
export const executionId = (fill: MockFill): string => `0000e0d5.${fill.id.padStart(8, "0")}.01.01`;

export class OrderDesk {
  /** Further questions about every order. */
  extraQuestions: string[] = [];
  ignoresSuppression = false;
  /** The answers so far, such as "o354 yes". */
  readonly answers: string[] = [];
  /** Whether the list of fills has the fields that some published responses lack. */
  tradeFields = { order_id: true, commission: true };
  private questions: Question[] = [];
  private questionsAsked = 0;

  constructor(
    private readonly account: MockAccount,
    private readonly market: MockMarket,
    private readonly accountId: () => string,
  ) {}

  /** Any request other than the answer invalidates a question. */
  interrupt(): void {
    for (const question of this.questions) question.isValid = false;
  }

  expireDayOrders(): void {
    for (const order of this.account.orders)
      if (order.created < this.market.lastClose() && this.account.cancel(order, "expired")) order.updated = order.created;
  }

  submit(ticket: Ticket, session: TradingSession, checksClientId = false): MockResponse {
    if (!this.market.find(ticket.conid) || ticket.tif !== "DAY")
      return failure(400, "the mock takes only day orders in its contracts");
    if (!Number.isInteger(ticket.quantity)) return refused("Fractional-sized order cannot be placed via API.");
    const limit = plain(ticket.price ?? price);
    if (!isMultiple(limit, compare(limit, "200") < 0 ? "0.01" : "0.05"))
      return refused("The price does not conform to the minimum price variation for this contract.");
    const isKnown = this.account.orders.some((order) => order.client_id === ticket.cOID && Date.now() - order.created < dayMs);
    if (checksClientId && isKnown)
      return refused(`Order couldn't be submitted: Local order ID=${ticket.cOID} is already registered.`);
    const messageIds = [
      ...(this.market.isDelayed ? ["o354"] : []),
      ...(ticket.orderType === "MKT" ? ["o10151", "o10153"] : []),
      ...(Math.abs(Number(subtract(limit, price))) >= 3 ? ["o163"] : []),
      ...this.extraQuestions,
    ];
    return this.proceed(
      ticket,
      messageIds.filter((id) => this.ignoresSuppression || !session.suppressed.has(id)),
    );
  }

  reply(id: string, confirmed: boolean): MockResponse {
    const question = this.questions.find((question) => question.id === id);
    if (!question?.isValid) return unavailable();
    const [messageId, ...rest] = question.messageIds;
    this.answers.push(`${messageId} ${confirmed ? "yes" : "no"}`);
    // A confirmation also releases the orders that still wait with the same question.
    const answered = this.questions.filter((other) => other === question || (confirmed && other.messageIds[0] === messageId));
    this.questions = this.questions.filter((other) => !answered.includes(other));
    for (const other of answered) if (other !== question) this.accept(other.ticket);
    return confirmed ? this.proceed(question.ticket, rest) : refused("Order not confirmed ");
  }

  cancel(id: string): MockResponse {
    const order = this.listed().find((order) => order.order_id === id);
    if (order?.status !== "open") return failure(400, `OrderID ${id} doesn't exist`);
    this.account.requestCancel(order);
    return ok({ msg: "Request was submitted", order_id: Number(id), conid: -1, account: null });
  }

  status(id: string): MockResponse {
    const order = this.listed().find((order) => order.order_id === id);
    if (!order) return unavailable();
    const { conid, status: order_status } = this.row(order);
    const sizes = { total_size: `${order.quantity}.0`, cum_fill: `${order.filled_quantity}.0` };
    return ok({ order_id: Number(id), conid, side: order.side === "buy" ? "B" : "S", order_status, ...sizes });
  }

  orders(session: TradingSession) {
    if (session.isFirst("orders")) return { orders: [], snapshot: false };
    const orders = this.listed().slice(0, 1000);
    return { orders: orders.map((order) => this.row(order)), snapshot: true };
  }

  trades(session: TradingSession, days: number) {
    if (session.isFirst("trades")) return [];
    const start = (Math.floor(Date.now() / dayMs) - Math.min(days, 7) + 1) * dayMs;
    const fills = this.account.listedFills().filter((fill) => Date.parse(fill.time) >= start);
    return fills.map((fill) => ({
      execution_id: executionId(fill),
      conid: conidOf(fill),
      account: this.accountId(),
      order_id: this.tradeFields.order_id ? Number(fill.order_id) : undefined,
      order_ref: fill.client_id || undefined,
      side: fill.side === "buy" ? "B" : "S",
      size: Number(fill.quantity),
      price: fill.price,
      commission: this.tradeFields.commission ? fill.fees[0]?.amount : undefined,
      trade_time_r: Date.parse(fill.time),
      liquidation_trade: fill.liquidation ? "1" : "0",
    }));
  }

  /** An order that has ended is forgotten in the night before the next open. */
  private listed(): MockOrder[] {
    const dayStart = this.market.lastOpen(Date.now() + dayMs / 4) - dayMs / 4;
    return this.account.orders.filter((order) => order.status === "open" || order.updated >= dayStart);
  }

  private row(order: MockOrder) {
    return {
      acct: this.accountId(),
      conid: conidOf(order),
      orderId: Number(order.order_id),
      order_ref: order.client_id || undefined,
      side: order.side.toUpperCase(),
      status: order.cancel_pending ? "PendingCancel" : statusNames[order.status],
      totalSize: Number(order.quantity),
      filledQuantity: Number(order.filled_quantity),
      remainingQuantity: Number(subtract(order.quantity, order.filled_quantity)),
    };
  }

  private proceed(ticket: Ticket, messageIds: string[]): MockResponse {
    if (messageIds.length === 0) return ok([{ order_id: this.accept(ticket).order_id, order_status: "PreSubmitted" }]);
    const id = `question-${++this.questionsAsked}`;
    this.questions.push({ id, ticket, messageIds, isValid: true });
    return ok([{ id, message: ["Are you sure you want to submit this order?"], messageIds: messageIds.slice(0, 1) }]);
  }

  private accept(ticket: Ticket): MockOrder {
    const contract = this.market.find(ticket.conid);
    return this.account.place({
      client_id: ticket.cOID,
      symbol: contract ? symbolOf(contract) : "",
      side: ticket.side === "BUY" ? "buy" : "sell",
      type: ticket.orderType === "MKT" ? "market" : "limit",
      quantity: plain(ticket.quantity),
      limit_price: ticket.price === undefined ? undefined : plain(ticket.price),
      time_in_force: "day",
      reduce_only: false,
    });
  }
}
