// What went in and out of an investor's hands, newest first, as the actor that keeps their money tells it.
import { Money } from '../parts/figures';
import { Shown } from '../parts/shown';
import { When } from '../parts/when';
import { payment_of } from '../payment';
import { useWatch } from '../watch';

export function Payments({ investor }: { investor: string }): JSX.Element {
  const history = useWatch('actors/{kind}/{key}/history', { kind: 'investor', key: investor, limit: '200' });
  const rows = history.rows.flatMap((row) => {
    const payment = row.said ? payment_of(row) : undefined;
    return payment ? [{ ...row, ...payment }] : [];
  });
  return (
    <section className="payments">
      <h2>Cash movements</h2>
      <Shown watch={{ ...history, rows }} empty="No recent cash movements.">
        {() => (
          <ul className="plain">
            {rows.map(({ offset, number, at, what, amount }) => (
              <li key={`${offset}/${number}`}>
                <span>
                  <When at={at} date seconds={false} entry={offset} /> {what}
                </span>
                <Money of={amount} way />
              </li>
            ))}
          </ul>
        )}
      </Shown>
    </section>
  );
}
