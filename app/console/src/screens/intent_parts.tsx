// Shared components for an intent (the trade that one subscription requests): its table row, its outcome and its fills.
import type { FillRow, IntentRow } from '../api';
import { sign, signed } from '../decimal';
import { Quantity } from '../parts/figures';
import { Table } from '../parts/table';
import { When } from '../parts/when';
import { to } from '../route';

export const fill_kind_labels: Record<FillRow['kind'], string> = {
  market: 'filled at the broker',
  internal: 'matched between investors, no fees',
  drift: 'difference from the broker’s records, assigned by an operator',
  correction: 'broker correction',
};

export const IntentTable = ({ rows, all }: { rows: IntentRow[]; all?: () => Promise<IntentRow[]> }): JSX.Element => (
  <Table
    label="Intents"
    rows={rows}
    all={all}
    id={(row) => row.intent}
    href={(row) => to('why', row.intent)}
    columns={[
      { head: 'Intent', cell: (row) => row.intent },
      { head: 'Time', cell: (row) => <When at={row.at} date />, wide: true },
      { head: 'Product', cell: (row) => row.product, wide: true },
      { head: 'Requested', cell: (row) => <Quantity of={row.wanted} with_sign />, figure: true },
      { head: 'Filled', cell: (row) => <Quantity of={row.filled} with_sign />, figure: true },
      { head: 'Status', cell: outcome, grow: true },
    ]}
  />
);

export const outcome = ({ state, filled, cause, why }: IntentRow): JSX.Element =>
  state === 'working' ? (
    <>open</>
  ) : state === 'done' ? (
    <span className="muted">filled</span>
  ) : (
    <span className={sign(filled) ? 'muted' : ''} title={why}>
      {sign(filled) ? 'partially filled' : 'not filled'}
      {cause && `: ${cause}`}
    </span>
  );

/** "from −1.414 to +1.418" */
export const position_change_text = (target: string, before: string): string => `from ${signed(before)} to ${signed(target)}`;
