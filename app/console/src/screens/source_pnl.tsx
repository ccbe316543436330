// P&L by strategy and by signal provider, summed over the subscriptions that follow each.
import { negative } from '../decimal';
import { Gain } from '../parts/figures';
import { WhenLoaded } from '../parts/shown';
import { Table } from '../parts/table';
import { to } from '../route';
import { source_label } from '../sources';
import { useWatch } from '../watch';

const label = 'P&L by strategy and signal provider';

export function SourcePnl(): JSX.Element {
  const sources = useWatch('sources');
  return (
    <section className="source-pnl">
      <h2>{label}</h2>
      <WhenLoaded watch={sources} empty="No investor follows a strategy or a signal provider yet.">
        {({ rows }) => (
          <Table
            label={label}
            rows={rows}
            id={(row) => row.source}
            href={(row) => (row.source === 'delivered' ? undefined : to('strategies', row.source))}
            columns={[
              { head: 'Source', cell: (row) => source_label(row.source) },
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
      </WhenLoaded>
    </section>
  );
}
