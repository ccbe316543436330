// The steps that a user may take on a transfer, and its status text. Pure. The server enforces the same rules.
import type { Me, PaymentRow, TransferRow } from './api';
import { compare, size } from './decimal';

export type Step = 'approve' | 'send' | 'confirm' | 'reverse' | 'cancel';

export const is_payment = ({ kind }: TransferRow): boolean => kind === 'deposit' || kind === 'withdrawal';

/** The transfer of each of an investor's payments, by the payment's cursor. Both lists are newest first. */
export function transfers_of(payments: PaymentRow[], transfers: TransferRow[]): Map<string, TransferRow> {
  const found = new Map<string, TransferRow>();
  for (const transfer of transfers) {
    const is_booked = ['collected', 'sent', 'confirmed', 'reversed'].includes(transfer.status);
    const booked_at = transfer.booked_at ?? (is_booked && transfer.requested_at); // the server forgets old bookings
    const payment = payments.find(
      ({ cursor, at, kind, amount }) =>
        !found.has(cursor) && at === booked_at && kind === transfer.kind && compare(size(amount), transfer.amount) === 0,
    );
    if (payment) found.set(payment.cursor, transfer);
  }
  return found;
}

export function steps_of(transfer: TransferRow, me: Pick<Me, 'name' | 'role'>): Step[] {
  const { kind, status, awaits_approval, requested_by, approved_by } = transfer;
  const cancel: Step[] = status === 'announced' || status === 'requested' ? ['cancel'] : [];
  if (me.role !== 'operator') return me.role === 'investor' ? cancel : [];
  if (awaits_approval) return requested_by === me.name ? cancel : ['approve', ...cancel];
  if (status === 'collected') return !requested_by && approved_by === me.name ? [] : ['send'];
  if (status === 'sent' && kind === 'deposit') return ['confirm', 'reverse'];
  if (status === 'announced' || status === 'sent') return ['confirm', ...cancel];
  return status === 'confirmed' && kind === 'deposit' ? ['reverse'] : [];
}

export function status_text({ kind, status, awaits_approval }: TransferRow): string {
  if (awaits_approval) return 'Waiting for approval';
  if (status === 'announced') return 'Announced, not credited yet';
  if (status === 'approved') return kind === 'withdrawal' ? 'Raising the cash' : 'Approved';
  if (status === 'collected') return 'Ready to be sent';
  if (status === 'sent') return `${kind === 'deposit' ? 'Credited' : 'Sent'}, not yet seen at the broker`;
  return status.charAt(0).toUpperCase() + status.slice(1);
}
