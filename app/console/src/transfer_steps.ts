// The steps that a user may take on a transfer, and its status text. Pure. The server enforces the same rules.
import type { Me, TransferRow } from './api';

export type Step = 'approve' | 'send' | 'confirm' | 'reverse' | 'cancel';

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

/** Rewords the status `collected` in the server's sentence about a transfer. An investor could take it for "paid". */
export const with_plain_status = (text: string): string => text.replace(/^(Transfer \d+, .*, is )collected\b/, '$1set aside');
