// The subscriptions whose position differs from their source's direction, and the late entry for those that missed a signal.
import { useState } from 'react';
import type { PositionMismatch } from '../api';
import { InvestorName, useNames } from '../parts/investor_name';
import { command, useRequest } from '../request';
import { is_operator, useMe } from '../me';
import { Dialog } from '../parts/dialog';
import { Quantity } from '../parts/figures';
import { ServerText } from '../parts/server_text';
import { ErrorNotice } from '../parts/shown';
import { Table } from '../parts/table';
import { useRoute } from '../route';
import { holding_source, source_label } from '../sources';
import { useCondition } from '../status';
import { moment } from '../time';
import { useWatch } from '../watch';

const direction_of = (row: PositionMismatch): string => ['short', 'flat', 'long'][Number(row.source_direction) + 1] ?? '';

const reason_of = ({ summary, expires_at }: PositionMismatch): string =>
  summary + (expires_at ? ` The entry expires on ${moment(expires_at)}.` : '');

export const can_enter_late = (row: PositionMismatch): boolean =>
  row.status === 'missed' && direction_of(row) !== 'flat' && !['INACTIVE', 'PRODUCT_ENDED'].includes(row.rule);

export function Mismatches(): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const [entering, set_entering] = useState<PositionMismatch>();
  // Omit rows that are shown elsewhere: open orders have their own table, and the first missed signals are in the task list.
  const { tasks } = useCondition();
  const is_task = (name: string): boolean => tasks.some(({ code, subject }) => code === 'POSITIONS_DIFFER' && subject === name);
  const rows = useWatch('mismatches').rows.filter((row) => row.rule !== 'ORDER_OPEN' && (at || !is_task(row.subscription)));
  const can_enter = (row: PositionMismatch): boolean => is_operator(me) && !at && can_enter_late(row);
  return (
    <>
      {rows.length > 0 && (
        <section className="mismatches">
          <h2>Positions that differ from their source</h2>
          <Table
            label="Differences from the source"
            rows={rows}
            id={(row) => row.subscription}
            columns={[
              { head: 'Investor', cell: (row) => <InvestorName of={row.investor} /> },
              { head: 'Product', cell: (row) => row.product },
              { head: 'Source', cell: (row) => `${source_label(row.source)}: ${direction_of(row)}`, wide: true },
              { head: 'Position', cell: (row) => <Quantity of={row.position} with_sign />, figure: true, wide: true },
              { head: 'Reason', cell: (row) => <ServerText of={reason_of(row)} />, grow: true },
              {
                head: 'Entry',
                cell: (row) => (can_enter(row) ? <button onClick={() => set_entering(row)}>Enter now…</button> : row.status),
              },
            ]}
          />
        </section>
      )}
      {entering && <LateEntry rows={[entering]} close={() => set_entering(undefined)} />}
    </>
  );
}

/** The late entry for subscriptions that missed a signal. All `rows` have the same source and product. */
export function LateEntry({
  rows,
  accept,
  close,
}: {
  rows: PositionMismatch[];
  accept?: boolean;
  close: () => void;
}): JSX.Element | null {
  const request = useRequest(async (key) => {
    const refusals: unknown[] = []; // continue with the other subscriptions after a refusal
    for (const [index, { subscription }] of rows.entries())
      await command({ message: 'EnterLate', subscription, ...(accept && { accept }) }, `${key}-${index}`).catch((refusal) =>
        refusals.push(refusal),
      );
    if (refusals.length > 0) throw refusals[0];
    return true;
  });
  const name_of = useNames();
  const [row] = rows;
  if (!row) return null;
  const whom = rows.length === 1 ? name_of(row.investor) : `${rows.length} subscriptions`;
  const investors = [...new Set(rows.map(({ investor }) => name_of(investor)))].join(', ');
  const occasion = row.source === holding_source ? 'rebalance' : 'signal';
  const entry = row.entry_size ? 'Complete the entry in' : `Go ${direction_of(row)}`;
  return (
    <Dialog title={`${accept ? 'Missed' : 'Late'} entry for ${whom}`} close={close}>
      {request.answer ? (
        <>
          <p role="status">
            {accept
              ? 'The missed entry was accepted.'
              : 'The entry was requested. If it is denied or has to wait, the list shows the reason.'}
          </p>
          <button className="main" onClick={close}>
            Done
          </button>
        </>
      ) : (
        <>
          <p>
            {accept
              ? `Leave ${row.product} as it is for ${investors} until the next ${occasion}? No order is sent, and you can still enter later.`
              : `${entry} ${row.product} for ${investors}? The entry is sized at the current price, and must pass the risk checks.`}
          </p>
          {request.problem && <ErrorNotice problem={request.problem} />}
          <div className="row">
            <button onClick={close}>Cancel</button>
            <button className="main" disabled={request.busy} onClick={() => void request.run()}>
              {accept ? 'Accept' : 'Confirm entry'}
            </button>
          </div>
        </>
      )}
    </Dialog>
  );
}
