// Components that display amounts in tabular digits. The exact amount is in the `value` attribute and the tooltip. Gains and
// losses have a sign and a colour.
import { createContext, useContext, type ReactNode } from 'react';
import { fixed_percent, grouped, money, price, sign, signed } from '../decimal';

type ValueProps = { of: string | undefined };
type Foreign = { currency?: string };
const none = <span className="faint">–</span>;

/** The decimal places of the account currency's smallest unit. Money is rounded to them for display. */
export const MoneyPlaces = createContext(2);
export const Currency = createContext('');

/** A foreign currency's smallest unit is not known here, so an amount below a cent keeps its digits. */
function usePlaces(of: string | undefined, currency: string | undefined): number {
  const places = useContext(MoneyPlaces);
  if (!currency) return places;
  return of !== undefined && /^-?0\.00/.test(of) ? 8 : 2;
}

/**
 * An amount of money. `with_sign` adds a sign but no colour, because a cash flow is not a gain. Pass `currency` only for a
 * foreign currency.
 */
export function Money({ of, with_sign = false, currency }: ValueProps & Foreign & { with_sign?: boolean }): JSX.Element {
  const places = usePlaces(of, currency);
  if (of === undefined) return none;
  return (
    <data className="figure" value={of} title={of}>
      {with_sign ? signed(of, places) : money(of, places)}
      {currency && ` ${currency}`}
    </data>
  );
}

/** An amount that the user is about to confirm, with its currency. */
export const Amount = ({ of }: { of: string }): JSX.Element => (
  <strong>
    <Money of={of} /> {useContext(Currency)}
  </strong>
);

/** A profit or a loss. */
export function Gain({ of, currency }: ValueProps & Foreign): JSX.Element {
  const places = usePlaces(of, currency);
  if (of === undefined) return none;
  const tone = sign(of) > 0 ? 'gain' : sign(of) < 0 ? 'loss' : 'even';
  return (
    <data className={`figure ${tone}`} value={of} title={of}>
      {signed(of, places)}
      {currency && ` ${currency}`}
    </data>
  );
}

export const Price = ({ of }: ValueProps): JSX.Element =>
  of === undefined ? (
    none
  ) : (
    <data className="figure" value={of} title={of}>
      {price(of)}
    </data>
  );

/**
 * A quantity of shares, coins or contracts, aligned at the decimal point in a column. `with_sign` adds + (buy) or − (sell).
 */
export function Quantity({ of, with_sign = false }: ValueProps & { with_sign?: boolean }): JSX.Element {
  if (of === undefined) return none;
  const [whole, part] = (with_sign ? signed(of) : grouped(of)).split('.');
  return (
    <data className="figure quantity" value={of}>
      {whole}
      <span className="behind-point">{part === undefined ? '' : `.${part}`}</span>
    </data>
  );
}

/** A return: "-0.0618" is shown as −6.18 %. Set `plain` for a ratio that is not a gain, to omit the plus sign. */
export const Percentage = ({ of, plain = false }: ValueProps & { plain?: boolean }): JSX.Element =>
  of === undefined ? (
    none
  ) : (
    <data className="figure muted" value={of}>
      {fixed_percent(of, !plain)}
    </data>
  );

/** A row of headline figures, by their labels. */
export const Figures = ({ of }: { of: Record<string, ReactNode> }): JSX.Element => (
  <dl className="figures">
    {Object.entries(of).map(([label, figure]) => (
      <div key={label}>
        <dt>{label}</dt>
        <dd>{figure}</dd>
      </div>
    ))}
  </dl>
);
