// The live record of a strategy or a signal provider, and a provider's share of the followers' profit.
import type { ReactNode } from 'react';
import { money, percent } from '../decimal';
import { useMe } from '../me';
import { ChangeLabel } from '../parts/calendar';
import { Amount, Figures, Money, Percentage } from '../parts/figures';
import { MonthlyReturns } from '../parts/monthly_returns';
import { WhenLoaded } from '../parts/shown';
import { ClosedTrades, OpenPositions } from '../parts/trades';
import { useWatch } from '../watch';

const Figure = ({ name, title, children }: { name: ReactNode; title?: string; children: ReactNode }): JSX.Element => (
  <div title={title}>
    <dt>{name}</dt>
    <dd>{children}</dd>
  </div>
);

/** A source's performance ratios and counts. `first` is an optional money figure to show before them. */
export function SourceFigures({ source, first }: { source: string; first?: ReactNode }): JSX.Element {
  const is_investor = useMe().role === 'investor'; // an investor's page already shows their daily change
  const { total, today } = useWatch('sources/{source}/performance', { source }).row ?? {};
  const { trades, win_rate, profit_factor, max_drawdown } = useWatch('sources/{source}/statistics', { source }).row ?? {};
  return (
    <dl className="figures">
      {first}
      <div className={first ? undefined : 'first'} title="Time-weighted, of all the capital that follows this source">
        <dt>Followers’ return</dt>
        <dd>
          <Percentage of={total?.time_weighted} />
        </dd>
      </div>
      {!is_investor && (
        <Figure name={<ChangeLabel date={today?.period} />}>
          <Percentage of={today?.time_weighted} />
        </Figure>
      )}
      <Figure name="Trades">{trades ?? '–'}</Figure>
      <Figure name="Win rate">
        <Percentage of={win_rate} plain />
      </Figure>
      <Figure name="Profit factor" title="Gross profit divided by gross loss">
        {profit_factor ? money(profit_factor) : win_rate === '1' ? 'no loss' : '–'}
      </Figure>
      <Figure name="Max drawdown" title="Largest decline of the followers’ return from a peak">
        <Percentage of={max_drawdown} />
      </Figure>
    </dl>
  );
}

export function SourceRecord({ source, title }: { source: string; title: string }): JSX.Element {
  const performance = useWatch('sources/{source}/performance', { source });
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      <SourceFigures source={source} />
      <WhenLoaded watch={performance} empty="There are no returns yet.">
        {({ row }) => row && <MonthlyReturns months={row.months} />}
      </WhenLoaded>
    </section>
  );
}

export const TrackRecord = ({ source }: { source: string }): JSX.Element => (
  <>
    <SourceRecord source={source} title="Track record" />
    <OpenPositions source={source} />
    <ClosedTrades source={source} />
  </>
);

export function EarnedShare({ source }: { source: string }): JSX.Element {
  const share = useWatch('sources/{source}/share', { source });
  return (
    <section aria-label="Your share">
      <h2>Your share</h2>
      <WhenLoaded watch={share} empty="You have not earned a share yet.">
        {({ row }) =>
          row && (
            <>
              <Figures
                of={{
                  Earned: <Amount of={row.earned} />,
                  Credited: <Money of={row.paid} />,
                  'Still due': <Money of={row.due} />,
                  'Accrued this period': <Money of={row.accrued} />,
                }}
              />
              <p className="muted">
                {row.rate === undefined
                  ? 'The manager has set no default rate for your signals.'
                  : `Your default rate is ${percent(row.rate, 2)} of new profit.`}{' '}
                Your share accrues at the end of each day, and can fall until it is charged at the end of the period. It is then
                credited to your balance in this account. Ask the manager to pay it out.
              </p>
            </>
          )
        }
      </WhenLoaded>
    </section>
  );
}
