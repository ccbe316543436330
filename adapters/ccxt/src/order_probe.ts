// Detects how an exchange's ccxt class encodes an order, by building a buy and a sell that are never sent.
//
// The probe patches a throwaway exchange object, which has placeholder keys and neither signs nor connects.
import type { Exchange, Order } from "ccxt";
import { errorText } from "../../kit/lines.js";
import { isoTime, type NewOrder } from "../../kit/protocol.js";
import type { Dialect, OrderForm } from "./dialect.js";
import { Transport } from "./transport.js";

const clientId = "LTPROBEORDER0001";
const quantity = "7319";
const price = "4283";

/** Placeholders for the options that a ccxt class normally fetches at login. */
const loginOptions: Record<string, object> = {
  bullish: { tradingAccountId: "1" },
  grvt: { userMainAccountId: "1", accountId: "1" },
  paradex: {
    systemConfig: { starknet_chain_id: "1" },
    paradexAccount: { address: "0x1", publicKey: "0x1", privateKey: "0x1" },
  },
};

/** A request's path and its scalar parameters, at any depth. */
type Fields = [name: string, value: string][];

function flatten(value: unknown, name: string): Fields {
  if (typeof value !== "object" || value === null) return [[name, String(value)]];
  return Object.entries(value).flatMap(([key, item]) => flatten(item, key));
}

/** Some exchanges mark a sale by a negative quantity. */
const fieldWith = (fields: Fields, number: string) => fields.find(([, value]) => Math.abs(Number(value)) === Number(number))?.[0];

function sampleMarket(perpetual: boolean) {
  const contract = { linear: true, inverse: false, settle: "USDT", settleId: "USDT", contractSize: "1" };
  return {
    id: "BTCUSDT",
    symbol: perpetual ? "BTC/USDT:USDT" : "BTC/USDT",
    base: "BTC",
    baseId: "BTC",
    quote: "USDT",
    quoteId: "USDT",
    type: perpetual ? "swap" : "spot",
    spot: !perpetual,
    swap: perpetual,
    contract: perpetual,
    future: false,
    option: false,
    ...(perpetual && contract),
    active: true,
    precision: { amount: "1", price: "1", base: "1" },
    // Phemex's class needs the scales, Binance's the order types, and GRVT's the hash.
    valueScale: 0,
    priceScale: 0,
    info: { orderTypes: ["MARKET", "LIMIT"], instrument_hash: "0x1" },
  };
}

/** Returns a function that builds an order's request, or throws ccxt's reason for not building it. */
function requestBuilder(dialect: Dialect): (terms: Partial<NewOrder>) => Promise<Fields> {
  const { exchange } = dialect;
  const market = sampleMarket(dialect.perpetual);
  let built: Fields | undefined;
  for (const [name, needed] of Object.entries(exchange.requiredCredentials))
    if (needed) Object.assign(exchange, { [name]: "1".repeat(name === "walletAddress" ? 40 : 64) });
  Object.assign(exchange.options, loginOptions[exchange.id]);
  exchange.marketsLoading = Promise.resolve(exchange.setMarkets([market]));
  exchange.accounts = [{ id: "1", type: market.type, code: undefined, info: {} }];
  // A class may first query the account's mode. It gets an empty response.
  exchange.fetch = async () => ({});
  exchange.sign = (path, _api, _method, params) => {
    const fields = flatten({ path, params }, "");
    if (fieldWith(fields, quantity)) built ??= fields.filter((field) => isUnderstood(exchange, field));
    return { url: "", method: "", headers: {}, body: "" };
  };
  const transport = new Transport(dialect);
  return async (terms) => {
    const order: NewOrder = {
      client_id: clientId,
      symbol: market.symbol,
      side: "buy",
      type: "market",
      quantity,
      time_in_force: "gtc",
      reduce_only: false,
      short_sale: false,
      deadline: isoTime(Date.now() + 60_000),
      ...terms,
    };
    built = undefined;
    const outcome = await transport
      .run(() => dialect.createOrder(order), { urgent: true, order })
      .then(() => "no request has the quantity", errorText);
    if (!built) throw new Error(`a ${order.type} ${order.side} that can be built without a connection (${outcome})`);
    return built;
  };
}

/** Reads one field of a request as if it were the exchange's report of the order. */
function parsedField(exchange: Exchange, [name, value]: Fields[number]): Order | undefined {
  try {
    return exchange.parseOrder({ [name]: value }, Object.values(exchange.markets ?? {})[0]);
  } catch {
    return undefined;
  }
}

/** ccxt forwards any parameter that a class ignores. So a unified field name counts as supported only if the class parses it. */
function isUnderstood(exchange: Exchange, field: Fields[number]): boolean {
  const [name] = field;
  return (name !== "clientOrderId" && name !== "timeInForce") || parsedField(exchange, field)?.[name] !== undefined;
}

function clientIdPrefix(request: Fields, id: string): string {
  const field = request.find(([, value]) => value.endsWith(id));
  if (!field) throw new Error("client order ids");
  return field[1].slice(0, -id.length);
}

/** Throws an error whose message names the feature that the class lacks. */
export async function probeOrders(dialect: Dialect): Promise<OrderForm> {
  const build = requestBuilder(dialect);
  const id = dialect.clientIds.toExchange(clientId);
  const meansIoc = (field: Fields[number]) =>
    /ioc|immediate/i.test(field[1]) || parsedField(dialect.exchange, field)?.timeInForce === "IOC";
  const buildIoc = async (side: NewOrder["side"]) => {
    if (!dialect.timeInForce().includes("ioc")) return undefined;
    const request = await build({ side, type: "limit", limit_price: price, time_in_force: "ioc" });
    return fieldWith(request, price) && request.some(meansIoc) ? request : undefined;
  };
  let sellsAtLimit = false;
  const sell = await build({ side: "sell" }).catch(async (error) => {
    sellsAtLimit = true;
    return (await buildIoc("sell")) ?? Promise.reject(error);
  });
  const form = { clientIdPrefix: clientIdPrefix(sell, id), sellsAtLimit };
  // A buy must carry the quantity in the same field as a sell. Any other field would be an amount of money.
  const isExact = (buy?: Fields) =>
    buy && fieldWith(buy, quantity) === fieldWith(sell, quantity) && clientIdPrefix(buy, id) === form.clientIdPrefix;
  if (!dialect.marketBuyTakesCost() && (await build({}).then(isExact, () => false))) return { ...form, buysAtLimit: false };
  if (isExact(await buildIoc("buy"))) return { ...form, buysAtLimit: true };
  throw new Error("a market or IOC buy for an exact quantity");
}
