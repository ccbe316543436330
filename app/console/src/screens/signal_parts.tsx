// The table of signals, and the address of one signal's trace.
import type { SignalRow } from '../api';
import { sign } from '../decimal';
import { Price } from '../parts/figures';
import { Table } from '../parts/table';
import { When } from '../parts/when';
import { current_route, format_route } from '../route';

export const direction_text = (direction: number): string => (direction > 0 ? 'long' : direction < 0 ? 'short' : 'flat');

/** A key is unique only within a product. `at` is at or soon after the signal, and locates it in the history. */
export const signal_address = ({ source, product, at }: Pick<SignalRow, 'source' | 'product' | 'at'>, key: string): string =>
  format_route({
    ...current_route(),
    screen: 'why',
    rest: ['signal', source, key],
    query: new URLSearchParams({ product, time: at }),
  });

const outcomes: Record<string, string> = {
  no_followers: 'No followers',
  no_order: 'No order',
  working: 'Order open',
  traded: 'Traded',
  partly_traded: 'Partly traded',
  not_traded: 'Not traded',
};

const Outcome = ({ of: { outcome, cause } }: { of: SignalRow }): JSX.Element => (
  <span className="outcome">
    <span className={outcome === 'not_traded' ? 'loss' : ''}>{outcomes[outcome] ?? outcome}</span>
    {cause && <span className="muted">: {cause}</span>}
  </span>
);

type Props = { rows: SignalRow[]; all: () => Promise<SignalRow[]>; own?: boolean };

/** Set `own` for a provider's view. A provider has one source and cannot open a trace. */
export const SignalTable = ({ rows, all, own }: Props): JSX.Element => (
  <Table
    label="Signals"
    rows={rows}
    all={all}
    id={(row) => row.offset}
    href={own ? undefined : (row) => signal_address(row, row.key)}
    columns={[
      { head: 'Time', cell: (row) => <When at={row.at} date /> },
      { head: 'Source', cell: (row) => row.source, wide: own },
      { head: 'Product', cell: (row) => row.product },
      { head: 'Direction', cell: (row) => direction_text(row.direction) },
      { head: 'Price', cell: (row) => <Price of={sign(row.price) ? row.price : undefined} />, figure: true, wide: true },
      {
        head: 'Subscriptions',
        title: 'Number of investor subscriptions that received the signal',
        cell: (row) => row.subscriptions,
        figure: true,
        wide: true,
      },
      {
        head: 'Intents',
        title: 'Number of intents (requested position changes) that the signal caused',
        cell: (row) => row.intents,
        figure: true,
        wide: true,
      },
      { head: 'Outcome', cell: (row) => <Outcome of={row} />, grow: true, wide: !own },
    ]}
  />
);
