// A signal provider's returns, and their share of the followers' profit.
import { percent } from '../decimal';
import { ChangeLabel } from '../parts/calendar';
import { Amount, Figures, Money, Share } from '../parts/figures';
import { MonthlyReturns } from '../parts/monthly_returns';
import { Shown } from '../parts/shown';
import { useWatch } from '../watch';

export function TrackRecord({ source }: { source: string }): JSX.Element {
  const performance = useWatch('sources/{source}/performance', { source });
  return (
    <section aria-label="Track record">
      <h2>Track record</h2>
      <Shown watch={performance} empty="There are no returns yet.">
        {({ row }) =>
          row && (
            <>
              <dl className="figures">
                <div className="first">
                  <dt>Time-weighted return of the capital that follows you</dt>
                  <dd>
                    <Share of={row.total.time_weighted} places={2} />
                  </dd>
                </div>
                <div>
                  <dt>
                    <ChangeLabel date={row.today?.period} />
                  </dt>
                  <dd>
                    <Share of={row.today?.time_weighted} places={2} />
                  </dd>
                </div>
              </dl>
              <MonthlyReturns months={row.months} />
            </>
          )
        }
      </Shown>
    </section>
  );
}

export function EarnedShare({ source }: { source: string }): JSX.Element {
  const share = useWatch('sources/{source}/share', { source });
  return (
    <section aria-label="Your share">
      <h2>Your share</h2>
      <Shown watch={share} empty="You have not earned a share yet.">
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
      </Shown>
    </section>
  );
}
