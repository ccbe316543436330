// The dividends, taxes, interest and fees in a Flex statement. The cases are those of lib/files/statements/ibkr_cash.cpp that the
// adapter protocol can express. Every other payment is reported as `other`, so that an operator assigns it.
//
// Invariant: a fact consists of the rows of one report date, so a later statement never changes it.
import { add, negate, plain, sign } from "../../kit/decimal.js";
import { newYorkDate, newYorkTime, utcDate } from "../../kit/new_york.js";
import { type Fact, isoTime } from "../../kit/protocol.js";
import { symbolAmong } from "./contracts.js";
import { dayMs, hourMs } from "./durations.js";
import { dayOf, type FlexRow, type FlexStatement, field, timeOf } from "./flex_statement.js";
import { fillId } from "./order_ids.js";

const months = ["JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"];

const describes = (row: FlexRow, words: RegExp): boolean => words.test(row.description?.toUpperCase() ?? "");
const isOfType = (row: FlexRow, words: RegExp): boolean => words.test(field(row, "type"));
const isTax = (row: FlexRow): boolean => isOfType(row, /Withholding/);
const isDividend = (row: FlexRow): boolean => isOfType(row, /Dividends/);
const isCreditInterest = (row: FlexRow): boolean => !row.conid && describes(row, /(?<!SHORT )CREDIT INT/);
const sum = (rows: FlexRow[]): string => add(...rows.map((row) => field(row, "amount")));
const paidAt = (row: FlexRow): number => timeOf(field(row, "dateTime", "settleDate", "reportDate"));
/** IBKR posts a day's payments in the evening. */
const postedAt = (row: FlexRow): number => dayOf(field(row, "reportDate")) + 20 * hourMs;

/** A payment and its tax have the same key. */
function groupKey(row: FlexRow): string {
  const isGrouped = row.conid ? isDividend(row) || isTax(row) : isCreditInterest(row);
  return isGrouped
    ? [row.conid, row.currency, row.reportDate, row.conid && newYorkDate(paidAt(row))].join()
    : field(row, "transactionID");
}

function exDate(row: FlexRow, accruals: FlexRow[]): number | undefined {
  const distance = ({ payDate = "" }: FlexRow) => Math.abs(dayOf(payDate) - paidAt(row));
  const [nearest] = accruals
    .filter((accrual) => accrual.conid === row.conid && accrual.exDate && accrual.payDate && distance(accrual) < 7 * dayMs)
    .sort((a, b) => distance(a) - distance(b));
  const text = row.exDate || nearest?.exDate;
  return text && dayOf(text) <= paidAt(row) ? dayOf(text) : undefined;
}

/** The month in a description such as "USD CREDIT INT FOR FEB-2026", if it has ended. */
function period(row: FlexRow): Partial<Fact> {
  const [, name = "", year] = / FOR ([A-Z]{3})[- ](\d{4})/.exec(row.description?.toUpperCase() ?? "") ?? [];
  if (!months.includes(name)) return {};
  const start = (offset: number) => newYorkTime(utcDate(Date.UTC(Number(year), months.indexOf(name) + offset)));
  return start(1) <= paidAt(row) ? { period_start: isoTime(start(0)), time: isoTime(start(1)) } : {};
}

/** Returns undefined if the rows need an operator. */
function classify(first: FlexRow, rows: FlexRow[], accruals: FlexRow[]): Partial<Fact> | undefined {
  const dividends = rows.filter(isDividend);
  if (dividends.length > 0) {
    const isPlain = (row: FlexRow) => sign(field(row, "amount")) > 0 && !describes(row, /RETURN OF CAPITAL|REVERSAL/);
    const [tax, effective] = [negate(sum(rows.filter(isTax))), exDate(first, accruals)];
    if (!first.conid || !dividends.every(isPlain) || sign(tax) < 0) return undefined;
    const dates = effective && { time: isoTime(effective), pay_time: isoTime(paidAt(first)) };
    return { kind: "dividend", amount: sum(dividends), tax: sign(tax) > 0 ? tax : undefined, ...dates };
  }
  if (first.conid && isTax(first)) return { kind: "withholding_tax" };
  // A tax or a refund alone has the opposite sign, and would be allocated to the wrong investors.
  if (isCreditInterest(first)) return sign(sum(rows)) > 0 ? { kind: "interest", ...period(first) } : undefined;
  if (describes(first, /(?<!SHORT )DEBIT INT/)) return sign(sum(rows)) < 0 ? { kind: "interest", ...period(first) } : undefined;
  if (describes(first, /\b(WIRE|WITHDRAWAL|DEPOSIT|DISBURSEMENT) FEE/)) return { kind: "fee", transfer: "0" };
  return isOfType(first, /Fees|Sales Tax/) ? { kind: "fee" } : undefined;
}

function cashFact(rows: FlexRow[], { accruals }: FlexStatement, symbols: string[]): Fact[] {
  const first = rows.find(isDividend) ?? rows[0];
  if (!first || sign(sum(rows)) === 0) return [];
  const terms = classify(first, rows, accruals);
  if (!terms && isOfType(first, /^Deposits/)) return [];
  const payment = {
    id: rows.map((row) => field(row, "transactionID")).sort()[0] ?? "",
    time: isoTime(paidAt(first)),
    symbol: first.conid ? (symbolAmong(symbols, first.conid) ?? (first.symbol || first.conid)) : undefined,
    currency: field(first, "currency"),
    amount: sum(rows),
  };
  return [{ ...payment, kind: "other", ...(terms ?? { text: `${first.type}: ${first.description}` }) }];
}

/** A stamp duty or a transaction tax, which the Web API's commission does not include. */
function tradeTax(row: FlexRow, symbols: string[]): Fact[] {
  const symbol = symbolAmong(symbols, row.conid);
  if (!symbol || !row.ibExecID || !row.taxes || sign(row.taxes) === 0) return [];
  const fill_id = fillId(row.ibExecID);
  const time = isoTime(timeOf(field(row, "dateTime")));
  return [
    { id: `tax-${fill_id}`, kind: "fee", time, symbol, currency: field(row, "currency"), amount: plain(row.taxes), fill_id },
  ];
}

/** The facts that IBKR has posted from `since` on. */
export function flexFacts(statement: FlexStatement, symbols: string[], since: number): Fact[] {
  const groups = new Map<string, FlexRow[]>();
  for (const row of statement.cash)
    if (postedAt(row) >= since) groups.set(groupKey(row), [...(groups.get(groupKey(row)) ?? []), row]);
  return [
    ...[...groups.values()].flatMap((rows) => cashFact(rows, statement, symbols)),
    ...statement.trades.flatMap((row) => tradeTax(row, symbols)).filter((fact) => Date.parse(fact.time) >= since),
  ];
}
