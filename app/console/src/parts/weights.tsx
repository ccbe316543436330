// Target against actual weights: as two rings, as one bar, and as a table with a bar for each part.
import { sign, size } from '../decimal';
import { drift_text, slices_of, weight_text, type WeightLine } from '../plan_weights';
import { Money } from './figures';
import { PlainTable } from './table';
import './weights.css';

type Props = { lines: WeightLine[] };

const tint = ({ colour }: WeightLine) => ({ color: `var(${colour})` });
const description = (lines: WeightLine[]): string =>
  lines.map(({ name, share, target }) => `${name} ${weight_text(share)}, target ${weight_text(target ?? '0')}`).join('; ');

export function WeightRings({ lines }: Props): JSX.Element {
  const gap = 0.4;
  const ring = (weight: 'share' | 'mark', radius: number, width: number): JSX.Element[] =>
    slices_of(lines.map((line) => line[weight])).map(({ start, length }, index) => (
      <circle
        key={index}
        r={radius}
        pathLength={100}
        strokeWidth={width}
        strokeDasharray={`${Math.max(0, length - gap)} 200`}
        strokeDashoffset={-start}
        style={tint(lines[index]!)}
      />
    ));
  return (
    <figure className="chart weight-rings">
      <svg viewBox="-50 -50 100 100" role="img" aria-label={description(lines)}>
        <g>{ring('share', 42, 15)}</g>
        <g>{ring('mark', 30, 4)}</g>
      </svg>
      <figcaption className="muted">Actual outside, target inside</figcaption>
    </figure>
  );
}

/** The actual weights, above a thin line of the targets. */
export function WeightStack({ lines }: Props): JSX.Element {
  const row = (weight: 'share' | 'mark', y: number, height: number): JSX.Element[] =>
    slices_of(lines.map((line) => line[weight])).map(({ start, length }, index) => (
      <rect key={index} x={`${start}%`} width={`${length}%`} y={y} height={height} style={tint(lines[index]!)} />
    ));
  return (
    <svg className="chart weight-stack" role="img" aria-label={description(lines)}>
      <g>{row('share', 0, 12)}</g>
      <g>{row('mark', 13, 5)}</g>
    </svg>
  );
}

/** `full` is the weight at the bar's end. */
function WeightBar({ of: line, full }: { of: WeightLine; full: number }): JSX.Element {
  const place = (weight: number): string => `${(100 * Math.max(0, weight)) / full}%`;
  return (
    <svg className="weight-bar" style={tint(line)} aria-hidden="true">
      <rect className="track" width="100%" />
      <rect className="reserved" width={place(Number(line.share))} />
      <rect width={place(Math.min(Number(line.actual.weight ?? 0), Number(line.share)))} />
      {line.mark !== undefined && <line x1={place(line.mark)} x2={place(line.mark)} y2="100%" />}
    </svg>
  );
}

export const PartName = ({ of: line }: { of: WeightLine }): JSX.Element => (
  <span className="chart part-name">
    <i style={tint(line)} />
    {line.name}
  </span>
);

export const ActualShare = ({ of: { actual, reserved } }: { of: WeightLine }): JSX.Element => (
  <span className="figure">
    {weight_text(actual.weight)}
    {reserved && (
      <small className="below">
        {sign(reserved) < 0 ? ` − ${weight_text(size(reserved))} borrowed` : ` + ${weight_text(reserved)} reserved`}
      </small>
    )}
  </span>
);

export function WeightTable({ lines, label }: Props & { label: string }): JSX.Element {
  const full = 1.05 * Math.max(0.01, ...lines.flatMap(({ share, mark = 0 }) => [Number(share), mark]));
  return (
    <div className="chart weights">
      <PlainTable label={label}>
        <thead>
          <tr>
            <th scope="col">Part</th>
            {['Target', 'Actual', 'Drift', 'Value'].map((head) => (
              <th key={head} scope="col" className={`right ${head === 'Value' ? 'wide' : ''}`}>
                {head}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {lines.map((line, index) => (
            <tr key={index}>
              <td>
                <PartName of={line} /> {line.source && <span className="muted">follows {line.source}</span>}
                <WeightBar of={line} full={full} />
              </td>
              <td className="right figure">{weight_text(line.target)}</td>
              <td className="right">
                <ActualShare of={line} />
              </td>
              <td className="right figure">{line.drift && drift_text(line.drift, true)}</td>
              <td className="right wide">
                <Money of={line.actual.value} />
              </td>
            </tr>
          ))}
        </tbody>
      </PlainTable>
      <p className="muted">
        The mark on a bar is its target. Drift is the distance from it in percentage points (pp). Unpaid income and fees count as cash here.
        {lines.some(({ reserved }) => reserved && sign(reserved) > 0) &&
          ' Reserved money waits for a signal, and counts towards its part.'}
        {lines.some(({ target }) => !target) && ' Targets and drift leave out the money outside the plan, as a rebalance does.'}
      </p>
    </div>
  );
}
