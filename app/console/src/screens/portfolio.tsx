// An investor's headline figures and monthly returns, and the breakdown of their equity.
import type { StatementRow } from '../api';
import { negative, sign } from '../decimal';
import { ChangeLabel } from '../parts/calendar';
import { EquityChart } from '../parts/equity_chart';
import { Gain, Money, Percentage } from '../parts/figures';
import { MonthlyReturns } from '../parts/monthly_returns';
import { WhenLoaded } from '../parts/shown';
import { PlainTable } from '../parts/table';
import { ClosedTrades, OpenPositions } from '../parts/trades';
import { to } from '../route';
import { moment } from '../time';
import { useWatch } from '../watch';

export function PortfolioSummary({ of: statement, as_of }: { of: StatementRow; as_of?: string }): JSX.Element {
  const performance = useWatch('investors/{investor}/performance', { investor: statement.investor });
  const { total, today } = performance.row ?? {};
  return (
    <div className="portfolio">
      <section aria-label="Equity">
        <p className="muted">{as_of ? `Equity as of ${moment(as_of)}` : 'Equity'}</p>
        <p className="large">
          <Money of={statement.virtual_capital} /> <small>{statement.currency}</small>
        </p>
        <dl className="changes">
          <div>
            <dt title="The percentage is time-weighted, so deposits, withdrawals and fees received do not change it">
              {sign(statement.fee_income) === 0 ? 'Total return' : 'P&L with fees received, return without'}
            </dt>
            <dd>
              <Gain of={statement.result} /> <Percentage of={total?.time_weighted} />
            </dd>
          </div>
          <div>
            <dt>
              <ChangeLabel date={today?.period} />
            </dt>
            <dd>
              <Gain of={today?.profit} /> <Percentage of={today?.time_weighted} />
            </dd>
          </div>
          {Object.entries({
            Deposits: statement.deposits,
            Withdrawals: statement.withdrawals,
            'Fees received': statement.fee_income,
          })
            .filter(([, amount]) => sign(amount) !== 0)
            .map(([name, amount]) => (
              <div key={name}>
                <dt>{name}</dt>
                <dd>
                  <Money of={amount} />
                </dd>
              </div>
            ))}
        </dl>
      </section>
      <section aria-label="Equity curve">
        <EquityChart investor={statement.investor} />
      </section>
    </div>
  );
}

export function Performance({ of: statement }: { of: StatementRow }): JSX.Element {
  const performance = useWatch('investors/{investor}/performance', { investor: statement.investor });
  return (
    <>
      <section aria-label="Monthly returns">
        <h2>Monthly returns</h2>
        <WhenLoaded watch={performance} empty="There are no returns yet.">
          {({ row }) => row && <MonthlyReturns months={row.months} href={(period) => to('statements', period)} />}
        </WhenLoaded>
      </section>
      <EquityBreakdown of={statement} />
      <OpenPositions investor={statement.investor} />
      <ClosedTrades investor={statement.investor} />
    </>
  );
}

const EquityBreakdown = ({ of: statement }: { of: StatementRow }): JSX.Element => (
  <section className="breakdown">
    <h2>Equity breakdown</h2>
    <PlainTable label="Equity breakdown" className="sum">
      <tbody>
        <AmountLine name="Deposits" of={<Money of={statement.deposits} />} />
        <AmountLine name="Withdrawals" of={<Money of={negative(statement.withdrawals)} />} />
        <AmountLine name="Realized P&L" of={<Gain of={statement.realized} />} />
        <AmountLine name="Unrealized P&L" of={<Gain of={statement.unrealized} />} />
        <AmountLine name="Commissions" of={<Gain of={negative(statement.fees)} />} />
        {statement.income.map(({ key, label, amount }) => (
          <AmountLine key={key} name={label} of={<Gain of={amount} />} />
        ))}
        {sign(statement.fx_effect) !== 0 && <AmountLine name="Currency effect" of={<Gain of={statement.fx_effect} />} />}
        <AmountLine name="Equity" of={<Money of={statement.virtual_capital} />} />
      </tbody>
    </PlainTable>
  </section>
);

export const AmountLine = ({ name, of }: { name: string; of: JSX.Element }): JSX.Element => (
  <tr>
    <th scope="row">{name}</th>
    <td className="right">{of}</td>
  </tr>
);
