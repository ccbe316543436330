// The rows of an investor's holdings: one for each product, and those that lead from the products to the total. Pure.
import type { ProductHolding, ProductHoldings, StatementRow, SubscriptionStatement } from './api';
import { sign } from './decimal';
import { follows_signals } from './trade_text';

export type RowFigures = { weight?: string; target?: string; value?: string; pnl?: string };
export type ProductRow = RowFigures & Pick<ProductHolding, 'product' | 'quantity'> & { parts: SubscriptionStatement[] };
export type SumRow = RowFigures & { title: string };

type Statement = Pick<StatementRow, 'subscriptions' | 'by_product'>;

/** The subscriptions that have neither a position nor capital. */
export function emptied_parts({ subscriptions, by_product }: Statement): SubscriptionStatement[] {
  const used = new Set(by_product.products.flatMap((row) => row.subscriptions));
  return subscriptions.filter(({ subscription }) => !used.has(subscription));
}

/** An emptied subscription is listed only while it is `open`, so that a link to it and its dialogs still work. */
export function product_rows(statement: Statement, open?: string): ProductRow[] {
  const lines = new Map(statement.subscriptions.map((line) => [line.subscription, line]));
  const rows: ProductRow[] = statement.by_product.products.map(({ subscriptions, ...row }) => ({
    ...row,
    parts: subscriptions.flatMap((id) => lines.get(id) ?? []),
  }));
  const emptied = emptied_parts(statement).find(({ subscription }) => subscription === open);
  if (!emptied) return rows;
  const row = rows.find(({ product }) => product === emptied.product);
  if (row) row.parts.push(emptied);
  else rows.push({ product: emptied.product, quantity: '0', parts: [emptied] });
  return rows;
}

const unless_zero = (amount: string): string | undefined => (sign(amount) === 0 ? undefined : amount);

/** The rows between the cash and the total. A row without an amount is left out. */
export function other_rows({ fees, income, former_pnl, rounding }: ProductHoldings, receives_fees: boolean): SumRow[] {
  const rows: SumRow[] = [
    { title: 'Unpaid income', value: unless_zero(income.equity) },
    { title: 'Unpaid fees', value: unless_zero(fees.equity) },
    { title: 'Products no longer held', pnl: unless_zero(former_pnl) },
    { title: receives_fees ? 'Fees received and other' : 'Interest and other', pnl: unless_zero(income.pnl) },
    { title: 'All fees so far', pnl: unless_zero(fees.pnl) },
    { title: 'Rounding', value: unless_zero(rounding.equity), pnl: unless_zero(rounding.pnl) },
  ];
  return rows.filter(({ value, pnl }) => value ?? pnl);
}

/** "held", or "follows trend, disabled". */
export function part_title({ source, active }: Pick<SubscriptionStatement, 'source' | 'active'>): string {
  if (source === 'delivered') return 'delivered';
  return `${follows_signals(source) ? `follows ${source}` : 'held'}${active ? '' : ', disabled'}`;
}
