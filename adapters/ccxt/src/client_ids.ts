// Client order ids at exchanges that take them only in a form of their own.
//
// Such an exchange gets a hash of the host's id. The host names each of its open orders after a restart, so the adapter can
// translate them back without a store.
import { createHash } from "node:crypto";

const rememberedMax = 10_000;

const integer = (bits: number) => (hex: string) => String(BigInt.asUintN(bits, BigInt(`0x${hex}`)) | 1n);

/** Each takes 32 hexadecimal digits. ccxt converts an integer id to a double, which has 53 bits. */
const forms: Record<string, (hex: string) => string> = {
  backpack: integer(31),
  bullish: integer(53),
  grvt: integer(53),
  "htx perpetual": integer(53),
  hyperliquid: (hex) => `0x${hex}`,
  ndax: integer(53),
};

/** These classes drop ccxt's unified parameter, but pass on the exchange's own. */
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

  /** Returns nothing for a hash that this process has not made, because it may still be one of ours. */
  fromExchange(id: string): string | undefined {
    return this.form ? this.originals.get(id) : id;
  }
}
