// The recent bookings of all kinds, and the dialog that reverses one.
import { useState } from 'react';
import type { BookingKind, RecentBooking } from '../api';
import type { Outcome } from '../notices';
import { useNames } from '../parts/investor_name';
import { post_to_account, useRequest } from '../request';
import { is_operator, useMe } from '../me';
import { AccountDay } from '../parts/calendar';
import { CommandDialog, TextField } from '../parts/command_dialog';
import { DateField } from '../parts/date_field';
import { InvestorField } from '../parts/name_fields';
import { Paged, usePaged } from '../parts/paged';
import { Table } from '../parts/table';
import { useRoute } from '../route';
import { capitalized } from '../rules';
import { ms_of } from '../time';
import { useWatch } from '../watch';
import { CorrectOpening } from './correct_opening';

const is_payment_kind = (kind: BookingKind): boolean => kind === 'deposit' || kind === 'withdrawal';

/** A payment shows no number, because its transfer has a different one. */
const booking_label = ({ kind, number }: RecentBooking): string => capitalized(is_payment_kind(kind) ? kind : `${kind} ${number}`);

export function RecentBookings(): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const name_of = useNames();
  const bookings = usePaged('reversible', {}, 20);
  // A pending payment has its row in the list above.
  const pending = new Set(useWatch('transfers', { open: 'true' }).rows.map(({ number }) => number));
  const [chosen, set_chosen] = useState<RecentBooking>();
  const [corrected, set_corrected] = useState<string>();
  const buttons = (row: RecentBooking) => (
    <>
      <button onClick={() => set_chosen(row)}>Undo…</button>
      {row.kind === 'opening' && <button onClick={() => set_corrected(row.investor)}>Correct…</button>}
    </>
  );
  const action = (row: RecentBooking) => (row.reversed ? 'Reversed' : is_operator(me) && !at && buttons(row));
  return (
    <>
      <Paged of={bookings} empty="There are no bookings yet.">
        {({ rows, all }) => (
          <Table
            label="Recent bookings"
            rows={rows
              .filter((row) => row.reversed || !pending.has(row.transfer))
              .sort((a, b) => ms_of(b.at) - ms_of(a.at) || Number(b.number) - Number(a.number))}
            all={all}
            id={(row) => `${row.kind} ${row.number}`}
            columns={[
              { head: 'Date', cell: (row) => <AccountDay at={row.at} />, wide: true },
              { head: 'Booking', cell: booking_label },
              { head: 'Details', cell: (row) => row.title, grow: true },
              { head: 'Reversal', cell: action },
            ]}
            export_columns={[
              { head: 'Investor', cell: (row) => name_of(row.investor) },
              // The posting of accrued interest changes no equity, and a 0 would read as "no interest".
              { head: 'Amount', cell: (row) => row.amount !== '0' && row.amount, figure: true },
              { head: 'Currency', cell: (row) => row.currency },
            ]}
          />
        )}
      </Paged>
      {chosen && <ReverseBooking of={chosen} close={() => set_chosen(undefined)} />}
      {corrected && <CorrectOpening investor={corrected} close={() => set_corrected(undefined)} />}
    </>
  );
}

type Props = { of: { kind: BookingKind; number: string; title: string }; verb?: string; close: () => void };

export function ReverseBooking({ of: { kind, number, title }, verb = 'Reverse', close }: Props): JSX.Element {
  const name_of = useNames();
  const [reason, set_reason] = useState('');
  const [to, set_to] = useState('');
  const [date, set_date] = useState('');
  const reverse = useRequest((key, sent: object) => post_to_account<Outcome>('/reversals', sent, key));
  const body = { kind, number: Number(number), reason: reason.trim(), ...(to && { to }), ...(date && { date }) };
  const is_payment = is_payment_kind(kind);
  const rebooking_text = to || date ? `, and book it${to && ` to ${name_of(to)}`}${date && ` with the value date ${date}`}` : '';
  return (
    <CommandDialog
      title={`${verb} ${kind}`}
      summary={body.reason && `${verb} this ${kind} (${title})${rebooking_text}?`}
      preview={{ path: '/reversals/preview', body }}
      confirm="Confirm"
      request={reverse}
      send={() => void reverse.run(body)}
      close={close}
    >
      <TextField value={reason} set={set_reason}>
        Reason
      </TextField>
      {is_payment && (
        <>
          <InvestorField value={to} set={set_to} none="Nobody else" other={kind === 'deposit' ? 'A new investor…' : undefined}>
            Book it instead to (nothing is paid again)
          </InvestorField>
          <DateField value={date} set={set_date}>
            Book it instead on (optional)
          </DateField>
        </>
      )}
      <p className="muted">
        This corrects the books and the fees, but reverses no trade at the broker. Closed statements do not change.
        {is_payment && ' If the payment has caused trades, rebalance its investor afterwards. Until then, they may be overdrawn.'}
      </p>
    </CommandDialog>
  );
}
