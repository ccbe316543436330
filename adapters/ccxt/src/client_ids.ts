// Translates client order ids for exchanges that require a special format.
//
// Such an exchange gets a hash of the host's id. After a restart, the host queries each of its open orders by id. That rebuilds
// the reverse mapping, so the adapter needs no persistent storage.
import { createHash } from "node:crypto";

const rememberedMax = 10_000;

const integer = (bits: number) => (hex: string) => String(BigInt.asUintN(bits, BigInt(`0x${hex}`)) | 1n);

/**
 * Id formatters by exchange. The input is 32 hex digits. Integers have at most 53 bits, because ccxt converts them to doubles.
 */
const forms: Record<string, (hex: string) => string> = {
  backpack: integer(31),
  bullish: integer(53),
  grvt: integer(53),
  "htx perpetual": integer(53),
  hyperliquid: (hex) => `0x${hex}`,
  ndax: integer(53),
};

/** The ccxt classes of these exchanges drop the unified `clientOrderId` parameter, but forward the exchange's native one. */
const parameters: Record<string, string> = { cryptocom: "client_oid" };

export class ClientIds {
  readonly parameter: string;
  private readonly form?: (hex: string) => string;
  private readonly originals = new Map<string, string>();

  constructor(exchange: string, perpetual: boolean) {
    this.parameter = parameters[exchange] ?? "clientOrderId";
    this.form = forms[`${exchange} ${perpetual ? "perpetual" : "spot"}`] ?? forms[exchange];
  }

  toExchange(id: string): string {
    if (!this.form) return id;
    const written = this.form(createHash("sha256").update(id).digest("hex").slice(0, 32));
    this.originals.set(written, id);
    const [oldest = ""] = this.originals.keys();
    if (this.originals.size > rememberedMax) this.originals.delete(oldest);
    return written;
  }

  /**
   * Returns undefined for an unknown hash. It must not be reported as a foreign id, since an earlier process may have sent it.
   */
  fromExchange(id: string): string | undefined {
    return this.form ? this.originals.get(id) : id;
  }
}
