// Critical alerts that nobody has acknowledged. The notifier repeats each of them until an operator does.
import { command, useRequest } from '../request';
import { operates, useMe } from '../me';
import { Refused } from '../parts/shown';
import { useRoute } from '../route';
import { capitalized, sentence } from '../rules';
import { moment } from '../time';
import { useWatch } from '../watch';

const clears_itself = 'NO_LEADER'; // without a leader, an acknowledgement cannot be recorded

export function OpenAlerts(): JSX.Element | null {
  const me = useMe();
  const { at } = useRoute();
  const { rows } = useWatch('alerts/open');
  const acknowledge = useRequest((key, which: object) => command({ message: 'AlertAcknowledged', ...which }, key));
  if (rows.length === 0) return null;
  return (
    <section className="open-alerts">
      <h2>Critical alerts</h2>
      {acknowledge.problem && <Refused problem={acknowledge.problem} />}
      <ul className="plain transfers">
        {rows.map(({ rule, subject, text, at: raised, count }) => (
          <li key={`${rule} ${subject}`}>
            <div>
              {sentence(capitalized(text))}
              <p className="muted">
                {rule} {subject}, {count === '1' ? '' : `${count} times, last `}on {moment(raised)}
              </p>
            </div>
            <div className="row">
              {operates(me) && !at && rule !== clears_itself && (
                <button disabled={acknowledge.busy} onClick={() => void acknowledge.run({ rule, subject })}>
                  Acknowledge
                </button>
              )}
            </div>
          </li>
        ))}
      </ul>
    </section>
  );
}
