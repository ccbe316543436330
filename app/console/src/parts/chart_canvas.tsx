// A Chart.js chart as a React component, in the colours of the current theme.
import {
  BarController,
  BarElement,
  Chart,
  Filler,
  Legend,
  LinearScale,
  LineController,
  LineElement,
  PointElement,
  Tooltip,
  type ChartDataset,
  type ChartOptions,
} from 'chart.js';
import { useEffect, useLayoutEffect, useRef, useState, type ReactNode } from 'react';
import type { ChartData } from '../chart_data';
import { at_ms, moment, zone_name } from '../time';
import { tick_label, time_ticks } from '../time_axis';
import { summary_of } from '../wire';
import './charts.css';
import { Empty, Loading, ErrorNotice } from './shown';

Chart.register(BarController, BarElement, Filler, Legend, LinearScale, LineController, LineElement, PointElement, Tooltip);

export type Point = { x: number; y: number | [number, number] | null };
export type Series = ChartDataset<'line' | 'bar', Point[]>;
export type Options = ChartOptions<'line' | 'bar'>;
export type Axis = NonNullable<Options['scales']>[string];
export type Colours = (name: string) => string;
export type Drawing = { datasets: Series[]; options: Options };

/** Changes whenever the theme does. */
function useThemeVersion(): number {
  const [version, set_version] = useState(0);
  useEffect(() => {
    const changed = (): void => set_version((before) => before + 1);
    const system = matchMedia('(prefers-color-scheme: dark)');
    const observer = new MutationObserver(changed);
    observer.observe(document.documentElement, { attributeFilter: ['data-theme'] });
    system.addEventListener('change', changed);
    return () => {
      observer.disconnect();
      system.removeEventListener('change', changed);
    };
  }, []);
  return version;
}

/** `draw` should be memoized. `description` replaces the picture for screen readers. */
export function ChartCanvas({
  draw,
  description,
  height,
}: {
  draw: (colour: Colours) => Drawing;
  description: string;
  height: number;
}): JSX.Element {
  const canvas = useRef<HTMLCanvasElement>(null);
  const chart = useRef<Chart<'line' | 'bar', Point[]>>();
  const theme = useThemeVersion();
  // The colours are read from the page, so they change with the theme.
  useLayoutEffect(() => {
    if (!canvas.current) return;
    const style = getComputedStyle(canvas.current);
    const colour: Colours = (name) => style.getPropertyValue(`--${name}`).trim();
    Chart.defaults.font.family = style.fontFamily;
    const { datasets, options } = draw(colour);
    chart.current ??= new Chart(canvas.current, {
      type: 'line',
      data: { datasets: [] },
      options: { maintainAspectRatio: false },
    });
    const shown = chart.current;
    const hidden = new Set(shown.data.datasets.filter((_, index) => !shown.isDatasetVisible(index)).map(({ label }) => label));
    shown.data.datasets = datasets.map((dataset) => ({ ...dataset, hidden: hidden.has(dataset.label) }));
    shown.options = {
      animation: false,
      maintainAspectRatio: false,
      color: colour('muted'),
      interaction: { mode: 'nearest', axis: 'x', intersect: false },
      ...options,
      plugins: {
        ...options.plugins,
        legend: {
          position: 'bottom',
          labels: { usePointStyle: true, boxWidth: 16, boxHeight: 8, filter: ({ text }) => text !== '' },
        },
      },
    };
    shown.update();
  }, [draw, theme]);
  useEffect(
    () => () => {
      chart.current?.destroy();
      chart.current = undefined;
    },
    [],
  );
  return (
    <div className="chart-box" style={{ height }}>
      <canvas ref={canvas} role="img" aria-label={description} />
    </div>
  );
}

export const line = (
  label: string,
  colour: string,
  data: Point[],
  more: Partial<ChartDataset<'line', Point[]>> = {},
): Series => ({
  type: 'line',
  label,
  data,
  borderColor: colour,
  backgroundColor: colour,
  borderWidth: 1.5,
  pointRadius: data.length === 1 ? 3 : 0,
  pointStyle: data.length === 1 ? 'circle' : 'line',
  ...more,
});

export const figure_text = (value: number, places = 8): string =>
  value.toLocaleString('en-US', { maximumFractionDigits: places }).replace('-', '−');

export const return_text = (value: number, places = 2): string => `${value > 0 ? '+' : ''}${figure_text(value * 100, places)} %`;

export const value_axis = (colour: Colours, text: (value: number) => string, more: object = {}): Axis => ({
  type: 'linear',
  position: 'right',
  grid: { color: colour('line'), drawBorder: false },
  ticks: { color: colour('faint'), maxTicksLimit: 9, callback: (value) => text(Number(value)) },
  ...more,
});

/** Options for lines over time in ms. */
export function time_options(colour: Colours, from: number, to: number, y: Axis, text: (value: number) => string): Options {
  const [min, max] = from < to ? [from, to] : [from - 60_000, to + 60_000];
  return {
    scales: {
      x: {
        type: 'linear',
        min,
        max,
        grid: { color: colour('line'), borderColor: colour('line-strong') },
        afterBuildTicks: (axis) => {
          axis.ticks = time_ticks(min, max, Math.max(3, Math.floor(axis.chart.width / 100))).map((value) => ({ value }));
        },
        ticks: { color: colour('faint'), maxRotation: 0, callback: (value) => tick_label(Number(value), max - min) },
      },
      y,
    },
    plugins: {
      tooltip: {
        filter: ({ dataset }) => dataset.label !== '',
        callbacks: {
          title: ([item]) => (item ? `${moment(at_ms(item.parsed.x))} ${zone_name(at_ms(item.parsed.x))}` : ''),
          label: ({ dataset, parsed }) => `${dataset.label}: ${text(parsed.y)}`,
        },
      },
    },
  };
}

/** The loading, failed and out-of-date states of a chart. */
export function Charted<Data extends { stale: boolean }>({
  of: { data, problem, computing },
  children,
}: {
  of: ChartData<Data>;
  children: (data: Data) => ReactNode;
}): JSX.Element {
  if (!data && problem)
    return problem.status >= 502 ? <Empty>The chart is unavailable: {summary_of(problem)}</Empty> : <ErrorNotice problem={problem} />;
  if (!data) return computing ? <Empty>The chart is being computed from the history. It will appear here.</Empty> : <Loading />;
  return (
    <>
      {children(data)}
      {computing && <p className="muted">The chart is being updated.</p>}
      {(problem || data.stale) && (
        <p className="loss">
          The chart is out of date. {problem ? summary_of(problem) : 'The leader or the broker is unreachable.'}
        </p>
      )}
    </>
  );
}

/** A group of buttons of which one is pressed. */
export function Segments<Choice extends string>({
  label,
  choices,
  chosen,
  choose,
}: {
  label: string;
  choices: readonly Choice[];
  chosen: Choice;
  choose: (choice: Choice) => void;
}): JSX.Element {
  return (
    <div className="segments" role="group" aria-label={label}>
      {choices.map((choice) => (
        <button key={choice} type="button" className="quiet" aria-pressed={choice === chosen} onClick={() => choose(choice)}>
          {choice}
        </button>
      ))}
    </div>
  );
}
