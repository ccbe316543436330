// IBKR's contracts and their trading rules. A symbol such as VWCE@101 is a ticker, which only serves the reader, and IBKR's
// contract id (conid).
import { compare, plain } from "../../kit/decimal.js";
import { AdapterError } from "../../kit/protocol.js";
import { required, requiredList } from "./client.js";
import { dayMs } from "./durations.js";
import type { Session } from "./session.js";

export interface Definition {
  conid: number;
  ticker?: string;
  name?: string;
  currency?: string;
  assetClass?: string;
  listingExchange?: string;
}

interface WireRules {
  canTradeAcctIds?: string[];
  priceMagnifier?: number | null;
  increment?: number;
  incrementRules?: { lowerEdge: number; increment: number }[];
}

export interface Contract extends Definition {
  /** The tick from each price on, by ascending price. */
  ticks: { from: string; tick: string }[];
  /** The reason why this adapter does not trade the contract, if there is one. */
  obstacle?: string;
  /** Whether it can be sold despite the obstacle, because that is only a missing permission. */
  maySell: boolean;
}

/** A listing in these currencies must state that its prices are in the whole unit. */
const hasMinorUnitListings = ["GBP", "ZAR", "ILS"];

export const conidOf = (symbol: string): number | undefined => Number(/@(\d{1,10})$/.exec(symbol)?.[1]) || undefined;
export const symbolOf = (ticker: string, conid: number | string): string => `${ticker.replace(/[^\w.]+/g, ".")}@${conid}`;

/** The configured symbol of a contract id, if there is one. */
export const symbolAmong = (symbols: string[], conid: number | string | undefined): string | undefined =>
  symbols.find((symbol) => conidOf(symbol) === Number(conid));

export function requiredConid(symbol: string): number {
  const conid = conidOf(symbol);
  if (conid) return conid;
  throw new AdapterError("unsupported", `the symbol ${symbol} lacks IBKR's contract id. Write it like VWCE@101`);
}

export async function definitions(session: Session, conids: number[]): Promise<Definition[]> {
  if (conids.length === 0) return [];
  const { secdef } = await session.query<{ secdef?: Definition[] }>("/trsrv/secdef", { query: { conids: conids.join(",") } });
  return requiredList(secdef, "contracts").filter((row) => row.assetClass);
}

async function readContract(session: Session, conid: number, currency: string): Promise<Contract | undefined> {
  const [definition] = await definitions(session, [conid]);
  if (!definition) return undefined;
  const rules = await session.query<WireRules>("/iserver/contract/rules", { method: "POST", body: { conid, isBuy: true } });
  const bands = rules.incrementRules?.length ? rules.incrementRules : [{ lowerEdge: 0, increment: rules.increment }];
  const ticks = bands.map((band) => ({ from: plain(band.lowerEdge), tick: plain(required(band.increment, "increment")) }));
  const isInMinorUnit = (rules.priceMagnifier || (hasMinorUnitListings.includes(currency) ? 0 : 1)) !== 1;
  const obstacles: [boolean, string][] = [
    [definition.assetClass !== "STK", `it is of the class ${definition.assetClass}, and only stocks and ETFs are supported`],
    [definition.currency !== currency, `it trades in ${definition.currency}, and only the account's ${currency} is supported`],
    [isInMinorUnit, "its prices may be in a minor unit, such as pence, which is not supported"],
    [rules.canTradeAcctIds?.includes(session.account) === false, "the account lacks the trading permission. Request it at IBKR"],
  ];
  const obstacle = obstacles.find(([applies]) => applies)?.[1];
  const maySell = !obstacles.slice(0, -1).some(([applies]) => applies);
  return { ...definition, ticks: ticks.sort((a, b) => compare(a.from, b.from)), obstacle, maySell };
}

export class Contracts {
  private readonly known = new Map<number, { contract?: Contract; readAt: number }>();

  constructor(
    private readonly session: Session,
    private readonly currency: string,
  ) {}

  /** Returns undefined if IBKR does not know the contract. */
  async find(conid: number): Promise<Contract | undefined> {
    const known = this.known.get(conid);
    const isUsable = known?.contract && !known.contract.obstacle && Math.abs(Date.now() - known.readAt) < dayMs;
    if (isUsable) return known.contract;
    const contract = await readContract(this.session, conid, this.currency);
    this.known.set(conid, { contract, readAt: Date.now() });
    return contract;
  }
}
