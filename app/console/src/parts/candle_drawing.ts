// The datasets and axes of a price chart. The x axis counts candles, so a closed market leaves no gap.
import type { CandleChart } from '../api';
import { grouped, price } from '../decimal';
import { moment, ms_of, zone_name } from '../time';
import { tick_label, time_ticks } from '../time_axis';
import { candle_index, type MarkKind, type TradeMark } from '../trade_marks';
import { place_level, type Level } from '../trade_text';
import { figure_text, line, value_axis, type Colours, type Drawing, type Options, type Series } from './chart_canvas';

export type PlacedMark = TradeMark & { index: number };

const series_colours = 6;
const mark_styles: { kind: MarkKind; shape: 'triangle' | 'rectRot' | 'circle'; rotation: number; fill: string }[] = [
  { kind: 'Long entry', shape: 'triangle', rotation: 0, fill: 'accent' },
  { kind: 'Short entry', shape: 'triangle', rotation: 180, fill: 'danger' },
  { kind: 'Exit', shape: 'rectRot', rotation: 0, fill: 'ink' },
  { kind: 'Other fill', shape: 'circle', rotation: 0, fill: 'faint' },
];

/** The indicators that get a pane of their own, because their values are not near the price. */
export function separate_indicators({ candles, indicators }: CandleChart): string[] {
  return indicators.filter((name) =>
    candles.some(({ close, indicators: values }) => Math.abs(Number(values[name] ?? close) / Number(close) - 1) > 0.5),
  );
}

function candle_series({ candles }: CandleChart, colour: Colours): Series[] {
  const colours = candles.map(({ open, close }) => colour(Number(close) < Number(open) ? 'loss' : 'gain'));
  const bars = (from: 'low' | 'open', to: 'high' | 'close', shape: object): Series => ({
    type: 'bar',
    label: '',
    data: candles.map((candle, x) => ({ x, y: [Number(candle[from]), Number(candle[to])] })),
    backgroundColor: colours,
    order: 2,
    ...{ grouped: false, ...shape }, // Chart.js has the option, but its types lack it
  });
  return [
    bars('open', 'close', { barPercentage: 0.7, categoryPercentage: 1, minBarLength: 1 }),
    bars('low', 'high', { barThickness: 1 }),
  ];
}

function candle_tooltip({ candles, indicators }: CandleChart, marks: PlacedMark[]): Options['plugins'] {
  return {
    tooltip: {
      displayColors: false,
      filter: (_, place) => place === 0,
      callbacks: {
        title: ([item]) => {
          const opened = item && candles[item.parsed.x]?.opened_at;
          return opened ? `${moment(opened).slice(0, -3)} ${zone_name(opened)}` : '';
        },
        label: ({ parsed: { x } }) => {
          const candle = candles[x];
          if (!candle) return [];
          return [
            `Open ${price(candle.open)}, close ${price(candle.close)}`,
            `High ${price(candle.high)}, low ${price(candle.low)}`,
            `Volume ${grouped(candle.volume)}`,
            ...indicators
              .filter((name) => name in candle.indicators)
              .map((name) => `${name} ${figure_text(Number(Number(candle.indicators[name]).toPrecision(7)))}`),
            ...marks
              .filter(({ index }) => index === x)
              .slice(0, 8)
              .map(({ kind, text }) => `${kind}: ${text}`),
          ];
        },
      },
    },
  };
}

/** A line runs from the entry's candle to the right edge. A distant level is only an arrow at that edge. */
function level_series({ candles }: CandleChart, { name, price: level, since }: Level, colour: Colours): Series {
  const prices = candles.flatMap(({ low, high }) => [Number(low), Number(high)]);
  const { y, beyond } = place_level(Number(level), Math.min(...prices), Math.max(...prices));
  const [label, ink, end] = [`${name} ${price(level)}`, colour(name === 'Entry' ? 'ink' : 'danger'), Math.max(candles.length, 20)];
  if (beyond) {
    const arrow = { pointStyle: 'triangle', pointRotation: beyond === 'below' ? 180 : 0, pointRadius: 7 } as const;
    const hollow = { ...arrow, backgroundColor: colour('sheet'), clip: 10, order: 1, yAxisID: 'y' }; // filled arrows mark entries
    return line(`${label}, ${beyond} the chart`, ink, [{ x: end, y }], hollow);
  }
  const data = [Math.max(0, candle_index(candles, since)), end].map((x) => ({ x, y }));
  return line(label, ink, data, { borderDash: name === 'Stop' ? [] : [5, 4], pointHoverRadius: 0, order: 1, yAxisID: 'y' });
}

export function draw_candles(chart: CandleChart, marks: PlacedMark[], levels: Level[], colour: Colours): Drawing {
  const { candles, indicators } = chart;
  const panes = separate_indicators(chart);
  const opens = candles.map(({ opened_at }) => ms_of(opened_at));
  const [from, to] = [opens[0] ?? 0, opens[opens.length - 1] ?? 0];
  const lines = indicators.map((name, index) =>
    line(
      name,
      colour(`series-${index % series_colours}`),
      candles.map((candle, x) => ({ x, y: name in candle.indicators ? Number(candle.indicators[name]) : null })),
      { yAxisID: panes.includes(name) ? `y-${name}` : 'y', order: 1, spanGaps: true },
    ),
  );
  const points = mark_styles.flatMap(({ kind, shape, rotation, fill }) => {
    const data = marks
      .filter((mark) => mark.kind === kind)
      .map(({ index, price: at }) => ({ x: index, y: Number(at ?? candles[index]?.close) }))
      .sort((a, b) => a.x - b.x);
    const style = {
      pointStyle: shape,
      pointRotation: rotation,
      pointRadius: 7,
      pointHoverRadius: 8,
      borderColor: colour('sheet'),
    };
    return data.length
      ? [line(kind, colour(fill), data, { ...style, showLine: false, borderWidth: 1, order: 0, yAxisID: 'y' })]
      : [];
  });
  const pane = (weight: number, stackWeight: number): object => ({
    axis: 'y',
    stack: 'panes',
    stackWeight,
    weight,
    offset: true,
    beginAtZero: false,
  });
  const scales: Options['scales'] = {
    x: {
      type: 'linear',
      min: -1,
      max: Math.max(candles.length, 20),
      offset: false,
      grid: { color: colour('line'), borderColor: colour('line-strong'), offset: false },
      afterBuildTicks: (axis) => {
        const times = time_ticks(from, to, Math.max(3, Math.floor(axis.chart.width / 100)));
        axis.ticks = [...new Set(times.map((time) => opens.findIndex((open) => open >= time)))].map((value) => ({ value }));
      },
      ticks: { color: colour('faint'), maxRotation: 0, callback: (index) => tick_label(opens[Number(index)] ?? to, to - from) },
    },
    y: value_axis(colour, figure_text, pane(0, 3)),
  };
  for (const [index, name] of panes.entries())
    scales[`y-${name}`] = value_axis(colour, figure_text, {
      ...pane(index + 1, 1),
      title: { display: true, text: name, color: colour('muted') },
      ticks: { color: colour('faint'), maxTicksLimit: 4, callback: (value: number) => figure_text(value) },
    });
  return {
    datasets: [
      ...candle_series(chart, colour),
      ...lines,
      ...points,
      ...levels.map((level) => level_series(chart, level, colour)),
    ],
    options: { scales, plugins: candle_tooltip(chart, marks) },
  };
}
