// The allocation of a regulatory fee to the orders that caused it. Alpaca posts each such fee once a day for the whole account.
import { add, divide, multiply, sign, subtract, truncate } from "../../kit/decimal.js";
import type { Fill } from "../../kit/protocol.js";

/** The amount on which each fee is charged, by the activity's subtype. */
export const feeBases: Record<string, (fill: Fill) => string> = {
  REG: (fill) => (fill.side === "sell" ? multiply(fill.quantity, fill.price) : "0"),
  TAF: (fill) => (fill.side === "sell" ? fill.quantity : "0"),
  CAT: (fill) => fill.quantity,
};

export interface FeeShare {
  /** The order's last fill of the day. */
  fill: Fill;
  amount: string;
}

/** Returns one share per order. The shares add up to `amount`. The list is empty if the fee applies to no fill. */
export function allocateFee(amount: string, fills: Fill[], base: (fill: Fill) => string): FeeShare[] {
  const orders = new Map<string, { fill: Fill; weight: string }>();
  for (const fill of new Map(fills.map((fill) => [fill.id, fill])).values()) {
    const weight = add(orders.get(fill.order_id)?.weight ?? "0", base(fill));
    if (sign(weight) > 0) orders.set(fill.order_id, { fill, weight });
  }
  let weightLeft = [...orders.values()].reduce((sum, { weight }) => add(sum, weight), "0");
  let amountLeft = amount;
  const shares = [...orders.values()].map(({ fill, weight }) => {
    const share = weight === weightLeft ? amountLeft : truncate(divide(multiply(amountLeft, weight), weightLeft), 6);
    weightLeft = subtract(weightLeft, weight);
    amountLeft = subtract(amountLeft, share);
    return { fill, amount: share };
  });
  return shares.filter((share) => sign(share.amount) !== 0);
}
