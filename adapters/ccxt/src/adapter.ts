// Implements the adapter protocol (docs/reference/adapter-protocol.md) on a ccxt exchange.
import type * as ccxt from "ccxt";
import { pollBars } from "../../kit/bar_poller.js";
import { divide, isMultiple, multiply, plain, round, sign, truncate } from "../../kit/decimal.js";
import { errorText } from "../../kit/lines.js";
import {
  type Account,
  type Adapter,
  AdapterError,
  type Capabilities,
  type Check,
  type Emit,
  type FillQuery,
  type HistoryRequest,
  type Instrument,
  isoTime,
  type ListQuery,
  type NewOrder,
  type Order,
  type OrderQuery,
  type OrderReference,
} from "../../kit/protocol.js";
import { AccountTerms } from "./account_terms.js";
import { barSource, findTimeframe, historyPage } from "./bars.js";
import { type Dialect, eachSymbol } from "./dialect.js";
import { listPage } from "./paging.js";
import { fetchQuote } from "./quote.js";
import { inSymbols, optional, required, toOrder } from "./translate.js";
import { LimitOnlyRefusal, type Transport } from "./transport.js";

const marketsAgeMsMax = 60_000;
/** The limit price of an order that emulates a market order, as a multiple of the ask or the bid. */
const marketableLimitRatio = { buy: "1.01", sell: "0.99" };
const hedgeModeText = "the account is in hedge mode. Switch it to one-way mode at the exchange";

const isStale = (loadedAt: number): boolean => Math.abs(Date.now() - loadedAt) > marketsAgeMsMax;

export class CcxtAdapter implements Adapter {
  readonly capabilities: Capabilities;
  private readonly exchange: ccxt.Exchange;
  private readonly terms: AccountTerms;
  /** The symbols beyond those of the setup for which bars or quotes were requested. */
  private readonly queriedSymbols = new Set<string>();
  private marketsLoadedAt = 0;
  private feesLoadedAt = 0;
  private followsBars = false;
  private rulesInDoubt = false;

  constructor(
    private readonly dialect: Dialect,
    private readonly transport: Transport,
    private readonly symbols: string[],
    identity: Pick<Capabilities, "name" | "simulated" | "grace_ms">,
    private readonly emit: Emit,
  ) {
    this.exchange = dialect.exchange;
    this.terms = new AccountTerms(dialect, transport);
    this.capabilities = {
      ...identity,
      allows_short: dialect.perpetual,
      allows_credit: dialect.perpetual,
      client_id_max_length: String(dialect.clientIdLengthMax),
      order_types: dialect.orderTypes(),
      time_in_force: dialect.timeInForce(),
      ...dialect.guarantees,
      // An untested exchange has no guarantees and may require increasing nonces, so a standby node needs its own key there too.
      standby_check: dialect.guarantees.late_orders && !dialect.orderedNonces ? "always" : "own_key",
      http_tap: true,
      clock: !!this.exchange.has.fetchTime,
      quotes: !!(this.exchange.has.fetchTicker || this.exchange.has.fetchOHLCV),
    };
  }

  async connect({ bar_interval }: { bar_interval?: string }): Promise<void> {
    const timeframe = bar_interval ? findTimeframe(this.dialect, bar_interval) : undefined;
    await this.transport.run(async () => {
      await this.logIn();
      if (await this.hedged()) throw new AdapterError("unsupported", hedgeModeText);
    });
    if (!timeframe || this.followsBars) return;
    this.followsBars = true;
    pollBars(barSource(this.dialect, this.transport, timeframe), this.knownSymbols(), this.emit);
  }

  instruments(): Promise<Instrument[]> {
    return this.transport.run(async () => {
      if (isStale(this.marketsLoadedAt))
        await Promise.all([this.loadMarkets(), this.transport.synchronize(), this.terms.refreshKey()]);
      const symbols = this.knownSymbols();
      if (isStale(this.feesLoadedAt)) {
        await this.terms.refreshFees(symbols);
        this.feesLoadedAt = Date.now();
      }
      const leverages = this.dialect.perpetual ? await this.dialect.leverages(symbols) : {};
      return symbols.map((symbol) => this.instrument(symbol, optional(leverages[symbol]?.longLeverage)));
    });
  }

  async place(order: NewOrder): Promise<string> {
    try {
      return await this.send(order, false);
    } catch (error) {
      this.rulesInDoubt = true;
      // The list of markets shows the mode up to a minute late, and may not show a mode of the whole exchange.
      if (error instanceof LimitOnlyRefusal && order.type === "market") return this.send(order, true);
      throw error;
    }
  }

  /** Never cancel a regular order by client id. Binance overwrites that id on a cancel, so a later lookup would fail. */
  async cancel(reference: OrderReference): Promise<void> {
    const { symbol, order_id } = reference;
    const stops = this.dialect.separateStops;
    if (stops?.owns(reference)) return this.transport.run(() => stops.cancel(reference), { urgent: true });
    if (!order_id) throw new AdapterError("unavailable", "a cancel needs the exchange's order id");
    await this.transport.run(() => this.exchange.cancelOrder(order_id, symbol), { urgent: true });
  }

  order(reference: OrderQuery): Promise<Order | null> {
    const stops = this.dialect.separateStops;
    if (stops?.owns(reference)) return this.transport.run(() => stops.lookUp(reference));
    return this.transport.run(() => this.lookUp(reference, this.dialect.clock.earliest(reference.since)));
  }

  openOrders(query?: { all_conditional?: boolean }) {
    const withForeign = query?.all_conditional === true;
    return this.transport.run(async () => {
      const symbols = this.knownSymbols();
      const orders = (await this.dialect.openOrders(symbols)).filter((order) => symbols.includes(order.symbol ?? ""));
      if (withForeign) orders.push(...(await eachSymbol(symbols, (symbol) => this.dialect.conditionalOrders(symbol))));
      const stops = await eachSymbol(symbols, async (symbol) => this.dialect.separateStops?.resting(symbol, withForeign) ?? []);
      return [...orders.map((order) => toOrder(order, this.dialect.clientIdOf(order))), ...stops];
    });
  }

  async fills({ since, symbol, cursor }: FillQuery) {
    const symbols = symbol ? [symbol] : this.knownSymbols();
    return this.transport.run(async () => {
      const from = this.dialect.clock.earliest(since);
      const { rows, next } = await listPage(
        this.dialect.trades(symbols),
        from,
        cursor,
        Math.max(Date.now(), this.dialect.clock.now()),
      );
      const wanted = inSymbols(rows, symbols).filter((trade) => (trade.timestamp ?? from) >= from);
      return { rows: await this.dialect.toFills(wanted), next };
    });
  }

  async facts({ since, cursor }: ListQuery) {
    if (!this.dialect.perpetual) return { rows: [] };
    const symbols = this.knownSymbols();
    return this.transport.run(async () => {
      const { rows, next } = await listPage(this.dialect.payments(symbols), Date.parse(since), cursor);
      const own = rows.filter(({ symbol = "" }) => symbols.includes(symbol)); // a payment without a symbol is no funding
      return { rows: own.map((payment) => this.dialect.toFact(payment)), next };
    });
  }

  time() {
    return this.transport.run(async () => isoTime(await this.dialect.clock.read()));
  }

  quote({ symbol }: { symbol: string }) {
    return this.transport.run(async () => fetchQuote(this.dialect, (await this.findMarket(symbol)).symbol));
  }

  account(): Promise<Account> {
    return this.transport.run(async () => {
      const { perpetual, currency } = this.dialect;
      const symbols = this.knownSymbols();
      await this.dialect.clock.requireUsable();
      const { totals, margin } = await this.dialect.wallet();
      const baseOf = (symbol: string) => this.exchange.market(symbol).base ?? "";
      const positions = perpetual
        ? inSymbols(await this.dialect.positions(symbols), symbols).map((row) => this.dialect.toPosition(row))
        : symbols.map((symbol) => ({ symbol, quantity: totals.total(baseOf(symbol)) }));
      // Exchanges omit an empty balance, but the host compares only the currencies that are listed.
      const currencies = new Set([currency, ...symbols.map((symbol) => this.exchange.market(symbol).quote ?? currency)]);
      for (const asset of totals.heldAssets()) if (perpetual || !symbols.map(baseOf).includes(asset)) currencies.add(asset);
      return {
        balances: [...currencies].map((currency) => ({ currency, amount: totals.total(currency) })),
        positions: positions.filter((position) => sign(position.quantity) !== 0),
        margin,
        ...(this.terms.keyExpires && { key_expires: this.terms.keyExpires }),
      };
    });
  }

  history(request: HistoryRequest) {
    return this.transport.run(async () => {
      const timeframe = findTimeframe(this.dialect, request.interval);
      await this.findMarket(request.symbol);
      return historyPage(this.dialect, timeframe, request);
    });
  }

  async check(): Promise<Check[]> {
    const checks: Check[] = [];
    const attempt = async (name: string, inspect: () => Promise<Check[]>) => {
      try {
        checks.push(...(await this.transport.run(inspect)));
        return true;
      } catch (error) {
        checks.push({ name, result: "missing", text: errorText(error) });
        return false;
      }
    };
    if (this.exchange.has.fetchTime && !(await attempt("connection", async () => [await this.checkClock()]))) return checks;
    const loggedIn = await attempt("key", async () => {
      await this.logIn();
      return [{ name: "key", result: "good", text: `${this.exchange.id} accepts the key` }];
    });
    if (!loggedIn) return checks;
    await attempt("key permissions", () => this.dialect.checks());
    checks.push(...this.terms.checks());
    checks.push(...this.knownSymbols().flatMap((symbol) => this.dialect.marketChecks(this.requireMarket(symbol))));
    if (this.dialect.perpetual) await attempt("position mode", async () => [await this.checkPositionMode()]);
    return checks;
  }

  private async checkClock(): Promise<Check> {
    await this.dialect.clock.read();
    return this.dialect.clock.check();
  }

  private async checkPositionMode(): Promise<Check> {
    const name = "position mode";
    const hedged = await this.hedged();
    if (hedged === undefined) return { name, result: "warning", text: "not verified. The account must be in one-way mode" };
    return hedged ? { name, result: "missing", text: hedgeModeText } : { name, result: "good", text: "one-way" };
  }

  private async hedged(): Promise<boolean | undefined> {
    return this.dialect.perpetual && this.dialect.hedged(this.knownSymbols());
  }

  private async logIn(): Promise<void> {
    if (!this.marketsLoadedAt) await this.loadMarkets();
    await this.transport.synchronize();
    await this.dialect.prepare();
    await this.dialect.wallet();
    await this.terms.refreshKey();
  }

  /** Always forces a reload, because ccxt caches an earlier failure. A failed reload leaves the old markets in use. */
  private async loadMarkets(): Promise<void> {
    const { exchange } = this;
    const previous = exchange.marketsLoading;
    try {
      await this.dialect.loadMarkets([...this.symbols, ...this.queriedSymbols], this.rulesInDoubt);
    } catch (error) {
      if (this.marketsLoadedAt) exchange.marketsLoading = previous;
      throw error;
    }
    this.marketsLoadedAt = Date.now();
    this.rulesInDoubt = false;
  }

  private async findMarket(symbol: string): Promise<ccxt.MarketInterface> {
    const isNew = !this.symbols.includes(symbol) && !this.queriedSymbols.has(symbol);
    if (isNew) this.queriedSymbols.add(symbol);
    if (!this.marketsLoadedAt || (isNew && !this.exchange.markets?.[symbol])) await this.loadMarkets();
    return this.requireMarket(symbol);
  }

  private knownSymbols(): string[] {
    if (!this.marketsLoadedAt) throw new AdapterError("unavailable", "the adapter is not connected");
    return this.symbols.filter((symbol) => this.exchange.markets?.[symbol]);
  }

  private requireMarket(symbol: string): ccxt.MarketInterface {
    const markets = this.exchange.markets ?? {};
    if (Object.hasOwn(markets, symbol)) return markets[symbol] as ccxt.MarketInterface;
    const letters = (text: string) => text.toUpperCase().replace(/[^A-Z0-9]/g, "");
    const similar = Object.keys(markets).filter((known) => letters(known).startsWith(letters(symbol)));
    const hint = similar.length > 0 ? `Did you mean ${similar.slice(0, 3).join(" or ")}?` : "Use a ccxt symbol, such as BTC/USDT";
    throw new AdapterError("unsupported", `${this.exchange.id} has no market ${symbol}. ${hint}`);
  }

  private instrument(symbol: string, leverage?: string): Instrument {
    const market = this.requireMarket(symbol);
    const tradable = market.active !== false || this.dialect.isLimitOnly(market);
    return {
      symbol,
      ...this.dialect.rules(market),
      tradable,
      status: tradable ? undefined : String(market.info.status ?? "inactive"),
      min_quantity: optional(market.limits.amount?.min),
      min_notional: optional(market.limits.cost?.min),
      fee_rate: this.terms.feeRates.get(symbol),
      min_commission: "0",
      multiplier: market.swap ? plain(market.contractSize) : undefined,
      base: market.spot ? market.base : undefined,
      currency: market.quote,
      shortable: market.swap === true,
      margin_rate: leverage && truncate(divide("1", leverage), 9),
    };
  }

  private send(order: NewOrder, needsLimit: boolean): Promise<string> {
    const { dialect } = this;
    const create = async () => {
      this.validate(order);
      if (dialect.separateStops?.owns(order)) return dialect.separateStops.place(order);
      const alwaysAtLimit = order.side === "buy" ? dialect.form.buysAtLimit : dialect.form.sellsAtLimit;
      const atLimit = needsLimit || alwaysAtLimit || dialect.isLimitOnly(this.requireMarket(order.symbol));
      const sent = order.type === "market" && atLimit ? await this.marketableLimit(order) : order;
      return required(await dialect.createOrder(sent), "order id");
    };
    return this.transport.run(create, { urgent: true, order });
  }

  /** ccxt would round a quantity or a price silently, and the order would then differ from the host's record. */
  private validate(order: NewOrder): void {
    const refuse = (reason: string): never => {
      throw new AdapterError("rejected", reason);
    };
    const { protective_stops, time_in_force } = this.capabilities;
    const order_types: string[] = order.protective && protective_stops ? ["stop"] : this.capabilities.order_types;
    if (!this.knownSymbols().includes(order.symbol)) refuse(`${this.exchange.id} has no market ${order.symbol}`);
    if (!order_types.includes(order.type)) refuse(`${order.type} orders are not supported here. Use ${order_types.join(" or ")}`);
    if (!time_in_force.includes(order.time_in_force))
      refuse(`time in force ${order.time_in_force} is not supported here. Use ${time_in_force.join(" or ")}`);
    if (order.type.endsWith("limit") !== !!order.limit_price || order.type.startsWith("stop") !== !!order.stop_price)
      refuse(`the prices of the order do not match its type, ${order.type}`);
    if (!order.limit_price && order.time_in_force === "fok") refuse("a market order cannot be FOK. Use a limit order");
    const { lot, tick } = this.dialect.rules(this.requireMarket(order.symbol));
    if (!isMultiple(order.quantity, lot)) refuse(`quantity ${order.quantity} is not a multiple of the lot size, ${lot}`);
    for (const price of [order.limit_price, order.stop_price])
      if (price && !isMultiple(price, tick)) refuse(`price ${price} is not a multiple of the tick size, ${tick}`);
  }

  /** Emulates a market order with an IOC limit order. Unlike an order for an amount of money, it cannot exceed the quantity. */
  private async marketableLimit(order: NewOrder): Promise<NewOrder> {
    const { bid, ask, price } = await fetchQuote(this.dialect, order.symbol);
    const { tick } = this.dialect.rules(this.requireMarket(order.symbol));
    return {
      ...order,
      type: "limit",
      time_in_force: "ioc",
      limit_price: round(multiply((order.side === "buy" ? ask : bid) ?? price, marketableLimitRatio[order.side]), tick),
    };
  }

  private async lookUp({ symbol, client_id, order_id }: OrderReference, since: number): Promise<Order | null> {
    // Registers the id's hash, so that it is recognized in order lists.
    if (client_id) this.dialect.clientIds.toExchange(client_id);
    const found = order_id
      ? await this.dialect.orderById(symbol, order_id, since)
      : await this.dialect.orderByClientId(symbol, required(client_id, "client id"), since);
    return found ? toOrder(found, client_id ?? this.dialect.clientIdOf(found)) : null;
  }
}
