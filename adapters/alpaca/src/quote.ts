// The current price of a stock.
import { add, divide, plain } from "../../kit/decimal.js";
import type { Quote } from "../../kit/protocol.js";
import type { Client } from "./client.js";

const tradeAgeMsMax = 10_000;
/** One exchange's quote can be far wider than the market's, and its midpoint is then meaningless. */
const relativeSpreadMax = 0.01;

/**
 * Returns the last trade's price. On the IEX feed that can be minutes old, so the midpoint of a newer, narrow quote replaces it.
 */
export async function quote(client: Client, symbol: string): Promise<Quote> {
  const request = { symbol, feed: client.options.feed };
  const { trade } = await client.send((sdk) => sdk.marketData.stocks.stockLatestTradeSingle(request));
  const last = { price: plain(trade.p), time: trade.t.toISOString() };
  if (Date.now() - trade.t.getTime() <= tradeAgeMsMax) return last;
  const { bp, ap, t } = (await client.send((sdk) => sdk.marketData.stocks.stockLatestQuoteSingle(request))).quote;
  if (t <= trade.t || !(0 < bp && bp <= ap && ap - bp <= relativeSpreadMax * bp)) return last;
  const [bid, ask] = [plain(bp), plain(ap)];
  return { price: divide(add(bid, ask), "2"), time: t.toISOString(), bid, ask };
}
