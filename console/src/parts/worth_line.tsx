// What somebody was worth over time, against what they paid in: above it a gain, below it a loss. A click goes to that moment.
import { useContext, useEffect, useId, useMemo, useRef, useState, type PointerEvent } from 'react';
import type { WorthRow } from '../api';
import { minus, money, signed } from '../decimal';
import { go } from '../route';
import { moment, ms_of } from '../time';
import { MoneyPlaces } from './figures';

const height = 232;
const [above, below, right] = [12, 24, 96];

// Numbers are good enough for places on a screen.
type Dot = { x: number; worth: number; paid: number; row: WorthRow };

export function WorthLine({ rows, at }: { rows: WorthRow[]; at: string | undefined }): JSX.Element | null {
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box);
  const [pointed, set_pointed] = useState<Dot>();
  const id = useId();
  const places = useContext(MoneyPlaces);
  const known = useMemo(() => {
    const in_time = [...rows].sort((a, b) => ms_of(a.at) - ms_of(b.at));
    return in_time.slice(
      Math.max(
        0,
        in_time.findIndex((row) => Number(row.paid_in) !== 0),
      ),
    );
  }, [rows]);

  const first = ms_of(known[0]?.at ?? ''),
    last = ms_of(known[known.length - 1]?.at ?? '');
  const all = known.flatMap((row) => [Number(row.worth), Number(row.paid_in)]);
  const [low, high] = [Math.min(...all), Math.max(...all)];
  const room = width - right;
  const x = (when: string): number => ((ms_of(when) - first) / (last - first || 1)) * room;
  const y = (value: number): number => above + ((high - value) / (high - low || 1)) * (height - above - below);
  const dots = known.map<Dot>((row) => ({ x: x(row.at), worth: y(Number(row.worth)), paid: y(Number(row.paid_in)), row }));
  const end = dots[dots.length - 1];
  if (known.length < 2 || !end) return <div ref={box} />;

  const worth = dots.map((dot) => `${dot.x.toFixed(1)},${dot.worth.toFixed(1)}`).join('L');
  // Money comes and goes at once: a step, not a slope.
  const paid = dots
    .map((dot, index) => (index ? `H${dot.x.toFixed(1)}V${dot.paid.toFixed(1)}` : `${dot.x.toFixed(1)},${dot.paid.toFixed(1)}`))
    .join('');
  const nearest = (event: PointerEvent): Dot | undefined => {
    const from = box.current?.getBoundingClientRect().left ?? 0;
    return dots.reduce(
      (best, dot) => (Math.abs(dot.x - event.clientX + from) < Math.abs(best.x - event.clientX + from) ? dot : best),
      end,
    );
  };
  const shown = pointed ?? end;
  const now_x = at && !/^\d+$/.test(at) ? Math.max(0, Math.min(room, x(at))) : undefined;

  return (
    <div ref={box} className="worth-line" onPointerLeave={() => set_pointed(undefined)}>
      <svg
        width={width}
        height={height}
        role="img"
        aria-label={`Equity curve, ending at ${money(end.row.worth, places)} on ${moment(end.row.at)}`}
        onPointerMove={(event) => set_pointed(nearest(event))}
        onClick={() => pointed && go({ at: pointed.row.at })}
      >
        <clipPath id={`${id}above`}>
          <path d={`M${paid}V0H0Z`} />
        </clipPath>
        <clipPath id={`${id}below`}>
          <path d={`M${paid}V${height}H0Z`} />
        </clipPath>
        <path className="won" clipPath={`url(#${id}above)`} d={`M0,${height}L${worth}V${height}Z`} />
        <path className="lost" clipPath={`url(#${id}below)`} d={`M0,0L${worth}V0Z`} />
        <path className="paid" d={`M${paid}`} />
        <path className="line" d={`M${worth}`} />
        {now_x !== undefined && <path className="moment" d={`M${now_x},0V${height - below}`} />}
        {pointed && <path className="pointer" d={`M${pointed.x},0V${height - below}`} />}
        <circle cx={shown.x} cy={shown.worth} r={3.5} />
        <text x={room + 8} y={end.paid + 4} className="faint">
          Net deposits
        </text>
        {Math.abs(end.paid - end.worth) > 14 && (
          <text x={room + 8} y={end.worth + 4}>
            {money(end.row.worth, places)}
          </text>
        )}
        <text x={0} y={height - 6} className="faint">
          {moment(known[0]?.at ?? '').slice(0, -3)}
        </text>
        <text x={room} y={height - 6} textAnchor="end" className="faint">
          {moment(end.row.at).slice(0, -3)}
        </text>
      </svg>
      <p className="figure muted" aria-hidden={!pointed}>
        {pointed ? (
          <>
            {moment(pointed.row.at)}: equity <strong>{money(pointed.row.worth, places)}</strong>, P&amp;L{' '}
            {signed(minus(pointed.row.worth, pointed.row.paid_in), places)}. Click the chart to view the account as of that time.
          </>
        ) : (
          ' '
        )}
      </p>
    </div>
  );
}

export function useWidth(box: React.RefObject<HTMLElement>): number {
  const [width, set_width] = useState(0);
  useEffect(() => {
    if (!box.current) return undefined;
    const observer = new ResizeObserver(([entry]) => entry && set_width(Math.floor(entry.contentRect.width)));
    observer.observe(box.current);
    return () => observer.disconnect();
  }, [box]);
  return width;
}
