// The account's fills. The recent ones come from the Web API, and older ones from the Flex statement.
import type { Fill, Setup } from "../../kit/protocol.js";
import { minuteMs } from "./durations.js";
import { flexFills } from "./flex_fills.js";
import type { FlexService } from "./flex_service.js";
import { type RecentTrades, recentTradesStart } from "./recent_trades.js";

/** A fill is booked only once, so it waits for its commission. The host's queries overlap by five minutes. */
const commissionWaitMs = 2 * minuteMs;

export interface FillHistory {
  fills: Fill[];
  /** The older fills without a client id. A paper account's statement has none, so any of these may be the host's. */
  anonymous: Fill[];
  /** Whether the sources reach back to the requested time. */
  isComplete: boolean;
}

export class Fills {
  constructor(
    private readonly recent: RecentTrades,
    private readonly flex: FlexService | undefined,
    private readonly setup: Setup,
  ) {}

  async history(since: number, provesAbsence: boolean): Promise<FillHistory> {
    const start = recentTradesStart();
    const [recent, statement] = await Promise.all([
      this.recent.fills(provesAbsence),
      since < start ? this.flex?.statement() : undefined,
    ]);
    const isWanted = (fill: Fill) => Date.parse(fill.time) >= since;
    const listed = new Set(recent.map((fill) => fill.id));
    const stated = statement ? flexFills(statement, this.setup.symbols) : [];
    const older = stated.filter((fill) => isWanted(fill) && !listed.has(fill.id));
    return {
      fills: [...older, ...recent.filter(isWanted)],
      anonymous: older.filter((fill) => !fill.client_id),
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
    return fills.filter((fill) => isReady(fill) && (!symbol || fill.symbol === symbol));
  }
}
