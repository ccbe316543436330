// Cash dividend announcements, reported from their ex-date on. The host matches each with Alpaca's later posting.
import type { marketData } from "@alpacahq/alpaca-trade-api";
import { plain } from "../../kit/decimal.js";
import { type Fact, isoTime } from "../../kit/protocol.js";
import { newYorkTime, utcDate } from "../../kit/new_york.js";
import { dayMs } from "./calendar.js";

interface Reported {
  fact: Fact;
  /** The end of the pay date. */
  endsAt: number;
  /** Alpaca selects corporate actions by this date. */
  processedAt: number;
}

/** Alpaca may list a dividend twice, or under a new id, so it is keyed by its ex-date and its rank among that day's rates. */
function byAnnouncement(dividends: marketData.CashDividend[], now: number): Map<string, Reported> {
  const found = new Map<string, Reported>();
  const rates = new Map<string, number[]>();
  for (const dividend of [...dividends].sort((a, b) => b.rate - a.rate)) {
    const { symbol, rate, exDate, processDate } = dividend;
    const [ex, paid] = [newYorkTime(utcDate(exDate)), newYorkTime(utcDate(dividend.payableDate ?? processDate))];
    const day = `${symbol}:${utcDate(exDate)}${dividend.special ? ":special" : ""}`;
    const others = rates.get(day) ?? [];
    if (ex > now || paid < ex || !(rate > 0) || others.includes(rate)) continue;
    rates.set(day, [...others, rate]);
    const announcement = `${day}:${others.length + 1}`;
    const terms = { time: isoTime(ex), pay_time: isoTime(paid), per_unit: plain(rate) };
    const fact: Fact = { id: `${announcement}:${terms.per_unit}:${paid}`, kind: "dividend", symbol, announcement, ...terms };
    found.set(announcement, { fact, endsAt: paid + dayMs, processedAt: processDate.getTime() });
  }
  return found;
}

export class DividendAnnouncements {
  /** Alpaca silently drops a cancelled dividend from its list. To detect that, each is remembered until after its pay date. */
  private readonly reported = new Map<string, Reported>();

  /** `listed` has all dividends that Alpaca processes from `since` on. */
  facts(listed: marketData.CashDividend[], since: number, now: number): Fact[] {
    const current = byAnnouncement(listed, now);
    for (const [key, known] of this.reported)
      if (!current.has(key) && known.processedAt + dayMs > since)
        current.set(key, { ...known, fact: { ...known.fact, per_unit: "0" } });
    for (const [key, next] of current) {
      const known = this.reported.get(key)?.fact;
      const isRevised = known?.per_unit !== next.fact.per_unit || known?.pay_time !== next.fact.pay_time;
      // The host ignores an id that it has seen, and a revision may restore earlier terms.
      if (known) next.fact.id = isRevised ? `${key}:${next.fact.per_unit}:${now}` : known.id;
      this.reported.set(key, next);
    }
    for (const [key, { endsAt }] of this.reported) if (endsAt <= since) this.reported.delete(key);
    return [...this.reported.values()].map(({ fact }) => fact);
  }
}
