// One investor's page: equity, holdings, transfers and statements. Tabs hold the details.
import { useState } from 'react';
import type { StatementRow } from '../api';
import { is_operator, is_staff, useMe } from '../me';
import { Breadcrumb } from '../parts/breadcrumb';
import { ActorPanel } from '../parts/actor';
import { WhenLoaded } from '../parts/shown';
import { useChoice } from '../parts/tabs';
import { to, useRoute } from '../route';
import { follows_signals } from '../trade_text';
import { useWatch } from '../watch';
import { Activity } from './activity';
import { InvestorFees } from './fees';
import { StandingInstructions } from './instructions';
import { Groups } from './groups';
import { Holdings } from './holdings';
import { InvestorPlan } from './investing';
import { NameInvestor } from './name_investor';
import { PaymentInstructionsText } from './payment_instructions';
import { LatestPayments } from './payments';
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
              {view === 'activity' && <Activity of={portfolio} />}
              {view === 'terms' && <Terms of={portfolio} />}
            </>
          )
        }
      </WhenLoaded>
      {is_staff(me) && (
        <footer className="links muted">
          <a href={`${to('why')}${at ? '&' : '?'}investor=${encodeURIComponent(name)}`}>Trade trace</a>
          <a href={to('actors', name)}>Actors</a>
        </footer>
      )}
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

function Terms({ of: portfolio }: { of: StatementRow }): JSX.Element {
  const shows_sizing = is_staff(useMe()) || portfolio.subscriptions.some(({ source }) => follows_signals(source));
  return (
    <>
      <InvestorPlan investor={portfolio.investor} />
      <InvestorFees investor={portfolio.investor} />
      <StandingInstructions investor={portfolio.investor} />
      {shows_sizing && <Ceiling of={portfolio} />}
    </>
  );
}
