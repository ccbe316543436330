// The mock's calendar and market data API. Weekdays trade from 9:30 to 16:00, with synthetic bars from 4:00 to 20:00.
import { marketData, trading } from "@alpacahq/alpaca-trade-api";
import type { MockResponse } from "../../kit/mock_broker.js";
import { newYorkDate, newYorkTime, utcDate } from "../../kit/new_york.js";
import { dayMs, minuteMs } from "../src/calendar.js";

const holidays = ["2025-07-04"];
const earlyCloses = ["2025-07-03"];
/** Alpaca may return fewer bars than the limit, also before the last page. */
const barsPerPage = 700;
/** One daily bar in this many opens above its high. */
const flawedDayEvery = 97;
const clockOffsetMs = 1300;

function datesBetween(from: number, to: number): string[] {
  const first = from - (from % dayMs);
  return Array.from({ length: Math.floor((to - first) / dayMs) + 1 }, (_, day) => utcDate(first + day * dayMs));
}

const isTradingDay = (date: string): boolean => new Date(date).getUTCDay() % 6 !== 0 && !holidays.includes(date);

/** The price rises by a cent each half hour, and falls back every ten days. The volume is 100 for each minute. */
function barAt(time: number, minutes: number, splitRatio: number): marketData.StockBar {
  const cents = 10_000 + (Math.floor(time / (30 * minuteMs)) % 480);
  const price = (offset: number) => (cents + offset) / 100 / splitRatio;
  const flawed = minutes > 60 && Math.floor(time / dayMs) % flawedDayEvery === 0;
  return {
    t: new Date(time),
    o: price(flawed ? 6 : 0),
    h: price(5),
    l: price(-5),
    c: price(1),
    v: 100 * minutes,
    n: minutes,
    vw: price(0),
  };
}

export class MockMarket {
  open = true;
  /** When the market opens or closes next. */
  nextChange = Date.now() + dayMs / 4;
  /** Keeps the market open around the clock for the last two days, so that a test of live bars can run at any time. */
  alwaysInSession = true;
  /** The times of bars that are returned without a close price. */
  readonly incompleteBars = new Set<number>();
  readonly latest = { price: 100, tradeAgeMs: 0, bid: 99.99, ask: 100.03 };
  readonly actions = { cashDividends: [], forwardSplits: [], reverseSplits: [] } as Required<
    Pick<marketData.CorporateActions, "cashDividends" | "forwardSplits" | "reverseSplits">
  >;

  clock(): MockResponse {
    if (Date.now() >= this.nextChange) {
      this.open = !this.open;
      this.nextChange += dayMs / 4;
    }
    const [next, later] = [new Date(this.nextChange), new Date(this.nextChange + dayMs / 4)];
    const clock: trading.LegacyClock = {
      timestamp: new Date(Date.now() + clockOffsetMs),
      isOpen: this.open,
      nextOpen: this.open ? later : next,
      nextClose: this.open ? next : later,
    };
    return { body: trading.LegacyClockToJSON(clock) };
  }

  calendar(query: URLSearchParams): MockResponse {
    const days = datesBetween(Date.parse(query.get("start") ?? ""), Date.parse(query.get("end") ?? "")).flatMap((text) => {
      const date = new Date(text);
      const day = { date, settlementDate: date, sessionOpen: "0400", sessionClose: "2000" };
      if (this.isLiveDay(text)) return [{ ...day, open: "00:00", close: "24:00" }];
      return isTradingDay(text) ? [{ ...day, open: "09:30", close: earlyCloses.includes(text) ? "13:00" : "16:00" }] : [];
    }) satisfies trading.LegacyCalendarDay[];
    return { body: days.map((day) => trading.LegacyCalendarDayToJSON(day)) };
  }

  bars(symbol: string, query: URLSearchParams): MockResponse {
    const [start, end] = [Date.parse(query.get("start") ?? ""), Date.parse(query.get("end") ?? "")];
    if (query.get("feed") !== "iex" && end > Date.now() - 15 * minuteMs)
      return { status: 403, body: { message: "subscription does not permit querying recent SIP data" } };
    const timeframe = /^(?:1Day|1Week|([1-5]?\d)Min)$/.exec(query.get("timeframe") ?? "");
    if (!timeframe) return { status: 400, body: { message: "invalid timeframe" } };
    const from = Number(query.get("page_token") ?? start);
    const limit = Math.min(Number(query.get("limit") ?? 1000), barsPerPage);
    const minutes = Number(timeframe[1] ?? 960);
    const times: number[] = [];
    for (const date of datesBetween(Date.parse(newYorkDate(from)), end)) {
      if (times.length > limit || (timeframe[1] && this.isLiveDay(date))) break;
      if (timeframe[0] === "1Week" ? new Date(date).getUTCDay() !== 1 : !isTradingDay(date) && !this.isLiveDay(date)) continue;
      const first = newYorkTime(date, timeframe[1] ? "04:00" : "00:00");
      const day = Array.from({ length: 960 / minutes }, (_, index) => first + index * minutes * minuteMs);
      times.push(...day.filter((time) => from <= time && time <= end));
    }
    const page: marketData.StockBarsRespSingle = {
      symbol,
      bars: times
        .slice(0, limit)
        .map((time) => barAt(time, minutes, query.get("adjustment") === "raw" ? 1 : this.splitRatio(symbol, time))),
      nextPageToken: times[limit]?.toString() ?? null,
    };
    for (const bar of page.bars) if (this.incompleteBars.has(bar.t.getTime())) bar.c = Number.NaN;
    return { body: marketData.StockBarsRespSingleToJSON(page) };
  }

  latestTrade(symbol: string): MockResponse {
    const t = new Date(Date.now() - this.latest.tradeAgeMs);
    const trade: marketData.StockTrade = { t, p: this.latest.price, s: 100, i: 1, c: ["@"], x: "V", z: "C" };
    return { body: marketData.StockLatestTradesRespSingleToJSON({ symbol, trade }) };
  }

  latestQuote(symbol: string): MockResponse {
    const { bid, ask } = this.latest;
    const quote: marketData.StockQuote = {
      t: new Date(Date.now()),
      bp: bid,
      ap: ask,
      bs: 1,
      as: 1,
      bx: "V",
      ax: "V",
      c: ["R"],
      z: "C",
    };
    return { body: marketData.StockLatestQuotesRespSingleToJSON({ symbol, quote }) };
  }

  /** A test streams its own prices on these days. They have no intraday history, which would contradict those prices. */
  private isLiveDay(date: string): boolean {
    return this.alwaysInSession && Date.parse(date) > Date.now() - 2 * dayMs;
  }

  /** The number of today's shares for one share at that time. */
  private splitRatio(symbol: string, time: number): number {
    return [...this.actions.forwardSplits, ...this.actions.reverseSplits]
      .filter((split) => split.symbol === symbol && split.exDate.getTime() > time)
      .reduce((ratio, split) => (ratio * split.newRate) / split.oldRate, 1);
  }

  corporateActions(query: URLSearchParams): MockResponse {
    const select = <Action extends { symbol: string; processDate: Date }>(type: string, actions: Action[]): Action[] =>
      actions.filter(
        ({ symbol, processDate }) =>
          query.get("types")?.split(",").includes(type) &&
          query.get("symbols")?.split(",").includes(symbol) &&
          (query.get("start") ?? "") <= utcDate(processDate) &&
          utcDate(processDate) <= (query.get("end") ?? ""),
      );
    const response: marketData.CorporateActionsResp = {
      corporateActions: {
        cashDividends: select("cash_dividend", this.actions.cashDividends),
        forwardSplits: select("forward_split", this.actions.forwardSplits),
        reverseSplits: select("reverse_split", this.actions.reverseSplits),
      },
      nextPageToken: null,
    };
    return { body: marketData.CorporateActionsRespToJSON(response) };
  }
}
