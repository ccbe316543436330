// Builds the adapter from its settings, without using the network.
import { existsSync, readFileSync } from "node:fs";
import type { Exchange } from "ccxt";
import { tappedFetch } from "../../kit/http_tap.js";
import { errorText } from "../../kit/lines.js";
import { type Adapter, AdapterError, type Emit, type Setup } from "../../kit/protocol.js";
import { Settings } from "../../kit/settings.js";
import { CcxtAdapter } from "./adapter.js";
import { BinanceDialect } from "./binance.js";
import { BybitDialect } from "./bybit.js";
import { CoinbaseDialect } from "./coinbase.js";
import { Dialect, type OrderForm } from "./dialect.js";
import { KrakenDialect } from "./kraken.js";
import { OkxDialect } from "./okx.js";
import { probeOrders } from "./order_probe.js";
import { missingFeatures } from "./safety.js";
import { Transport } from "./transport.js";

const perpetualDialects = new Map<string, typeof Dialect>([
  ["binance", BinanceDialect],
  ["binanceusdm", BinanceDialect],
  ["bybit", BybitDialect],
]);
const spotDialects = new Map<string, typeof Dialect>([
  ...perpetualDialects,
  ["coinbase", CoinbaseDialect],
  ["kraken", KrakenDialect],
  ["myokx", OkxDialect],
  ["okx", OkxDialect],
  ["okxus", OkxDialect],
]);

/** The assumed network latency of an order. It is deducted from the time until the order's deadline. */
const transitMs = 500;

const ccxtEntry = import.meta.resolve("ccxt");

/** Imports one exchange's module, which is several times faster and smaller than importing all of ccxt. */
async function loadExchange(settings: Settings): Promise<Exchange> {
  const id = settings.text("exchange") ?? settings.refuse("exchange", "is missing. Set it to a ccxt id, such as bybit");
  const module = new URL(`src/${id}.js`, ccxtEntry);
  if (!/^[a-z0-9]+$/.test(id) || !existsSync(module))
    settings.refuse("exchange", `"${id}" is not an exchange of ccxt. Use its lowercase id, such as binance, bybit or kraken`);
  // `number: String` keeps prices and quantities as the exchange wrote them.
  return new (await import(module.href)).default({ number: String });
}

function redirect(urls: unknown, origin: string): unknown {
  if (typeof urls === "string") return urls.replace(/^\w+:\/\/[^/]+/, origin);
  return Object.fromEntries(Object.entries(urls ?? {}).map(([name, url]) => [name, redirect(url, origin)]));
}

/** Points the exchange at the configured host. Returns whether the money is simulated. */
function selectHost(dialect: Dialect, settings: Settings, setup: Setup): boolean {
  const { exchange } = dialect;
  const environment = settings.choice("environment", ["live", "testnet", "demo"]);
  const mock = settings.loopbackUrl("url");
  if (environment !== "live" && !dialect.selectEnvironment(environment))
    settings.refuse("environment", `cannot be ${environment}: ccxt knows no separate ${environment} host for ${exchange.id}`);
  const domain = dialect.regions[settings.choice("region", ["global", ...Object.keys(dialect.regions)])];
  if (domain && (environment === "live" || dialect.hasRegionalDemo)) exchange.hostname = domain;
  if (mock) exchange.urls.api = redirect(exchange.urls.api, mock) as typeof exchange.urls.api;
  if (setup.simulated && environment === "live" && !mock && setup.purpose !== "history")
    settings.refuse(
      "environment",
      "is live, but the configuration has simulated: true. Use demo or testnet, or remove simulated",
    );
  return environment !== "live" || setup.simulated;
}

function applyCredentials(exchange: Exchange, setup: Setup): void {
  const required = Object.entries(exchange.requiredCredentials).flatMap(([name, needed]) => (needed ? [name] : []));
  const missing = required.filter((name) => !setup.credentials[name]);
  if (missing.length > 0)
    throw new AdapterError(
      "unsupported",
      `${exchange.id} needs ${missing.join(" and ")} in the key file. Set external.keyFile to a file with ${required.join(", ")}`,
    );
  for (const name of required) Object.assign(exchange, { [name]: setup.credentials[name] });
}

/** Returns whether the symbols are perpetuals. Exchanges use separate wallets for spot and perpetuals, so a mix is refused. */
function arePerpetuals({ symbols, currency }: Setup): boolean {
  const refuse = (message: string): never => {
    throw new AdapterError("unsupported", message);
  };
  for (const symbol of symbols) {
    const [, quote, settle] =
      /^[^/:]+\/([^/:-]+)(?::([^/:-]+))?$/.exec(symbol) ??
      refuse(`${symbol} is not a ccxt symbol of a spot market (BTC/USDT) or a perpetual (BTC/USDT:USDT)`);
    if (settle && settle !== quote) refuse(`${symbol} is an inverse contract. Use a linear perpetual, such as BTC/USDT:USDT`);
    if (settle && settle !== currency)
      refuse(`${symbol} settles in ${settle}, but the account's currency is ${currency}. Set external.currency to ${settle}`);
  }
  const perpetuals = symbols.filter((symbol) => symbol.includes(":"));
  if (perpetuals.length > 0 && perpetuals.length < symbols.length)
    refuse("one account cannot mix spot markets and perpetuals. Use a separate account for each kind");
  return perpetuals.length > 0;
}

/** Probes an untested exchange, and throws if it cannot be traded safely. The probe leaves `disposable` unusable. */
async function vet(disposable: Dialect): Promise<OrderForm> {
  const { exchange, perpetual } = disposable;
  const refuse = (missing: string): never => {
    throw new AdapterError(
      "unsupported",
      `${exchange.id} cannot be traded safely, because in ccxt it lacks ${missing}. Use another exchange`,
    );
  };
  const missing = missingFeatures(exchange, perpetual);
  return missing.length > 0 ? refuse(missing.join(", ")) : probeOrders(disposable).catch((error) => refuse(errorText(error)));
}

export async function createAdapter(setup: Setup, emit: Emit): Promise<Adapter> {
  const names = ["exchange", "environment", "region", "allowUntested", "rateLimitMs", "graceMs", "url"];
  const settings = new Settings(setup.settings, names);
  const exchange = await loadExchange(settings);
  const trades = setup.purpose !== "history";
  const perpetual = trades ? arePerpetuals(setup) : setup.symbols.some((symbol) => symbol.includes(":"));
  if (!(perpetual ? exchange.has.swap : exchange.has.spot))
    settings.refuse("exchange", `${exchange.id} has no ${perpetual ? "perpetuals" : "spot markets"} in ccxt. Check the symbols`);
  const allowUntested = settings.flag("allowUntested");
  const Tested = (perpetual ? perpetualDialects : spotDialects).get(exchange.id);
  const form = trades && !Tested ? await vet(new Dialect(await loadExchange(settings), perpetual, setup.currency)) : undefined;
  const dialect = new (Tested ?? Dialect)(exchange, perpetual, setup.currency, form);
  dialect.configure();
  if (trades) {
    if (!Tested && !allowUntested)
      settings.refuse(
        "exchange",
        `${exchange.id} has not been tested with ${perpetual ? "perpetuals" : "spot markets"}. Read docs/reference/brokers-ccxt.md, then set allowUntested: true`,
      );
    applyCredentials(exchange, setup);
  }
  if (dialect.guarantees.late_orders === "deadline")
    dialect.clock.lagMsMax = Math.max(Number(setup.order_window_ms ?? 5000) - dialect.receiveWindowMsMin - transitMs, transitMs);
  const simulated = selectHost(dialect, settings, setup);
  exchange.rateLimit = settings.count("rateLimitMs") ?? exchange.rateLimit;
  if (setup.http_tap) exchange.fetchImplementation = tappedFetch;
  if (setup.http_tap === "replay") exchange.rateLimit = 0;
  const { version } = JSON.parse(readFileSync(new URL("../package.json", ccxtEntry), "utf8"));
  const identity = { name: `ccxt ${version} (${exchange.id})`, simulated, grace_ms: settings.graceMs() };
  return new CcxtAdapter(dialect, new Transport(dialect), setup.symbols, identity, emit);
}
