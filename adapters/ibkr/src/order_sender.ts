// Submits new orders, one at a time, and answers IBKR's questions about them.
//
// Invariants
//  - An order is posted once, as a day order, and only while its market is open.
//  - A question is answered before any other request starts. Only those in `acceptedQuestions` are confirmed.
//  - A question that could not be answered leaves the order in doubt, because IBKR may still release it.
import { add, compare, isMultiple, plain, round, subtract } from "../../kit/decimal.js";
import { errorText } from "../../kit/lines.js";
import { AdapterError, type NewOrder, OrderRefused } from "../../kit/protocol.js";
import { holdings } from "./account.js";
import { type Contract, type Contracts, requiredConid } from "./contracts.js";
import type { Schedules } from "./hours.js";
import { orderIds } from "./order_ids.js";
import type { OrderList } from "./order_list.js";
import type { Session } from "./session.js";

interface Reply {
  order_id?: string;
  /** These three make a question. */
  id?: string;
  message?: string[];
  messageIds?: string[];
  /** These two make a prompt, which holds an order that IBKR has already numbered. */
  orderId?: number;
  text?: string;
}

const acceptedQuestions = [
  "o354", // the account has no real-time quotes
  "o10151", // the risks of market orders
  "o10153", // IBKR may cap the price of a market order
  "o163", // the limit is far from the market. It is still no worse than a market order
];
/** The user's limits for one order's size and value. The host may try a smaller order. */
const sizeQuestions = ["o383", "o451"];
const questionsMax = 8;

/** The tick grows with the price in Europe. Rounding never makes the limit worse. */
function limitOnTick({ limit_price = "", side }: NewOrder, { ticks }: Contract): string {
  const tick = ticks.findLast((band) => compare(band.from, limit_price) <= 0)?.tick ?? "0.01";
  const nearest = round(limit_price, tick);
  if (compare(nearest, limit_price) !== (side === "buy" ? 1 : -1)) return nearest;
  return (side === "buy" ? subtract : add)(nearest, tick);
}

function unsupportedTerms(order: NewOrder): string | undefined {
  if (order.protective || (order.type !== "market" && order.type !== "limit")) return "stop orders";
  if (order.time_in_force !== "day" && order.time_in_force !== "gtc") return `${order.time_in_force} orders`;
  if (order.short_sale) return "short sales";
  return isMultiple(order.quantity, "1") ? undefined : "fractions of a share";
}

function withReason(error: unknown): unknown {
  if (!(error instanceof AdapterError) || error.code !== "rejected") return error;
  if (/(available funds|settled cash|cash available|buying power|equity with loan)/i.test(error.message))
    return new OrderRefused("insufficient_funds", error.message);
  if (/(exchange|market) is (currently )?closed/i.test(error.message)) return new OrderRefused("market_closed", error.message);
  return /\bhalted\b/i.test(error.message) ? new AdapterError("unavailable", error.message) : error;
}

/** Whatever fails before the order is posted, the order does not exist. */
function beforePosting(error: unknown): never {
  if (error instanceof AdapterError && error.code === "rate_limited") throw error;
  throw new AdapterError("unavailable", `the order was not sent: ${errorText(error)}`);
}

export class OrderSender {
  /** In this session an order may still wait at a question, which the confirmation of another order would answer too. */
  private doubtfulSession?: number;

  constructor(
    private readonly session: Session,
    private readonly contracts: Contracts,
    private readonly schedules: Schedules,
    private readonly list: OrderList,
  ) {}

  async place(order: NewOrder): Promise<string> {
    const terms = unsupportedTerms(order);
    if (terms) throw new AdapterError("rejected", `the Interactive Brokers adapter does not support ${terms}`);
    const conid = requiredConid(order.symbol);
    await this.session.ensure().catch(beforePosting);
    const contract = await this.contracts.find(conid).catch(beforePosting);
    if (!contract) throw new AdapterError("unavailable", `IBKR does not list the contract of ${order.symbol}`);
    if (contract.obstacle && !(order.side === "sell" && contract.maySell))
      throw new AdapterError("rejected", `${order.symbol} cannot be traded: ${contract.obstacle}`);
    // IBKR would hold the order for the next day.
    if (!(await this.schedules.hours(conid).catch(beforePosting)).isOpen)
      throw new OrderRefused("market_closed", "the market is closed");
    if (order.side === "sell") await this.requireShares(order, conid);
    const ibkrId = await this.session.client.pacer.exclusively(() =>
      this.submit(order, contract).catch((error) => {
        if (error.code === "unknown") this.doubtfulSession = this.session.number;
        throw error;
      }),
    );
    this.list.remember(order.client_id, ibkrId);
    return orderIds(order.client_id, ibkrId).order_id;
  }

  /** IBKR has no reduce-only orders, and a margin account would go short. */
  private async requireShares({ quantity, symbol }: NewOrder, conid: number): Promise<void> {
    const rows = await holdings(this.session).catch(beforePosting);
    const held = add(...rows.filter((row) => Number(row.conid) === conid).map((row) => plain(row.position)));
    if (compare(held, quantity) < 0)
      throw new AdapterError("unavailable", `IBKR shows only ${held} ${symbol}, so a sale of ${quantity} would be a short sale`);
  }

  private post(path: string, body: object, deadline?: number): Promise<Reply | Reply[]> {
    return this.session.send(path, { method: "POST", body, deadline, isExclusive: true });
  }

  private async submit(order: NewOrder, contract: Contract): Promise<string> {
    const deadline = Date.parse(order.deadline);
    // A confirmation can also release an earlier order whose question was never answered. Suppressed questions are not asked.
    await this.post("/iserver/questions/suppress", { messageIds: acceptedQuestions }, deadline).catch(beforePosting);
    const ticket = {
      acctId: this.session.account,
      conid: contract.conid,
      cOID: order.client_id,
      side: order.side.toUpperCase(),
      quantity: Number(order.quantity),
      ...(order.type === "limit" ? { orderType: "LMT", price: Number(limitOnTick(order, contract)) } : { orderType: "MKT" }),
      tif: "DAY",
      outsideRTH: false,
    };
    let response = await this.post(`/iserver/account/${ticket.acctId}/orders`, { orders: [ticket] }, deadline).catch((error) =>
      Promise.reject(withReason(error)),
    );
    for (let questions = 0; ; questions++) {
      const [reply = {}] = [response].flat();
      if (Number(reply.order_id) > 0) return String(reply.order_id);
      if (!reply.id) return this.withdrawUnclear(reply);
      const refusal = this.refusalOf(reply, deadline, questions);
      if (refusal) return this.decline(reply.id, refusal);
      response = await this.post(`/iserver/reply/${reply.id}`, { confirmed: true }).catch((error) =>
        Promise.reject(error.code === "rejected" ? withReason(error) : unanswered(error)),
      );
    }
  }

  private refusalOf({ message = [], messageIds = [] }: Reply, deadline: number, answered: number): AdapterError | undefined {
    const others = messageIds.filter((id) => !acceptedQuestions.includes(id));
    const question = `${others.join(", ") || "without an id"}: "${message.join(" ").replace(/<[^>]*>|\s+/g, " ")}"`;
    const text = `the order was declined, because IBKR asked the question ${question}. Check the order precautions at IBKR`;
    if (others.length > 0 && others.every((id) => sizeQuestions.includes(id))) return new OrderRefused("order_too_large", text);
    if (others.length > 0 || messageIds.length === 0) return new AdapterError("rejected", text);
    if (this.doubtfulSession === this.session.number)
      return new AdapterError("unavailable", "a confirmation could also release an order in doubt. Log in at IBKR again");
    if (answered >= questionsMax)
      return new AdapterError("rejected", "the order was declined, because IBKR kept asking questions");
    return Date.now() > deadline ? new AdapterError("unavailable", "the order's deadline has passed") : undefined;
  }

  private async decline(question: string, refusal: AdapterError): Promise<never> {
    const response = await this.post(`/iserver/reply/${question}`, { confirmed: false }).catch((error) =>
      error.code === "rejected" ? [] : Promise.reject(unanswered(error)),
    );
    if ([response].flat().some((reply) => Number(reply?.order_id) > 0))
      throw new AdapterError("unknown", "IBKR has numbered an order that was declined");
    throw refusal;
  }

  private async withdrawUnclear({ orderId, text = "it has no order id" }: Reply): Promise<never> {
    const path = `/iserver/account/${this.session.account}/order/${orderId}`;
    // The host's lookup finds out whether the cancel has worked.
    if (orderId) await this.session.send(path, { method: "DELETE", isExclusive: true }).catch(() => {});
    throw new AdapterError("unknown", `IBKR's response does not confirm the order: ${text}`);
  }
}

function unanswered(error: unknown): AdapterError {
  return new AdapterError("unknown", `IBKR's question about the order could not be answered: ${errorText(error)}`);
}
