// The return over time of one or two backtests, and a plan's equity against its net deposits.
import { ms_of } from '../time';
import type { Colours, Drawing } from './chart_canvas';
import { ChartCanvas, figure_text, line, return_text, time_options, value_axis } from './chart_canvas';

type Points = [at: string, low: number, high: number, last: number][];
type Payments = { equity: Points; net_deposits: Points };
export type Curve = { name: string; points: Points; initial: number; with_payments?: Payments };

export function EquityLines({ curves }: { curves: Curve[] }): JSX.Element | null {
  const lines = curves.map(({ name, points, initial }) => ({
    name,
    data: points.map(([at, , , last]) => ({ x: ms_of(at), y: initial ? last / initial - 1 : 0 })),
  }));
  const times = lines.flatMap(({ data }) => data.map(({ x }) => x));
  if (times.length < 2) return null;
  const draw = (colour: Colours): Drawing => {
    const y = value_axis(colour, (value) => return_text(value, 4), { beginAtZero: true });
    return {
      datasets: lines.map(({ name, data }, index) => line(name, colour(index ? 'accent' : 'ink'), data)),
      options: time_options(colour, Math.min(...times), Math.max(...times), y, return_text),
    };
  };
  const description = lines.map(({ name, data }) => `${name}: ${return_text(data[data.length - 1]?.y ?? 0, 1)}`).join('; ');
  return (
    <div className="chart backtest-chart">
      <ChartCanvas draw={draw} height={280} description={description} />
    </div>
  );
}

export function PaymentLines({ of: { equity, net_deposits } }: { of: Payments }): JSX.Element {
  const data_of = (points: Points) => points.map(([at, , , last]) => ({ x: ms_of(at), y: last }));
  const times = equity.map(([at]) => ms_of(at));
  const text = (value: number): string => figure_text(value, 0);
  const draw = (colour: Colours): Drawing => ({
    datasets: [line('Equity', colour('ink'), data_of(equity)), line('Net deposits', colour('accent'), data_of(net_deposits))],
    options: time_options(colour, Math.min(...times), Math.max(...times), value_axis(colour, text), text),
  });
  return (
    <div className="chart backtest-chart">
      <ChartCanvas draw={draw} height={280} description="Equity and net deposits over time" />
    </div>
  );
}
