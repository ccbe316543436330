// One investor: what I have, how that went, what is held and why. For somebody who knows none of our words.
import { useState } from 'react';
import type { StatementRow, SubscriptionStatement } from '../api';
import { minus, negative, ratio, sign, sum } from '../decimal';
import { operates, sees_all, useMe } from '../me';
import { Gain, Money, Share } from '../parts/figures';
import { ActorPanel } from '../parts/actor';
import { Shown } from '../parts/shown';
import { EquityChart } from '../parts/equity_chart';
import { PlainTable } from '../parts/table';
import { to, useRoute } from '../route';
import { moment } from '../time';
import { useWatch } from '../watch';
import { Bookings } from './bookings';
import { Follow, PutToWork } from './capital';
import { InvestorFees } from './fees';
import { AddGroup, Groups } from './groups';
import { HoldingRow } from './holding';
import { NameInvestor } from './name_investor';
import { Payments } from './payments';
import { PayIn, TakeOut } from './pay';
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
          {sees_all(me) && (
            <>
              <a href={to('investors')} className="muted">
                Investors
              </a>{' '}
              <span className="faint">/</span>{' '}
            </>
          )}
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
              <div className="have">
                <section aria-label="Equity">
                  <p className="muted">{at && statement.at ? `Equity as of ${moment(statement.at)}` : 'Equity'}</p>
                  <p className="large">
                    <Money of={have.virtual_capital} /> <small>{have.currency}</small>
                  </p>
                  <p className="result">
                    <Gain of={have.result} /> <Share of={ratio(have.result, have.deposits, 4)} />
                  </p>
                  <PlainTable label="Equity breakdown" className="sum">
                    <tbody>
                      <Line name="Deposits" of={<Money of={have.deposits} />} />
                      <Line name="Withdrawals" of={<Money of={negative(have.withdrawals)} />} />
                      <Line name="Realized P&L" of={<Gain of={have.realized} />} />
                      <Line name="Unrealized P&L" of={<Gain of={have.unrealized} />} />
                      <Line name="Commissions" of={<Gain of={negative(have.fees)} />} />
                      {have.income.map(({ key, label, amount }) => (
                        <Line key={key} name={label} of={<Gain of={amount} />} />
                      ))}
                      {sign(have.fx_effect) !== 0 && <Line name="Currency effect" of={<Gain of={have.fx_effect} />} />}
                      <Line name="Equity" of={<Money of={have.virtual_capital} />} />
                    </tbody>
                  </PlainTable>
                  <Unpaid of={have} />
                </section>
                <section aria-label="Equity curve">
                  <EquityChart investor={name} />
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
                        <Money of={have.withdrawable} /> is available to withdraw.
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
                    <div />
                    <div className="right">
                      <Money of={minus(have.virtual_capital, sum(...have.subscriptions.map((line) => line.virtual_capital)))} />
                    </div>
                  </div>
                </div>
              </section>
              <Ceiling of={have} />
              <Groups investor={name} />
              <InvestorTransfers investor={name} />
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

/** The parts of the equity that are not cash in the account's currency. */
const Unpaid = ({ of: { receivable, payable, foreign_cash } }: { of: StatementRow }): JSX.Element => (
  <ul className="muted unpaid">
    {sign(receivable) !== 0 && (
      <li>
        Includes <Money of={receivable} /> that is not paid yet.
      </li>
    )}
    {sign(payable) !== 0 && (
      <li>
        After <Money of={payable} /> that is still owed.
      </li>
    )}
    {foreign_cash.map(({ currency, amount }) => (
      <li key={currency}>
        Includes <Money of={amount} currency={currency} /> in cash.
      </li>
    ))}
  </ul>
);

const Line = ({ name, of }: { name: string; of: JSX.Element }): JSX.Element => (
  <tr>
    <th scope="row">{name}</th>
    <td className="right">{of}</td>
  </tr>
);
