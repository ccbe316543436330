// An investor's deposits and withdrawals. The staff can add the capital that moved to and from the subscriptions.
// A payment has one row: its transfer's while that is open, and afterwards its booking's.
import { useState } from 'react';
import type { PaymentRow, TransferRow } from '../api';
import { is_staff, useMe } from '../me';
import { CheckField } from '../parts/command_dialog';
import { Money } from '../parts/figures';
import { no_match, type Filters } from '../parts/history_filters';
import { Paged, usePaged } from '../parts/paged';
import { WhenLoaded } from '../parts/shown';
import { Table } from '../parts/table';
import { When } from '../parts/when';
import { transfers_of } from '../transfer_steps';
import { useWatch } from '../watch';
import { Progress, SupplementLink, TransferList } from './transfers';

const descriptions: Record<PaymentRow['kind'], string> = {
  deposit: 'Deposit',
  withdrawal: 'Withdrawal',
  reversal: 'Reversal',
  allocation: 'Allocated to',
  release: 'Released from',
};

export function LatestPayments({ investor }: { investor: string }): JSX.Element {
  const payments = useWatch('payments', { investor, external: 'true', limit: '3' });
  const open = useWatch('transfers', { investor, open: 'true' }).rows;
  const pending = transfers_of(payments.rows, open);
  return (
    <>
      <TransferList rows={open} brief />
      <WhenLoaded watch={payments} empty="No recent deposits or withdrawals.">
        {({ rows }) => (
          <ul className="plain">
            {rows
              .filter((row) => !pending.has(row.cursor))
              .map((row) => (
                <li key={row.cursor}>
                  <span>
                    {descriptions[row.kind]} <When at={row.at} date seconds={false} />
                  </span>
                  <Money of={row.amount} with_sign />
                </li>
              ))}
          </ul>
        )}
      </WhenLoaded>
    </>
  );
}

function Movement({ of: row, transfer }: { of: PaymentRow; transfer?: TransferRow }): JSX.Element {
  return (
    <>
      {movement_of(row)}
      {transfer?.payee && ` to ${transfer.payee}`}
      {transfer && (transfer.requested_by || transfer.reference || transfer.note || transfer.supplement_period) && (
        <div className="muted outcome">
          <Progress of={transfer} /> <SupplementLink of={transfer} />
        </div>
      )}
    </>
  );
}

const movement_of = (row: PaymentRow): string => `${descriptions[row.kind]} ${row.subscription}`.trim();

export function Payments({ investor, filters }: { investor: string; filters: Filters }): JSX.Element {
  const me = useMe();
  const [allocations, set_allocations] = useState(false);
  const payments = usePaged('payments', { investor, external: allocations ? undefined : 'true', ...filters.params }, 20);
  const transfers = useWatch('transfers', { investor }).rows;
  const transfer_of = transfers_of(payments.watch.rows, transfers);
  const paired = new Set(transfer_of.values());
  const requests = transfers.filter((transfer) => !transfer.open && !transfer.booked_at && !paired.has(transfer));
  return (
    <section className="payments">
      <h2>Deposits and withdrawals</h2>
      <TransferList rows={transfers.filter(({ open }) => open)} />
      {is_staff(me) && (
        <CheckField on={allocations} set={set_allocations}>
          Include allocations to subscriptions
        </CheckField>
      )}
      <Paged of={payments} empty={filters.active ? no_match : 'No deposits or withdrawals yet.'}>
        {({ rows, all }) => (
          <Table
            label="Deposits and withdrawals"
            rows={rows.filter((row) => !transfer_of.get(row.cursor)?.open)}
            all={all}
            id={(row) => row.cursor}
            columns={[
              { head: 'Time', cell: (row) => <When at={row.at} date seconds={false} entry={row.offset} /> },
              {
                head: 'Movement',
                cell: (row) => <Movement of={row} transfer={transfer_of.get(row.cursor)} />,
                exported: movement_of,
                grow: true,
              },
              { head: 'Amount', cell: (row) => <Money of={row.amount} with_sign />, figure: true },
            ]}
          />
        )}
      </Paged>
      {requests.length > 0 && (
        <details>
          <summary>Cancelled and older requests ({requests.length})</summary>
          <TransferList rows={requests} />
        </details>
      )}
    </section>
  );
}
