// The list of strategies and signal providers, with their P&L. strategy.tsx has the detail page.
import { Sparkline } from '../parts/sparkline';
import { OnPhone } from '../parts/trades';
import { reload_strategy_files, useStrategies } from '../request_strategy';
import { useRequest } from '../request';
import { is_operator, useMe } from '../me';
import { Gain, Money, Percentage } from '../parts/figures';
import { ErrorNotice, WhenLoaded } from '../parts/shown';
import { Table } from '../parts/table';
import { to, useRoute } from '../route';
import { holding_source, source_label } from '../sources';
import { useWatch } from '../watch';
import { useBudgets } from './budget';
import { Models } from './models';
import { SendSignalButton } from './send_signal';
import { StrategyPage } from './strategy';
import { StrategyEditor } from './strategy_editor';
import { LiveStatusNote, EnabledStatus, targets_text } from './strategy_parts';
import { useProviders } from './webhook';

export function Strategies(): JSX.Element {
  const { account, rest, query } = useRoute();
  const key = `${account}/${rest[0]}`;
  if (query.has('edit')) return <StrategyEditor key={key} name={rest[0]} />;
  return rest[0] ? <StrategyPage key={key} name={rest[0]} /> : <StrategyList />;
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
  const status = ({ name, strategy, pnl }: (typeof rows)[number]): JSX.Element => {
    if (name === holding_source) return <span className="muted">held parts of plans</span>;
    if (!strategy) return <span className="muted">{pnl?.strategy ? 'not running' : 'signal provider'}</span>;
    return strategy.mistakes.length > 0 ? <span className="loss">needs attention</span> : <EnabledStatus of={strategy} />;
  };
  return (
    <WhenLoaded watch={{ ...pnl, rows, row: undefined }} empty="The account has no strategy or signal provider yet.">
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
                  {source_label(row.name)}
                  <OnPhone>{status(row)}</OnPhone>
                </>
              ),
            },
            { head: 'Status', cell: status, wide: true },
            { head: 'Target direction', cell: ({ strategy }) => strategy && targets_text(strategy), wide: true },
            { head: 'Exposure', cell: ({ name }) => <Money of={budgets?.exposure_of(name)} />, figure: true, wide: true },
            {
              head: 'P&L',
              title: 'After commissions, and before the manager’s and the provider’s fees',
              cell: (row) => <Gain of={row.pnl?.net} />,
              figure: true,
            },
            { head: 'Return', cell: ({ record }) => <Percentage of={record?.time_weighted} />, figure: true },
            {
              head: 'Drawdown',
              title: 'Largest decline of the return from a peak',
              cell: ({ record }) => <Percentage of={record?.max_drawdown} />,
              figure: true,
            },
            { head: '', cell: ({ record }) => <Sparkline returns={record?.curve ?? []} /> },
          ]}
        />
      )}
    </WhenLoaded>
  );
}

function StrategyList(): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const strategies = useStrategies();
  const reload_files = useRequest(reload_strategy_files);
  return (
    <>
      <header className="head wrapping">
        <h1>Strategies</h1>
        {is_operator(me) && !at && strategies.rows.length > 0 && (
          <button
            onClick={() => void reload_files.run()}
            disabled={reload_files.busy}
            title="Changed strategy files are also reloaded automatically, unless the account runs in a cluster"
          >
            Reload strategy files
          </button>
        )}
        {is_operator(me) && !at && <SendSignalButton />}
        {is_operator(me) && !at && (
          <a className="button" href={`${to('strategies')}?edit`}>
            New strategy
          </a>
        )}
      </header>
      {reload_files.problem && <ErrorNotice problem={reload_files.problem} />}
      <div role="status">{reload_files.answer !== undefined && <p className="muted">Strategy files reloaded.</p>}</div>
      <section className="trade-table">
        <Sources />
      </section>
      <Models />
      {at && <LiveStatusNote />}
    </>
  );
}
