// The balances of an account. An asset that the exchange omits is zero, but one whose amount cannot be read is an error.
import { add, isDecimal, plain, sign } from "../../kit/decimal.js";
import { AdapterError } from "../../kit/protocol.js";

function uninterpretable(subject: string): never {
  throw new AdapterError(
    "unknown",
    `cannot interpret ${subject} in the exchange's response. If this persists, update Tallystick`,
  );
}

export class Balances {
  /** The parts of each total, such as the free and the locked amount. */
  private readonly parts = new Map<string, unknown[]>();

  static from<Row>(rows: Row[] | undefined, read: (row: Row) => [asset: string | undefined, ...parts: unknown[]]): Balances {
    if (!Array.isArray(rows)) uninterpretable("the list of balances");
    const balances = new Balances();
    for (const [asset, ...parts] of rows.map(read)) {
      if (!asset) uninterpretable("a balance without an asset");
      balances.parts.set(asset, [...(balances.parts.get(asset) ?? []), ...parts]);
    }
    return balances;
  }

  total(asset: string): string {
    const parts = this.parts.get(asset) ?? [];
    return parts.every(isDecimal) ? add(...parts.map(plain)) : uninterpretable(`the balance of ${asset}`);
  }

  /** Lists the assets with a non-zero balance. Skips unreadable balances, so that an untraded asset cannot block trading. */
  heldAssets(): string[] {
    return [...this.parts].flatMap(([asset, parts]) => (parts.every(isDecimal) && sign(this.total(asset)) !== 0 ? [asset] : []));
  }
}
