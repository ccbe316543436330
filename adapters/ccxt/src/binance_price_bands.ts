// The price bands in a Binance market's filters, as `tally broker check` reports them.
import type * as ccxt from "ccxt";
import { abs, multiply, subtract } from "../../kit/decimal.js";
import type { Check } from "../../kit/protocol.js";
import { optional } from "./translate.js";

function distance(multiplier: string | undefined, direction: string): string[] {
  const bound = optional(multiplier);
  return bound ? [`${multiply(abs(subtract(bound, "1")), "100")} % ${direction}`] : [];
}

/** A spot position is always long, so only the lower bound of a sale applies to its stop. */
export function priceBandChecks(market: ccxt.MarketInterface): Check[] {
  const filters: Record<string, string>[] = market.info.filters ?? [];
  return filters.flatMap(({ filterType, askMultiplierDown, multiplierDown, multiplierUp }) => {
    const bounds = distance(askMultiplierDown ?? multiplierDown, "below");
    if (market.swap) bounds.push(...distance(multiplierUp, "above"));
    if (!filterType?.startsWith("PERCENT_PRICE") || bounds.length === 0) return [];
    const text =
      `Binance may refuse a stop more than ${bounds.join(" or ")} the price (${filterType}). ` +
      "The node watches such a stop until it can rest, so keep the node running";
    return [{ name: `stops in ${market.symbol}`, result: "good", text }];
  });
}
