// The mock's control methods: the standard ones for the conformance tests, and others that simulate Alpaca's after-hours
// postings.
import { divide, multiply, negate, round, subtract, truncate } from "../../kit/decimal.js";
import { MockServer } from "../../kit/mock_server.js";
import { newYorkDate } from "../../kit/new_york.js";
import { MockAlpaca } from "./broker.js";
import { activityId, type ChainedOrder, type MockActivity, uuid, wireOrder } from "./wire.js";

type SplitTerms = { symbol: string; new_rate: string; old_rate: string };

export function createMock() {
  const server = new MockServer(({ symbols }) => new MockAlpaca(symbols));
  const today = () => newYorkDate(Date.now());
  let serial = 9000;

  function post(activity: Omit<MockActivity, "id" | "date">, day = today()): void {
    const date = new Date(day);
    const id = activityId(date, ++serial);
    server.broker.postings.push({ id, date, createdAt: new Date(Date.now()), status: "executed", currency: "USD", ...activity });
    server.broker.account.credit("USD", activity.netAmount ?? "0");
  }

  function announceSplit(symbol: string, new_rate: string, old_rate: string): void {
    const { market } = server.broker;
    const date = new Date(today());
    const split = {
      id: uuid(++serial),
      symbol,
      newRate: Number(new_rate),
      oldRate: Number(old_rate),
      exDate: date,
      processDate: date,
    };
    if (split.newRate > split.oldRate) market.actions.forwardSplits.push({ ...split, cusip: "000000000" });
    else market.actions.reverseSplits.push({ ...split, oldCusip: "000000000", newCusip: "000000001" });
  }

  /** Replaces the announcement for this ex-date. The rate 0 removes it. */
  function announceDividend(terms: { symbol: string; rate: string; ex_date: string; pay_date?: string }): void {
    const { actions } = server.broker.market;
    const [symbol, rate, exDate, paid] = [
      terms.symbol,
      Number(terms.rate),
      new Date(terms.ex_date),
      new Date(terms.pay_date ?? today()),
    ];
    actions.cashDividends = actions.cashDividends.filter(
      (row) => row.symbol !== symbol || row.exDate.getTime() !== exDate.getTime(),
    );
    const fixed = { id: uuid(++serial), cusip: "000000000", foreign: false, special: false };
    if (rate > 0) actions.cashDividends.push({ ...fixed, symbol, rate, exDate, payableDate: paid, processDate: paid });
  }

  const controls = {
    ...server.controls(),
    post: (activity: Omit<MockActivity, "id" | "date">) => post(activity),

    /** From now on, the keys are those of a live account. */
    go_live() {
      server.broker.tradingHost = "/api.alpaca.markets";
    },

    /** A regulatory fee for the trades of one day. */
    fee({ kind, amount, date = today() }: { kind: "REG" | "TAF" | "CAT"; amount: string; date?: string }) {
      post(
        { activityType: "FEE", activitySubType: kind, netAmount: negate(amount), description: `${kind} fee on ${date}` },
        date,
      );
    },

    /** Posts the regulatory fees that have accrued since the last call. */
    accrue_fees() {
      const amount = server.broker.accruedFees ?? "0";
      server.broker.accruedFees = "0";
      if (amount !== "0") post({ activityType: "FEE", activitySubType: "REG", netAmount: negate(amount) });
    },

    /** Replaces an order, appending R to its client id. With `remainder`, the replacement excludes the earlier fills. */
    replace({ client_id, remainder }: { client_id: string; remainder?: boolean }) {
      const { account, streams } = server.broker;
      const old: ChainedOrder | undefined = account.orders.find((order) => order.client_id === client_id);
      if (!old || !account.cancel(old)) throw new Error(`order ${client_id} is not open`);
      const next: ChainedOrder = account.place({ ...old, client_id: `${client_id}R` });
      if (remainder) next.quantity = subtract(old.quantity, old.filled_quantity);
      else next.filled_quantity = old.filled_quantity;
      [old.replacedBy, next.replaces] = [next.order_id, old.order_id];
      streams.update("replaced", wireOrder(old));
    },

    announce_dividend: announceDividend,

    /** Pays a dividend today on the `quantity` that was held on the ex-date. */
    dividend(terms: { symbol: string; rate: string; quantity: string; ex_date: string; tax?: string }) {
      const { symbol, rate, quantity, tax } = terms;
      announceDividend(terms);
      if (tax) post({ activityType: "DIVNRA", symbol, netAmount: negate(tax) });
      const netAmount = multiply(rate, quantity);
      post({ activityType: "DIV", activitySubType: "CDIV", symbol, qty: quantity, perShareAmount: rate, netAmount });
    },

    split_prices: ({ symbol }: { symbol: string }) => announceSplit(symbol, "2", "1"),

    announce_split: ({ symbol, new_rate, old_rate }: SplitTerms) => announceSplit(symbol, new_rate, old_rate),

    /** `rounded` is the new position, which is otherwise cut off at nine decimals. `cash` is paid in lieu of the rest. */
    split({ symbol, new_rate, old_rate, rounded, cash = "0" }: SplitTerms & { rounded?: string; cash?: string }) {
      const { account, market } = server.broker;
      const announced = [...market.actions.forwardSplits, ...market.actions.reverseSplits];
      if (!announced.some((split) => split.symbol === symbol && split.exDate.getTime() === Date.parse(today())))
        announceSplit(symbol, new_rate, old_rate);
      const { quantity, entry } = account.position(symbol);
      const after = rounded ?? truncate(divide(multiply(quantity, new_rate), old_rate), 9);
      account.setPosition(symbol, after, divide(multiply(entry, old_rate), new_rate));
      // A reverse split cancels every stop. A forward split adjusts only the sell stops.
      for (const stop of account.orders) {
        if (stop.symbol !== symbol || stop.status !== "open" || !stop.stop_price) continue;
        if (Number(new_rate) < Number(old_rate)) account.cancel(stop);
        else if (stop.side === "sell") {
          stop.quantity = divide(multiply(stop.quantity, new_rate), old_rate);
          stop.stop_price = round(divide(multiply(stop.stop_price, old_rate), new_rate), "0.01");
        }
      }
      post({ activityType: "SPLIT", symbol, qty: negate(quantity), netAmount: "0" });
      post({ activityType: "SPLIT", symbol, qty: after, netAmount: cash });
    },

    /** Opens or closes the market, which changes back after `for_ms`. */
    market({ open, for_ms = "3600000" }: { open: boolean; for_ms?: string }) {
      Object.assign(server.broker.market, { open, nextChange: Date.now() + Number(for_ms) });
    },

    stops_hold_shares({ hold }: { hold: boolean }) {
      server.broker.stopsHoldShares = hold;
    },

    hard_to_borrow({ symbol, hard = true }: { symbol: string; hard?: boolean }) {
      server.broker.hardToBorrow[hard ? "add" : "delete"](symbol);
    },

    /** A position from before the adapter's time. */
    hold: ({ symbol, quantity, entry }: { symbol: string; quantity: string; entry: string }) =>
      server.broker.account.setPosition(symbol, quantity, entry),

    fractional_trading({ enabled }: { enabled: boolean }) {
      server.broker.fractionalTrading = enabled;
    },

    not_fractionable({ symbol }: { symbol: string }) {
      server.broker.notFractionable.add(symbol);
    },

    /** Streams a minute bar that opened at `time`. */
    bar({ symbol, time, close }: { symbol: string; time: string; close: string }) {
      const [c, o] = [Number(close), Number(subtract(close, "0.01"))];
      return { receivers: server.broker.streams.bar({ T: "b", S: symbol, t: new Date(time), o, h: c, l: o, c, v: 1000 }) };
    },
  };
  return { server, controls };
}
