// One investor's page: performance first, then positions, transfers, fees and income.
import { useState } from 'react';
import type { SubscriptionStatement } from '../api';
import { sign } from '../decimal';
import { operates, sees_all, useMe } from '../me';
import { Breadcrumb } from '../parts/breadcrumb';
import { Money } from '../parts/figures';
import { ActorPanel } from '../parts/actor';
import { Shown } from '../parts/shown';
import { ClosedTrades, OpenPositions } from '../parts/trades';
import { to, useRoute } from '../route';
import { useWatch } from '../watch';
import { Bookings } from './bookings';
import { Follow, PutToWork } from './capital';
import { InvestorFees } from './fees';
import { StandingInstructions } from './instructions';
import { AddGroup, Groups } from './groups';
import { HoldingRow } from './holding';
import { NameInvestor } from './name_investor';
import { Payments } from './payments';
import { AnnouncedDeposits, PayIn, TakeOut } from './pay';
import { EquityBreakdown, PortfolioSummary } from './portfolio';
import { Ceiling, WithdrawalNotices } from './solvency';
import { InvestorTransfers } from './transfers';

export function Investor({ name }: { name: string }): JSX.Element {
  const me = useMe();
  const { rest, at } = useRoute();
  const statement = useWatch('investors/{investor}/statement', { investor: name });
  const holdings = useWatch('subscriptions', { investor: name });
  const [paying, set_paying] = useState<'in' | 'out' | 'to work' | 'follow' | 'group' | 'name'>();
  const open = rest[1];
  // A group may have hundreds of members. Those without a signal so far are only counted under the group.
  const unused = new Set(holdings.rows.filter(({ group, heard }) => group && !heard).map(({ subscription }) => subscription));
  const listed = ({ subscription, position }: SubscriptionStatement): boolean =>
    subscription === open || sign(position) !== 0 || !unused.has(subscription);

  return (
    <>
      <header className="head">
        <h1>
          {sees_all(me) && <Breadcrumb href={to('investors')} title="Investors" />}
          {statement.row?.name ? (
            <>
              <bdi>{statement.row.name}</bdi> <span className="faint">{name}</span>
            </>
          ) : (
            name
          )}
        </h1>
        {sees_all(me) && (
          <>
            <a className="button" href={`${to('why')}${at ? '&' : '?'}investor=${encodeURIComponent(name)}`}>
              Trades
            </a>
            <a className="button" href={to('actors', name)}>
              Actors
            </a>
          </>
        )}
        {operates(me) && !at && <button onClick={() => set_paying('name')}>Name…</button>}
        {me.role !== 'auditor' && !at && (
          <>
            <button onClick={() => set_paying('in')}>Deposit…</button>
            <button onClick={() => set_paying('out')}>Withdraw…</button>
          </>
        )}
      </header>
      <Shown watch={statement} empty={`${name} had no funds in this account at the selected time.`}>
        {({ row: have }) =>
          have && (
            <>
              <WithdrawalNotices of={have} />
              <AnnouncedDeposits investor={name} />
              <PortfolioSummary of={have} as_of={at && statement.at} />
              <OpenPositions investor={name} />
              <section>
                <h2>Subscriptions (strategies followed)</h2>
                {have.subscriptions.length === 0 && (
                  <p className="empty">{name} follows no strategy or signal provider yet, so all funds are held as cash.</p>
                )}
                <div className="holdings">
                  <div className="holding heads muted" aria-hidden>
                    <span />
                    <span className="right">Equity and net P&amp;L</span>
                  </div>
                  {have.subscriptions.filter(listed).map((line) => (
                    <HoldingRow
                      key={line.subscription}
                      line={line}
                      investor={name}
                      open={open === line.subscription}
                      holding={holdings.rows.find(({ subscription }) => subscription === line.subscription)}
                    />
                  ))}
                  <div className="holding rest">
                    <div>
                      <h3>Free cash</h3>
                      <p className="muted">
                        In total, <Money of={have.withdrawable_without_sales} /> is available to withdraw without closing
                        positions.
                      </p>
                      {operates(me) && !at && (
                        <div className="row">
                          {have.subscriptions.length > 0 && (
                            <button onClick={() => set_paying('to work')}>Allocate capital…</button>
                          )}
                          <button onClick={() => set_paying('follow')}>Add subscription…</button>
                          <button onClick={() => set_paying('group')}>Add rotation…</button>
                        </div>
                      )}
                    </div>
                    <div className="right">
                      <Money of={have.unallotted} />
                    </div>
                  </div>
                </div>
              </section>
              <Ceiling of={have} />
              <ClosedTrades investor={name} />
              <EquityBreakdown of={have} />
              <Groups investor={name} />
              <InvestorTransfers investor={name} />
              <StandingInstructions investor={name} />
              <InvestorFees investor={name} />
              <section>
                <h2>Income, costs and corporate actions</h2>
                <Bookings of={{ investor: name }} empty="No dividends, charges or corporate actions." />
              </section>
              <Payments investor={name} />
              {paying === 'name' && <NameInvestor of={have} close={() => set_paying(undefined)} />}
              {paying === 'group' && <AddGroup investor={name} free={have.unallotted} close={() => set_paying(undefined)} />}
              {paying === 'to work' && (
                <PutToWork
                  investor={name}
                  free={have.unallotted}
                  subscriptions={have.subscriptions.map(({ subscription }) => subscription)}
                  close={() => set_paying(undefined)}
                />
              )}
              {paying === 'follow' && <Follow investor={name} free={have.unallotted} close={() => set_paying(undefined)} />}
            </>
          )
        }
      </Shown>
      {paying === 'in' && <PayIn investor={name} close={() => set_paying(undefined)} />}
      {paying === 'out' && statement.row && <TakeOut of={statement.row} close={() => set_paying(undefined)} />}
      <ActorPanel />
    </>
  );
}
