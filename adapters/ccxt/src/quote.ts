// The current price of a market.
import { compare, plain } from "../../kit/decimal.js";
import { AdapterError, isoTime, type Quote } from "../../kit/protocol.js";
import type { Dialect } from "./dialect.js";
import { optional } from "./translate.js";

const minuteMs = 60_000;
const candlesMax = 10;

/** Returns the last price, clamped to the current spread. If the ticker has no price, uses the newest one-minute close. */
export async function fetchQuote(dialect: Dialect, symbol: string): Promise<Quote> {
  const { exchange } = dialect;
  const requested = Date.now();
  const ticker = exchange.has.fetchTicker ? await exchange.fetchTicker(symbol) : undefined;
  const [bid, ask] = [optional(ticker?.bid), optional(ticker?.ask)];
  const last = optional(ticker?.last) ?? ask;
  if (last) {
    const price = bid && compare(last, bid) < 0 ? bid : ask && compare(last, ask) > 0 ? ask : last;
    // A ticker's own time may be that of the last trade, but its spread is current.
    const time = bid && ask ? requested : Math.min(ticker?.timestamp ?? requested, requested);
    return { price, time: isoTime(time), bid, ask };
  }
  const candle = (await dialect.candles(symbol, "1m", requested - (candlesMax - 1) * minuteMs, candlesMax)).at(-1);
  if (!candle) throw new AdapterError("unavailable", `${exchange.id} has no current price for ${symbol}`);
  return { price: plain(candle[4]), time: isoTime(Math.min(Number(candle[0]) + minuteMs, requested)) };
}
