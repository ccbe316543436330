// The Orders screen: open orders and order history. The trades of all investors in a product are netted into one order.
import type { OrderRow } from '../api';
import { Money, Price, Quantity } from '../parts/figures';
import { no_match, useHistoryFilters } from '../parts/history_filters';
import { Paged, usePaged } from '../parts/paged';
import { Table } from '../parts/table';
import { useChoice } from '../parts/tabs';
import { When } from '../parts/when';
import { useWatch } from '../watch';

export function Orders(): JSX.Element {
  const [tab, tabs] = useChoice('show', { all: 'All', open: 'Open' });
  const filters = useHistoryFilters([
    { name: 'product', label: 'Product', known: useWatch('prices').rows.map((row) => row.product) },
  ]);
  const orders = usePaged('orders', { ...filters.params, open: tab === 'open' ? 'true' : undefined });
  return (
    <>
      <header className="head">
        <h1>Orders</h1>
      </header>
      {tabs}
      {filters.form}
      <Paged
        of={orders}
        empty={
          filters.active
            ? no_match
            : tab === 'open'
              ? 'No open orders.'
              : 'No orders yet. An order is sent when a trading signal changes an investor’s position.'
        }
      >
        {({ rows, all }) => (
          <Table
            label="Orders"
            rows={rows}
            all={all}
            id={(row) => row.order}
            columns={[
              { head: 'Sent', cell: (row) => <When at={row.commanded_at} date entry={row.offset} /> },
              { head: 'Product', cell: (row) => row.product },
              { head: 'Side', cell: (row) => row.side },
              { head: 'Quantity', cell: (row) => <Quantity of={row.quantity} />, figure: true },
              { head: 'Filled', cell: (row) => <Quantity of={row.cumulative} />, figure: true, wide: true },
              {
                head: 'Avg price',
                cell: (row) => <Price of={row.average_price} />,
                figure: true,
                wide: true,
                title: 'Average fill price',
              },
              { head: 'Fees', cell: (row) => <Money of={row.fees} />, figure: true, wide: true },
              { head: 'Status', cell: (row) => <Status of={row} /> },
              { head: 'Reason', cell: (row) => <span className="muted">{row.reason}</span>, wide: true, grow: true },
              {
                head: 'Order',
                cell: (row) => (
                  <span className="faint" title={`Client order ID ${row.order}, broker order ID ${row.venue_order || 'unknown'}`}>
                    {row.batch}
                  </span>
                ),
                wide: true,
              },
            ]}
          />
        )}
      </Paged>
    </>
  );
}

const Status = ({ of: { status, cumulative, quantity } }: { of: OrderRow }): JSX.Element => {
  const is_final = /filled|cancel|reject|expired|denied/.test(status);
  return (
    <span className={status === 'filled' ? 'muted' : is_final ? '' : 'working'}>
      {status.replace(/_/g, ' ')}
      {is_final && status !== 'filled' && cumulative !== '0' && cumulative !== quantity && ', partially filled'}
    </span>
  );
};
