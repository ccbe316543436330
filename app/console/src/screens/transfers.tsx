// Deposits, withdrawals and changes that wait for an operator, and the policy on approval by a second operator.
import { useState } from 'react';
import type { RecentBooking, TransferPolicy, TransferRow } from '../api';
import { InvestorName } from '../parts/investor_name';
import { WhenLoaded } from '../parts/shown';
import { command, usePayment, useRequest } from '../request';
import { is_operator, useMe } from '../me';
import { CheckField, CommandDialog, TextField } from '../parts/command_dialog';
import { Amount, Money } from '../parts/figures';
import { NumberField, useAmount } from '../parts/number_field';
import { PageButtons, Paged, usePaged } from '../parts/paged';
import { useRoute } from '../route';
import { capitalized, sentence } from '../rules';
import { moment, ms_of } from '../time';
import { is_payment, status_text, steps_of, type Step } from '../transfer_steps';
import { useWatch } from '../watch';
import { FundDeposit, fund_label } from './fund_deposit';
import { useKeepCash } from './investing';
import { ReverseBooking } from './undo';

/** The list stays mounted while it is empty, because its dialog outlives the row that it settles. */
export function PendingTransfers(): JSX.Element {
  const { watch, pager } = usePaged('transfers', { open: 'true' });
  const bookings = useWatch(is_operator(useMe()) && watch.rows.length > 0 && 'reversible').rows;
  return (
    <div>
      <WhenLoaded watch={watch} empty="No transfer is pending.">
        {() => null}
      </WhenLoaded>
      <TransferList rows={watch.rows} bookings={bookings} />
      <PageButtons of={pager} />
    </div>
  );
}

export function CompletedTransfers({ policy }: { policy: TransferPolicy | undefined }): JSX.Element {
  const transfers = usePaged('transfers', {});
  const watch = { ...transfers.watch, rows: transfers.watch.rows.filter(({ open }) => !open) };
  return (
    <>
      <p className="lead muted">{policy && <PolicyText of={policy} />}</p>
      <Paged of={{ ...transfers, watch }} empty="No transfer has been completed yet.">
        {({ rows }) => <TransferList rows={rows} />}
      </Paged>
    </>
  );
}

function PolicyText({ of: { enabled, approval_above } }: { of: Omit<TransferPolicy, 'approval_expiry_ms'> }): JSX.Element {
  if (!enabled)
    return <>Operators’ bookings take effect at once. If the broker reports its cash, they stay open until the money has moved.</>;
  return (
    <>
      Deposits and withdrawals are tracked until they are seen at the broker.{' '}
      {approval_above === undefined ? (
        'No second approval is needed.'
      ) : (
        <>
          A second operator must approve withdrawals and charges above <Money of={approval_above} /> in 24 hours, new payees,
          reversals, and changes to fees, leverage, plans, payment instructions, the phone, users and this policy.
        </>
      )}
    </>
  );
}

const step_labels: Record<Step, string> = {
  approve: 'Approve',
  send: 'Mark as sent',
  confirm: 'Seen at the broker',
  reverse: 'Reverse',
  cancel: 'Cancel',
};

/** Renders nothing unless the transfer is a later payout to a closed investor. */
export function SupplementLink({ of: { investor, supplement_period } }: { of: TransferRow }): JSX.Element | null {
  const { account } = useRoute();
  const path = ['accounts', account, 'investors', investor, 'statements', supplement_period].map(encodeURIComponent).join('/');
  return supplement_period ? (
    <a className="link" href={`/v1/${path}/statement.html`} target="_blank" rel="noreferrer">
      Supplement to the final statement
    </a>
  ) : null;
}

export const Progress = ({ of: transfer }: { of: TransferRow }): JSX.Element => (
  <>
    {status_text(transfer)}
    {transfer.awaits_approval && `, because ${transfer.approval_reason}`}.{' '}
    {transfer.requested_by ? `Requested by ${transfer.requested_by}` : 'Recorded'} on {moment(transfer.requested_at)}
    {transfer.approved_by && `, approved by ${transfer.approved_by}`}.
    {transfer.reference && transfer.reference !== transfer.description && ` Reference: ${transfer.reference}.`}
    {transfer.awaits_approval && transfer.expires_at && ` Expires on ${moment(transfer.expires_at)}.`}
    {transfer.note && ` Note: ${sentence(transfer.note)}`}
  </>
);

type ListProps = { rows: TransferRow[]; brief?: boolean; bookings?: RecentBooking[] };

/** A transfer whose booking is among `bookings` can be undone from its row. */
export function TransferList({ rows, brief, bookings = [] }: ListProps): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const [open_step, set_open_step] = useState<{ transfer: TransferRow; step: Step }>();
  const [undone, set_undone] = useState<RecentBooking>();
  const [funded, fund] = useState<TransferRow>();
  const ordered = [...rows].sort(
    (a, b) =>
      Number(b.open) - Number(a.open) || ms_of(b.requested_at) - ms_of(a.requested_at) || Number(b.number) - Number(a.number),
  );
  return (
    <>
      <ul className="plain transfers">
        {ordered.map((transfer) => (
          <li key={transfer.number} className={transfer.open ? '' : 'muted'}>
            <div>
              <strong>{capitalized(transfer.description)}</strong>
              <p className="muted">{brief ? status_text(transfer) : <Progress of={transfer} />}</p>
              <SupplementLink of={transfer} />
            </div>
            <div className="row">
              {!at && transfer.paper_payer && is_operator(me) && <button onClick={() => fund(transfer)}>{fund_label}…</button>}
              {!at &&
                steps_of(transfer, me).map((step) => (
                  <button key={step} onClick={() => set_open_step({ transfer, step })}>
                    {step_labels[step]}…
                  </button>
                ))}
              {bookings
                .filter((booking) => !at && !booking.reversed && booking.transfer === transfer.number)
                .map((booking) => (
                  <button key={booking.number} onClick={() => set_undone(booking)}>
                    Undo…
                  </button>
                ))}
            </div>
          </li>
        ))}
      </ul>
      {undone && <ReverseBooking of={undone} close={() => set_undone(undefined)} />}
      {funded && <FundDeposit of={funded} close={() => fund(undefined)} />}
      {open_step && <TakeStep {...open_step} close={() => set_open_step(undefined)} />}
    </>
  );
}

const explanations: Record<Step, string> = {
  approve: 'Check the request through a channel other than this console. It is validated again and then executed.',
  send: 'This only records that you ordered the payment at the broker. Tallystick sends no money.',
  confirm: 'Confirm a transfer only when the broker’s statement shows it.',
  reverse: 'Reverse a deposit if the bank took it back, or if it will not arrive. The investor’s equity can become negative.',
  cancel: 'Nothing has been booked for this transfer, so no money moves.',
};

type StepProps = { transfer: TransferRow; step: Step; amount?: string; close: () => void };

/** `amount` is what has arrived, if that is known to differ from the announcement. */
export function TakeStep({ transfer, step, amount = transfer.amount, close }: StepProps): JSX.Element {
  const me = useMe();
  const { description } = transfer;
  const [note, set_note] = useState('');
  const arrived = useAmount(amount);
  const keep = useKeepCash(transfer.investor);
  const message = step === 'cancel' ? 'CancelTransfer' : 'AdvanceTransfer';
  const request = usePayment((_key, send, fields: object) =>
    send({ message, transfer: Number(transfer.number), ...fields }, keep.keeps),
  );
  const credits = step === 'confirm' && transfer.status === 'announced';
  // An approval repeats what the operator saw, so that it cannot apply to anything else.
  const approved = step === 'approve' && transfer.kind === 'withdrawal' && { amount: transfer.amount, payee: transfer.payee };
  const fields =
    step === 'cancel'
      ? { note, ...(!is_operator(me) && { investor: transfer.investor }) }
      : { note, action: step, ...approved, ...(credits && { amount: arrived.value }) };
  const summary = credits
    ? arrived.value && (
        <>
          Credit <Amount of={arrived.value} /> to <InvestorName of={transfer.investor} />?{keep.outcome}
        </>
      )
    : (step !== 'reverse' || note.trim() !== '') && `${step_labels[step]}: ${description}?`;
  return (
    <CommandDialog
      title={is_payment(transfer) ? capitalized(transfer.kind) : 'Request'}
      summary={summary}
      confirm="Confirm"
      request={request}
      send={() => void request.run(fields)}
      close={close}
    >
      <p>{sentence(capitalized(description))}</p>
      <SupplementLink of={transfer} />
      {credits && <NumberField of={arrived}>Amount that arrived</NumberField>}
      {credits && keep.field}
      <TextField value={note} set={set_note}>
        {step === 'reverse' ? 'Reason' : 'Note (optional)'}
      </TextField>
      <p className="muted">
        {explanations[step]}
        {credits && ' If you have already recorded this deposit, cancel the transfer instead.'}
      </p>
    </CommandDialog>
  );
}

export function EditPolicy({ of: before, close }: { of: TransferPolicy; close: () => void }): JSX.Element {
  const [enabled, set_enabled] = useState(before.enabled);
  const above = useAmount(before.approval_above, 'not negative');
  const set = useRequest((key, policy: object) => command({ message: 'SetTransferPolicy', policy }, key));
  const policy = { enabled, ...(enabled && above.value !== undefined && { approval_above: above.value }) };
  return (
    <CommandDialog
      title="Transfer policy"
      summary={!(enabled && above.problem) && <PolicyText of={policy} />}
      confirm="Confirm policy"
      request={set}
      send={() => void set.run({ ...policy, approval_expiry_ms: Number(before.approval_expiry_ms) })}
      close={close}
    >
      <CheckField on={enabled} set={set_enabled}>
        Track deposits and withdrawals until they are seen at the broker
      </CheckField>
      {enabled && <NumberField of={above}>A second operator approves withdrawals above (empty: never)</NumberField>}
      <p className="muted">Add a second operator first. With second approval on, you cannot switch it off alone.</p>
    </CommandDialog>
  );
}
