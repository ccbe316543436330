// The products' trading rules, costs and market hours.
import { compare } from "../../kit/decimal.js";
import type { Instrument, Setup } from "../../kit/protocol.js";
import { type Contracts, conidOf } from "./contracts.js";
import { instrumentHours, type Schedules } from "./hours.js";
import { isDelayed, snapshots } from "./quote.js";
import type { Session } from "./session.js";

const conidsPerSnapshot = 100;

/** The symbols whose quotes are not in real time. */
export async function delayedSymbols(session: Session, symbols: string[]): Promise<string[]> {
  const conids = symbols.flatMap((symbol) => conidOf(symbol) ?? []);
  const current = new Set<number | undefined>();
  for (let first = 0; first < conids.length; first += conidsPerSnapshot)
    for (const row of await snapshots(session, conids.slice(first, first + conidsPerSnapshot)))
      if (!isDelayed(row)) current.add(row.conid);
  return symbols.filter((symbol) => !current.has(conidOf(symbol)));
}

export async function instruments(session: Session, contracts: Contracts, schedules: Schedules, setup: Setup) {
  const { feeRate, commission } = session.client.options;
  const delayed = setup.purpose === "check" ? await delayedSymbols(session, setup.symbols) : undefined;
  const rows: Instrument[] = [];
  for (const symbol of setup.symbols) {
    const conid = conidOf(symbol);
    const contract = conid ? await contracts.find(conid) : undefined;
    if (!contract) continue;
    const hours = await schedules.hours(contract.conid);
    const status = contract.obstacle ?? (hours.isOpen ? undefined : "the market is closed");
    const [tick = ""] = contract.ticks.map((band) => band.tick).sort(compare);
    rows.push({
      symbol,
      lot: "1",
      tick,
      tradable: !status,
      status,
      ...instrumentHours(hours),
      currency: contract.currency,
      shortable: false,
      fee_rate: feeRate,
      ...commission,
      delayed_quotes: delayed?.includes(symbol),
    });
  }
  return rows;
}
