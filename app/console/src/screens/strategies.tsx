// The list of strategies and signal providers, with their P&L. strategy.tsx has the detail page.
import { Sparkline } from '../parts/sparkline';
import { OnPhone } from '../parts/trades';
import { read_files_again, useStrategies } from '../request_strategy';
import { useRequest } from '../request';
import { operates, useMe } from '../me';
import { Gain, Money, Share } from '../parts/figures';
import { Refused, Shown } from '../parts/shown';
import { Table } from '../parts/table';
import { to, useRoute } from '../route';
import { useWatch } from '../watch';
import { useBudgets } from './budget';
import { Models } from './models';
import { SendSignalButton } from './send_signal';
import { StrategyPage } from './strategy';
import { StrategyEditor } from './strategy_editor';
import { OfNow, Switched, targets_text } from './strategy_parts';
import { useProviders } from './webhook';

export function Strategies(): JSX.Element {
  const { account, rest, query } = useRoute();
  const key = `${account}/${rest[0]}`;
  if (query.has('edit')) return <StrategyEditor key={key} name={rest[0]} />;
  return rest[0] ? <StrategyPage key={key} name={rest[0]} /> : <All />;
}

function Sources(): JSX.Element {
  const strategies = useStrategies();
  const pnl = useWatch('sources');
  const returns = useWatch('performance/sources').rows;
  const providers = useProviders();
  const budgets = useBudgets();
  const names = new Set([...strategies.rows.map((row) => row.strategy), ...pnl.rows.map((row) => row.source), ...providers]);
  names.delete('delivered'); // a pseudo-source for shares delivered by an option exercise
  const rows = [...names].sort().map((name) => ({
    name,
    strategy: strategies.rows.find(({ strategy }) => strategy === name),
    pnl: pnl.rows.find(({ source }) => source === name),
    record: returns.find(({ source }) => source === name),
  }));
  const status = ({ strategy, pnl }: (typeof rows)[number]): JSX.Element => {
    if (!strategy) return <span className="muted">{pnl?.strategy ? 'not running' : 'signal provider'}</span>;
    return strategy.mistakes.length > 0 ? <span className="loss">needs attention</span> : <Switched of={strategy} />;
  };
  return (
    <Shown watch={{ ...pnl, rows, row: undefined }} empty="The account has no strategy or signal provider yet.">
      {() => (
        <Table
          label="Strategies"
          rows={rows}
          id={({ name }) => name}
          href={({ name }) => to('strategies', name)}
          columns={[
            {
              head: 'Name',
              cell: (row) => (
                <>
                  {row.name}
                  <OnPhone>{status(row)}</OnPhone>
                </>
              ),
            },
            { head: 'Status', cell: status, wide: true },
            { head: 'Target direction', cell: ({ strategy }) => strategy && targets_text(strategy), wide: true },
            { head: 'Exposure', cell: ({ name }) => <Money of={budgets?.open_of(name)} />, figure: true, wide: true },
            {
              head: 'P&L',
              title: 'After commissions, and before the manager’s and the provider’s fees',
              cell: (row) => <Gain of={row.pnl?.net} />,
              figure: true,
            },
            { head: 'Return', cell: ({ record }) => <Share of={record?.time_weighted} />, figure: true },
            {
              head: 'Drawdown',
              title: 'Largest decline of the return from a peak',
              cell: ({ record }) => <Share of={record?.max_drawdown} />,
              figure: true,
            },
            { head: '', cell: ({ record }) => <Sparkline returns={record?.curve ?? []} /> },
          ]}
        />
      )}
    </Shown>
  );
}

function All(): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const strategies = useStrategies();
  const again = useRequest(read_files_again);
  return (
    <>
      <header className="head wrapping">
        <h1>Strategies</h1>
        {operates(me) && !at && strategies.rows.length > 0 && (
          <button
            onClick={() => void again.run()}
            disabled={again.busy}
            title="Changed strategy files are also reloaded automatically, unless the account runs in a cluster"
          >
            Reload strategy files
          </button>
        )}
        {operates(me) && !at && <SendSignalButton />}
        {operates(me) && !at && (
          <a className="button" href={`${to('strategies')}?edit`}>
            New strategy
          </a>
        )}
      </header>
      {again.problem && <Refused problem={again.problem} />}
      <div role="status">{again.answer !== undefined && <p className="muted">Strategy files reloaded.</p>}</div>
      <section className="trade-table">
        <Sources />
      </section>
      <Models />
      {at && <OfNow />}
    </>
  );
}
