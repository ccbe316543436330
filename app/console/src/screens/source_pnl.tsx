// P&L by strategy and by signal provider, summed over the subscriptions that follow each.
import type { SourcePnlRow } from '../api';
import { useStrategies } from '../request_strategy';
import { negative } from '../decimal';
import { Gain, Money } from '../parts/figures';
import { Shown } from '../parts/shown';
import { Table } from '../parts/table';
import { to } from '../route';
import { useWatch } from '../watch';
import { useBudgets } from './budget';

const label = 'P&L by strategy and signal provider';

export function SourcePnl(): JSX.Element {
  const sources = useWatch('sources');
  const budgets = useBudgets();
  const running = new Set(useStrategies().rows.map(({ strategy }) => strategy));
  const kind = ({ source, strategy }: SourcePnlRow): string =>
    strategy || running.has(source) ? 'Strategy' : source === 'delivered' ? 'Delivered shares' : 'Signal provider';
  return (
    <section className="source-pnl">
      <h2>{label}</h2>
      <Shown watch={sources} empty="No investor follows a strategy or a signal provider yet.">
        {({ rows }) => (
          <Table
            label={label}
            rows={rows}
            id={(row) => row.source}
            href={(row) => (running.has(row.source) ? to('strategies', row.source) : undefined)}
            columns={[
              { head: 'Source', cell: (row) => row.source },
              { head: 'Kind', cell: kind },
              { head: 'Subscriptions', cell: (row) => row.subscriptions, figure: true, wide: true },
              { head: 'Equity', cell: (row) => <Money of={row.equity} />, figure: true, wide: true },
              { head: 'Exposure', cell: (row) => <Money of={budgets?.open_of(row.source)} />, figure: true, wide: true },
              { head: 'Realized', cell: (row) => <Gain of={row.realized} />, figure: true, wide: true },
              { head: 'Unrealized', cell: (row) => <Gain of={row.unrealized} />, figure: true, wide: true },
              { head: 'Commissions', cell: (row) => <Gain of={negative(row.fees)} />, figure: true, wide: true },
              {
                head: 'Income',
                cell: (row) => <Gain of={row.income} />,
                figure: true,
                wide: true,
                title: 'Dividends, funding and other account facts',
              },
              { head: 'Net P&L', cell: (row) => <Gain of={row.net} />, figure: true },
            ]}
          />
        )}
      </Shown>
    </section>
  );
}
