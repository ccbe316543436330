// A portfolio's weights against its plan, as the lines to display. Pure.
import type { ActualWeight, PlanPart, PlanRow, PortfolioWeights } from './api';
import { hundredths, rounded, sign } from './decimal';
import { abridged, is_held } from './plan_parts';

export type WeightLine = {
  name: string;
  source?: string; // missing for a held part
  colour: string; // a CSS variable
  target?: string;
  mark?: number; // where the target is drawn: as a fraction of the whole equity, like the actual weight
  actual: ActualWeight;
  reserved?: string; // the weight of the rest of a source's capital, unless it rounds to zero; negative under leverage
  share: string; // the actual and the reserved weight together
  drift?: string;
};

const part_colours = 5;
const nothing: ActualWeight = { value: '0' };

const line_of = (name: string, colour: string, actual = nothing): WeightLine => ({ name, colour, actual, share: actual.weight ?? '0' });

/** The parts in the plan's order, the cash, and any money outside the plan. Without `weights`, the lines have only targets. */
export function weight_lines(plan: Pick<PlanRow, 'parts' | 'cash_weight'>, weights?: PortfolioWeights): WeightLine[] {
  const { outside = nothing, cash } = weights ?? {};
  const aim = (target: string) => ({ target, mark: Number(target) * (1 - Number(outside.weight ?? 0)) });
  const part_line = (part: PlanPart, index: number): WeightLine => {
    const own = weights?.parts[index]; // after an edit, the plan may arrive before its weights
    const line = line_of(abridged(part.products, 3), `--series-${index % part_colours}`, own);
    const reserved = own?.reserved.weight ?? '0';
    return {
      ...line,
      source: is_held(part) ? undefined : part.source,
      ...aim(part.weight),
      reserved: sign(rounded(reserved, 3)) === 0 ? undefined : reserved,
      share: own?.with_reserve ?? '0',
      drift: own?.drift,
    };
  };
  return [
    ...plan.parts.map(part_line),
    { ...line_of('Cash', '--line-strong', cash), ...aim(plan.cash_weight) },
    ...(sign(outside.value) === 0 ? [] : [line_of('Outside the plan', '--series-5', outside)]),
  ];
}

/** One decimal place, as `tally plan show` prints it. */
export const weight_text = (weight: string | undefined): string => (weight === undefined ? '–' : `${hundredths(weight, 1)} %`);

/** In percentage points. */
export const drift_text = (drift: string | undefined, with_sign = false): string =>
  drift === undefined ? '–' : `${hundredths(drift, 1, with_sign)} pp`;

export type Slice = { start: number; length: number };

/** Lays weights end to end, in percent of a bar or a ring. A negative weight has no length, and the others then shrink to fit. */
export function slices_of(weights: (string | number | undefined)[]): Slice[] {
  const lengths = weights.map((weight) => Math.max(0, Number(weight ?? 0)));
  const scale = 100 / Math.max(1, lengths.reduce((total, length) => total + length, 0));
  let end = 0;
  return lengths.map((length) => {
    const start = end;
    end += length * scale;
    return { start, length: length * scale };
  });
}
