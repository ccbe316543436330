// The dialog that closes a period and seals its statements.
import { useContext, useState } from 'react';
import type { ClosedSeal, PeriodToClose } from '../api';
import { outcome_of, type Outcome } from '../notices';
import { AccountZone } from '../parts/calendar';
import { CheckField, CommandDialog, TextField } from '../parts/command_dialog';
import { WhenLoaded } from '../parts/shown';
import { is_closable, next_periods, period_title, skipped_months } from '../periods';
import { post_to_account, useRequest } from '../request';
import { useCondition } from '../status';
import { pending_tasks } from '../tasks';
import { date_in, ms_of } from '../time';
import { useWatch } from '../watch';
import { CollectFees } from './income_and_fees';

const nothing_to_close = 'There is nothing to close until the account has a deposit and a price.';

export function ClosePeriod({ close }: { close: () => void }): JSX.Element {
  const zone = useContext(AccountZone);
  const performance = useWatch('performance', {}, 'now');
  const since = performance.row?.since;
  const closed_periods = useWatch('periods', {}, 'now');
  const last_closed = [...closed_periods.rows].sort((a, b) => ms_of(b.to) - ms_of(a.to))[0]?.period;
  const first_month = since && closed_periods.state !== 'loading' ? date_in(zone, since).slice(0, 7) : '';
  const offered = first_month || last_closed ? next_periods(first_month, last_closed) : [];
  const [typed, set_period] = useState<string>();
  if (typed === undefined && offered[0]) set_period(offered[0]); // only once, so that a retry cannot close the next period
  const period = typed ?? '';
  const skipped = first_month && !last_closed ? skipped_months(first_month, period).map(period_title) : [];
  const skipped_text = skipped.filter((_, index) => index === 0 || index === skipped.length - 1).join(' to ');
  const [accepted_skip, accept_skip] = useState('');
  const is_complete = offered.length > 0 && is_closable(period) && (!skipped_text || skipped_text === accepted_skip);
  const question = `Close ${period_title(period)}? This cannot be undone, and its statements will never change.`;
  const [note, set_note] = useState('');
  const [reason, set_reason] = useState('');
  const [allow_stale, set_allow_stale] = useState(false);
  const request = useRequest(async (key, body: PeriodToClose): Promise<Outcome> => {
    const { seal, repeated } = await post_to_account<ClosedSeal>('/periods', body, key);
    const closed = `${period_title(seal.period)} ${repeated ? 'was already' : 'is'} closed`;
    const remarks = seal.note === body.note ? [] : [`Every statement has this note: ${seal.note}`];
    return outcome_of(`${closed}. Send this root hash to all investors in one message: ${seal.root}.`, remarks);
  });
  const unpaid = pending_tasks(useCondition()).find(({ code }) => code === 'FEES_UNPAID');
  const [debtor, collect_from] = useState<string>();
  if (debtor) return <CollectFees of={debtor} close={close} />;
  return (
    <CommandDialog
      title="Close a period"
      afterwards={
        unpaid && (
          <p>
            Some investors have no cash for their fees. <button onClick={() => collect_from(unpaid.subject)}>Collect fees…</button>
          </p>
        )
      }
      summary={is_complete && question + (skipped_text && ` ${skipped_text} can then never be closed.`)}
      preview={{ path: '/periods/preview', body: { period } }}
      confirm="Confirm closing"
      request={request}
      send={() => void request.run({ period, note, allow_stale, reason })}
      close={close}
    >
      <TextField value={period} set={(text) => set_period(text.trim())} known={offered}>
        Month, quarter or year
      </TextField>
      {offered.length === 0 && (
        <WhenLoaded watch={performance} empty={nothing_to_close}>
          {() => !since && <p className="muted">{nothing_to_close}</p>}
        </WhenLoaded>
      )}
      {period && !is_closable(period) && <p className="loss">Enter a period such as 2026-03, 2026-Q1 or 2026.</p>}
      {skipped_text && (
        <>
          <p className="refused" role="alert">
            <strong>This skips {skipped_text}.</strong> A skipped month can never be closed, so its statements stay provisional.
            Close {first_month} first.
          </p>
          <CheckField on={skipped_text === accepted_skip} set={(on) => accept_skip(on ? skipped_text : '')}>
            Skip {skipped_text} anyway
          </CheckField>
        </>
      )}
      <TextField value={note} set={set_note}>
        Note on every statement (optional)
      </TextField>
      <TextField value={reason} set={set_reason}>
        Reason for closing over an open break (only if there is one)
      </TextField>
      <CheckField on={allow_stale} set={set_allow_stale}>
        Close even if the last price of a held product is old
      </CheckField>
      <p className="muted">Anything that is booked later appears in a later statement.</p>
    </CommandDialog>
  );
}
