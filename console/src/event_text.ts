// One line about an event of an investor's actors. Pure.
import type { FactKind } from './api';
import { grouped, sign, signed, size } from './decimal';
import { kind_title } from './fact_forms';

type Body = { [field: string]: string | undefined };

const other_changes: Body = { cash_drift: 'Assigned difference', transfer: 'Transfer' };

function change_text(title: string, { product, currency, quantity = '0', cash = '0', unpaid = '0' }: Body): string {
  const amount = (of: string): string => `${signed(of)} ${currency ?? ''}`.trim();
  const parts = [
    sign(quantity) !== 0 && `position ${signed(quantity)}`,
    sign(cash) !== 0 && `cash ${amount(cash)}`,
    sign(unpaid) !== 0 && `unpaid ${amount(unpaid)}`,
  ];
  return `${title}${product ? ` ${product}` : ''}: ${parts.filter(Boolean).join(', ') || 'no change'}`;
}

function fill_text(body: Body): string {
  const { kind, quantity = '0', product, price = '0' } = body;
  if (kind === 'correction') return change_text('Corrected fill', body);
  if (kind === 'drift') return change_text('Assigned difference', body);
  return `${sign(quantity) < 0 ? 'Sold' : 'Bought'} ${grouped(size(quantity))} ${product} at ${grouped(price)}`;
}

const descriptions: Record<string, (body: Body) => string> = {
  Fill: fill_text,
  LedgerChange: (body) => change_text(other_changes[body.kind ?? ''] ?? kind_title(body.kind as FactKind), body),
  IntentCreated: ({ target = '0', product }) => `Set the target position to ${signed(target)} ${product}`,
  IntentReleased: ({ quantity = '0', product, reason }) => `Did not trade ${signed(quantity)} ${product}: ${reason}`,
  SignalForcedFlatHandled: () => 'Received an exit signal',
  InvestorLedgerUpdated: ({ amount = '0' }) => `${sign(amount) < 0 ? 'Debited' : 'Credited'} ${grouped(size(amount))}`,
  CapitalAllotted: ({ amount = '0', subscription }) => `Allocated ${grouped(size(amount))} to ${subscription}`,
  CapitalReleased: ({ amount = '0', subscription }) => `Released ${grouped(size(amount))} from ${subscription}`,
};

/** Undefined for a message that has no description of its own. */
export const event_text = (message: string, body: unknown): string | undefined => descriptions[message]?.(body as Body);
