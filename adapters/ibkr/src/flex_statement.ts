// The rows of a Flex activity statement in XML. Its times are New York's.
import { XMLParser, XMLValidator } from "fast-xml-parser";
import { newYorkTime } from "../../kit/new_york.js";
import { AdapterError } from "../../kit/protocol.js";
import { dayMs } from "./durations.js";
import { manual } from "./options.js";

export type FlexRow = Partial<Record<string, string>>;

export interface FlexStatement {
  from: number;
  /** Exclusive. */
  to: number;
  trades: FlexRow[];
  cash: FlexRow[];
  accruals: FlexRow[];
}

type Element = Partial<Record<string, Element[]>> & { attributes?: FlexRow };

const parser = new XMLParser({
  ignoreAttributes: false,
  attributeNamePrefix: "",
  attributesGroupName: "attributes",
  parseTagValue: false,
  isArray: (_name, _path, _isLeaf, isAttribute) => !isAttribute,
});

export const queryError = (reason: string): AdapterError =>
  new AdapterError("rejected", `the Flex statement ${reason}. Correct the query at IBKR, as in ${manual}`);

export function field(row: FlexRow, ...names: string[]): string {
  const value = names.map((name) => row[name]).find(Boolean);
  if (!value) throw queryError(`lacks the field ${names[0]}`);
  return value;
}

function dateAndClock(text: string): [string, string] {
  const parts = /^(20\d\d)-?([01]\d)-?([0-3]\d)(?:[;, ]+(\d\d):?(\d\d):?(\d\d)(?: E[SD]T)?)?$/.exec(text);
  if (!parts) throw queryError(`has the date "${text}", which is not in the format yyyyMMdd;HHmmss`);
  return [parts.slice(1, 4).join("-"), parts[4] ? parts.slice(4).join(":") : "00:00"];
}

export const timeOf = (text: string): number => newYorkTime(...dateAndClock(text));
export const dayOf = (text: string): number => newYorkTime(dateAndClock(text)[0]);

export function parseXml(xml: string): Element {
  if (XMLValidator.validate(xml) !== true) throw new AdapterError("unknown", "the Flex service's response is not complete XML");
  return parser.parse(xml);
}

const children = (parents: Element[], name: string): Element[] => parents.flatMap((parent) => parent[name] ?? []);

/** Without `account`, the rows of all accounts are read. */
export function readStatement(root: Element, account?: string): FlexStatement {
  const all = children(children(children([root], "FlexQueryResponse"), "FlexStatements"), "FlexStatement");
  // A query with a daily breakout has one statement for each day.
  const statements = all.filter(({ attributes }) => !account || attributes?.accountId === account);
  if (statements.length === 0) throw queryError(`is not of the account ${account}`);
  const rows = (section: string, name: string) =>
    children(children(statements, section), name).flatMap(({ attributes }) => (attributes ? [attributes] : []));
  const days = (name: string) => statements.map(({ attributes = {} }) => dayOf(field(attributes, name)));
  return {
    from: Math.min(...days("fromDate")),
    to: Math.max(...days("toDate")) + dayMs,
    trades: [...rows("Trades", "Trade"), ...rows("TradeConfirms", "TradeConfirm")].filter(
      (row) => (row.levelOfDetail ?? "EXECUTION") === "EXECUTION",
    ),
    cash: rows("CashTransactions", "CashTransaction").filter((row) => row.levelOfDetail !== "SUMMARY"),
    accruals: rows("ChangeInDividendAccruals", "ChangeInDividendAccrual"),
  };
}

/** A missing section would look like an account without trades or payments. */
export function requireSections(root: Element): void {
  const statements = children(children(children([root], "FlexQueryResponse"), "FlexStatements"), "FlexStatement");
  for (const name of ["Trades", "CashTransactions"])
    if (!statements.some((statement) => name in statement)) throw queryError(`lacks the section ${name}`);
  const trades = children(statements, "Trades");
  if (children(trades, "Order").length > 0 && children(trades, "Trade").length === 0)
    throw queryError("lists orders instead of executions");
}
