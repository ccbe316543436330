// How a fact, such as a dividend or a split, was allocated to the investors.
import type { BookingRow } from '../api';
import { sign } from '../decimal';
import { fee_kinds } from '../fact_forms';
import { AccountDay } from '../parts/calendar';
import { Money, Quantity } from '../parts/figures';
import { InvestorName } from '../parts/investor_name';
import { Paged, usePaged } from '../parts/paged';
import { Table } from '../parts/table';

const amount = (of: string, currency: string): JSX.Element => (
  <Money of={sign(of) === 0 ? undefined : of} with_sign currency={currency} />
);

const Change = ({ of: row }: { of: BookingRow }): JSX.Element => (
  <>
    {sign(row.position_change) !== 0 && <Quantity of={row.position_change} with_sign />}
    {sign(row.delivered) !== 0 && ` ${row.delivered} delivered to ${row.receiver}`}
  </>
);

export function Bookings({ fact }: { fact: string }): JSX.Element {
  const bookings = usePaged('bookings', { fact }, 100);
  return (
    <Paged of={bookings} empty="It has no recent allocation.">
      {({ rows, all }) => (
        <Table
          label="Bookings"
          rows={rows}
          all={all}
          id={(row) => row.cursor}
          columns={[
            { head: 'Date', cell: (row) => <AccountDay at={row.at} /> },
            { head: 'Investor', cell: (row) => <InvestorName of={row.investor} />, grow: true },
            { head: 'Subscription', cell: (row) => row.subscription, wide: true },
            { head: 'Position change', cell: (row) => <Change of={row} />, figure: true, wide: true },
            { head: 'Tax', cell: (row) => amount(row.tax, row.currency), figure: true, wide: true },
            {
              head: 'Unpaid',
              title: 'The change of the amount that is due but not paid yet',
              cell: (row) => amount(fee_kinds.includes(row.kind) ? '0' : row.unpaid, row.currency), // fee accruals are not listed
              figure: true,
            },
            { head: 'Cash', cell: (row) => amount(row.cash, row.currency), figure: true },
          ]}
        />
      )}
    </Paged>
  );
}
