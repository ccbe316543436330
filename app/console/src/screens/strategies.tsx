// The strategies that the node runs: what each wants, what it has open, and its switch. One of them in full: strategy.tsx.
import { read_files_again, useStrategies } from '../request_strategy';
import { useRequest } from '../request';
import { operates, useMe } from '../me';
import { Money } from '../parts/figures';
import { Empty, Refused, Shown } from '../parts/shown';
import { Table } from '../parts/table';
import { to, useRoute } from '../route';
import { useBudgets } from './budget';
import { Models } from './models';
import { SendSignalButton } from './send_signal';
import { StrategyPage } from './strategy';
import { StrategyEditor } from './strategy_editor';
import { held_back, OfNow, Switched, wants } from './strategy_parts';

export function Strategies(): JSX.Element {
  const { account, rest, query } = useRoute();
  const key = `${account}/${rest[0]}`;
  if (query.has('edit')) return <StrategyEditor key={key} name={rest[0]} />;
  return rest[0] ? <StrategyPage key={key} name={rest[0]} /> : <All />;
}

function All(): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const strategies = useStrategies();
  const budgets = useBudgets();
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
      {strategies.problem?.status === 404 ? (
        <Empty>
          The account runs no strategies and trades only on external signals.{' '}
          {operates(me) && 'Choose “New strategy” to write, backtest and deploy one.'}
        </Empty>
      ) : (
        <Shown watch={strategies} empty="The account runs no strategies.">
          {({ rows }) => (
            <Table
              label="Strategies"
              rows={rows}
              id={({ strategy }) => strategy}
              href={({ strategy }) => to('strategies', strategy)}
              columns={[
                { head: 'Strategy', cell: ({ strategy }) => strategy },
                { head: 'Status', cell: (row) => <Switched of={row} /> },
                { head: 'Target direction', cell: wants },
                {
                  head: 'Exposure',
                  cell: ({ strategy }) => <Money of={budgets?.open_of(strategy)} />,
                  figure: true,
                  title: 'Market value of all long and short positions that follow the strategy',
                },
                {
                  head: 'Budget',
                  cell: ({ strategy }) => <Money of={budgets?.of(strategy)} />,
                  figure: true,
                  wide: true,
                  title: 'Limit on the market value of the positions that follow the strategy',
                },
                {
                  head: 'Blocked entry signals',
                  cell: (row) => held_back(row),
                  figure: true,
                  wide: true,
                  title: 'Signals to open a position that were not sent',
                },
                {
                  head: '',
                  cell: ({ file, mistakes }) =>
                    mistakes.length ? <span className="loss">{mistakes[0]}</span> : <span className="faint">{file}</span>,
                  wide: true,
                  grow: true,
                },
              ]}
            />
          )}
        </Shown>
      )}
      <Models />
      {at && <OfNow />}
    </>
  );
}
