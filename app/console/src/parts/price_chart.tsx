// A product's candles, with the entries and exits of a subscription or a signal source, and a strategy's indicators.
import { useCallback, useMemo, useState } from 'react';
import type { CandleChart, ChartCandle, FillRow, IntentRow, SignalRow } from '../api';
import { useChartData } from '../chart_data';
import { download_csv, type Field } from '../csv';
import { price } from '../decimal';
import { is_operator, useMe } from '../me';
import { useRoute } from '../route';
import { at_ms, moment, ms_of } from '../time';
import { candle_index, marks_of_fills, marks_of_signals } from '../trade_marks';
import { levels_of, type Level } from '../trade_text';
import { useWatch } from '../watch';
import { draw_candles, separate_indicators, type PlacedMark } from './candle_drawing';
import { ChartCanvas, Charted, Segments, type Colours } from './chart_canvas';
import { CsvButton } from './csv_download';
import { Empty } from './shown';

type Props = { product: string; subscription?: string; source?: string; strategy?: string };

const timeframes = ['Auto', '5m', '15m', '1h', '4h', '1d', '1w'] as const;
const marks_max = 1000; // one page of the API

export const PriceChart = (props: Props): JSX.Element => <Candles key={Object.values(props).join('/')} {...props} />;

function Candles({ product, subscription, source, strategy }: Props): JSX.Element {
  const { at } = useRoute();
  const selected = useWatch(at !== undefined && 'span').at;
  const [timeframe, set_timeframe] = useState<(typeof timeframes)[number]>('Auto');
  const [count, set_count] = useState(innerWidth < 600 ? '60' : '120');
  const [paged, set_paged] = useState({ at, ends: [] as string[] }); // the end of each earlier page
  const ends = paged.at === at ? paged.ends : [];
  const to = ends[ends.length - 1] ?? selected;
  const chart = useChartData<CandleChart>((at === undefined || selected !== undefined) && 'charts/prices/{product}', {
    product,
    timeframe: timeframe === 'Auto' ? undefined : timeframe,
    candles: count,
    strategy,
    to,
  });
  const candles = chart.data?.candles;
  const marks = useMarks({ product, subscription, source }, candles, to !== undefined);
  const me = useMe();
  const open = useWatch(!!(subscription ?? source) && 'trades/open', { product, subscription, source }).rows;
  const end = to && candles?.[candles.length - 1]?.closed_at;
  const levels = useMemo(() => levels_of(open).filter(({ since }) => !end || ms_of(since) <= ms_of(end)), [open, end]);
  const earlier = (): void => {
    const next = candles?.[Math.floor(candles.length / 4)]?.closed_at;
    if (next && next !== to) set_paged({ at, ends: [...ends, next] });
  };
  return (
    <div className="chart">
      <div className="chart-tools">
        <Segments label="Timeframe" choices={timeframes} chosen={timeframe} choose={set_timeframe} />
        <label>
          Candles
          <select value={count} onChange={(event) => set_count(event.target.value)}>
            {['60', '120', '250', '500'].map((each) => (
              <option key={each}>{each}</option>
            ))}
          </select>
        </label>
        <div className="segments">
          <button type="button" className="quiet" disabled={!chart.data?.earlier} onClick={earlier}>
            Earlier
          </button>
          <button
            type="button"
            className="quiet"
            disabled={!ends.length}
            onClick={() => set_paged({ at, ends: ends.slice(0, -1) })}
          >
            Later
          </button>
        </div>
      </div>
      <Charted of={chart}>
        {(data) =>
          data.candles.length === 0 ? (
            <Empty>
              No bars of {product} were recorded by this time.{is_operator(me) && ' Start a feed, or play a price file.'}
            </Empty>
          ) : (
            <Plot product={product} chart={data} marks={marks} levels={levels} />
          )
        }
      </Charted>
    </div>
  );
}

function useMarks({ product, subscription, source }: Props, candles: ChartCandle[] | undefined, past: boolean): PlacedMark[] {
  const { at } = useRoute();
  const [first, last] = [candles?.[0], candles?.[candles.length - 1]];
  const range = {
    product,
    at,
    from: first?.opened_at,
    to: past && last ? at_ms(ms_of(last.closed_at) + 1) : undefined,
    limit: String(marks_max),
  };
  const of_fills = first !== undefined && subscription !== undefined;
  const fills = useChartData<{ rows: FillRow[] }>(of_fills && 'fills', { ...range, subscription }).data;
  // An intent may be older than its fills.
  const intents = useChartData<{ rows: IntentRow[] }>(of_fills && 'intents', { ...range, from: undefined, subscription }).data;
  const of_signals = first !== undefined && source !== undefined;
  const signals = useChartData<{ rows: SignalRow[] }>(of_signals && 'signals', { ...range, source }).data;
  return useMemo(() => {
    const all = fills && intents ? marks_of_fills(fills.rows, intents.rows) : marks_of_signals(signals?.rows ?? []);
    const end = past && last ? ms_of(last.closed_at) : Infinity;
    return all
      .map((mark) => ({ ...mark, index: candle_index(candles ?? [], mark.at) }))
      .filter((mark) => mark.index >= 0 && ms_of(mark.at) <= end);
  }, [fills, intents, signals, candles, past, last]);
}

type PlotProps = { product: string; chart: CandleChart; marks: PlacedMark[]; levels: Level[] };

function Plot({ product, chart, marks, levels }: PlotProps): JSX.Element {
  const { candles, indicators } = chart;
  const draw = useCallback((colour: Colours) => draw_candles(chart, marks, levels, colour), [chart, marks, levels]);
  const [first, last] = [candles[0]!, candles[candles.length - 1]!];
  const exits = marks.filter(({ kind }) => kind === 'Exit').length;
  const entries = marks.filter(({ kind }) => kind.endsWith('entry')).length;
  const period = `${moment(first.opened_at).slice(0, -3)} to ${moment(last.closed_at).slice(0, -3)}`;
  const description =
    `${candles.length} candles of ${product}, last close ${price(last.close)}. Entries: ${entries}. Exits: ${exits}.` +
    levels.map((level) => ` ${level.name} at ${price(level.price)}.`).join('') +
    (indicators.length ? ` Indicators: ${indicators.join(', ')}.` : '');
  const rows = (): Field[][] => [
    ['Opened', 'Closed', 'Open', 'High', 'Low', 'Close', 'Volume', ...indicators],
    ...candles.map((one) => [
      one.opened_at,
      one.closed_at,
      ...[one.open, one.high, one.low, one.close, one.volume, ...indicators.map((name) => one.indicators[name])].map((value) =>
        value === undefined ? '' : { number: value },
      ),
    ]),
  ];
  return (
    <>
      <ChartCanvas draw={draw} height={380 + 100 * separate_indicators(chart).length} description={description} />
      <div className="chart-foot">
        <p className="muted">
          {period}
          {marks.length >= marks_max && `. Only the newest ${marks_max} trades are marked.`}
        </p>
        <CsvButton label={`Candles of ${product}`} download={() => download_csv(`Candles of ${product}`, rows())} />
      </div>
    </>
  );
}
