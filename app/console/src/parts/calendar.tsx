// Dates of the books, such as a pay date. They are days in the account's time zone, wherever the reader is.
import { createContext, useContext } from 'react';
import { at_ms, day_in, utc_day, with_dates } from '../time';

export const AccountZone = createContext('UTC');

export const AccountDay = ({ at }: { at: string }): JSX.Element => <>{day_in(useContext(AccountZone), at)}</>;

/** Shows a server text with its dates formatted. The server writes a date as the UTC time at which that day begins. */
export const DatedText = ({ of }: { of: string }): JSX.Element => <>{with_dates(useContext(AccountZone), of)}</>;

/** The label of the account's latest day, which is not today at a past moment or while the account plays old prices. */
export function ChangeLabel({ date }: { date: string | undefined }): JSX.Element {
  const today = day_in(useContext(AccountZone), at_ms(Date.now()));
  return <>{date === undefined || utc_day(date) === today ? 'Today’s change' : `Change on ${utc_day(date)}`}</>;
}
