// What is said of a signal wherever it stands.
import type { SignalRow } from '../api';
import { sign } from '../decimal';
import { Price } from '../parts/figures';
import { Table } from '../parts/table';
import { When } from '../parts/when';
import { here, write } from '../route';

export const says = (direction: number): string => (direction > 0 ? 'long' : direction < 0 ? 'short' : 'flat');

/** A key is unique only within a product. `at` is at or soon after the signal, and locates it in the history. */
export const signal_address = ({ source, product, at }: Pick<SignalRow, 'source' | 'product' | 'at'>, key: string): string =>
  write({ ...here(), screen: 'why', rest: ['signal', source, key], query: new URLSearchParams({ product, time: at }) });

export const SignalTable = ({ rows, all }: { rows: SignalRow[]; all: () => Promise<SignalRow[]> }): JSX.Element => (
  <Table
    label="Signals"
    rows={rows}
    all={all}
    id={(row) => row.offset}
    href={(row) => signal_address(row, row.key)}
    columns={[
      { head: 'Time', cell: (row) => <When at={row.at} date /> },
      { head: 'Source', cell: (row) => row.source },
      { head: 'Product', cell: (row) => row.product },
      { head: 'Direction', cell: (row) => says(row.direction) },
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
      { head: '', cell: () => null, grow: true, wide: true },
    ]}
  />
);
