// The Backtests screen: the list of runs, the form for a new run, and the details or comparison of runs.
import type { Run } from '../api';
import { is_operator, useMe } from '../me';
import { figure_text } from '../backtest_result';
import { sign } from '../decimal';
import { Empty, Loading } from '../parts/shown';
import { Table } from '../parts/table';
import { When } from '../parts/when';
import { to, useRoute } from '../route';
import { Backtest } from './backtest';
import { NewBacktest } from './new_backtest';
import { RunStatus, useRuns } from './run_parts';

export function Backtests(): JSX.Element {
  const {
    rest: [run_id],
  } = useRoute();
  if (run_id === 'new') return <NewBacktest />;
  return run_id ? <Backtest key={run_id} id={run_id} /> : <BacktestList />;
}

const figure = (run: Run, name: string): string | undefined => run.figures.find((each) => each.name === name)?.value;

function BacktestList(): JSX.Element {
  const me = useMe();
  const { runs, problem } = useRuns('backtest');
  return (
    <>
      <header className="head">
        <h1>Backtests</h1>
        {is_operator(me) && (
          <a className="button" href={to('backtests', 'new')}>
            New backtest
          </a>
        )}
      </header>
      {problem ?? (!runs && <Loading />)}
      {runs?.length === 0 && (
        <Empty>
          No backtests yet. A backtest runs your strategies on historical prices, including costs.{' '}
          {is_operator(me)
            ? 'To try a backtest without price files, start from one of the examples.'
            : 'Only an operator can start a backtest.'}
        </Empty>
      )}
      {runs && runs.length > 0 && (
        <Table
          label="Backtests"
          rows={runs}
          id={({ id }) => id}
          href={({ id }) => to('backtests', id)}
          columns={[
            { head: 'Backtest', cell: (run) => run.title },
            { head: 'Run', cell: ({ id }) => <span className="muted figure">{id}</span>, figure: true, wide: true },
            { head: 'Submitted', cell: ({ asked_at }) => <When at={asked_at} date seconds={false} />, wide: true },
            { head: 'Status', cell: (run) => <RunStatus of={run} /> },
            { head: 'Return', cell: (run) => <ReturnCell of={figure(run, 'total_return')} />, figure: true },
            {
              head: 'Max drawdown',
              cell: (run) => <PercentCell of={figure(run, 'max_drawdown_daily_close')} />,
              figure: true,
              wide: true,
            },
            { head: 'Sharpe', cell: (run) => <NumberCell of={figure(run, 'sharpe')} />, figure: true, wide: true },
            {
              head: 'Trades',
              cell: (run) => <span className="figure">{figure(run, 'trades') ?? '–'}</span>,
              figure: true,
              wide: true,
            },
          ]}
        />
      )}
    </>
  );
}

type Of = { of: string | undefined };
const none = <span className="faint">–</span>;

const PercentCell = ({ of }: Of): JSX.Element =>
  of === undefined ? none : <span className="figure">{figure_text(Number(of), 'share')}</span>;
const NumberCell = ({ of }: Of): JSX.Element =>
  of === undefined ? none : <span className="figure">{Number(of).toFixed(2).replace('-', '−')}</span>;
const ReturnCell = ({ of }: Of): JSX.Element =>
  of === undefined ? (
    none
  ) : (
    <span className={`figure ${sign(of) > 0 ? 'gain' : sign(of) < 0 ? 'loss' : ''}`}>
      {sign(of) > 0 && '+'}
      {figure_text(Number(of), 'share')}
    </span>
  );
