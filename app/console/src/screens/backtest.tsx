// The page of one backtest: its returns, costs and equity curve, and a comparison with another backtest.
import { useEffect, useState } from 'react';
import type { RunDetail } from '../api';
import { useFetched } from '../request';
import type { Result, Trials } from '../backtest_result';
import { differences, line_diff, figure_text, figures_of, is_of_plan, is_result, is_trials } from '../backtest_result';
import { is_operator, useMe } from '../me';
import { EquityLines, PaymentLines, type Curve } from '../parts/equity_lines';
import { Loading, ErrorNotice } from '../parts/shown';
import { PlainTable, Table } from '../parts/table';
import { navigate, current_route, useRoute, format_route } from '../route';
import { capitalized, sentence } from '../rules';
import { month_names, utc_day } from '../time';
import { Files, Progress, RunHead, RunOutput, RunLoader, file_of, has_finished, useRuns } from './run_parts';

export const Backtest = ({ id }: { id: string }): JSX.Element => (
  <RunLoader id={id}>{(detail) => <BacktestPage of={detail} />}</RunLoader>
);

/** The URL for editing and repeating a run: the strategy's editor, or else a copy of the run's configuration. */
const rerun_url = ({ run, tested }: RunDetail): string =>
  format_route(
    tested
      ? {
          ...current_route(),
          account: tested.account,
          screen: 'strategies',
          rest: [tested.strategy],
          query: new URLSearchParams('edit'),
        }
      : { ...current_route(), rest: ['new'], query: new URLSearchParams({ like: run.id }) },
  );

const inputs_of = ({ tested, asked }: RunDetail): string => [tested?.text, asked.config].filter(Boolean).join('\n---\n');

export function BacktestNotes({ of: { tested, result } }: { of: RunDetail }): JSX.Element {
  const notes = [...(tested?.notes ?? []), ...(is_result(result) ? (result.warnings ?? []) : [])];
  return (
    <>
      {notes.map((note) => (
        <p key={note} className="lead muted">
          {sentence(capitalized(note))}
        </p>
      ))}
    </>
  );
}

function BacktestPage({ of: detail }: { of: RunDetail }): JSX.Element {
  const me = useMe();
  const { query } = useRoute();
  const { run, result, files, said } = detail;
  const other = query.get('with');
  const report = files.some(({ name }) => name === 'report.html');
  return (
    <>
      <RunHead of={run} back="backtests">
        {is_result(result) && <CompareWith id={run.id} other={other} />}
        {report && (
          <a className="button" href={file_of(run, 'report.html')} target="_blank" rel="noreferrer">
            Full report
          </a>
        )}
        {is_operator(me) && detail.tested?.strategy !== '' && (
          <a className="button" href={rerun_url(detail)}>
            Edit and rerun
          </a>
        )}
      </RunHead>
      {!has_finished(run) && <Progress of={run} />}
      {has_finished(run) && !is_result(result) && !is_trials(result) && <Failed of={detail} />}
      {run.state === 'stopped' && result !== undefined && <p className="lead">{run.outcome}.</p>}
      <BacktestNotes of={detail} />
      {is_result(result) &&
        (other ? <ComparisonLoader here={detail} other={other} /> : <BacktestResults of={detail} result={result} />)}
      {!is_result(result) && is_trials(result) && <TrialTable of={result} />}
      {has_finished(run) && (
        <section className="run-rest">
          <details>
            <summary>Configuration</summary>
            <pre tabIndex={0}>{inputs_of(detail)}</pre>
          </details>
          <Files of={run} files={files} />
          <RunOutput lines={said} />
        </section>
      )}
    </>
  );
}

export const Failed = ({ of: { run } }: { of: RunDetail }): JSX.Element => (
  <div className="refused" role="alert">
    {run.outcome}
  </div>
);

/** Loads the equity curve from the backtest's report. */
function useCurve(detail: RunDetail | undefined): Curve | undefined {
  const [curve, set_curve] = useState<Curve>();
  const { run, result, files } = detail ?? {};
  const has_report = files?.some(({ name }) => name === 'report.json');
  useEffect(() => {
    if (!run || !has_report || !is_result(result)) return;
    fetch(file_of(run, 'report.json'), { credentials: 'same-origin' })
      .then((answer) => answer.json())
      .then(({ equity = [], with_payments }: { equity?: Curve['points'] } & Pick<Curve, 'with_payments'>) =>
        set_curve({
          name: `${run.title} (run ${run.id})`,
          points: equity,
          initial: Number(result.initial_equity),
          with_payments,
        }),
      )
      .catch(() => undefined);
  }, [run?.id, has_report]);
  return curve;
}

const tone = (value: unknown): string => (typeof value !== 'number' || value === 0 ? '' : value > 0 ? 'gain' : 'loss');

/** Labels for the counts whose keys are not the usual terms. */
const activity: Record<string, string> = {
  crosses: 'Trades matched between investors',
  risk_rejections: 'Denied by risk checks',
  venue_rejections: 'Rejected by the simulated exchange',
  releases: 'Trades not fully executed',
  rows_without_price: 'Data rows without a price',
};

export function BacktestResults({ of: detail, result }: { of: RunDetail; result: Result }): JSX.Element {
  const curve = useCurve(detail);
  const { statistics } = result;
  const total_return = statistics.total_return;
  const figures = figures_of(statistics);
  const headlines = is_of_plan(statistics) ? ['annual_money_weighted_return', 'total_fees'] : ['trades', 'cost_of_fees'];
  return (
    <>
      <dl className="figures">
        <div className="first">
          <dt>Total return</dt>
          <dd className={tone(total_return)}>{figure_text(total_return, 'return')}</dd>
        </div>
        <div>
          <dt>
            Final equity (from {figure_text(Number(statistics.net_deposits ?? result.initial_equity), 'money')} {result.currency})
          </dt>
          <dd className="figure">{figure_text(Number(result.final_equity), 'money')}</dd>
        </div>
        {['max_drawdown_daily_close', 'sharpe', ...headlines].map((name) => {
          const figure = figures.find((each) => each.name === name)!;
          return (
            <div key={name} title={figure.means}>
              <dt>{figure.title}</dt>
              <dd className="figure">{figure_text(statistics[name], figure.as)}</dd>
            </div>
          );
        })}
      </dl>
      {curve?.with_payments && <PaymentLines of={curve.with_payments} />}
      {curve && <EquityLines curves={[curve]} />}
      <Months of={result} />
      {result.no_statistics && <p className="lead">No statistics are available: {result.no_statistics}.</p>}
      <div className="two">
        <section>
          <h2>Statistics</h2>
          <PlainTable label="Backtest statistics" className="sum">
            <tbody>
              {figures.map(({ name, title, as, means }) => (
                <tr key={name} title={means}>
                  <th scope="row">{title}</th>
                  <td className="right figure">{figure_text(statistics[name], as)}</td>
                </tr>
              ))}
            </tbody>
          </PlainTable>
        </section>
        <section>
          <h2>Activity</h2>
          <PlainTable label="Backtest activity" className="sum">
            <tbody>
              {Object.entries(result.happened)
                .filter(([, count]) => count > 0)
                .map(([what, count]) => (
                  <tr key={what}>
                    <th scope="row">{activity[what] ?? `${what[0]?.toUpperCase()}${what.slice(1).replace(/_/g, ' ')}`}</th>
                    <td className="right figure">{figure_text(count, 'count')}</td>
                  </tr>
                ))}
            </tbody>
          </PlainTable>
        </section>
      </div>
    </>
  );
}

const period_of = ({ first_bar_opened, last_bar_closed }: Result): string =>
  first_bar_opened ? `${utc_day(first_bar_opened)} to ${utc_day(last_bar_closed)}` : 'no bars';

/** One row for each year, also on a phone, because a backtest may have decades. */
function Months({ of: result }: { of: Result }): JSX.Element {
  const returns = new Map(result.months.map((one) => [`${one.year} ${month_names[one.month - 1]}`, one.return]));
  const years = [...new Set(result.months.map(({ year }) => year))].reverse();
  return (
    <section className="months">
      <h2>Monthly returns, {period_of(result)}</h2>
      <PlainTable label="Monthly returns">
        <thead>
          <tr>
            <th scope="col">Year</th>
            {month_names.map((name) => (
              <th key={name} scope="col" className="right">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {years.map((year) => (
            <tr key={year}>
              <th scope="row">{year}</th>
              {month_names.map((name) => (
                <td key={name} className={`right figure ${tone(returns.get(`${year} ${name}`))}`}>
                  {figure_text(returns.get(`${year} ${name}`), 'return')}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </PlainTable>
    </section>
  );
}

function CompareWith({ id, other }: { id: string; other: string | null }): JSX.Element | null {
  const { runs } = useRuns('backtest');
  const others = runs?.filter((run) => run.id !== id && run.figures.length > 0) ?? [];
  if (others.length === 0) return null;
  return (
    <select
      aria-label="Compare with"
      value={other ?? ''}
      onChange={({ target: { value } }) => navigate({ query: new URLSearchParams(value ? { with: value } : {}) })}
    >
      <option value="">{other ? 'No comparison' : 'Compare with…'}</option>
      {others.map((run) => (
        <option key={run.id} value={run.id}>
          {run.title} {run.id}
        </option>
      ))}
    </select>
  );
}

function ComparisonLoader({ here: first, other }: { here: RunDetail; other: string }): JSX.Element {
  const { answer: second, problem } = useFetched<RunDetail>(`/runs/${encodeURIComponent(other)}`, 'once');
  if (!second) return problem ? <ErrorNotice problem={problem} /> : <Loading />;
  return <Comparison first={first} second={second} names={[`Run ${first.run.id}`, `Run ${second.run.id}`]} />;
}

export function Comparison({
  first,
  second,
  names: heads,
}: {
  first: RunDetail;
  second: RunDetail;
  names: string[];
}): JSX.Element {
  const curves = [useCurve(first), useCurve(second)].filter((curve): curve is Curve => curve !== undefined);
  if (!is_result(first.result) || !is_result(second.result))
    return <p className="empty">Run {second.run.id} has no statistics to compare. Choose another run.</p>;
  const { differ, same } = differences(first.result.statistics, second.result.statistics);
  const [period, other_period] = [period_of(first.result), period_of(second.result)];
  const lines = line_diff(inputs_of(first), inputs_of(second));
  return (
    <>
      <p className={period === other_period ? 'lead muted' : 'lead loss'}>
        {period === other_period ? `Both cover ${period}.` : `The periods differ: ${period}, and ${other_period}.`}
      </p>
      <EquityLines curves={curves} />
      <div className="two">
        <section>
          <h2>{differ.length ? 'Differences' : 'All statistics are identical'}</h2>
          <Figures rows={differ.length > 0 ? differ : same} heads={heads} />
          {same.length > 0 && differ.length > 0 && (
            <details>
              <summary>Identical statistics ({same.length})</summary>
              <Figures rows={same} heads={heads} />
            </details>
          )}
        </section>
        <section>
          <h2>{lines.some(({ only }) => only) ? 'Configuration changes' : 'The configurations are identical'}</h2>
          <TextDiff lines={lines} />
        </section>
      </div>
    </>
  );
}

type FiguresOf = { rows: ReturnType<typeof differences>['differ']; heads: string[] };

const Figures = ({ rows, heads }: FiguresOf): JSX.Element => (
  <PlainTable label="Backtest comparison" className="against">
    <thead>
      <tr>
        <th scope="col">Statistic</th>
        <th scope="col" className="right">
          {heads[0]}
        </th>
        <th scope="col" className="right">
          {heads[1]}
        </th>
        <th scope="col" className="right">
          Difference
        </th>
      </tr>
    </thead>
    <tbody>
      {rows.map(({ figure, here: ours, there, by, better }) => (
        <tr key={figure.name} title={figure.means}>
          <th scope="row">{figure.title}</th>
          <td className="right figure">{ours}</td>
          <td className="right figure">{there}</td>
          <td className={`right figure ${better === undefined ? '' : better ? 'gain' : 'loss'}`}>{by}</td>
        </tr>
      ))}
    </tbody>
  </PlainTable>
);

/** A diff with one line of context around each change. */
export function TextDiff({ lines }: { lines: ReturnType<typeof line_diff> }): JSX.Element | null {
  const near = (index: number): boolean => [-1, 0, 1].some((step) => lines[index + step]?.only !== undefined);
  const shown = lines.map((line, index) => ({ ...line, index })).filter(({ index }) => near(index));
  if (shown.length === 0) return null;
  return (
    <pre className="changed" tabIndex={0}>
      {shown.map(({ text, only, index }, place) => (
        <span key={index} className={only}>
          {place > 0 && shown[place - 1]?.index !== index - 1 && <i>…</i>}
          {only === 'here' ? '+ ' : only === 'there' ? '− ' : '  '}
          {text}
        </span>
      ))}
    </pre>
  );
}

/** The results of a sweep or a walk-forward test, one row per trial. */
function TrialTable({ of: { note, rows } }: { of: Trials }): JSX.Element {
  const columns = Object.keys(rows[0] ?? {}).filter((name) => name !== 'complete');
  const short = (text: string): string =>
    /^-?\d+\.\d+$/.test(text) ? String(Number(Number(text).toPrecision(5))).replace('-', '−') : text;
  return (
    <>
      <p className="lead">{note}</p>
      <Table<Trials['rows'][number]>
        label="Trials"
        rows={rows}
        id={(row) => row.run ?? row.step ?? JSON.stringify(row)}
        columns={columns.map((name, index) => ({
          head: name.replace(/_/g, ' '),
          cell: (row) => <span className="figure">{short(row[name] ?? '')}</span>,
          figure: index > 0,
        }))}
      />
    </>
  );
}
