// Critical alerts that have neither ended nor been acknowledged. The notifier repeats them.
import { command, useRequest } from '../request';
import { is_operator, useMe } from '../me';
import { useHasEnded } from '../parts/alert_ended';
import { DatedText } from '../parts/calendar';
import { Subjects } from '../parts/investor_name';
import { ErrorNotice } from '../parts/shown';
import { useRoute } from '../route';
import { moment } from '../time';
import { useWatch } from '../watch';

const clears_itself = 'NO_LEADER'; // without a leader, an acknowledgement cannot be recorded

export function OpenAlerts(): JSX.Element | null {
  const me = useMe();
  const { at } = useRoute();
  const is_history = useHasEnded();
  const rows = useWatch('alerts/open').rows.filter((row) => !is_history(row));
  if (rows.length === 0) return null;
  return (
    <section className="open-alerts">
      <h2>Critical alerts</h2>
      <ul className="plain transfers">
        {rows.map(({ rule, subject, summary, at: raised, count }) => (
          <li key={`${rule} ${subject}`} data-code={rule}>
            <div>
              <DatedText of={summary} /> <Subjects of={[subject]} />
              <p className="muted">
                Raised {count === '1' ? '' : `${count} times, last `}on {moment(raised)}
              </p>
            </div>
            <div className="row">
              {is_operator(me) && !at && rule !== clears_itself && <Acknowledge rule={rule} subject={subject} />}
            </div>
          </li>
        ))}
      </ul>
    </section>
  );
}

export function Acknowledge({ rule, subject }: { rule: string; subject: string }): JSX.Element {
  const acknowledge = useRequest((key) => command({ message: 'AlertAcknowledged', rule, subject }, key));
  return (
    <>
      <button disabled={acknowledge.busy} onClick={() => void acknowledge.run()}>
        Acknowledge
      </button>
      {acknowledge.problem && <ErrorNotice problem={acknowledge.problem} />}
    </>
  );
}
