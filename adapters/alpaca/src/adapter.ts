// The adapter for US stocks at Alpaca. See docs/reference/brokers-alpaca.md.
import type { trading } from "@alpacahq/alpaca-trade-api";
import { abs, add, negate, plain, sign, subtract } from "../../kit/decimal.js";
import { allPages } from "../../kit/pages.js";
import {
  type Account,
  type Adapter,
  AdapterError,
  type Emit,
  type Instrument,
  type OrderReference,
  type Position,
  type Setup,
} from "../../kit/protocol.js";
import { marketHours } from "./calendar.js";
import { accountBlock, check } from "./checks.js";
import { Client, required, unlessMissing } from "./client.js";
import { Facts } from "./facts.js";
import { fractionalSymbols, fractionalTerms } from "./fractions.js";
import { history } from "./history.js";
import { readOptions } from "./options.js";
import { OrderChains } from "./order_chains.js";
import { OrderSender } from "./order_sender.js";
import { fillPage } from "./orders.js";
import { quote } from "./quote.js";
import { Streams } from "./streams.js";

const ordersPerPage = 500;
/** Alpaca charges no commission, and its regulatory fee for a purchase is a small fraction of a cent per share. */
const stockTerms = { lot: "1", tick: "0.01", currency: "USD", fee_rate: "0", min_commission: "0" };
/** A fractional stop could only be a day order. An order opposite to an open stop is refused as a wash trade. */
const stopTerms = (takesStops: boolean) => ({ stop_lot: takesStops ? "1" : "0", stop_blocks_opposite: true });

function assetBlock(asset: trading.Assets): string | undefined {
  if (asset._class !== "us_equity") return "the Alpaca adapter trades only US stocks and ETFs";
  return asset.tradable && asset.status === "active" ? undefined : "not tradable at Alpaca";
}

async function instruments(client: Client, sender: OrderSender, symbols: string[]): Promise<Instrument[]> {
  const account = await client.query((trading) => trading.account.getAccount());
  const hours = await marketHours(client);
  const closed =
    hours.market_open || client.options.queueWhileClosed ? undefined : `the market is closed until ${hours.next_change}`;
  // A request for each of many symbols would use up the rate limit, but the list of all assets has several megabytes.
  const lookUp = (symbolOrAssetId: string) =>
    client.query((trading) => trading.assets.getV2AssetsSymbolOrAssetId({ symbolOrAssetId }).catch(unlessMissing));
  const assets = await (symbols.length <= 20
    ? Promise.all(symbols.map(lookUp))
    : client.query((trading) => trading.assets.getV2Assets({ status: "active", assetClass: "us_equity" })));
  const listed = assets.flatMap((asset) => (asset && symbols.includes(asset.symbol) ? [asset] : []));
  const fractional = await fractionalSymbols(client, listed);
  const queueing = client.options.queueWhileClosed ? {} : { queue_setting: "queueWhileClosed" };
  return listed.map((asset) => {
    const status = assetBlock(asset) ?? accountBlock(account) ?? closed;
    // A stock that is hard to borrow needs a locate, which this adapter does not request.
    const shortable = account.shortingEnabled === true && asset.shortable && asset.borrowStatus !== "hard_to_borrow";
    const terms = { ...stockTerms, ...(fractional.has(asset.symbol) && fractionalTerms), ...stopTerms(sender.takesStops(asset)) };
    return { symbol: asset.symbol, ...terms, tradable: !status, status, ...hours, ...queueing, shortable };
  });
}

/** A check also lists the other holdings and the entry prices, from which `tally init` takes the account over. */
function toPositions(positions: trading.Position[], { symbols, purpose }: Setup): Position[] {
  return positions.flatMap(({ symbol, side, qty, avgEntryPrice }) => {
    const isOwn = symbols.includes(symbol);
    if (!isOwn && purpose !== "check") return [];
    // Shares that were transferred in may have no entry price yet.
    const isPriced = isOwn && purpose === "check" && avgEntryPrice && sign(avgEntryPrice) > 0;
    const quantity = side === "short" ? negate(abs(qty)) : plain(qty);
    return [{ symbol, quantity, ...(isPriced && { entry_price: plain(avgEntryPrice) }) }];
  });
}

async function account(client: Client, setup: Setup): Promise<Account> {
  const [account, positions] = await Promise.all([
    client.query((trading) => trading.account.getAccount()),
    client.query((trading) => trading.positions.getAllOpenPositions()),
  ]);
  const equity = plain(required(account.equity, "equity"));
  const accrued = add(abs(account.pendingRegTafFees || "0"), abs(account.accruedFees || "0"));
  return {
    accrued_fees: sign(accrued) > 0 ? accrued : undefined,
    balances: [{ currency: account.currency ?? "USD", amount: plain(required(account.cash, "cash")) }],
    positions: toPositions(positions, setup),
    margin: {
      equity,
      available: subtract(equity, account.initialMargin ?? "0"),
      maintenance: plain(account.maintenanceMargin ?? "0"),
    },
  };
}

function findOrder({ orders }: Client["sdk"]["trading"], reference: OrderReference): Promise<trading.Order | undefined> {
  const found = reference.order_id
    ? orders.getOrderByOrderID({ orderId: reference.order_id })
    : orders.getOrderByClientOrderId({ clientOrderId: required(reference.client_id, "client_id") });
  return found.catch(unlessMissing);
}

export function createAdapter(setup: Setup, emit: Emit): Adapter {
  const { symbols } = setup;
  const client = new Client(readOptions(setup));
  const chains = new OrderChains(client);
  const streams = new Streams(client, chains, symbols, emit);
  const facts = new Facts(client, symbols);
  const sender = new OrderSender(client);
  /** The symbols with a position for which no exit has been sent. */
  let held = new Set<string>();
  client.rateLimit.reserve = () => held.size + chains.restingStops();
  return {
    capabilities: {
      name: client.options.paper ? "Alpaca (paper)" : "Alpaca",
      simulated: client.options.paper,
      allows_short: !client.options.fractional,
      allows_credit: true,
      client_id_max_length: "48",
      order_types: ["market", "limit", "stop", "stop_limit"],
      time_in_force: ["gtc", "day", "ioc", "fok"],
      splits_reversals: true,
      late_orders: "unique_id",
      standby_check: "always",
      grace_ms: client.options.graceMs,
      protective_stops: true,
      http_tap: true,
      clock: true,
      quotes: true,
      adjusted_history: true,
      cash_rounding: "0.01",
      balance_rounding: "0.01",
    },
    async connect({ bar_interval }) {
      await client.query((trading) => trading.account.getAccount());
      if (!setup.http_tap) streams.start(bar_interval);
    },
    instruments: () => instruments(client, sender, symbols),
    async place(order) {
      const id = await sender.place(order);
      chains.notePlaced(id, order.symbol, !!order.stop_price);
      if (!order.reduce_only) held.add(order.symbol);
      else if (!order.protective) held.delete(order.symbol);
      return id;
    },
    async cancel(reference) {
      const orderId = reference.order_id ?? (await client.trade("exit", (trading) => findOrder(trading, reference)))?.id;
      if (!orderId) throw new AdapterError("rejected", "Alpaca has no such order");
      await chains.cancel(orderId);
    },
    async order(reference) {
      const order = await client.query((trading) => findOrder(trading, reference));
      return order ? chains.report(order) : null;
    },
    async openOrders() {
      const orders = await allPages(async (afterOrderId) => {
        const request = { status: "open", direction: "asc", limit: ordersPerPage, afterOrderId } as const;
        const page = await client.query((trading) => trading.orders.getAllOrders(request));
        return { rows: page, next: page.length < ordersPerPage ? undefined : page.at(-1)?.id };
      });
      const own = orders.filter((order) => symbols.includes(order.symbol ?? ""));
      const reports = await Promise.all(own.map((order) => chains.report(order)));
      // While a replacement is pending, Alpaca lists two links of its chain.
      return [...new Map(reports.map((order) => [order.order_id, order])).values()].filter((order) => order.status === "open");
    },
    async fills({ since, symbol, cursor }) {
      const { rows, next } = await fillPage(client, { from: Date.parse(since) }, cursor);
      const wanted = rows.filter((fill) => (symbol ? [symbol] : symbols).includes(fill.symbol));
      return { rows: await chains.withOriginalIds(wanted), next };
    },
    facts: ({ since, cursor }) => facts.page(Date.parse(since), cursor),
    time: async () => (await client.query((trading) => trading.clock.legacyClock())).timestamp.toISOString(),
    quote: ({ symbol }) => quote(client, symbol),
    async account() {
      const state = await account(client, setup);
      held = new Set(state.positions.map((position) => position.symbol));
      return state;
    },
    history: (request) => history(client, request),
    check: () => check(client, symbols),
  };
}
