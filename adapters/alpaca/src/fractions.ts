// The terms and checks of the setting `fractional`.
//
// Alpaca cannot hold a fractional short. Even a short in whole shares nets with other investors' fractions, and their exits would
// then be rejected. So the setting makes the account long-only.
import type { trading } from "@alpacahq/alpaca-trade-api";
import { isMultiple } from "../../kit/decimal.js";
import type { Check } from "../../kit/protocol.js";
import type { Client } from "./client.js";

/** The lot is Alpaca's own precision, so any quantity from a split or an earlier purchase can be sold. */
export const fractionalTerms = { lot: "0.000000001", min_notional: "1" };

export const hasFraction = (quantity: string): boolean => !isMultiple(quantity, "1");

/** A position keeps its lot if the asset ceases to be fractionable, because the node would otherwise send no exit. */
export async function fractionalSymbols(client: Client, assets: trading.Assets[]): Promise<Set<string>> {
  if (!client.options.fractional) return new Set();
  const eligible = assets.filter((asset) => asset.fractionable);
  const needsPositions = client.options.sendsOrders && eligible.length < assets.length;
  const positions = needsPositions ? await client.query((trading) => trading.positions.getAllOpenPositions()) : [];
  return new Set([...eligible, ...positions].map(({ symbol }) => symbol));
}

export async function fractionsCheck(client: Client, symbols: string[]): Promise<Check> {
  const name = "fractional shares";
  const configuration = await client.query((trading) => trading.accountConfigurations.getAccountConfig());
  if (configuration.fractionalTrading === false)
    return { name, result: "missing", text: "disabled for this account. Enable fractional trading at Alpaca" };
  const positions = await client.query((trading) => trading.positions.getAllOpenPositions());
  const shorts = positions.filter(({ symbol, side }) => side === "short" && symbols.includes(symbol)).map(({ symbol }) => symbol);
  if (shorts.length > 0)
    return { name, result: "missing", text: `the account must be long-only. First close the short in ${shorts.join(", ")}` };
  return { name, result: "good", text: "enabled, so short entries are denied" };
}
