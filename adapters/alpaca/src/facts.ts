// Fees, dividends, splits and the other account activities that are not trades.
import type { marketData } from "@alpacahq/alpaca-trade-api";
import { abs, compare, divide, multiply, negate, plain, sign, truncate } from "../../kit/decimal.js";
import { allPages } from "../../kit/pages.js";
import { AdapterError, type Fact, isoTime, type Page } from "../../kit/protocol.js";
import { newYorkTime, utcDate } from "../../kit/new_york.js";
import { dayMs } from "./calendar.js";
import { type Client, required } from "./client.js";
import { DividendAnnouncements } from "./dividends.js";
import { allocateFee, feeBases } from "./fees.js";
import { greatestDivisor } from "./history.js";
import { type Activity, activityId, activityPage, fillPage } from "./orders.js";

const transfers = ["CSD", "CSW", "TRANS", "JNL", "JNLC", "ACATC"];
const dividends = ["DIV", "DIVCGL", "DIVCGS", "DIVROC", "DIVTXEX", "CGD"];
const taxes = ["DIVNRA", "DIVFT", "DIVTW", "DIVWH"];
const fees = ["FEE", "DIVFEE", "PTC", "PTR"];
const interest = ["INT", "INTNRA", "INTTW"];
const transferWords = /\b(wires?|ach|swift|deposits?|withdrawals?|transfers?|funding)\b/i;

/** An activity may be posted this long after its date, and a corporate action may be dated this far from its activity. */
const slackMs = 7 * dayMs;
/** The longest time from an ex-date to its pay date. */
const payDelayMaxMs = 120 * dayMs;
const rememberedMax = 10_000;
/** Translating an activity can take requests of its own. */
const translationsPerPage = 10;

const dateOf = (activity: Activity): Date => required(activity.date, "date");
const startOf = (date: Date): string => isoTime(newYorkTime(utcDate(date)));
const isNear = (a: Date, b: Date): boolean => Math.abs(a.getTime() - b.getTime()) <= slackMs;
const isExecuted = (activity: Activity): boolean => (activity.status ?? "executed") === "executed";
/** The description is on the wire, but not in the SDK's types. */
const descriptionOf = (activity: Activity): string => (typeof activity.description === "string" ? activity.description : "");

/** Taxes come last, because each refers to a dividend that Alpaca may list after it. */
const rankOf = (activity: Activity): string => `${Number(taxes.includes(activity.activityType ?? ""))} ${activity.id}`;

const isTransferFee = (row: Activity): boolean =>
  fees.includes(row.activityType ?? "") && !row.symbol && !row.orderId && transferWords.test(descriptionOf(row));
const directionOf = (fee: Activity): number =>
  Number(/incoming|inbound|deposit/i.test(descriptionOf(fee))) - Number(/outgoing|outbound|withdraw/i.test(descriptionOf(fee)));

/**
 * The amount of the fee's transfer, or zero if that is in doubt. A day's transfers and fees are paired in order if each has one,
 * and either the fees are equal or each is listed next to its transfer.
 */
function transferBeside(fee: Activity, activities: Activity[]): string {
  const amountOf = (row: Activity | undefined): string => plain(row?.netAmount ?? "0");
  const isCandidate = (row: Activity): boolean =>
    transfers.includes(row.activityType ?? "") && sign(amountOf(row)) !== -directionOf(fee);
  const rows = activities
    .filter((row) => isCandidate(row) || (isTransferFee(row) && directionOf(row) === directionOf(fee)))
    .filter((row) => utcDate(dateOf(row)) === utcDate(dateOf(fee)));
  const [wires, charges] = [rows.filter(isCandidate), rows.filter(isTransferFee)];
  if (wires.length === 1) return amountOf(wires[0]);
  const alternates = rows.map(isCandidate).every((isWire, index, kinds) => isWire !== kinds[index - 1]);
  const isPaired = wires.length === charges.length && (alternates || charges.every((row) => amountOf(row) === amountOf(fee)));
  return isPaired ? amountOf(wires[charges.indexOf(fee)]) : "0";
}

const splitsIn = (page: marketData.CorporateActions) => [...(page.forwardSplits ?? []), ...(page.reverseSplits ?? [])];

/** 1.5 for 1 becomes 3 for 2. */
export function wholeRatio(newRate: number, oldRate: number): Pick<Fact, "new_shares" | "old_shares"> {
  const [after, before] = [Math.round(newRate * 1e6), Math.round(oldRate * 1e6)];
  const divisor = greatestDivisor(after, before);
  return { new_shares: String(after / divisor), old_shares: String(before / divisor) };
}

function toSplitFact({ id, symbol, exDate, newRate, oldRate }: marketData.ForwardSplit | marketData.ReverseSplit): Fact {
  return { id, kind: "split", time: startOf(exDate), symbol, ...wholeRatio(newRate, oldRate) };
}

/**
 * The position after a split, if Alpaca has not simply cut it off at nine decimals. Alpaca lists the removal of the old shares and
 * the addition of the new ones. Unless a description tells them apart, the ratio shows which is the larger.
 */
function roundedPosition({ new_shares = "1", old_shares = "1" }: Fact, rows: Activity[]): string | undefined {
  const size = (row: Activity) => abs(row.qty ?? "0");
  const rank = (row: Activity) => Number(/^ADD\b/.test(descriptionOf(row))) - Number(/^REMOVE\b/.test(descriptionOf(row)));
  const [removed, added, ...more] = rows.sort(
    (a, b) => rank(a) - rank(b) || compare(size(a), size(b)) * compare(new_shares, old_shares),
  );
  if (!removed?.qty || !added?.qty || more.length > 0) return undefined;
  const cutOff = truncate(divide(multiply(negate(removed.qty), new_shares), old_shares), 9);
  return compare(added.qty, cutOff) === 0 ? undefined : plain(added.qty);
}

export class Facts {
  /** A cache by activity id, which saves requests. */
  private readonly translated = new Map<string, Fact[]>();
  private readonly announcements = new DividendAnnouncements();
  private refusalLogged = false;

  constructor(
    private readonly client: Client,
    private readonly symbols: string[],
  ) {}

  /** The cursor is the rank of the last activity of the previous page. */
  async page(since: number, cursor = ""): Promise<Page<Fact>> {
    const filter = { category: "non_trade_activity", after: new Date(since - slackMs) } as const;
    const activities = await allPages((pageToken) => activityPage(this.client, { ...filter, pageToken }));
    const remaining = activities.filter((activity) => rankOf(activity) > cursor).sort((a, b) => (rankOf(a) < rankOf(b) ? -1 : 1));
    const facts = new Map((cursor ? [] : await this.announced(since)).map((fact) => [fact.id, fact]));
    let translations = 0;
    for (const activity of remaining) {
      const posted = activity.createdAt?.getTime() ?? dateOf(activity).getTime() + 2 * dayMs;
      // A cancellation or correction changes only the balance here, so the reconciliation finds it.
      if (posted < since || !isExecuted(activity)) continue;
      const id = activityId(activity);
      const known = this.translated.get(id);
      const found = known ?? (await this.translate(activity, activities));
      if (this.translated.size >= rememberedMax) this.translated.clear();
      if (found) this.translated.set(id, found);
      for (const fact of found ?? []) facts.set(fact.id, fact);
      if (!known && ++translations === translationsPerPage) return { rows: [...facts.values()], next: rankOf(activity) };
    }
    return { rows: [...facts.values()] };
  }

  /** Returns undefined if the activity cannot be translated yet. */
  private async translate(activity: Activity, activities: Activity[]): Promise<Fact[] | undefined> {
    const type: string = required(activity.activityType, "activity_type");
    const symbol = this.symbols.find((symbol) => symbol === activity.symbol);
    const amount = plain(activity.netAmount ?? "0");
    const common = { id: activityId(activity), time: startOf(dateOf(activity)), symbol, amount };
    const isCash =
      [dividends, taxes, fees, interest].some((types) => types.includes(type)) && activity.activitySubType !== "SDIV";
    const quantity = symbol && !isCash && activity.qty && sign(activity.qty) !== 0 ? plain(activity.qty) : undefined;
    if (symbol && type === "SPLIT") return this.split(activity, symbol, common, activities);
    if ((transfers.includes(type) && !quantity) || (sign(amount) === 0 && !quantity)) return [];
    if (interest.includes(type)) return [{ ...common, kind: "interest", symbol: undefined }];
    if (isTransferFee(activity)) return [{ ...common, kind: "fee", transfer: transferBeside(activity, activities) }];
    if (fees.includes(type)) return this.fee(activity, { ...common, kind: "fee" });
    if (symbol && taxes.includes(type)) return [{ ...common, kind: "withholding_tax" }];
    if (symbol && isCash) return [{ ...common, kind: "dividend", ...(await this.dividendTerms(activity, symbol)) }];
    const text = ["Alpaca activity", type, activity.symbol, descriptionOf(activity)].filter(Boolean).join(" ");
    return [{ ...common, kind: "other", quantity, text }];
  }

  private async fee(activity: Activity, fact: Fact & { amount: string }): Promise<Fact[]> {
    const description = descriptionOf(activity);
    if (activity.orderId) return [{ ...fact, order_id: activity.orderId }];
    if (fact.symbol && /borrow/i.test(description)) return [{ ...fact, kind: "borrow_fee" }];
    const base = feeBases[activity.activitySubType ?? description.slice(0, 3)];
    if (!base) return [fact];
    const day = newYorkTime(/ on (\d{4}-\d\d-\d\d)/.exec(description)?.[1] ?? utcDate(dateOf(activity)));
    const fills = await allPages((cursor) => fillPage(this.client, { from: day, to: day + dayMs }, cursor));
    // Later fills must not count, or the same fee would get other shares after a restart.
    const posted = activity.createdAt?.getTime() ?? Number.POSITIVE_INFINITY;
    const charged = fills.filter((fill) => Date.parse(fill.time) <= posted);
    const shares = allocateFee(fact.amount, charged, base);
    if (shares.length === 0) return [fact];
    return shares.map(({ fill, amount }, index): Fact => {
      const share = { id: `${fact.id}:${index + 1}`, time: fill.time, amount };
      return this.symbols.includes(fill.symbol)
        ? { ...share, kind: "fee", symbol: fill.symbol, fill_id: fill.id }
        : { ...share, kind: "other", text: `regulatory fee for a trade in ${fill.symbol}` };
    });
  }

  // The activity has only the pay date, but the dividend belongs to those who held on the ex-date.
  private async dividendTerms(activity: Activity, symbol: string): Promise<Partial<Fact>> {
    const paid = dateOf(activity);
    const perUnit = activity.perShareAmount && sign(activity.perShareAmount) !== 0 ? abs(activity.perShareAmount) : undefined;
    const announced = (await this.corporateActions(symbol, "cash_dividend", paid, 90 * dayMs))
      .flatMap((page) => page.cashDividends ?? [])
      .filter((dividend) => isNear(dividend.payableDate ?? dividend.processDate, paid));
    const distance = (dividend: marketData.CashDividend) =>
      Math.abs((dividend.payableDate ?? dividend.processDate).getTime() - paid.getTime());
    const differs = (dividend: marketData.CashDividend) => Number(!perUnit || compare(plain(dividend.rate), perUnit) !== 0);
    const [match] = announced.sort((a, b) => differs(a) - differs(b) || distance(a) - distance(b));
    // Stocks settle in one day, so the record date is the ex-date.
    const recorded = /Rec Date: (\d{4}-\d\d-\d\d)/.exec(descriptionOf(activity))?.[1];
    const exDate = match?.exDate ?? (recorded ? new Date(recorded) : undefined);
    return exDate ? { time: startOf(exDate), pay_time: startOf(paid), per_unit: perUnit } : {};
  }

  // A split is listed as a removal and an addition of shares, without its ratio. Both rows give the same facts.
  private async split(activity: Activity, symbol: string, row: Omit<Fact, "kind"> & { amount: string }, activities: Activity[]) {
    const date = dateOf(activity);
    const pages = await this.corporateActions(symbol, "forward_split,reverse_split", date, slackMs);
    const split = pages.flatMap(splitsIn).find((split) => isNear(split.exDate, date));
    if (!split) {
      console.error(`Alpaca has not published the ratio of the split of ${symbol}. Book it with \`tally fact split\``);
      return undefined;
    }
    const fact = toSplitFact(split);
    const isPart = (other: Activity) =>
      other.activityType === "SPLIT" && other.symbol === symbol && isExecuted(other) && isNear(dateOf(other), date);
    const position = roundedPosition(fact, activities.filter(isPart));
    // The host may have booked the announcement already, and ignores an id that it has seen.
    const facts: Fact[] = position ? [fact.id, `${fact.id}:rounded`].map((id) => ({ ...fact, id, position })) : [fact];
    return sign(row.amount) === 0 ? facts : [...facts, { ...row, kind: "cash_in_lieu" } satisfies Fact];
  }

  private async announced(since: number): Promise<Fact[]> {
    const now = Date.now();
    const types = "forward_split,reverse_split,cash_dividend";
    const last = now + payDelayMaxMs;
    const pages = await this.corporateActions(this.symbols.join(), types, new Date(last), last - since + slackMs).catch(
      (error) => {
        if (!(error instanceof AdapterError && error.code === "rejected")) throw error;
        if (!this.refusalLogged) console.error(`splits and dividends are booked only when Alpaca posts them: ${error.message}`);
        this.refusalLogged = true;
      },
    );
    if (!pages) return [];
    const listed = pages.flatMap((page) => page.cashDividends ?? []);
    return [...(await this.announcedSplits(pages, since, now)), ...this.announcements.facts(listed, since, now)];
  }

  /** An account without a position gets no activity for a split, but its strategies would mistake the new price for a crash. */
  private async announcedSplits(pages: marketData.CorporateActions[], since: number, now: number): Promise<Fact[]> {
    const announced = pages.flatMap(splitsIn);
    const effective = announced.map(toSplitFact).filter(({ time }) => since <= Date.parse(time) && Date.parse(time) <= now);
    // Alpaca adjusts a position at some time before the open. Until the open, a held symbol's split waits for its activity.
    const isEarly = (fact: Fact) => now < newYorkTime(fact.time.slice(0, 10), "09:30");
    const held = effective.some(isEarly) ? await this.client.query((trading) => trading.positions.getAllOpenPositions()) : [];
    return effective.filter((fact) => !(isEarly(fact) && held.some(({ symbol }) => symbol === fact.symbol)));
  }

  private corporateActions(symbols: string, types: string, date: Date, lookBackMs: number) {
    const range = { start: new Date(date.getTime() - lookBackMs), end: new Date(date.getTime() + slackMs) };
    return allPages<marketData.CorporateActions>(async (pageToken) => {
      const request = { symbols, types, ...range, limit: 1000, pageToken };
      const page = await this.client.send((sdk) => sdk.marketData.corporateActions.corporateActions(request));
      return { rows: [page.corporateActions], next: page.nextPageToken ?? undefined };
    });
  }
}
