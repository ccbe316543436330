// The Overview screen: tasks for the operator, and a summary of equity, positions, orders and alerts.
import { useContext } from 'react';
import type { AlertRow, Overview } from '../api';
import { sign } from '../decimal';
import { differences_of, no_differences } from '../differences';
import { ActorPanel } from '../parts/actor';
import { Ended } from '../parts/alert_ended';
import { Gain, Money, MoneyPlaces, Price, Quantity, Percentage } from '../parts/figures';
import { InvestorName, Subjects } from '../parts/investor_name';
import { WhenLoaded } from '../parts/shown';
import { Table } from '../parts/table';
import { OpenPositions } from '../parts/trades';
import { When } from '../parts/when';
import { EquityChart } from '../parts/equity_chart';
import { to, useRoute, format_route } from '../route';
import { useCondition } from '../status';
import { obstacle_of, trading_obstacle } from '../tasks';
import { moment } from '../time';
import { useWatch } from '../watch';
import { Backups } from './backups';
import { FirstSteps } from './first_steps';
import { Mismatches } from './mismatches';
import { OpenAlerts } from './open_alerts';
import { TaskList } from './task_list';

export function OverviewScreen(): JSX.Element {
  const { at } = useRoute();
  const overview = useWatch('');
  const performance = useWatch('performance').row;
  return (
    <WhenLoaded watch={overview} empty="The account has no data yet.">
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
                  <Gain of={row.result} /> <Percentage of={performance?.total.time_weighted} />
                </dd>
              </div>
              <div>
                <dt>Cash</dt>
                <dd>
                  <Money of={row.cash} />
                  {row.foreign_cash.map(({ currency, amount }) => (
                    <small key={currency}>
                      {' '}
                      <Money of={amount} with_sign currency={currency} />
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
                <dt title="Including the protective stops that rest at the broker">Open orders</dt>
                <dd>
                  <a href={to('orders')}>{row.open_orders}</a>
                </dd>
              </div>
            </dl>
            {!at && <FirstSteps of={row} />}
            <section aria-label="Equity curve">
              <EquityChart />
            </section>
            <Health of={row} />
            {at ? <OpenAlerts /> : <TaskList />}
            <Mismatches />
            <Positions />
            <div className="two">
              <OpenOrders />
              <Alerts />
            </div>
            {!at && <Backups />}
            <ActorPanel />
          </>
        )
      }
    </WhenLoaded>
  );
}

function obstacle_in(row: Overview, status_obstacle: string | undefined): string | undefined {
  if (row.halted) return `New positions are blocked for ${[...new Set(row.halts.map(({ scope }) => scope))].join(', ')}`;
  if (status_obstacle) return status_obstacle;
  if (!row.armed) return obstacle_of({ code: 'NOT_RECONCILED', severity: 'warning' });
  return row.prices_at ? undefined : 'Every entry is denied until the account has prices';
}

/** The health checks. Each gets one sentence, which confirms that it passed or explains what to do. */
function Health({ of: row }: { of: Overview }): JSX.Element {
  const { at } = useRoute();
  const { current, broker, problems, tasks } = useCondition();
  const differences = differences_of(row, useContext(MoneyPlaces));
  if (!at && !current)
    return (
      <>
        <ul className="health" aria-label="Health">
          <li className="bad">The account’s health is unknown, because the data on this page is not current</li>
          <li className="bad">Tasks, such as money to send, cannot be listed until it is current again</li>
        </ul>
        <OpenAlerts />
      </>
    );
  const has_problem = (code: string): boolean => !at && problems.some((problem) => problem.code === code);
  const broker_down = has_problem('BROKER_DISCONNECTED');
  const obstacle = obstacle_in(row, at ? undefined : trading_obstacle({ problems, tasks }));
  const checks: { good: boolean; text: JSX.Element | string }[] = [
    ...(!at && broker !== 'unknown' ? [{ good: !broker_down, text: `Broker ${broker}` }] : []),
    { good: !obstacle, text: obstacle ?? (at ? 'Trading was not halted' : 'Trading is enabled') },
    {
      good: row.conservation_holds,
      text: row.conservation_holds ? (
        'Balances add up'
      ) : (
        <>
          Investors’ balances differ from the account total by <Quantity of={row.difference} with_sign /> {row.currency}
        </>
      ),
    },
    ...differences.map((text) => ({ good: false, text: <a href={to('money')}>{text}</a> })),
    ...(differences.length === 0 && row.reconciled_at ? [{ good: true, text: no_differences }] : []),
    ...(sign(row.shortfall) > 0 ? [{ good: false, text: <Shortfall of={row} /> }] : []),
    {
      good: row.stopped_entities === 0,
      text:
        row.stopped_entities === 0
          ? 'Actors are running'
          : `Stopped actors: ${row.stopped_entities} (resume them under System, Actors)`,
    },
    ...(row.prices_at ? [{ good: !has_problem('PRICES_STALE'), text: `Last price: ${moment(row.prices_at)}` }] : []),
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

const Shortfall = ({ of: row }: { of: Overview }): JSX.Element => (
  <>
    Investors with negative equity owe the account <Money of={row.shortfall} /> {row.currency}. Until a deposit covers the debt,
    the amount is held back from{' '}
    {row.guarantor && (
      <>
        the guarantor <InvestorName of={row.guarantor} /> first, and then from{' '}
      </>
    )}
    the other investors.
  </>
);

const reveal = (element: HTMLElement | null): void => element?.scrollIntoView({ block: 'center' });

function Positions(): JSX.Element {
  const all = useWatch('positions');
  const positions = { ...all, rows: all.rows.filter((row) => row.holders > 0 || row.differs || sign(row.account) !== 0) };
  const route = useRoute();
  const open = route.query.get('position');
  const toggle = (position: string): string =>
    format_route({ ...route, query: new URLSearchParams(position === open ? {} : { position }) });
  return (
    <section className="positions">
      <h2>Positions</h2>
      <WhenLoaded watch={positions} empty="The account holds nothing at the broker.">
        {({ rows }) => (
          <Table
            label="Positions"
            rows={rows}
            id={(row) => row.product}
            href={(row) => toggle(row.product)}
            chosen={(row) => row.product === open}
            columns={[
              { head: 'Product', cell: (row) => row.product },
              { head: 'Investors', cell: (row) => row.holders, figure: true },
              { head: 'Net position', cell: (row) => <Quantity of={row.subscriptions} with_sign />, figure: true },
              {
                head: 'Broker position',
                figure: true,
                wide: true,
                cell: (row) => (
                  <span className={row.differs ? 'loss' : 'muted'}>
                    {row.broker === undefined ? 'not reported' : <Quantity of={row.broker} with_sign />}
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
                wide: true,
              },
              { head: 'Market value', cell: (row) => <Money of={row.value} />, figure: true, wide: true },
              { head: 'Unrealized P&L', cell: (row) => <Gain of={row.unrealized} />, figure: true },
            ]}
          />
        )}
      </WhenLoaded>
      {open && (
        <div key={open} ref={reveal} className="holders">
          <OpenPositions product={open} label={`Investors in ${open}`} />
        </div>
      )}
    </section>
  );
}

function OpenOrders(): JSX.Element {
  const orders = useWatch('orders', { open: 'true' });
  return (
    <section>
      <h2>Open orders</h2>
      <WhenLoaded watch={orders} empty="No open orders.">
        {({ rows }) => (
          <Table
            label="Open orders"
            rows={rows}
            id={(row) => row.order}
            columns={[
              { head: 'Sent', cell: (row) => <When at={row.commanded_at} date seconds={false} entry={row.offset} /> },
              {
                head: 'Order',
                cell: (row) => (
                  <>
                    {row.side} <Quantity of={row.quantity} /> {row.product}
                    {row.reason && <div className="muted outcome">{row.reason}</div>}
                  </>
                ),
              },
              { head: 'Filled', cell: (row) => <Quantity of={row.cumulative} />, figure: true },
              { head: 'Remaining', cell: (row) => <Quantity of={row.leaves} />, figure: true, wide: true },
            ]}
          />
        )}
      </WhenLoaded>
    </section>
  );
}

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
      <WhenLoaded watch={alerts} empty="No alerts.">
        {({ rows }) => (
          <ol className="alerts">
            {group_alerts(rows)
              .slice(0, 5)
              .map(({ first, subjects }) => (
                <li key={`${first.offset}/${first.number}`} className={first.severity}>
                  <When at={first.at} date seconds={false} entry={first.offset} />
                  <span>
                    <Ended of={subjects.map((subject) => ({ ...first, subject }))} />
                    {first.summary} <Subjects of={subjects} />
                  </span>
                </li>
              ))}
          </ol>
        )}
      </WhenLoaded>
    </section>
  );
}

/** Groups consecutive alerts with the same time and text into one line. */
function group_alerts(rows: AlertRow[]): { first: AlertRow; subjects: string[] }[] {
  const groups: { first: AlertRow; subjects: string[] }[] = [];
  for (const alert of rows) {
    const last = groups[groups.length - 1];
    if (alert.rule === 'CONSOLE_LOGIN') continue; // recorded, but needs no attention
    if (last && last.first.at === alert.at && last.first.text === alert.text) last.subjects.push(alert.subject);
    else groups.push({ first: alert, subjects: [alert.subject] });
  }
  return groups;
}
