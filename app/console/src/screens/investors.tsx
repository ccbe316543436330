// The list of investors. A row opens that investor's page (investor.tsx). A user with the investor role sees only their own page.
import { useState } from 'react';
import type { InvestorRow } from '../api';
import { is_operator, useMe } from '../me';
import { Gain, Money, Percentage } from '../parts/figures';
import { InvestorName } from '../parts/investor_name';
import { WhenLoaded } from '../parts/shown';
import { Table, type Column } from '../parts/table';
import { to, useRoute } from '../route';
import { useWatch } from '../watch';
import { CloseInvestor } from './close_investor';
import { DepositTableDialog } from './deposit_table';
import { Investor } from './investor';
import { NewInvestor } from './new_investor';
import { OpeningBalances } from './opening_balances';
import { useInvestorReturns } from './plan';
import { NewPlan } from './plan_dialogs';
import { PlanList } from './plans';

export function Investors(): JSX.Element {
  const me = useMe();
  const {
    rest: [name],
  } = useRoute();
  if (me.role === 'investor') return <Investor name={me.of ?? me.name} />;
  return name ? <Investor key={name} name={name} /> : <InvestorList />;
}

const plan_column: Column<InvestorRow> = { head: 'Plan', cell: (row) => row.plan, wide: true };

function InvestorList(): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const investors = useWatch('investors');
  const [dialog, set_dialog] = useState<'new' | 'deposits' | 'plan' | 'opening' | 'closing'>();
  const close = (): void => set_dialog(undefined);
  return (
    <>
      <header className="head wrapping">
        <h1>Investors</h1>
        {is_operator(me) && !at && (
          <>
            <button onClick={() => set_dialog('new')}>Add investor…</button>
            {investors.rows.length > 0 && <button onClick={() => set_dialog('deposits')}>Deposits from a file…</button>}
            <button onClick={() => set_dialog('plan')}>New plan…</button>
            <button onClick={() => set_dialog('opening')}>Opening balances…</button>
            {investors.rows.length > 0 && <button onClick={() => set_dialog('closing')}>Close an investor…</button>}
          </>
        )}
      </header>
      {dialog === 'new' && <NewInvestor close={close} />}
      {dialog === 'deposits' && <DepositTableDialog close={close} />}
      {dialog === 'opening' && <OpeningBalances close={close} />}
      {dialog === 'closing' && <CloseInvestor close={close} />}
      {dialog === 'plan' && <NewPlan close={close} />}
      <PlanList />
      <WhenLoaded
        watch={investors}
        empty="No investors yet. To add an investor, an operator records the investor’s first deposit."
      >
        {({ rows }) => (
          <>
            <InvestorTable label="Investors" rows={rows.filter(({ closed }) => !closed)} />
            {rows.some(({ closed }) => closed) && (
              <section>
                <h2>Former investors</h2>
                <InvestorTable label="Former investors" rows={rows.filter(({ closed }) => closed)} />
              </section>
            )}
          </>
        )}
      </WhenLoaded>
    </>
  );
}

function InvestorTable({ label, rows }: { label: string; rows: InvestorRow[] }): JSX.Element {
  const returns = useInvestorReturns();
  return (
    <Table
      label={label}
      rows={rows}
      id={(row) => row.investor}
      href={(row) => to('investors', row.investor)}
      columns={[
        { head: 'Investor', cell: (row) => <InvestorName of={row.investor} /> },
        ...(rows.some(({ plan }) => plan) ? [plan_column] : []),
        { head: 'Equity', cell: (row) => <Money of={row.virtual_capital} />, figure: true },
        {
          head: 'P&L',
          cell: (row) => <Gain of={row.result} />,
          figure: true,
          title: 'Equity minus deposits plus withdrawals',
        },
        {
          head: 'Return',
          title: 'Time-weighted, so deposits, withdrawals and fees received do not change it',
          cell: (row) => <Percentage of={returns.get(row.investor)} />,
          figure: true,
        },
        { head: 'Deposits', cell: (row) => <Money of={row.deposits} />, figure: true, wide: true },
        { head: 'Withdrawals', cell: (row) => <Money of={row.withdrawals} />, figure: true, wide: true },
      ]}
    />
  );
}
