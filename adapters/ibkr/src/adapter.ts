// The adapter for stocks and ETFs at Interactive Brokers (IBKR). See docs/reference/brokers-ibkr.md.
import { pollBars } from "../../kit/bar_poller.js";
import { type Adapter, AdapterError, type Emit, isoTime, type Setup } from "../../kit/protocol.js";
import { account, describeAccount } from "./account.js";
import { check } from "./checks.js";
import { Client } from "./client.js";
import { Contracts, requiredConid } from "./contracts.js";
import { dayMs, minuteMs } from "./durations.js";
import { Fills } from "./fills.js";
import { FlexBacklog } from "./flex_backlog.js";
import { flexFacts } from "./flex_facts.js";
import { FlexService } from "./flex_service.js";
import { barDelayMs, history, intervalOf } from "./history.js";
import { Schedules } from "./hours.js";
import { instruments } from "./instruments.js";
import { readOptions } from "./options.js";
import { OrderList } from "./order_list.js";
import { OrderSender } from "./order_sender.js";
import { Orders } from "./orders.js";
import { snapshots, toQuote } from "./quote.js";
import { RecentTrades } from "./recent_trades.js";
import { search } from "./search.js";
import { Session } from "./session.js";

function startBars(session: Session, schedules: Schedules, interval: string, symbols: string[], emit: Emit): void {
  const { lengthMs, pageMs } = intervalOf(interval);
  async function recentBars(symbol: string, from: number) {
    const [start, end] = [Math.max(from, Date.now() - pageMs), Date.now()];
    return (await history(session, schedules, { symbol, interval, from: isoTime(start), to: isoTime(end) })).bars;
  }
  pollBars({ lengthMs, delayMs: barDelayMs, recentBars }, symbols, emit);
}

export function createAdapter(setup: Setup, emit: Emit): Adapter {
  const { symbols } = setup;
  const options = readOptions(setup);
  const session = new Session(new Client(options));
  const contracts = new Contracts(session, setup.currency);
  const schedules = new Schedules(session);
  const flex = options.flex && new FlexService(session, options.flex);
  const fills = new Fills(new RecentTrades(session, setup), flex, setup, emit);
  const backlog = new FlexBacklog(options.flex?.url ?? "");
  const list = new OrderList(session);
  const orders = new Orders(session, list, fills, schedules, symbols);
  const sender = new OrderSender(session, contracts, schedules, list);
  let pollsBars = false;
  return {
    capabilities: {
      name: options.paper ? "Interactive Brokers (paper)" : "Interactive Brokers",
      simulated: options.paper,
      allows_short: false,
      allows_credit: false,
      client_id_max_length: "40",
      order_types: ["market", "limit"],
      // A GTC order is sent as a day order, and the host repeats it after its expiry.
      time_in_force: ["gtc", "day"],
      standby_check: "never",
      grace_ms: options.graceMs,
      // With the gateway, an outage at night is usually the daily end of the login, which must be reported at once.
      nightly_pause_ms: options.gateway ? undefined : String(20 * minuteMs),
      fact_delay_ms: flex && String(2 * dayMs),
      http_tap: true,
      needs_selftest: true,
      quotes: true,
      balance_rounding: options.balanceRounding,
    },
    async connect({ bar_interval }) {
      await session.ensure();
      if (!bar_interval || pollsBars) return;
      startBars(session, schedules, bar_interval, symbols, emit);
      pollsBars = true;
    },
    instruments: () => instruments(session, contracts, schedules, setup),
    place: (order) => sender.place(order),
    cancel: (reference) => orders.cancel(reference),
    order: (query) => orders.find(query),
    openOrders: () => orders.open(),
    fills: async ({ since, symbol }) => ({ rows: await fills.list(Date.parse(since), symbol) }),
    async facts({ since }) {
      if (!flex) throw new AdapterError("unsupported", "dividends and fees need `flexToken` and `flexQuery` in the key file");
      const from = backlog.extend(Date.parse(since));
      const statement = await flex.statement().catch((error) => Promise.reject(backlog.noteFailure(from, error)));
      backlog.noteSuccess();
      return { rows: flexFacts(statement, symbols, from) };
    },
    time: () => Promise.reject(new AdapterError("unsupported", "IBKR's Web API has no clock")),
    async quote({ symbol }) {
      const conid = requiredConid(symbol);
      const rows = await snapshots(session, [conid]);
      const snapshot = rows.find((row) => row.conid === conid);
      return toQuote(snapshot, symbol, await schedules.hours(conid));
    },
    account: () => account(session, setup),
    history: (request) => history(session, schedules, request),
    check: () => check(session, contracts, flex, setup),
    describeAccount: () => describeAccount(session, setup),
    search: ({ query, currency }) => search(session, query, currency),
  };
}
