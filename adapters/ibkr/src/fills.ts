// The account's fills. The recent ones come from the Web API, and older ones from the Flex statement.
import { negate } from "../../kit/decimal.js";
import { AdapterError, type Emit, type Fill, type Setup } from "../../kit/protocol.js";
import { flexFills } from "./flex_fills.js";
import type { FlexService } from "./flex_service.js";
import { type RecentTrades, recentTradesStart } from "./recent_trades.js";

/** A fill waits for its commission, but the host raises an alert if it is missing for 30 seconds. */
const commissionWaitMs = 10_000;

export interface FillHistory {
  fills: Fill[];
  /** The fills without a client id. IBKR may omit it, as in a paper account's statement, so any of these may be the host's. */
  anonymous: Fill[];
  /** Whether the sources reach back to the requested time. */
  isComplete: boolean;
}

export class Fills {
  /** The fills that the host got without their commission, and whether that has been sent as a fact since. */
  private readonly withoutCommission = new Map<string, boolean>();

  constructor(
    private readonly recent: RecentTrades,
    private readonly flex: FlexService | undefined,
    private readonly setup: Setup,
    private readonly emit: Emit,
  ) {}

  async history(since: number, provesAbsence: boolean): Promise<FillHistory> {
    const start = recentTradesStart();
    const ignoreRefusal = (error: unknown) =>
      error instanceof AdapterError && error.code === "rejected" && !provesAbsence ? undefined : Promise.reject(error);
    const [recent, statement] = await Promise.all([
      this.recent.fills(provesAbsence),
      since < start ? this.flex?.statement().catch(ignoreRefusal) : undefined,
    ]);
    const isWanted = (fill: Fill) => Date.parse(fill.time) >= since;
    const listed = new Set(recent.map((fill) => fill.id));
    const stated = statement ? flexFills(statement, this.setup.symbols) : [];
    const older = stated.filter((fill) => isWanted(fill) && !listed.has(fill.id));
    const fills = [...older, ...recent.filter(isWanted)];
    return {
      fills,
      anonymous: fills.filter((fill) => !fill.client_id),
      isComplete: since >= start || (!!statement && statement.from <= since && statement.to >= start),
    };
  }

  /**
   * Without a statement, older fills are missing. An error would also withhold every new fill, so the host's comparison of the
   * positions has to find them.
   */
  async list(since: number, symbol?: string): Promise<Fill[]> {
    const { fills, isComplete } = await this.history(since, false);
    if (!isComplete) console.error("IBKR lists only the fills of seven days. Older ones need a Flex token, and are missing");
    const isReady = (fill: Fill) => fill.fees || Date.now() - Date.parse(fill.time) > commissionWaitMs;
    return fills.filter((fill) => isReady(fill) && (!symbol || fill.symbol === symbol)).map((fill) => this.asFirstListed(fill));
  }

  /** The host books a fill only once, so a late commission follows as a fee of that fill. */
  private asFirstListed(fill: Fill): Fill {
    const { id, time, symbol, fees: [fee] = [] } = fill;
    if (!fee && !this.withoutCommission.has(id)) this.withoutCommission.set(id, false);
    if (!fee || !this.withoutCommission.has(id)) return fill;
    const terms = { kind: "fee", time, symbol, currency: fee.currency, amount: negate(fee.amount), fill_id: id } as const;
    if (!this.withoutCommission.get(id)) this.emit("fact", { id: `commission-${id}`, ...terms });
    this.withoutCommission.set(id, true);
    return { ...fill, fees: undefined };
  }
}
