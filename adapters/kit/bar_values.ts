// Converts a broker's OHLCV row to a bar. An invalid row is skipped, so that it does not fail the whole page.
import { isDecimal, plain } from "./decimal.js";
import { type Bar, isoTime } from "./protocol.js";

/** Returns undefined if the row lacks its time or a price. The host repairs inconsistent prices. */
export function readBar(symbol: string, time: number, [open, high, low, close, volume]: unknown[]): Bar | undefined {
  const dated = Number.isFinite(time);
  if (!(dated && isDecimal(open) && isDecimal(high) && isDecimal(low) && isDecimal(close))) {
    console.error(`skipped a bar of ${symbol}, because it lacks ${dated ? `a price: ${isoTime(time)}` : "its time"}`);
    return undefined;
  }
  const prices = { open: plain(open), high: plain(high), low: plain(low), close: plain(close) };
  return { time: isoTime(time), ...prices, volume: isDecimal(volume) ? plain(volume) : "0" };
}
