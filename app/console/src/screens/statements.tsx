// Returns, statements and the yearly export for a period, and the closed periods. An investor sees only their own.
import { useState, type FormEvent } from 'react';
import type { InvestorReturns, PeriodReturns, ReturnsReport } from '../api';
import { ExportEntry } from '../parts/csv_download';
import { InvestorName, useNames } from '../parts/investor_name';
import { useFetched } from '../request';
import { is_operator, is_staff, useMe } from '../me';
import { AccountDay } from '../parts/calendar';
import { Figures, Gain, Money, Percentage } from '../parts/figures';
import { Loading, ErrorNotice, WhenLoaded } from '../parts/shown';
import { Table } from '../parts/table';
import { is_period, period_title, periods_covering } from '../periods';
import { navigate, to, useRoute } from '../route';
import { ms_of } from '../time';
import { useWatch } from '../watch';
import { ClosePeriod } from './close_period';

export function Statements(): JSX.Element {
  const me = useMe();
  const { at, rest, query } = useRoute();
  const closed = useWatch('periods', {}, 'now');
  const set_closing = (on: boolean): void => navigate({ query: new URLSearchParams(on ? 'close' : '') }, true);
  const period = rest[0] ?? 'all';
  return (
    <>
      <header className="head">
        <h1>{is_staff(me) ? 'Statements' : 'My statements'}</h1>
        {is_operator(me) && !at && <button onClick={() => set_closing(true)}>Close a period…</button>}
      </header>
      {is_operator(me) && query.has('close') && <ClosePeriod close={() => set_closing(false)} />}
      <ChoosePeriod period={period} closed={closed.rows.map((row) => row.period)} />
      {closed.state === 'loading' ? (
        <Loading />
      ) : (
        <Report key={`${period} ${closed.rows.length}`} period={period} closed={closed.rows.map((row) => row.period)} />
      )}
      <section>
        <h2>Closed periods</h2>
        <WhenLoaded
          watch={closed}
          empty="No period is closed yet. Statements are provisional until an operator closes their period."
        >
          {({ rows }) => (
            <>
              <ul className="plain terms-list">
                {[...rows].reverse().map((row) => (
                  <li key={row.period}>
                    <span>
                      <a className="link" href={to('statements', row.period)}>
                        {period_title(row.period)}
                      </a>{' '}
                      <span className="muted">
                        closed on <AccountDay at={row.closed_at} />
                      </span>
                    </span>
                  </li>
                ))}
              </ul>
              <Verification root={rows.find((row) => row.period === period)?.root} />
            </>
          )}
        </WhenLoaded>
      </section>
    </>
  );
}

const Verification = ({ root }: { root: string | undefined }): JSX.Element => (
  <details className="lead muted">
    <summary>Verify a statement</summary>
    <p>
      To check that a statement is the one that was sealed, run <a href="/v1/verify_statement.py">verify_statement.py</a> with the
      statement, its proof and the root hash of the selected period. This does not prove that the money is at the broker.
    </p>
    {root && (
      <p className="verbatim">
        Root hash: <code>{root}</code>
      </p>
    )}
  </details>
);

/** The newest closed statements of one investor. */
export function LatestStatements({ investor }: { investor: string }): JSX.Element {
  const { account } = useRoute();
  const since = useWatch('investors/{investor}/performance', { investor }, 'now').row?.since;
  const closed = useWatch('periods', {}, 'now')
    .rows.filter((row) => since && ms_of(row.to) > ms_of(since))
    .sort((a, b) => ms_of(b.to) - ms_of(a.to));
  const path = ['accounts', account, 'investors', investor, 'statements'].map(encodeURIComponent).join('/');
  return (
    <section aria-label="Statements">
      <div className="section-head">
        <h2>Statements</h2>
        <a className="link" href={to('statements')}>
          All statements
        </a>
      </div>
      <p className="links">
        {[...closed.slice(0, 3).map(({ period }) => period), 'all'].map((period) => (
          <a key={period} href={`/v1/${path}/${encodeURIComponent(period)}/statement.html`} target="_blank" rel="noreferrer">
            {period === 'all' ? 'To date' : period_title(period)}
          </a>
        ))}
      </p>
    </section>
  );
}

function ChoosePeriod({ period, closed }: { period: string; closed: string[] }): JSX.Element {
  const me = useMe();
  const of_account = useWatch(is_staff(me) && 'performance', {}, 'now');
  const own = useWatch(!is_staff(me) && 'investors/{investor}/performance', { investor: me.of }, 'now');
  const groups = periods_covering((of_account.row ?? own.row)?.months.map((month) => month.period) ?? []);
  const [custom, set_custom] = useState(false);
  const [from, set_from] = useState('');
  const [until, set_until] = useState('');
  const range = `${from}..${until}`;
  const choose = (choice: string): void => {
    set_custom(choice === 'custom');
    if (choice !== 'custom') navigate({ rest: [choice] });
  };
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    choose(range);
  };
  const option = (each: string): JSX.Element => (
    <option key={each} value={each}>
      {period_title(each)}
      {closed.includes(each) && ' (closed)'}
    </option>
  );
  return (
    <form className="fields period" onSubmit={submit}>
      <label>
        Period
        <select value={custom ? 'custom' : period} onChange={(event) => choose(event.target.value)}>
          {option('all')}
          {!['all', ...Object.values(groups).flat()].includes(period) && option(period)}
          {Object.entries(groups).map(([title, periods]) => (
            <optgroup key={title} label={title}>
              {periods.map(option)}
            </optgroup>
          ))}
          <option value="custom">Other dates…</option>
        </select>
      </label>
      {custom && (
        <>
          <label>
            First day
            <input type="date" value={from} onChange={(event) => set_from(event.target.value)} />
          </label>
          <label>
            Last day
            <input type="date" value={until} min={from} onChange={(event) => set_until(event.target.value)} />
          </label>
          <button disabled={!is_period(range)}>Show</button>
        </>
      )}
    </form>
  );
}

/** The same figure as in a statement. */
const MoneyWeighted = ({ of: { money_weighted, money_weighted_annualized: annual } }: { of: PeriodReturns }): JSX.Element => (
  <>
    <Percentage of={annual ?? money_weighted} />
    {annual !== undefined && <small className="muted"> p.a.</small>}
  </>
);

/** A report reads the whole journal, so it is requested once and not watched. */
function Report({ period, closed }: { period: string; closed: string[] }): JSX.Element {
  const sealed = closed.includes(period);
  const me = useMe();
  const { account } = useRoute();
  const path = (investor: string | undefined, report: string): string =>
    `/accounts/${encodeURIComponent(account)}${investor ? `/investors/${encodeURIComponent(investor)}` : ''}` +
    `/${report}/${encodeURIComponent(period)}`;
  const name_of = useNames();
  const own = is_staff(me) ? undefined : me.of;
  const { answer, problem } = useFetched<ReturnsReport>(path(own, 'returns'), 'once');
  if (problem) return <ErrorNotice problem={problem} />;
  if (!answer) return <Loading />;
  const total = answer.account ?? answer.investors[0]?.returns;
  const link = (investor: string | undefined, report: string, file: string, label: string): JSX.Element => (
    <a key={label} className="link" href={`/v1${path(investor, report)}/${file}`} target="_blank" rel="noreferrer">
      {label}
    </a>
  );
  const files = ({ investor }: InvestorReturns): JSX.Element => (
    <span className="links">
      {link(investor, 'statements', 'statement.html', 'Statement')}
      {sealed && link(investor, 'statements', 'proof.json', 'Proof')}
    </span>
  );
  return (
    <section>
      {total && (
        <Figures
          of={{
            'Opening equity': <Money of={total.opening} />,
            Deposits: <Money of={total.deposits} />,
            Withdrawals: <Money of={total.withdrawals} />,
            [own ? 'P&L after fees' : 'P&L']: <Gain of={total.profit} />,
            'Closing equity': <Money of={total.closing} />,
            'Time-weighted return': <Percentage of={total.time_weighted} />,
            'Money-weighted return': <MoneyWeighted of={total} />,
          }}
        />
      )}
      <p className="lead links">
        <span className="muted">{answer.days_closed ? 'This period is closed.' : 'These figures are provisional.'}</span>
        {own && answer.investors[0] && files(answer.investors[0])}
      </p>
      <ExportEntry>
        {link(own, 'gains', 'gains.csv', 'Realized gains (CSV)')}
        {link(own, 'gains', 'income.csv', 'Income (CSV)')}
        {link(own, 'gains', 'dividends.csv', 'Dividends (CSV)')}
        {answer.investors.map(({ investor }) =>
          link(investor, 'statements', 'statement.csv', `Statement of ${name_of(investor)} (CSV)`),
        )}
      </ExportEntry>
      {!own && answer.investors.length > 0 && (
        <Table
          label="Returns"
          rows={answer.investors}
          id={(row) => row.investor}
          columns={[
            { head: 'Investor', cell: (row) => <InvestorName of={row.investor} />, grow: true },
            { head: 'Opening', cell: (row) => <Money of={row.returns.opening} />, figure: true, wide: true },
            { head: 'P&L', cell: (row) => <Gain of={row.returns.profit} />, figure: true, wide: true },
            { head: 'Closing', cell: (row) => <Money of={row.returns.closing} />, figure: true, wide: true },
            {
              head: 'TWR',
              title: 'Time-weighted return, which deposits and withdrawals do not change',
              cell: (row) => <Percentage of={row.returns.time_weighted} />,
              figure: true,
            },
            {
              head: 'MWR',
              title: 'Money-weighted return. It is annualized (p.a.) for a year or more',
              cell: (row) => <MoneyWeighted of={row.returns} />,
              figure: true,
              wide: true,
              exported: (row) => <Percentage of={row.returns.money_weighted} />,
            },
            { head: 'Files', cell: files },
          ]}
          export_columns={[
            { head: 'MWR p.a.', cell: (row) => <Percentage of={row.returns.money_weighted_annualized} />, figure: true },
          ]}
        />
      )}
    </section>
  );
}
