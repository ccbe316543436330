// Tables of open positions and closed trades. A column of amounts is left out if the server withholds them from this user.
import type { ClosedTradeRow, OpenTradeRow } from '../api';
import { figure_text } from '../backtest_result';
import { grouped, sign } from '../decimal';
import { to } from '../route';
import { source_label } from '../sources';
import { exit_reason_text, follows_signals } from '../trade_text';
import { Gain, Money, Price, Quantity, Percentage } from './figures';
import { InvestorName } from './investor_name';
import { Paged, usePaged } from './paged';
import { Table, type Column } from './table';
import './trades.css';
import { When } from './when';

type Owner = { investor?: string; source?: string; product?: string; subscription?: string };
type Trade = OpenTradeRow | ClosedTradeRow;

const side = ({ direction }: Trade): string => (direction > 0 ? 'Long' : 'Short');
const present = <Row,>(columns: (Column<Row> | false)[]): Column<Row>[] => columns.filter((one): one is Column<Row> => !!one);

/** A phone has no room for some columns, and shows them as a second line. The download omits that line. */
export const OnPhone = ({ children }: { children: React.ReactNode }): JSX.Element => (
  <small className="phone-only">{children}</small>
);

const holder = ({ investor }: OpenTradeRow): React.ReactNode => investor && <InvestorName of={investor} />;

const product_column = (names_investor: boolean): Column<Trade> => ({
  head: 'Product',
  cell: (row) => (
    <>
      {row.product}
      <OnPhone>
        {side(row)} {row.quantity && <Quantity of={row.quantity} />}
      </OnPhone>
      {names_investor && 'investor' in row && <OnPhone>{holder(row)}</OnPhone>}
    </>
  ),
});

const entry_columns = (has_amounts: boolean): (Column<Trade> | false)[] => [
  { head: 'Side', cell: side, wide: true },
  has_amounts && { head: 'Quantity', cell: (row) => <Quantity of={row.quantity} />, figure: true, wide: true },
];

const profit_columns = (has_amounts: boolean, head: string, title: string): (Column<Trade> | false)[] => [
  has_amounts && {
    head,
    title,
    figure: true,
    cell: (row) => (
      <>
        <Gain of={row.profit} />
        <OnPhone>
          <Percentage of={row.profit_ratio} />
        </OnPhone>
      </>
    ),
  },
  {
    head: 'Return',
    title: 'On the value of the entry',
    cell: (row) => <Percentage of={row.profit_ratio} />,
    figure: true,
    wide: has_amounts,
  },
];

/** A held position has no stop, unless an operator has set one for it. */
const may_have_stop = ({ source, stop }: OpenTradeRow): boolean => follows_signals(source) || !!stop?.level;

function StopLevel({ of: { stop, sizing_stop } }: { of: OpenTradeRow }): JSX.Element {
  if (!stop?.level)
    return sizing_stop ? (
      <span className="muted" title={stop?.note || 'The position was sized for this level. No stop order enforces it.'}>
        <Price of={sizing_stop} /> <small>no order</small>
      </span>
    ) : (
      <span className="muted" title={stop?.note}>
        none
      </span>
    );
  return (
    <>
      <Price of={stop.level} />
      <OnPhone>
        <Percentage of={stop.distance} plain /> away
      </OnPhone>
      {stop.resting && (
        <OnPhone>
          loss <Money of={stop.loss} />
          <br />
          {grouped(stop.resting)} at broker
        </OnPhone>
      )}
    </>
  );
}

const Resting = ({ of: { stop } }: { of: OpenTradeRow }): JSX.Element => (
  <span title={stop?.note}>
    <Quantity of={stop?.level && stop.resting} />
    {stop?.watched && sign(stop.watched) > 0 && <small> {stop.watched} watched by the node</small>}
  </span>
);

function open_columns(rows: OpenTradeRow[], { investor, source }: Owner): Column<OpenTradeRow>[] {
  const has_amounts = rows.some(({ quantity }) => quantity);
  const has_stops = rows.some(({ stop }) => stop?.level);
  const detail = { figure: true, wide: true };
  return present<OpenTradeRow>([
    product_column(!investor),
    has_amounts && !investor && { head: 'Investor', cell: holder, wide: true },
    !source && { head: 'Source', cell: (row) => source_label(row.source), wide: true },
    ...entry_columns(has_amounts),
    !!(investor ?? source) && { head: 'Opened', cell: (row) => <When at={row.opened_at} date seconds={false} />, wide: true },
    { head: 'Entry', cell: (row) => <Price of={row.entry_price} />, ...detail },
    {
      head: 'Price',
      figure: true,
      cell: (row) => (
        <>
          <Price of={row.price} />
          {row.currency && ` ${row.currency}`}
          <OnPhone>
            entry <Price of={row.entry_price} />
          </OnPhone>
        </>
      ),
    },
    ...profit_columns(has_amounts, 'Unrealized P&L', 'In the account’s currency, before commissions'),
    rows.some(may_have_stop) && { head: 'Stop', cell: (row) => may_have_stop(row) && <StopLevel of={row} />, figure: true },
    has_stops && { head: 'Distance', cell: (row) => <Percentage of={row.stop?.distance} plain />, ...detail },
    has_stops &&
      has_amounts && {
        head: 'Loss at stop',
        title: 'A gap can lose more',
        cell: (row) => <Money of={row.stop?.loss} />,
        ...detail,
      },
    has_stops &&
      has_amounts && {
        head: 'At broker',
        title: 'The quantity that a resting stop order covers',
        cell: (row) => <Resting of={row} />,
        ...detail,
      },
  ]);
}

export function OpenPositions({ label = 'Open positions', ...owner }: Owner & { label?: string }): JSX.Element {
  const positions = usePaged('trades/open', owner, 20);
  return (
    <section className="trade-table">
      <h2>{label}</h2>
      <Paged of={positions} empty="No open positions." by_name>
        {({ rows, all }) => (
          <Table
            label={label}
            rows={rows}
            all={all}
            id={(row) => `${row.product} ${row.direction} ${row.subscription}`}
            href={({ investor, subscription }) => investor && subscription && to('investors', investor, subscription)}
            columns={open_columns(rows, owner)}
          />
        )}
      </Paged>
    </section>
  );
}

const duration = (row: ClosedTradeRow): string => figure_text(Number(row.duration_s), 'time');

function closed_columns(rows: ClosedTradeRow[], { source }: Owner): Column<ClosedTradeRow>[] {
  const has_amounts = rows.some(({ quantity }) => quantity);
  return present<ClosedTradeRow>([
    product_column(false),
    !source && { head: 'Source', cell: (row) => source_label(row.source), wide: true },
    ...entry_columns(has_amounts),
    { head: 'Closed', cell: (row) => <When at={row.closed_at} date seconds={false} /> },
    { head: 'Duration', cell: duration, figure: true, wide: true },
    { head: 'Entry', cell: (row) => <Price of={row.entry_price} />, figure: true, wide: true },
    { head: 'Exit', cell: (row) => <Price of={row.exit_price} />, figure: true, wide: true },
    ...profit_columns(has_amounts, 'Profit', 'After commissions, and with dividends and funding'),
    {
      head: 'Exit reason',
      cell: (row) => (
        <>
          {exit_reason_text(row.exit_reason)}
          <OnPhone>after {duration(row)}</OnPhone>
        </>
      ),
    },
  ]);
}

export function ClosedTrades({ label = 'Closed trades', ...owner }: Owner & { label?: string }): JSX.Element {
  const trades = usePaged(owner.source ? 'sources/{source}/trades' : 'investors/{investor}/trades', owner, 10);
  return (
    <section className="trade-table">
      <h2>{label}</h2>
      <Paged of={trades} empty="No closed trades yet.">
        {({ rows, all }) => (
          <Table
            label={label}
            rows={[...rows].sort((a, b) => Number(b.number) - Number(a.number))}
            all={all}
            id={(row) => row.number}
            columns={closed_columns(rows, owner)}
          />
        )}
      </Paged>
    </section>
  );
}
