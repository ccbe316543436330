// The equity of an investor or the account against its net deposits, or its time-weighted return against a benchmark.
import { useCallback, useContext, useEffect, useState } from 'react';
import type { EquityChart as Curve, EquityChartPoint } from '../api';
import { useChartData } from '../chart_data';
import { download_csv, type Field } from '../csv';
import { money } from '../decimal';
import { navigate, useRoute } from '../route';
import { at_ms, day, moment, ms_of } from '../time';
import { chart_ranges, range_start, type ChartRange } from '../time_range';
import { useWatch } from '../watch';
import { AccountZone } from './calendar';
import {
  ChartCanvas,
  Charted,
  figure_text,
  line,
  return_text,
  Segments,
  time_options,
  value_axis,
  type Colours,
  type Drawing,
  type Point,
} from './chart_canvas';
import { CsvButton } from './csv_download';
import { MoneyPlaces, Percentage } from './figures';
import { Empty } from './shown';

type View = 'Equity' | 'Return';

export function EquityChart({ investor }: { investor?: string }): JSX.Element {
  const [view, set_view] = useState<View>('Equity');
  const [range, set_range] = useState<ChartRange>('All');
  const [benchmark, set_benchmark] = useState('');
  const [end, set_end] = useState<number>(); // a range counts back from the account's clock, which need not be the wall clock
  const zone = useContext(AccountZone);
  const curve = useChartData<Curve>(investor === undefined ? 'charts/equity' : 'investors/{investor}/charts/equity', {
    investor,
    from: end ? range_start(range, at_ms(end), zone) : undefined,
    benchmark: benchmark || undefined,
  });
  const last = curve.data?.points.slice(-1)[0]?.at;
  useEffect(() => set_end(last ? Math.floor(ms_of(last) / 600_000) * 600_000 : undefined), [last]);
  return (
    <div className="chart">
      <div className="chart-tools">
        <Segments label="View" choices={['Equity', 'Return'] as View[]} chosen={view} choose={set_view} />
        <Segments label="Time range" choices={chart_ranges} chosen={range} choose={set_range} />
        {view === 'Return' && (
          <label>
            Benchmark
            <select value={benchmark} onChange={(event) => set_benchmark(event.target.value)}>
              <option value="">None</option>
              {curve.data?.benchmarks.map((product) => (
                <option key={product}>{product}</option>
              ))}
            </select>
          </label>
        )}
      </div>
      <Charted of={curve}>
        {({ points }) =>
          points.length === 0 ? (
            <Empty>The chart starts with the first deposit and the first price.</Empty>
          ) : (
            <Plot points={points} view={view} benchmark={view === 'Return' ? benchmark : ''} />
          )
        }
      </Charted>
    </div>
  );
}

type PlotProps = { points: EquityChartPoint[]; view: View; benchmark: string };

function Plot({ points, view, benchmark }: PlotProps): JSX.Element {
  const places = useContext(MoneyPlaces);
  const { at } = useRoute();
  const selected = useWatch(at !== undefined && 'span').at;
  const [first, last] = [points[0]!, points[points.length - 1]!];
  const draw = useCallback(
    (colour: Colours): Drawing => {
      const series = (key: Exclude<keyof EquityChartPoint, 'at'>): Point[] =>
        points.map((point) => ({ x: ms_of(point.at), y: point[key] === undefined ? null : Number(point[key]) }));
      const shade = { above: `${colour('gain')}24`, below: `${colour('loss')}24` };
      const datasets =
        view === 'Equity'
          ? [
              line('Equity', colour('ink'), series('equity'), { fill: { target: 1, ...shade } }),
              line('Net deposits', colour('faint'), series('net_deposits'), { borderDash: [3, 3], borderWidth: 1 }),
            ]
          : [line('Time-weighted return', colour('ink'), series('time_weighted'), { fill: { target: 'origin', ...shade } })];
      if (benchmark) datasets.push(line(benchmark, colour('series-0'), series('benchmark')));
      const text = view === 'Equity' ? (value: number) => figure_text(value, places) : return_text;
      const y = value_axis(colour, view === 'Equity' ? text : (value) => return_text(value, 4), { grace: '5%' });
      const options = time_options(colour, ms_of(points[0]!.at), ms_of(points[points.length - 1]!.at), y, text);
      if (selected) {
        const marker = [0, 1].map((end) => ({ x: ms_of(selected), y: end }));
        datasets.push(line('', colour('accent'), marker, { yAxisID: 'marker', borderWidth: 2 }));
        options.scales = { ...options.scales, marker: { type: 'linear', axis: 'y', display: false, min: 0, max: 1 } };
      }
      options.onClick = (_, [nearest]) => {
        if (nearest && datasets[nearest.datasetIndex]?.label) navigate({ at: points[nearest.index]?.at });
      };
      return { datasets, options };
    },
    [points, view, benchmark, places, selected],
  );
  const figure = (value: string | undefined): Field => (value === undefined ? '' : { number: value });
  const rows = (): Field[][] => [
    ['Time', 'Equity', 'Net deposits', 'Time-weighted return', ...(benchmark ? [benchmark] : [])],
    ...points.map((one) => [
      one.at,
      ...[one.equity, one.net_deposits, one.time_weighted, ...(benchmark ? [one.benchmark] : [])].map(figure),
    ]),
  ];
  const result = view === 'Equity' ? money(last.equity, places) : last.time_weighted && return_text(Number(last.time_weighted));
  return (
    <>
      <ChartCanvas
        draw={draw}
        height={innerWidth < 600 ? 200 : 260}
        description={`${view} curve, ending at ${result ?? 'no value'} on ${moment(last.at)}`}
      />
      <div className="chart-foot">
        <p className="muted">
          Time-weighted return since {day(first.at)}:{' '}
          {last.time_weighted === undefined ? (
            'undefined, because equity was not positive'
          ) : (
            <Percentage of={last.time_weighted} />
          )}
          {benchmark && (
            <>
              {' '}
              ({benchmark}: <Percentage of={last.benchmark} />)
            </>
          )}
        </p>
        <CsvButton label="Equity curve" download={() => download_csv('Equity curve', rows())} />
      </div>
    </>
  );
}
