// The search for a product's listings by ticker or ISIN, for `tally init`.
import { AdapterError, type Listing } from "../../kit/protocol.js";
import { holdings } from "./account.js";
import { conidOf, definitions, symbolOf } from "./contracts.js";
import type { Session } from "./session.js";

interface Match {
  conid?: string | number;
  symbol?: string;
}

const isIsin = (text: string): boolean => /^[A-Z]{2}[A-Z0-9]{9}\d$/.test(text);

async function matchingConids(session: Session, text: string): Promise<number[]> {
  // IBKR writes a share class after a space, as in BRK B.
  for (const symbol of new Set([text, text.replace(/[.-]/g, " ")])) {
    const query = { symbol, secType: "STK", ...(isIsin(text) && { name: "true" }) };
    const found = await session.query<Match[]>("/iserver/secdef/search", { query }).catch((error) => {
      if (/no (contracts?|symbol) found/i.test(error.message)) return [];
      throw error;
    });
    const matches = found.filter((row) => Number(row.conid) > 0 && (isIsin(text) || row.symbol === symbol));
    if (matches.length > 0) return [...new Set(matches.map((row) => Number(row.conid)))];
  }
  return [];
}

/** Returns at least one listing, or throws the reason why none is suitable. */
export async function search(session: Session, query: string, currency: string): Promise<Listing[]> {
  const given = conidOf(query);
  const all = await definitions(session, given ? [given] : await matchingConids(session, query.toUpperCase()));
  const stocks = all.filter((row) => row.assetClass === "STK");
  const suitable = stocks.filter((row) => row.currency === currency);
  const refuse = (reason: string) => new AdapterError("rejected", reason);
  if (all.length === 0) throw refuse(`IBKR lists no stock or ETF as ${query}. Use its ticker at IBKR, or its ISIN`);
  if (stocks.length === 0) throw refuse(`${query} is not a stock or an ETF, and only those are supported. Remove it`);
  if (suitable.length === 0) {
    const others = [...new Set(stocks.map((row) => row.currency))].join(" and ");
    throw refuse(`${query} trades only in ${others}, but the account is in ${currency}. Try its ISIN, or choose another product`);
  }
  const held = suitable.length > 1 ? await holdings(session) : [];
  return suitable.map(({ conid, ticker = query, name, listingExchange }) => {
    const position = held.find((row) => Number(row.conid) === conid)?.position;
    const description = `${name} on ${listingExchange}${position ? `, of which the account holds ${position}` : ""}`;
    return { symbol: symbolOf(ticker, conid), description };
  });
}
