// The return over time of one or two backtests.
import { ms_of } from '../time';
import { ChartCanvas, line, return_text, time_options, value_axis, type Colours, type Drawing } from './chart_canvas';

export type Curve = { name: string; points: [at: string, low: number, high: number, last: number][]; initial: number };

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
