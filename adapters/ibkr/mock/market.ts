// The mock's contracts, market hours, quotes and bars. The contract ids are invented.
import { dayMs, hourMs, minuteMs } from "../src/durations.js";

export interface MockContract {
  conid: number;
  ticker: string;
  currency: string;
  listingExchange: string;
  isin?: string;
  assetClass?: string;
  priceMagnifier?: number;
  isForbidden?: boolean;
}

export const price = "100";

const catalog: MockContract[] = [
  { conid: 101, ticker: "VWCE", currency: "EUR", listingExchange: "IBIS2", isin: "IE00BK5BQT80" },
  { conid: 102, ticker: "VWCE", currency: "EUR", listingExchange: "BVME.ETF", isin: "IE00BK5BQT80" },
  { conid: 103, ticker: "VWRA", currency: "USD", listingExchange: "LSEETF", isin: "IE00BK5BQT80" },
  { conid: 104, ticker: "AGGH", currency: "EUR", listingExchange: "AEB", isin: "IE00BDBRDM35" },
  { conid: 105, ticker: "SPY", currency: "USD", listingExchange: "ARCA" },
  { conid: 106, ticker: "BRK B", currency: "USD", listingExchange: "NYSE" },
  { conid: 107, ticker: "FDAX", currency: "EUR", listingExchange: "EUREX", assetClass: "FUT" },
  { conid: 108, ticker: "VOD", currency: "GBP", listingExchange: "LSE", priceMagnifier: 100 },
  { conid: 109, ticker: "LOCKED", currency: "EUR", listingExchange: "IBIS", isForbidden: true },
];

const barLengths: Record<string, number> = { "1min": minuteMs, "5min": 5 * minuteMs, "1h": hourMs, "1d": dayMs };
const periodUnits: Record<string, number> = { h: hourMs, d: dayMs, w: 7 * dayMs, m: 30 * dayMs, y: 365 * dayMs };
const sessionMs = 8 * hourMs;

export const symbolOf = ({ ticker, conid }: MockContract): string => `${ticker.replace(" ", ".")}@${conid}`;

export class MockMarket {
  readonly contracts: MockContract[];
  /** Field 6509, such as RpB for real-time quotes or DpB for delayed ones. */
  availability = "RpB";
  /** One of the daily opens. The market is open for eight hours every day. */
  opensAt = Math.floor(Date.now() / minuteMs) * minuteMs - hourMs;

  constructor(symbols: string[], currency: string) {
    const own = symbols.map((symbol) => {
      const [ticker = "", conid] = symbol.split("@");
      return { conid: Number(conid), ticker, currency, listingExchange: "ARCA" };
    });
    this.contracts = [...own, ...catalog.filter(({ conid }) => !own.some((contract) => contract.conid === conid))];
  }

  get isDelayed(): boolean {
    return !this.availability.startsWith("R");
  }

  find(conid: unknown): MockContract | undefined {
    return this.contracts.find((contract) => contract.conid === Number(conid));
  }

  lastOpen(time = Date.now()): number {
    return this.opensAt + Math.floor((time - this.opensAt) / dayMs) * dayMs;
  }

  lastClose(): number {
    return this.lastOpen(Date.now() - sessionMs) + sessionMs;
  }

  search(text: string, byName: boolean) {
    const found = this.contracts.filter((contract) => (byName ? contract.isin : contract.ticker) === text);
    const rows = found.map(({ conid, ticker, listingExchange }) => ({
      conid: String(conid),
      symbol: ticker,
      description: listingExchange,
    }));
    return rows.length > 0 ? rows : { error: "No contracts found" };
  }

  definitions(conids: string[]) {
    const rows = conids.flatMap((conid) => this.find(conid) ?? []);
    const secdef = rows.map(({ conid, ticker, currency, listingExchange, assetClass = "STK" }) => ({
      ...{ conid, ticker, currency, listingExchange, assetClass },
      name: `${ticker} FUND`,
    }));
    return { secdef };
  }

  rules(conid: number, account: string) {
    const { priceMagnifier = null, isForbidden } = this.find(conid) ?? {};
    const incrementRules = [
      { lowerEdge: 0, increment: 0.01 },
      { lowerEdge: 200, increment: 0.05 },
    ];
    return { canTradeAcctIds: isForbidden ? [] : [account], error: null, sizeIncrement: 100, priceMagnifier, incrementRules };
  }

  schedule() {
    const days = [-2, -1, 0, 1, 2, 3].map((offset) => {
      const open = this.lastOpen() + offset * dayMs;
      const date = new Date(open).toISOString().slice(0, 10).replaceAll("-", "");
      return [date, { liquid_hours: [{ opening: open / 1000, closing: (open + sessionMs) / 1000 }] }];
    });
    return { exchange_time_zone: "UTC", schedules: Object.fromEntries(days) };
  }

  snapshot(conid: number, isFirst: boolean) {
    if (isFirst) return { conid };
    const prices = this.availability.startsWith("N") ? {} : { 31: price, 84: "99.99", 86: "100.01" };
    return { conid, _updated: Date.now(), 6509: this.availability, ...prices };
  }

  /** The period ends at `startTime`. The last bar may be unfinished. */
  history({ bar = "", period = "", startTime = "" }: Partial<Record<string, string>>) {
    const length = barLengths[bar] ?? dayMs;
    const requested = Date.parse(startTime.replace(/^(\d{4})(\d\d)(\d\d)-(.*)/, "$1-$2-$3T$4Z"));
    const end = Math.min(requested, Date.now() - (this.isDelayed ? 15 * minuteMs : 0));
    const start = requested - Number.parseInt(period, 10) * (periodUnits[period.slice(-1)] ?? 0);
    const data = [];
    for (let t = length === dayMs ? this.lastOpen(end) : end - (end % length); t >= start && data.length < 1000; t -= length)
      if (t - this.lastOpen(t) < sessionMs) data.unshift({ t, o: 100, h: 101, l: 99, c: 100, v: 25.5 });
    return { data, volumeFactor: 40, mdAvailability: this.isDelayed ? "D" : "S", mktDataDelay: 0 };
  }
}
