// An investor's headline figures, allocation and monthly returns, and the breakdown of their equity.
import type { AllocationLine, StatementRow } from '../api';
import { negative, percent, sign } from '../decimal';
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
      <div className="two">
        <EquityBreakdown of={statement} />
        <Allocation lines={statement.allocation} />
      </div>
      <OpenPositions investor={statement.investor} />
      <ClosedTrades investor={statement.investor} />
    </>
  );
}

const Allocation = ({ lines }: { lines: AllocationLine[] }): JSX.Element => (
  <section aria-label="Allocation">
    <h2>Allocation</h2>
    <ul className="allocation">
      {lines.map(({ product, value, share }) => (
        <li key={product}>
          <span>
            {product || 'Cash and other'}
            {product && sign(value) < 0 && <span className="muted"> short</span>}
          </span>
          <Money of={value} />
          <span className="figure muted">{share === undefined ? '–' : percent(share)}</span>
          <svg className={`meter${sign(value) < 0 ? ' full' : ''}`} aria-hidden>
            <rect width={`${Math.min(100, Math.abs(Number(share ?? 0)) * 100)}%`} height="100%" />
          </svg>
        </li>
      ))}
    </ul>
  </section>
);

const EquityBreakdown = ({ of: statement }: { of: StatementRow }): JSX.Element => (
  <section className="breakdown">
    <h2>Equity breakdown</h2>
    <PlainTable label="Equity breakdown" className="sum">
      <tbody>
        <Line name="Deposits" of={<Money of={statement.deposits} />} />
        <Line name="Withdrawals" of={<Money of={negative(statement.withdrawals)} />} />
        <Line name="Realized P&L" of={<Gain of={statement.realized} />} />
        <Line name="Unrealized P&L" of={<Gain of={statement.unrealized} />} />
        <Line name="Commissions" of={<Gain of={negative(statement.fees)} />} />
        {statement.income.map(({ key, label, amount }) => (
          <Line key={key} name={label} of={<Gain of={amount} />} />
        ))}
        {sign(statement.fx_effect) !== 0 && <Line name="Currency effect" of={<Gain of={statement.fx_effect} />} />}
        <Line name="Equity" of={<Money of={statement.virtual_capital} />} />
      </tbody>
    </PlainTable>
    <Unpaid of={statement} />
  </section>
);

/** The parts of the equity that are not cash in the account's currency. */
const Unpaid = ({ of: { receivable, foreign_cash } }: { of: StatementRow }): JSX.Element => (
  <ul className="muted unpaid">
    {sign(receivable) !== 0 && (
      <li>
        Includes <Money of={receivable} /> that is not paid yet.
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
