// Backtest results from the server, their formatting, and the comparison of two backtests. These are statistics for display, so
// floating-point numbers are precise enough.
export type Statistics = { [name: string]: number | string | null };
export type Result = {
  backtest: string;
  complete: boolean;
  first_bar_opened: string;
  last_bar_closed: string;
  currency: string;
  initial_equity: string;
  final_equity: string;
  fees: string;
  no_statistics: string;
  warnings?: string[];
  happened: { [name: string]: number }; // event counts, such as rejections
  months: { year: number; month: number; return: number | null }[];
  statistics: Statistics;
};
export type Trials = { note: string; rows: { [column: string]: string }[] };

export const is_result = (of: unknown): of is Result => typeof of === 'object' && of !== null && 'statistics' in of;
export const is_trials = (of: unknown): of is Trials => typeof of === 'object' && of !== null && 'rows' in of;

export type FigureFormat = 'return' | 'share' | 'money' | 'plain' | 'count' | 'time';
/** A statistic to display. `as` is its format, `better` the favourable direction, and `means` its tooltip. */
export type Figure = { name: string; title: string; as: FigureFormat; better?: 'more' | 'less'; means?: string; of_trades?: true };

/** The displayed statistics, most important first. */
export const figures: Figure[] = [
  { name: 'total_return', title: 'Total return', as: 'return', better: 'more', means: 'Return after all costs' },
  { name: 'excess_return', title: 'Excess return over buy and hold', as: 'return', better: 'more' },
  {
    name: 'max_drawdown_daily_close',
    title: 'Max drawdown',
    as: 'share',
    better: 'more',
    means: 'Largest decline from a peak, measured on daily closing equity',
  },
  { name: 'sharpe', title: 'Sharpe ratio', as: 'plain', better: 'more', means: 'Annualized return divided by volatility' },
  {
    name: 'sortino',
    title: 'Sortino ratio',
    as: 'plain',
    better: 'more',
    means: 'Annualized return divided by downside deviation',
  },
  { name: 'annual_volatility', title: 'Annualized volatility', as: 'share', better: 'less' },
  { name: 'trades', title: 'Trades', as: 'count', of_trades: true },
  { name: 'trade_win_rate', title: 'Win rate', as: 'share', better: 'more', of_trades: true },
  { name: 'trade_profit_factor', title: 'Profit factor', as: 'plain', better: 'more', of_trades: true },
  { name: 'expectancy', title: 'Expectancy per trade', as: 'money', better: 'more', of_trades: true },
  { name: 'cost_of_fees', title: 'Fees', as: 'money', better: 'less' },
  { name: 'cost_of_spread', title: 'Spread cost', as: 'money', better: 'less' },
  { name: 'cost_of_slippage', title: 'Slippage cost', as: 'money', better: 'less' },
  { name: 'time_in_market', title: 'Time in market', as: 'share' },
  { name: 'mean_exposure', title: 'Average gross exposure', as: 'share' },
  { name: 'average_holding_s', title: 'Average holding period', as: 'time', of_trades: true },
  { name: 'value_at_risk_95', title: 'Daily value at risk (95 %)', as: 'share', better: 'more' },
  { name: 'longest_losing_streak', title: 'Longest losing streak', as: 'count', better: 'less', of_trades: true },
];

/** Only a backtest of a plan has these. */
const plan_figures: Figure[] = [
  { name: 'annual_money_weighted_return', title: 'Money-weighted return a year', as: 'return', better: 'more' },
  { name: 'net_deposits', title: 'Net deposits', as: 'money', means: 'Initial capital plus deposits, less withdrawals' },
  { name: 'net_profit', title: 'Net P&L', as: 'money', better: 'more' },
  { name: 'total_fees', title: 'Total fees', as: 'money', better: 'less', means: 'Trading fees and the manager’s fees' },
  { name: 'annual_turnover', title: 'Turnover a year', as: 'share' },
];

export const is_of_plan = (statistics: Statistics): boolean => 'total_fees' in statistics;

/** A plan that only holds closes no trade, as in `lacks_trade_figures` of the server's reports. */
const lacks_trades = (statistics: Statistics): boolean => is_of_plan(statistics) && statistics.trades === 0;

/** The statistics to display for a backtest, alone or in a comparison with `other`. */
export const figures_of = (statistics: Statistics, other = statistics): Figure[] => [
  ...plan_figures.filter(({ name }) => name in statistics),
  ...figures.filter(({ of_trades }) => !of_trades || !lacks_trades(statistics) || !lacks_trades(other)),
];

const grouped = (value: number, places: number): string =>
  value.toLocaleString('en-US', { minimumFractionDigits: places, maximumFractionDigits: places }).replace('-', '−');

export function figure_text(value: number | string | null | undefined, as: FigureFormat): string {
  if (typeof value !== 'number') return value && !/^-?(nan|inf)$/.test(value) ? value : '–';
  if (as === 'share' || as === 'return') return `${as === 'return' && value > 0 ? '+' : ''}${grouped(value * 100, 2)} %`;
  if (as === 'count') return grouped(value, 0);
  if (as === 'time' && value < 60) return `${grouped(value, 0)} s`;
  if (as === 'time')
    return value < 5400
      ? `${grouped(value / 60, 0)} min`
      : value < 172_800
        ? `${grouped(value / 3600, 1)} h`
        : `${grouped(value / 86_400, 1)} days`;
  return grouped(value, 2);
}

/** One statistic, formatted: its value in the first run (`here`), in the second (`there`), and their difference (`by`). */
export type Difference = { figure: Figure; here: string; there: string; by: string; better: boolean | undefined };

/**
 * Compares two backtests. `differ` is sorted by relative difference, largest first. `same` has the statistics that display alike.
 */
export function differences(here: Statistics, there: Statistics): { differ: Difference[]; same: Difference[] } {
  const all = figures_of(here, there).map((figure) => {
    const [a, b] = [here[figure.name], there[figure.name]];
    const [shown_a, shown_b] = [figure_text(a, figure.as), figure_text(b, figure.as)];
    const by = typeof a === 'number' && typeof b === 'number' ? a - b : 0;
    const scale = Math.max(Math.abs(Number(a ?? 0)), Math.abs(Number(b ?? 0)));
    const better = by === 0 || !figure.better ? undefined : by > 0 === (figure.better === 'more');
    const text = by > 0 && figure.as !== 'return' ? `+${figure_text(by, figure.as)}` : figure_text(by, figure.as);
    return {
      figure,
      here: shown_a,
      there: shown_b,
      by: typeof a === 'number' && typeof b === 'number' ? text : '–',
      better,
      size: shown_a === shown_b ? 0 : Math.abs(by) / (scale || 1) || Number.MIN_VALUE,
    };
  });
  return {
    differ: all.filter(({ size }) => size > 0).sort((a, b) => b.size - a.size),
    same: all.filter(({ size }) => size === 0),
  };
}

export type Line = { text: string; only?: 'here' | 'there' };

/** A line diff by longest common subsequence. `only` marks a line that is in just one text. Empty if the texts are too long. */
export function line_diff(here: string, there: string): Line[] {
  const [a, b] = [here.trimEnd().split('\n'), there.trimEnd().split('\n')];
  if (a.length * b.length > 4_000_000) return [];
  const common = Array.from({ length: a.length + 1 }, () => new Uint32Array(b.length + 1));
  for (let i = a.length - 1; i >= 0; --i)
    for (let j = b.length - 1; j >= 0; --j)
      common[i]![j] = a[i] === b[j] ? common[i + 1]![j + 1]! + 1 : Math.max(common[i + 1]![j]!, common[i]![j + 1]!);
  const lines: Line[] = [];
  let [i, j] = [0, 0];
  while (i < a.length || j < b.length) {
    if (i < a.length && j < b.length && a[i] === b[j]) {
      lines.push({ text: a[i++]! });
      ++j;
    } else if (j >= b.length || (i < a.length && common[i + 1]![j]! >= common[i]![j + 1]!))
      lines.push({ text: a[i++]!, only: 'here' });
    else lines.push({ text: b[j++]!, only: 'there' });
  }
  return lines;
}
