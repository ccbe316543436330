// The regular trading hours of a contract's primary exchange.
import { type Instrument, isoTime } from "../../kit/protocol.js";
import { required } from "./client.js";
import { hourMs } from "./durations.js";
import type { Session } from "./session.js";

interface WireSchedule {
  exchange_time_zone?: string;
  schedules?: Record<string, { liquid_hours?: { opening: number; closing: number }[] }>;
}

export interface MarketHours {
  zone: string;
  isOpen: boolean;
  /** IBKR lists only a few days, so each of these may be unknown. */
  nextChange?: number;
  lastOpen?: number;
  lastClose?: number;
}

export function hoursAt(schedule: WireSchedule, now: number): MarketHours {
  const periods = Object.values(required(schedule.schedules, "schedules"))
    .flatMap((day) => day.liquid_hours ?? [])
    .map(({ opening, closing }) => ({ open: opening * 1000, close: closing * 1000 }))
    .sort((a, b) => a.open - b.open);
  const current = periods.find(({ open, close }) => open <= now && now < close);
  return {
    zone: schedule.exchange_time_zone ?? "UTC",
    isOpen: current !== undefined,
    nextChange: current?.close ?? periods.find(({ open }) => open > now)?.open,
    lastOpen: current?.open,
    lastClose: periods.findLast(({ close }) => close <= now)?.close,
  };
}

export function instrumentHours({ isOpen, nextChange, lastOpen, lastClose }: MarketHours): Partial<Instrument> {
  const [next_change, last_open, last_close] = [nextChange, lastOpen, lastClose].map((time) =>
    time ? isoTime(time) : undefined,
  );
  return { market_open: isOpen, next_change, last_open, last_close };
}

export class Schedules {
  private readonly known = new Map<number, { schedule: WireSchedule; readAt: number }>();

  constructor(private readonly session: Session) {}

  async hours(conid: number): Promise<MarketHours> {
    const known = this.known.get(conid);
    if (known && Math.abs(Date.now() - known.readAt) < hourMs) return hoursAt(known.schedule, Date.now());
    const schedule = await this.session.query<WireSchedule>("/contract/trading-schedule", { query: { conid } });
    const hours = hoursAt(schedule, Date.now());
    this.known.set(conid, { schedule, readAt: Date.now() });
    return hours;
  }
}
