// What is said of a strategy wherever it stands: its switch, what it wants, what was held back.
import type { Strategy } from '../ask_strategy';

export const OfNow = (): JSX.Element => (
  <p className="muted">
    A strategy’s status is always the current one, but amounts and positions are shown as of the time selected in the time bar.
  </p>
);

export const Switched = ({ of: { running } }: { of: Strategy }): JSX.Element =>
  running ? <span className="working">enabled</span> : <span className="loss">disabled</span>;

const directions = ['short', 'flat', 'long'] as const;
export const wants = ({ roles }: Strategy): string =>
  roles.map(({ product, direction }) => `${directions[direction + 1]} ${product}`).join(', ');

export const held_back = (row: Strategy): number =>
  row.withheld_switched_off + row.withheld_rate_limit + row.withheld_stop + row.withheld_by_model + row.late_openings;
