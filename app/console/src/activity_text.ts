// Which fills and bookings are an investor's activity, and their descriptions. Pure.
import type { BookingRow, FillRow } from './api';
import { grouped, sign, signed, size } from './decimal';
import { kind_title } from './fact_forms';

/** A lot that moves between an investor's own subscriptions is neither bought nor sold. */
export const is_trade = ({ moved }: Pick<FillRow, 'moved'>): boolean => !moved;

/** "Bought 10 SPY" */
export function fill_text({ kind, quantity, product }: Pick<FillRow, 'kind' | 'quantity' | 'product'>): string {
  if (kind === 'correction') return `Correction of a trade in ${product}${sign(quantity) === 0 ? '' : `: ${signed(quantity)}`}`;
  return `${sign(quantity) < 0 ? 'Sold' : 'Bought'} ${grouped(size(quantity))} ${product}`;
}

type Booking = Pick<BookingRow, 'kind' | 'product' | 'cash' | 'position_change' | 'delivered'>;

/** A dividend is booked when it is due, and again when it is paid. Only the payment counts. */
export const moves_cash_or_shares = ({ cash, position_change, delivered }: Booking): boolean =>
  [cash, position_change, delivered].some((amount) => sign(amount) !== 0);

/** "Dividend SPY", or "Spin-off ACME: +5 NEWCO". */
export function booking_text({ kind, product, position_change, delivered }: Booking, delivered_product = 'delivered'): string {
  const changes = [
    sign(position_change) !== 0 && `${signed(position_change)} ${product}`,
    sign(delivered) !== 0 && `${signed(delivered)} ${delivered_product}`,
  ].filter(Boolean);
  return `${kind_title(kind)} ${product}`.trim() + (changes.length > 0 ? `: ${changes.join(', ')}` : '');
}
