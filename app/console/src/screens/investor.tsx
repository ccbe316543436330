// One investor's page: equity, holdings, transfers and statements. Tabs hold the details.
import { useState } from 'react';
import type { HoldingAmounts, StatementRow, SubscriptionStatement } from '../api';
import { sign } from '../decimal';
import { is_operator, is_staff, useMe } from '../me';
import { Breadcrumb } from '../parts/breadcrumb';
import { Gain, Money } from '../parts/figures';
import { ActorPanel } from '../parts/actor';
import { WhenLoaded } from '../parts/shown';
import { useChoice } from '../parts/tabs';
import { to, useRoute } from '../route';
import { useWatch } from '../watch';
import { Bookings } from './bookings';
import { AddSubscription, AllocateCapital } from './capital';
import { InvestorFees } from './fees';
import { StandingInstructions } from './instructions';
import { AddGroup, Groups } from './groups';
import { HoldingRow } from './holding';
import { InvestedLine, InvestorPlan, Rebalance } from './investing';
import { NameInvestor } from './name_investor';
import { PaymentInstructionsText } from './payment_instructions';
import { LatestPayments, Payments } from './payments';
import { DepositDialog, WithdrawalDialog } from './pay';
import { Performance, PortfolioSummary } from './portfolio';
import { Ceiling, WithdrawalNotices } from './solvency';
import { LatestStatements } from './statements';

const views = { summary: 'Summary', performance: 'Performance', activity: 'Activity', terms: 'Terms' };

export function Investor({ name }: { name: string }): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const statement = useWatch('investors/{investor}/statement', { investor: name });
  const [view, tabs] = useChoice('show', views);
  const [dialog, set_dialog] = useState<'in' | 'out' | 'name'>();
  const close = (): void => set_dialog(undefined);
  return (
    <div className="investor">
      <header className="head">
        <h1>
          {is_staff(me) && <Breadcrumb href={to('investors')} title="Investors" />}
          <bdi title={name}>{statement.row?.name || name}</bdi>
        </h1>
        {me.role !== 'auditor' && !at && (
          <div className="row">
            {is_operator(me) && <button onClick={() => set_dialog('name')}>Name…</button>}
            <button onClick={() => set_dialog('in')}>Deposit…</button>
            <button onClick={() => set_dialog('out')}>Withdraw…</button>
          </div>
        )}
      </header>
      {tabs}
      <WhenLoaded watch={statement} empty={`${name} had no funds in this account at the selected time.`}>
        {({ row: portfolio }) =>
          portfolio && (
            <>
              <WithdrawalNotices of={portfolio} />
              {view === 'summary' && <Summary of={portfolio} as_of={at && statement.at} />}
              {view === 'performance' && <Performance of={portfolio} />}
              {view === 'activity' && <Activity investor={name} />}
              {view === 'terms' && <Terms of={portfolio} />}
            </>
          )
        }
      </WhenLoaded>
      <footer className="links muted">
        <a href={`${to('why')}${at ? '&' : '?'}investor=${encodeURIComponent(name)}`}>Trade trace</a>
        <a href={to('actors', name)}>Actors</a>
      </footer>
      {dialog === 'in' && <DepositDialog investor={name} close={close} />}
      {dialog === 'out' && statement.row && <WithdrawalDialog of={statement.row} close={close} />}
      {dialog === 'name' && statement.row && <NameInvestor of={statement.row} close={close} />}
      <ActorPanel />
    </div>
  );
}

const Summary = ({ of: portfolio, as_of }: { of: StatementRow; as_of?: string }): JSX.Element => (
  <>
    <PortfolioSummary of={portfolio} as_of={as_of} />
    <Holdings of={portfolio} />
    <Groups investor={portfolio.investor} />
    <div className="two">
      <section aria-label="Latest deposits and withdrawals">
        <h2>Latest deposits and withdrawals</h2>
        <LatestPayments investor={portfolio.investor} />
        <PaymentInstructionsText />
      </section>
      <LatestStatements investor={portfolio.investor} />
    </div>
  </>
);

const Terms = ({ of: portfolio }: { of: StatementRow }): JSX.Element => (
  <>
    <InvestorPlan investor={portfolio.investor} />
    <InvestorFees investor={portfolio.investor} />
    <StandingInstructions investor={portfolio.investor} />
    <Ceiling of={portfolio} />
  </>
);

const Activity = ({ investor }: { investor: string }): JSX.Element => (
  <>
    <Payments investor={investor} />
    <section>
      <h2>Income, costs and corporate actions</h2>
      <Bookings of={{ investor }} empty="No dividends, charges or corporate actions." />
    </section>
  </>
);

/** A row below the subscriptions. It is left out if both amounts are zero. */
const SumRow = ({ title, note, of }: { title: string; note?: string; of: HoldingAmounts }): JSX.Element | null =>
  sign(of.equity) === 0 && sign(of.pnl) === 0 ? null : (
    <div className="holding rest">
      <div>
        <h3>{title}</h3>
        {note && <p className="muted">{note}</p>}
      </div>
      <div className="right">
        <Money of={of.equity} />
        <Gain of={of.pnl} />
      </div>
    </div>
  );

function Holdings({ of: portfolio }: { of: StatementRow }): JSX.Element {
  const { investor, subscriptions, unallotted: free, holdings: sum } = portfolio;
  const me = useMe();
  const { rest, at } = useRoute();
  const holdings = useWatch('subscriptions', { investor }).rows;
  const [dialog, set_dialog] = useState<'rebalance' | 'allocate' | 'follow' | 'group'>();
  const props = { investor, free, close: (): void => set_dialog(undefined) };
  const open = rest[1];
  // A group may have hundreds of members. Those without a signal so far are only counted under the group.
  const idle = new Set(holdings.filter((row) => row.group && !row.heard).map(({ subscription }) => subscription));
  const listed = ({ subscription, position, virtual_capital, result = '0' }: SubscriptionStatement): boolean =>
    subscription === open || !idle.has(subscription) || [position, virtual_capital, result].some((one) => sign(one) !== 0);
  const pnl = new Map(sum.subscriptions.map((line) => [line.subscription, line.pnl]));
  return (
    <section aria-label="Holdings">
      <div className="section-head">
        <h2>Holdings</h2>
        <small className="muted">Equity and P&amp;L</small>
      </div>
      <InvestedLine investor={investor} />
      <div className="holdings">
        {subscriptions.filter(listed).map((line) => (
          <HoldingRow
            key={line.subscription}
            line={line}
            pnl={pnl.get(line.subscription)}
            investor={investor}
            open={open === line.subscription}
            holding={holdings.find(({ subscription }) => subscription === line.subscription)}
          />
        ))}
        <div className="holding rest">
          <div>
            <h3>Free cash</h3>
            <p className="muted">
              In total, <Money of={portfolio.withdrawable_without_sales} /> is available to withdraw without closing positions.
            </p>
          </div>
          <div className="right">
            <Money of={free} />
          </div>
        </div>
        <SumRow title="Fees" note="Equity: unpaid outside the subscriptions. P&L: all fees so far." of={sum.fees} />
        <SumRow title={sign(portfolio.fee_income) === 0 ? 'Interest and other' : 'Fees received and other'} of={sum.income} />
        <SumRow title="Rounding" of={sum.rounding} />
        <SumRow title="Total" of={sum.total} />
      </div>
      {is_operator(me) && !at && (
        <div className="row">
          <button onClick={() => set_dialog('rebalance')}>Rebalance…</button>
          {subscriptions.length > 0 && <button onClick={() => set_dialog('allocate')}>Allocate capital…</button>}
          <button onClick={() => set_dialog('follow')}>Add subscription…</button>
          <button onClick={() => set_dialog('group')}>Add rotation…</button>
        </div>
      )}
      {dialog === 'allocate' && (
        <AllocateCapital {...props} subscriptions={subscriptions.map(({ subscription }) => subscription)} />
      )}
      {dialog === 'rebalance' && <Rebalance of={{ investor }} close={props.close} />}
      {dialog === 'follow' && <AddSubscription {...props} />}
      {dialog === 'group' && <AddGroup {...props} />}
    </section>
  );
}
