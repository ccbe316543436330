// Aborts a download of price history whose pages barely advance in time, as node/venue/history_progress.hpp does. Pages are
// checked in groups. The download ends if one group covers fewer than `intervals_min` bar intervals, or if `empty_groups_max`
// groups in a row have no bars and cover fewer than `empty_intervals_min` intervals each.
const group_pages = 20;
const intervals_min = 10;
const empty_intervals_min = 100;
const empty_groups_max = 25;
const unit_seconds: Record<string, number> = { m: 60, h: 3600, d: 86_400, w: 604_800 };

/** The returned function counts a page, and gives the reason if the download must end. */
export function progress_check(timeframe: string): (from: string, next: string, has_bars: boolean) => string | undefined {
  const interval_ms = Number.parseInt(timeframe, 10) * (unit_seconds[timeframe.slice(-1)] ?? 1) * 1000;
  const pages: { ms: number; has_bars: boolean }[] = [];
  let empty_groups = 0;
  return (from, next, has_bars) => {
    if (pages.push({ ms: Date.parse(next) - Date.parse(from), has_bars }) < group_pages) return undefined;
    const group = pages.splice(0);
    const intervals = group.reduce((ms, page) => ms + page.ms, 0) / interval_ms;
    empty_groups = intervals < empty_intervals_min && !group.some((page) => page.has_bars) ? empty_groups + 1 : 0;
    if (intervals >= intervals_min && empty_groups < empty_groups_max) return undefined;
    const [groups, needed] = intervals < intervals_min ? [1, intervals_min] : [empty_groups, empty_groups * empty_intervals_min];
    return `${groups * group_pages} pages of the broker's history covered less than ${needed} bar intervals. Upload a file instead.`;
  };
}
