// An investor's deposits and withdrawals, and optionally the capital that moved to and from their subscriptions.
import { useState } from 'react';
import type { PaymentRow } from '../api';
import { CheckField } from '../parts/command_dialog';
import { Money } from '../parts/figures';
import { no_match, useHistoryFilters } from '../parts/history_filters';
import { Paged, usePaged } from '../parts/paged';
import { WhenLoaded } from '../parts/shown';
import { Table } from '../parts/table';
import { When } from '../parts/when';
import { useWatch } from '../watch';

const descriptions: Record<PaymentRow['kind'], string> = {
  deposit: 'Deposit',
  withdrawal: 'Withdrawal',
  reversal: 'Reversal',
  allocation: 'Allocated to',
  release: 'Released from',
};

export function LatestPayments({ investor }: { investor: string }): JSX.Element {
  const payments = useWatch('payments', { investor, external: 'true', limit: '3' });
  return (
    <WhenLoaded watch={payments} empty="No recent deposits or withdrawals.">
      {({ rows }) => (
        <ul className="plain">
          {rows.map((row) => (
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
  );
}

export function Payments({ investor }: { investor: string }): JSX.Element {
  const [allocations, set_allocations] = useState(false);
  const filters = useHistoryFilters([]);
  const payments = usePaged('payments', { investor, external: allocations ? undefined : 'true', ...filters.params }, 20);
  return (
    <section className="payments">
      <h2>Cash movements</h2>
      {filters.form}
      <CheckField on={allocations} set={set_allocations}>
        Include allocations to subscriptions
      </CheckField>
      <Paged of={payments} empty={filters.active ? no_match : 'No deposits or withdrawals yet.'}>
        {({ rows, all }) => (
          <Table
            label="Cash movements"
            rows={rows}
            all={all}
            id={(row) => row.cursor}
            columns={[
              { head: 'Time', cell: (row) => <When at={row.at} date seconds={false} entry={row.offset} /> },
              { head: 'Movement', cell: (row) => `${descriptions[row.kind]} ${row.subscription}`.trim(), grow: true },
              { head: 'Amount', cell: (row) => <Money of={row.amount} with_sign />, figure: true },
            ]}
          />
        )}
      </Paged>
    </section>
  );
}
