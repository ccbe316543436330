// A timestamp: the time of day, and the date if needed. The tooltip has the full time, both in the displayed zone and in UTC.
// With `entry`, it links to the screen as of that journal entry.
import { current_route, format_route } from '../route';
import { clock, moment, ms_of, short_day, zone_name } from '../time';

type Props = { at: string | undefined; date?: boolean; seconds?: boolean; entry?: string };

export function When({ at, date = false, seconds = true, entry }: Props): JSX.Element {
  if (at === undefined) return <span className="faint">–</span>;
  if (ms_of(at) === 0) return <span className="faint">at setup</span>; // a bar-driven clock is 0 until the first bar
  const time = (
    <time
      className="figure"
      dateTime={at}
      title={entry ? 'View the account as it was at the time shown' : `${moment(at)} ${zone_name(at)} (${at})`}
    >
      {date && <span className="muted">{short_day(at)} </span>}
      {clock(at, seconds)}
    </time>
  );
  return entry ? (
    <a className="then" href={format_route({ ...current_route(), at: entry })}>
      {time}
    </a>
  ) : (
    time
  );
}
