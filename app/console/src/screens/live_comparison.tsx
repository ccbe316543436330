// A strategy's live result beside a backtest of the same period. The server runs the backtest and computes every figure.
import { useEffect, useState } from 'react';
import type { LiveComparison, LivePeriod } from '../api';
import { account_path } from '../configuration';
import { Gain, Money } from '../parts/figures';
import { Polled } from '../parts/shown';
import { PlainTable } from '../parts/table';
import { When } from '../parts/when';
import { useFetched } from '../request';
import { to } from '../route';
import { capitalized, sentence } from '../rules';

export function LiveAndBacktest({ strategy }: { strategy: string }): JSX.Element {
  const [polls_fast, set_polls_fast] = useState(false);
  const path = account_path(`/strategies/${encodeURIComponent(strategy)}/comparison`);
  const { answer, problem } = useFetched<LiveComparison>(path, polls_fast ? 1000 : 15_000);
  const is_busy = problem?.kind === 'again';
  useEffect(() => set_polls_fast(is_busy || !!answer?.updating), [answer, is_busy]);
  return (
    <section className="live-comparison" aria-label="Live and backtest">
      <h2>The running version, live and in a backtest</h2>
      <Polled of={{ answer, problem: is_busy && answer ? undefined : problem }}>
        {(comparison) => (
          <>
            {comparison.period && <Results of={comparison} period={comparison.period} />}
            {comparison.problem && <p className="muted">{sentence(capitalized(comparison.problem))}</p>}
            {comparison.updating && <p className="muted">A backtest of the live period is running.</p>}
          </>
        )}
      </Polled>
    </section>
  );
}

function Results({ of: { backtest, difference, run }, period }: { of: LiveComparison; period: LivePeriod }): JSX.Element {
  const { live, from, until, capital, notes } = period;
  return (
    <div className="two">
      <PlainTable label="Live result and backtest" className="against">
        <thead>
          <tr>
            <td />
            <th scope="col" className="right">
              Live
            </th>
            <th scope="col" className="right">
              Backtest
            </th>
          </tr>
        </thead>
        <tbody>
          <tr>
            <th scope="row">P&L in this period</th>
            <td className="right">
              <Gain of={live.pnl} />
            </td>
            <td className="right">
              <Gain of={backtest?.pnl} />
            </td>
          </tr>
          <tr>
            <th scope="row">Commissions</th>
            <td className="right">
              <Money of={live.commissions} />
            </td>
            <td className="right">
              <Money of={backtest?.commissions} />
            </td>
          </tr>
          <tr>
            <th scope="row">Signals</th>
            <td className="right figure">{live.signals}</td>
            <td className="right figure">{backtest?.signals ?? '–'}</td>
          </tr>
        </tbody>
      </PlainTable>
      <div>
        <p>
          Live P&L less the backtest’s: <Gain of={difference} />
        </p>
        <p className="muted">
          From <When at={from} date seconds={false} />, when the running version first traded, to{' '}
          <When at={until} date seconds={false} />, the end of the last bar. Both start with <Money of={capital} />. The{' '}
          <a href={to('backtests', run ?? '')}>backtest</a> uses the account’s recorded bars, and no risk limits.{' '}
          {notes.join(' ')}
        </p>
      </div>
    </div>
  );
}
