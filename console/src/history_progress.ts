// The limit on pages of price history that barely advance, as in node/venue/history_progress.hpp.
const group_pages = 20;
const intervals_min = 10;
const empty_intervals_min = 100;
const unit_seconds: Record<string, number> = { m: 60, h: 3600, d: 86_400, w: 604_800 };

/** The returned function counts a page, and gives the reason if the download must end. */
export function progress_check(timeframe: string): (from: string, next: string, has_bars: boolean) => string | undefined {
  const interval_ms = parseInt(timeframe) * (unit_seconds[timeframe.slice(-1)] ?? 1) * 1000;
  const pages: { ms: number; has_bars: boolean }[] = [];
  return (from, next, has_bars) => {
    if (pages.push({ ms: Date.parse(next) - Date.parse(from), has_bars }) < group_pages) return undefined;
    const group = pages.splice(0);
    const needed = group.some((page) => page.has_bars) ? intervals_min : empty_intervals_min;
    if (group.reduce((ms, page) => ms + page.ms, 0) >= needed * interval_ms) return undefined;
    return `${group_pages} pages of the broker's history covered less than ${needed} bar intervals. Upload a file instead.`;
  };
}
