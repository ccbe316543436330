// The mock's Flex Web Service. Its statement has the payments that a test has posted, and the fills before today.
import { negate } from "../../kit/decimal.js";
import type { MockAccount, MockFill } from "../../kit/mock_account.js";
import type { MockResponse } from "../../kit/mock_broker.js";
import { newYorkDate, newYorkTime } from "../../kit/new_york.js";
import { dayMs } from "../src/durations.js";
import { conidOf, executionId } from "./order_desk.js";

export type Row = Record<string, string>;

export const flexKeys = { flexToken: "123456789012345678901234", flexQuery: "987654" };
export const flexDate = (time: number): string => newYorkDate(time).replaceAll("-", "");

const clock = new Intl.DateTimeFormat("en-GB", { timeZone: "America/New_York", timeStyle: "medium" });
export const flexTime = (time: number): string => `${flexDate(time)};${clock.format(time).replaceAll(":", "")}`;

function element(name: string, row: Row, content = ""): string {
  const attributes = Object.entries(row).map(([key, value]) => ` ${key}="${value.replaceAll("&", "&amp;")}"`);
  return `<${name}${attributes.join("")}>${content}</${name}>\n`;
}

const status = (fields: Row): MockResponse => ({
  text: element(
    "FlexStatementResponse",
    {},
    Object.entries(fields)
      .map(([name, text]) => element(name, {}, text))
      .join(""),
  ),
});

export class MockFlex {
  readonly cash: Row[] = [];
  /** A paper account's statement has no order references. */
  hasReferences = true;
  /** The transaction tax of each fill. */
  taxes = "0";
  /** The code with which every request fails. */
  errorCode = "";
  /** Changes the statement's text, as another query would. */
  edit = (xml: string): string => xml;
  downloads = 0;
  requests = 0;
  private isReady = false;

  constructor(
    private readonly account: MockAccount,
    private readonly accountId: () => string,
  ) {}

  respond(endpoint: string, { t, q }: Partial<Row>): MockResponse {
    const fail = (ErrorCode: string, ErrorMessage: string) => status({ Status: "Fail", ErrorCode, ErrorMessage });
    this.requests++;
    if (this.errorCode) return fail(this.errorCode, "The request has failed.");
    if (t !== flexKeys.flexToken) return fail("1015", "Token is invalid.");
    if (endpoint === "SendRequest") {
      this.isReady = false;
      return q === flexKeys.flexQuery ? status({ Status: "Success", ReferenceCode: "0042" }) : fail("1014", "Query is invalid.");
    }
    if (q !== "0042") return fail("1017", "Reference code is invalid.");
    if (this.isReady) return { text: this.edit(this.statement()) };
    this.isReady = true;
    return fail("1019", "Statement generation in progress. Please try again shortly.");
  }

  private trade(fill: MockFill): Row {
    return {
      currency: this.account.currency,
      symbol: fill.symbol.replace(/@.*/, ""),
      conid: String(conidOf(fill)),
      dateTime: flexTime(Date.parse(fill.time)),
      buySell: fill.side.toUpperCase(),
      quantity: fill.side === "buy" ? fill.quantity : negate(fill.quantity),
      tradePrice: fill.price,
      ibCommission: negate(fill.fees[0]?.amount ?? "0"),
      taxes: this.taxes,
      ibExecID: executionId(fill),
      ibOrderID: `77${fill.order_id}`,
      orderReference: (this.hasReferences && fill.client_id) || "",
      levelOfDetail: "EXECUTION",
    };
  }

  statement(): string {
    this.downloads++;
    const today = newYorkTime(newYorkDate(Date.now()));
    const trades = this.account.fills.filter((fill) => Date.parse(fill.time) < today).map((fill) => this.trade(fill));
    const section = (name: string, rows: Row[]) => element(`${name}s`, {}, rows.map((row) => element(name, row)).join(""));
    const header = { accountId: this.accountId(), fromDate: flexDate(today - 365 * dayMs), toDate: flexDate(today - 1) };
    const statement = element("FlexStatement", header, section("Trade", trades) + section("CashTransaction", this.cash));
    return element("FlexQueryResponse", { type: "AF" }, element("FlexStatements", { count: "1" }, statement));
  }
}
