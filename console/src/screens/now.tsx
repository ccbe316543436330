// The account at a glance: does anything need somebody, and how do money, positions, orders and alerts stand?
import type { AlertRow, Overview } from '../api';
import { minus, ratio, sign } from '../decimal';
import { ActorPanel } from '../parts/actor';
import { Gain, Money, Price, Quantity, Share } from '../parts/figures';
import { Shown } from '../parts/shown';
import { Table } from '../parts/table';
import { When } from '../parts/when';
import { EquityChart } from '../parts/equity_chart';
import { to, useRoute } from '../route';
import { OperatorTasks, useCondition } from '../status';
import { clock, moment } from '../time';
import { useWatch } from '../watch';
import { Drifts } from './drifts';
import { FirstSteps } from './first_steps';
import { Mismatches } from './mismatches';
import { OpenAlerts } from './open_alerts';

export function Now(): JSX.Element {
  const { at } = useRoute();
  const overview = useWatch('');
  return (
    <Shown watch={overview} empty="The account has no data yet.">
      {({ row }) =>
        row && (
          <>
            <header className="head">
              <h1>{at && overview.at ? `${row.account} as of ${moment(overview.at)}` : row.account}</h1>
            </header>
            <dl className="figures">
              <div className="first">
                <dt>Total equity</dt>
                <dd>
                  <Money of={row.worth} /> <small>{row.currency}</small>
                </dd>
              </div>
              <div>
                <dt>P&amp;L</dt>
                <dd>
                  <Gain of={row.result} /> <Share of={ratio(row.result, row.deposits, 4)} />
                </dd>
              </div>
              <div>
                <dt>Cash</dt>
                <dd>
                  <Money of={row.cash} />
                  {row.foreign_cash.map(({ currency, amount }) => (
                    <small key={currency}>
                      {' '}
                      <Money of={amount} way currency={currency} />
                    </small>
                  ))}
                </dd>
              </div>
              <div>
                <dt>Investors</dt>
                <dd>
                  <a href={to('investors')}>{row.investors}</a>
                </dd>
              </div>
              <div>
                <dt>Open orders</dt>
                <dd>
                  <a href={to('orders')}>{row.working_orders}</a>
                </dd>
              </div>
            </dl>
            <Health of={row} />
            {!at && <FirstSteps of={row} />}
            <OpenAlerts />
            {!at && <OperatorTasks />}
            {row.open_drifts > 0 && <Drifts />}
            <Mismatches />
            <div className="two">
              <div>
                <section aria-label="Equity curve">
                  <EquityChart />
                </section>
                <Positions />
                <Working />
              </div>
              <Alerts />
            </div>
            <ActorPanel />
          </>
        )
      }
    </Shown>
  );
}

const trading_obstacles = [
  'ACCOUNT_CATCHING_UP',
  'STRATEGY_PAUSED',
  'STRATEGY_STALLED',
  'STRATEGY_MISSING',
  'POSITION_UNPROTECTED',
  'PRODUCT_STUCK',
  'ORDER_IN_DOUBT',
  'DRY_RUN',
];

/** Each check in one sentence: what is right, or what to do. */
function Health({ of: row }: { of: Overview }): JSX.Element {
  const { at } = useRoute();
  const { current, broker, problems } = useCondition();
  if (!at && !current)
    return (
      <ul className="health" aria-label="Health">
        <li className="bad">The account’s health is unknown, because the data on this page is not current</li>
      </ul>
    );
  const present = (code: string): boolean => !at && problems.some((problem) => problem.code === code);
  const cut_off = present('BROKER_DISCONNECTED');
  const impaired = trading_obstacles.some(present);
  const checks: { good: boolean; text: JSX.Element | string }[] = [
    ...(!at && broker !== 'unknown' ? [{ good: !cut_off, text: `Broker ${broker}` }] : []),
    {
      good: !row.halted && row.armed && !cut_off && !impaired,
      text: row.halted
        ? `New positions are blocked for ${[...new Set(row.halts.map(({ scope }) => scope))].join(', ')}`
        : cut_off
          ? 'No order can be sent until the broker is connected'
          : row.armed
            ? impaired
              ? 'Some entries and stop-losses may not be executed now'
              : 'Trading is enabled'
            : 'New positions are blocked until the account is reconciled with the broker',
    },
    {
      good: row.conservation_holds,
      text: row.conservation_holds ? (
        'Investors’ balances add up to the account total'
      ) : (
        <>
          Investors’ balances differ from the account total by <Quantity of={row.difference} way /> {row.currency}
        </>
      ),
    },
    {
      good: row.open_drifts === 0,
      text:
        row.open_drifts === 0
          ? 'No differences from the broker’s records'
          : `Unresolved differences from the broker’s records: ${row.open_drifts}`,
    },
    ...(sign(row.cash_missing) > 0 ? [{ good: false, text: <CashMissing of={row} /> }] : []),
    ...(sign(row.shortfall) > 0 ? [{ good: false, text: <Shortfall of={row} /> }] : []),
    ...(row.open_transfers > 0
      ? [
          {
            good: false,
            text: (
              <a className="link" href={to('transfers')}>
                Open transfers: {row.open_transfers}
              </a>
            ),
          },
        ]
      : []),
    {
      good: row.stopped_entities === 0,
      text:
        row.stopped_entities === 0
          ? 'All actors are running'
          : `Stopped actors: ${row.stopped_entities} (resume them on the Actors screen)`,
    },
    { good: !present('PRICES_STALE'), text: row.prices_at ? `Last price at ${clock(row.prices_at)}` : 'No prices received yet' },
  ];
  return (
    <ul className="health" aria-label="Health">
      {checks
        .sort((a, b) => Number(a.good) - Number(b.good))
        .map(({ good, text }, index) => (
          <li key={index} className={good ? '' : 'bad'}>
            <span className="unseen">{good ? 'OK: ' : 'Needs attention: '}</span>
            {text}
          </li>
        ))}
    </ul>
  );
}

const CashMissing = ({ of: row }: { of: Overview }): JSX.Element => (
  <>
    <Money of={row.cash_missing} /> {row.currency} is missing at the broker, so nobody can withdraw. Compare the broker’s
    statement with the recorded deposits and withdrawals.
  </>
);

const Shortfall = ({ of: row }: { of: Overview }): JSX.Element => (
  <>
    Investors with negative equity owe the account <Money of={row.shortfall} /> {row.currency}. Until a deposit covers the debt,
    the amount is held back from {row.guarantor ? `the guarantor ${row.guarantor} first, and then from ` : ''}the other investors.
  </>
);

function Positions(): JSX.Element {
  const positions = useWatch('positions');
  return (
    <section>
      <h2>Positions</h2>
      <Shown watch={positions} empty="No open positions.">
        {({ rows }) => (
          <Table
            label="Positions"
            rows={rows}
            id={(row) => row.product}
            columns={[
              { head: 'Product', cell: (row) => row.product },
              { head: 'Investor positions', cell: (row) => <Quantity of={row.subscriptions} way />, figure: true },
              {
                head: 'Broker position',
                figure: true,
                wide: true,
                cell: (row) => (
                  <span className={sign(minus(row.account, row.subscriptions)) ? 'loss' : 'muted'}>
                    <Quantity of={row.account} way />
                  </span>
                ),
              },
              {
                head: 'Mark price',
                cell: (row) => (
                  <>
                    <Price of={row.mark} />
                    {row.currency && ` ${row.currency}`}
                  </>
                ),
                figure: true,
              },
              { head: 'Market value', cell: (row) => <Money of={row.value} />, figure: true, wide: true },
            ]}
          />
        )}
      </Shown>
    </section>
  );
}

function Working(): JSX.Element {
  const orders = useWatch('orders', { open: 'true' });
  return (
    <section>
      <h2>Open orders</h2>
      <Shown watch={orders} empty="No open orders.">
        {({ rows }) => (
          <Table
            label="Open orders"
            rows={rows}
            id={(row) => row.order}
            columns={[
              { head: 'Sent', cell: (row) => <When at={row.commanded_at} entry={row.offset} /> },
              {
                head: 'Order',
                cell: (row) => (
                  <>
                    {row.side} <Quantity of={row.quantity} /> {row.product}
                  </>
                ),
              },
              { head: 'Filled', cell: (row) => <Quantity of={row.cumulative} />, figure: true },
              { head: 'Remaining', cell: (row) => <Quantity of={row.leaves} />, figure: true, wide: true },
            ]}
          />
        )}
      </Shown>
    </section>
  );
}

const names_subject = ({ text, subject }: AlertRow): boolean =>
  text.startsWith(subject) || text.split(/[\s,:]+/).includes(subject);

function Alerts(): JSX.Element {
  const alerts = useWatch('alerts');
  return (
    <section>
      <div className="section-head">
        <h2>Recent alerts</h2>
        <a className="link" href={to('alerts')}>
          All alerts
        </a>
      </div>
      <Shown watch={alerts} empty="No alerts.">
        {({ rows }) => (
          <ol className="alerts">
            {together(rows)
              .slice(0, 12)
              .map(({ first, subjects }) => (
                <li key={`${first.offset}/${first.number}`} className={first.severity}>
                  <When at={first.at} date seconds={false} entry={first.offset} />
                  <span>
                    {!names_subject(first) && <strong>{subjects.join(', ')} </strong>}
                    {first.text.replace(/[:\s]+$/, '')}
                  </span>
                </li>
              ))}
          </ol>
        )}
      </Shown>
    </section>
  );
}

/** The same, said of several at once, is one line. */
function together(rows: AlertRow[]): { first: AlertRow; subjects: string[] }[] {
  const groups: { first: AlertRow; subjects: string[] }[] = [];
  for (const alert of rows) {
    const last = groups[groups.length - 1];
    if (alert.rule === 'CONSOLE_LOGIN') continue; // on record, but nobody has to look
    if (last && last.first.at === alert.at && last.first.text === alert.text) last.subjects.push(alert.subject);
    else groups.push({ first: alert, subjects: [alert.subject] });
  }
  return groups;
}
