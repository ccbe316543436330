// One line about an event of an investor's actors. Pure.
import { grouped, sign, signed, size } from './decimal';

type Body = { [field: string]: string | undefined };

const descriptions: Record<string, (body: Body) => string> = {
  Fill: ({ quantity = '0', product, price = '0' }) =>
    `${sign(quantity) < 0 ? 'Sold' : 'Bought'} ${grouped(size(quantity))} ${product} at ${grouped(price)}`,
  IntentCreated: ({ target = '0', product }) => `Set the target position to ${signed(target)} ${product}`,
  IntentReleased: ({ quantity = '0', product, reason }) => `Did not trade ${signed(quantity)} ${product}: ${reason}`,
  SignalForcedFlatHandled: () => 'Received an exit signal',
  InvestorLedgerUpdated: ({ amount = '0' }) => `${sign(amount) < 0 ? 'Debited' : 'Credited'} ${grouped(size(amount))}`,
  CapitalAllotted: ({ amount = '0', subscription }) => `Allocated ${grouped(size(amount))} to ${subscription}`,
  CapitalReleased: ({ amount = '0', subscription }) => `Released ${grouped(size(amount))} from ${subscription}`,
};

/** Undefined for a message that has no description of its own. */
export const event_text = (message: string, body: unknown): string | undefined => descriptions[message]?.(body as Body);
