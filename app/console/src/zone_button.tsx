// Shows the time zone of all displayed times, and switches between the browser's zone and UTC.
import { shows_utc, zone_name } from './time';

export function ZoneButton(): JSX.Element {
  const local = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const toggle = (): void => {
    localStorage.setItem('zone', shows_utc ? 'local' : 'UTC');
    location.reload();
  };
  return (
    <button
      type="button"
      className="quiet"
      onClick={toggle}
      title={`Times are shown in ${shows_utc ? 'UTC' : local}. Click to switch to ${shows_utc ? local : 'UTC'}.`}
    >
      {zone_name()}
    </button>
  );
}
