// An investor's payments, trades and income, as a statement lists them. One time range filters all three.
import { booking_text, fill_text, is_trade, moves_cash_or_shares } from '../activity_text';
import type { StatementRow } from '../api';
import { sign } from '../decimal';
import { is_staff, useMe } from '../me';
import { AccountDay } from '../parts/calendar';
import { Money, Price } from '../parts/figures';
import { no_match, useHistoryFilters, type Filters } from '../parts/history_filters';
import { Paged, usePaged, type Page } from '../parts/paged';
import { Table } from '../parts/table';
import { OnPhone } from '../parts/trades';
import { When } from '../parts/when';
import './activity.css';
import { trace_address } from './intent_timeline';
import { Payments } from './payments';

type Props = { of: StatementRow; filters: Filters };

export function Activity({ of: statement }: { of: StatementRow }): JSX.Element {
  const filters = useHistoryFilters([]);
  return (
    <div className="activity">
      {filters.form}
      <Payments investor={statement.investor} filters={filters} />
      <Trades of={statement} filters={filters} />
      <Income of={statement} filters={filters} />
    </div>
  );
}

/** Filters both the page and its download. */
const only = <Row,>({ watch, pager, all }: Page<Row>, keeps: (row: Row) => boolean): Page<Row> => ({
  watch: { ...watch, rows: watch.rows.filter(keeps) },
  pager,
  all: async () => (await all()).filter(keeps),
});

function Trades({ of: { investor }, filters }: Props): JSX.Element {
  const me = useMe();
  const trades = only(usePaged('fills', { investor, ...filters.params }, 20), is_trade);
  return (
    <section className="trade-table">
      <h2>Trades</h2>
      <Paged of={trades} empty={filters.active ? no_match : 'No trades yet.'}>
        {({ rows, all }) => (
          <Table
            label="Trades"
            rows={rows}
            all={all}
            id={(row) => row.cursor}
            href={is_staff(me) ? trace_address : undefined}
            columns={[
              { head: 'Time', cell: (row) => <When at={row.at} date seconds={false} /> },
              {
                head: 'Trade',
                grow: true,
                cell: (row) => (
                  <>
                    {fill_text(row)}
                    <OnPhone>
                      at <Price of={row.price} />
                    </OnPhone>
                  </>
                ),
              },
              { head: 'Price', cell: (row) => <Price of={row.price} />, figure: true, wide: true },
              { head: 'Commission', cell: (row) => <Money of={row.fee} currency={row.currency} />, figure: true, wide: true },
              {
                head: 'Net amount',
                title: 'Including the commission',
                cell: (row) => <Money of={row.cash} with_sign currency={row.currency} />,
                figure: true,
              },
            ]}
          />
        )}
      </Paged>
    </section>
  );
}

function Income({ of: { investor, subscriptions }, filters }: Props): JSX.Element {
  const bookings = only(usePaged('bookings', { investor, ...filters.params }, 20), moves_cash_or_shares);
  const product_of = (id: string): string | undefined => subscriptions.find(({ subscription }) => subscription === id)?.product;
  const label = 'Dividends, fees and corporate actions';
  return (
    <section className="trade-table">
      <h2>{label}</h2>
      <Paged of={bookings} empty={filters.active ? no_match : 'Nothing has been paid or charged yet.'}>
        {({ rows, all }) => (
          <Table
            label={label}
            rows={rows}
            all={all}
            id={(row) => row.cursor}
            columns={[
              { head: 'Date', cell: (row) => <AccountDay at={row.at} /> },
              { head: 'Description', cell: (row) => booking_text(row, product_of(row.receiver)), grow: true },
              {
                head: 'Amount',
                title: 'After any withholding tax',
                cell: ({ cash, currency }) => <Money of={sign(cash) === 0 ? undefined : cash} with_sign currency={currency} />,
                figure: true,
              },
            ]}
          />
        )}
      </Paged>
    </section>
  );
}
