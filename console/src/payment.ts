// What the actor that keeps an investor's money said, as payments. Pure.
import type { HistoryRow } from './api';
import { negative, sign, size } from './decimal';

export type Payment = { what: string; amount: string };

/** In words; nothing for what is no payment. */
export function payment_of({ message, body }: Pick<HistoryRow, 'message' | 'body'>): Payment | undefined {
  const { amount = '0', subscription = '' } = body as { amount?: string; subscription?: string };
  if (message === 'InvestorLedgerUpdated') return { what: sign(amount) < 0 ? 'Withdrawal' : 'Deposit', amount };
  if (message === 'CapitalAllotted') return { what: `Allocated to ${subscription}`, amount: negative(size(amount)) };
  if (message === 'CapitalReleased') return { what: `Released from ${subscription}`, amount: size(amount) };
  return undefined;
}
