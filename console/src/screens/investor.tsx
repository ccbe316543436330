// One investor: what I have, how that went, what is held and why. For somebody who knows none of our words.
import { useState } from 'react';
import type { StatementRow, WorthRow } from '../api';
import { minus, negative, ratio, sum } from '../decimal';
import { operates, sees_all, useMe } from '../me';
import { Gain, Money, Share } from '../parts/figures';
import { ActorPanel } from '../parts/actor';
import { Shown } from '../parts/shown';
import { WorthLine } from '../parts/worth_line';
import { to, useRoute } from '../route';
import { moment } from '../time';
import { useWatch } from '../watch';
import { Follow, PutToWork } from './capital';
import { HoldingRow } from './holding';
import { Payments } from './payments';
import { PayIn, TakeOut } from './pay';
import { Ceiling, WithdrawalNotices } from './solvency';

export function Investor({ name }: { name: string }): JSX.Element {
  const me = useMe();
  const { rest, at } = useRoute();
  const statement = useWatch('investors/{investor}/statement', { investor: name });
  const worth = useWatch('investors/{investor}/worth', { investor: name }, 'now');
  const holdings = useWatch('subscriptions', { investor: name });
  const [paying, set_paying] = useState<'in' | 'out' | 'to work' | 'follow'>();
  const open = rest[1];

  return (
    <>
      <header className="head">
        <h1>
          {sees_all(me) && (
            <>
              <a href={to('investors')} className="muted">
                Investors
              </a>{' '}
              <span className="faint">/</span>{' '}
            </>
          )}
          {name}
        </h1>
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
              <div className="have">
                <section aria-label="Equity">
                  <p className="muted">{at && statement.at ? `Equity as of ${moment(statement.at)}` : 'Equity'}</p>
                  <p className="large">
                    <Money of={have.virtual_capital} /> <small>{have.currency}</small>
                  </p>
                  <p className="result">
                    <Gain of={have.result} /> <Share of={ratio(have.result, have.deposits, 4)} />
                  </p>
                  <table className="sum" aria-label="Equity breakdown">
                    <tbody>
                      <Line name="Deposits" of={<Money of={have.deposits} />} />
                      <Line name="Withdrawals" of={<Money of={negative(have.withdrawals)} />} />
                      <Line name="Realized P&L" of={<Gain of={have.realized} />} />
                      <Line name="Unrealized P&L" of={<Gain of={have.unrealized} />} />
                      <Line name="Fees" of={<Gain of={negative(have.fees)} />} />
                      <Line name="Equity" of={<Money of={have.virtual_capital} />} />
                    </tbody>
                  </table>
                </section>
                <section aria-label="Equity curve">
                  <WorthLine rows={at ? worth.rows : [...worth.rows, ...newest(statement.at, have)]} at={at && statement.at} />
                </section>
              </div>
              <section>
                <h2>Subscriptions (strategies followed) and positions</h2>
                {have.subscriptions.length === 0 && (
                  <p className="empty">{name} follows no strategy or signal provider yet, so all funds are held as cash.</p>
                )}
                <div className="holdings">
                  <div className="holding heads muted" aria-hidden>
                    <span />
                    <span>Price</span>
                    <span className="right">Equity and P&amp;L</span>
                  </div>
                  {have.subscriptions.map((line) => (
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
                        <Money of={have.withdrawable} /> is available to withdraw.
                      </p>
                      {operates(me) && !at && (
                        <div className="row">
                          {have.subscriptions.length > 0 && (
                            <button onClick={() => set_paying('to work')}>Allocate capital…</button>
                          )}
                          <button onClick={() => set_paying('follow')}>Add subscription…</button>
                        </div>
                      )}
                    </div>
                    <div />
                    <div className="right">
                      <Money of={minus(have.virtual_capital, sum(...have.subscriptions.map((line) => line.virtual_capital)))} />
                    </div>
                  </div>
                </div>
              </section>
              <Ceiling of={have} />
              <Payments investor={name} />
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

/** The line ends where the large number is. */
const newest = (at: string | undefined, have: StatementRow): WorthRow[] =>
  at ? [{ at, worth: have.virtual_capital, paid_in: minus(have.deposits, have.withdrawals) }] : [];

const Line = ({ name, of }: { name: string; of: JSX.Element }): JSX.Element => (
  <tr>
    <th scope="row">{name}</th>
    <td className="right">{of}</td>
  </tr>
);
