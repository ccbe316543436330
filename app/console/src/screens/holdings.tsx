// An investor's holdings: one row for each product, then cash and unpaid amounts. The values add up to the equity.
import { useState, type ReactNode } from 'react';
import type { HoldingRow, StatementRow } from '../api';
import { sign, size } from '../decimal';
import { emptied_parts, other_rows, part_title, product_rows } from '../holding_rows';
import type { ProductRow, RowFigures, SumRow } from '../holding_rows';
import { weight_text } from '../plan_weights';
import { is_operator, is_staff, useMe } from '../me';
import { Disclosure } from '../parts/disclosure';
import { Gain, Money, Quantity } from '../parts/figures';
import { to, useRoute } from '../route';
import { capitalized } from '../rules';
import { useWatch } from '../watch';
import { AddSubscription, AllocateCapital } from './capital';
import { AddGroup } from './groups';
import { HoldingDetails } from './holding';
import './holdings.css';
import { Rebalance } from './investing';

type Props = { of: StatementRow };

export function Holdings({ of: statement }: Props): JSX.Element {
  const { investor, by_product: sum, foreign_cash } = statement;
  const me = useMe();
  const { rest, at } = useRoute();
  const holdings = new Map(useWatch('subscriptions', { investor }).rows.map((row) => [row.subscription, row]));
  const currencies = foreign_cash.map(({ currency }) => currency).join(', ');
  return (
    <section aria-label="Holdings">
      <h2>Holdings</h2>
      <PlanLine investor={investor} />
      <div className="holdings">
        <div className="holding rest heads" aria-hidden>
          <div />
          <div className="right">
            <span className="weight">Weight</span>
            {sum.cash_target && <span className="target">Target</span>}
            <span className="value">Value</span>
            <span className="pnl">P&amp;L</span>
          </div>
        </div>
        {product_rows(statement, rest[1]).map((row) => (
          <Product key={row.product} of={row} investor={investor} holdings={holdings} />
        ))}
        <Sum of={{ title: 'Cash', value: sum.cash, weight: sum.cash_weight, target: sum.cash_target }}>
          {currencies && <p className="muted">Includes a balance in {currencies}</p>}
        </Sum>
        {other_rows(sum, sign(statement.fee_income) !== 0).map((row) => (
          <Sum key={row.title} of={row} className="minor" />
        ))}
        <Sum of={{ title: 'Total', value: sum.total.equity, pnl: sum.total.pnl }} className="total" />
      </div>
      {is_operator(me) && !at && <Actions of={statement} />}
      {is_staff(me) && <EmptiedParts of={statement} />}
    </section>
  );
}

function PlanLine({ investor }: { investor: string }): JSX.Element | null {
  const me = useMe();
  const row = useWatch('investors').rows.find((one) => one.investor === investor);
  if (!row?.plan) return null;
  return (
    <p className="invested muted">
      Follows the plan{' '}
      {is_staff(me) ? (
        <a className="link" href={to('plans', row.plan)}>
          {row.plan}
        </a>
      ) : (
        row.plan
      )}
      .{row.differs_from_plan && ' The holdings differ from it until a rebalance.'}
      {sign(row.awaiting_investment) > 0 && ' Some of the cash is waiting to be invested.'}
    </p>
  );
}

const Cell = ({ name, label, children }: { name: keyof RowFigures; label: string; children: ReactNode }): JSX.Element | null =>
  children ? (
    <span className={`figure ${name}`}>
      <span className="unseen">{label} </span>
      {children}
    </span>
  ) : null;

const Amounts = ({ of: { weight, target, value, pnl } }: { of: RowFigures }): JSX.Element => (
  <div className="right">
    <Cell name="weight" label="Weight">
      {weight && weight_text(weight)}
    </Cell>
    <Cell name="target" label="Target">
      {target && weight_text(target)}
    </Cell>
    <Cell name="value" label="Value">
      {value && <Money of={value} />}
    </Cell>
    <Cell name="pnl" label="P&L">
      {pnl && <Gain of={pnl} />}
    </Cell>
  </div>
);

const Sum = ({ of: row, className = '', children }: { of: SumRow; className?: string; children?: ReactNode }): JSX.Element => (
  <div className={`holding rest ${className}`}>
    <div>
      <h3>{row.title}</h3>
      {children}
    </div>
    <Amounts of={row} />
  </div>
);

type ProductProps = { of: ProductRow; investor: string; holdings: Map<string, HoldingRow> };

/** The address names a subscription. It opens the row of that subscription's product. */
function Product({ of: row, investor, holdings }: ProductProps): JSX.Element {
  const { product, quantity, parts } = row;
  const { rest } = useRoute();
  const open = parts.find(({ subscription }) => subscription === rest[1]);
  const holding = open && holdings.get(open.subscription);
  const explained = parts
    .flatMap(({ subscription }) => holdings.get(subscription) ?? [])
    .filter((part) => part.reason && (part === holding || part.needs_attention || sign(quantity) === 0));
  return (
    <article className={`holding${open ? ' open' : ''}`}>
      <div>
        <h3>
          {parts[0] ? (
            <a href={open ? to('investors', investor) : to('investors', investor, parts[0].subscription)} aria-expanded={!!open}>
              {product}
            </a>
          ) : (
            <span>{product}</span>
          )}
        </h3>
        <p className="muted">
          {sign(quantity) !== 0 && (
            <>
              {sign(quantity) < 0 && 'Short '}
              <Quantity of={size(quantity)} /> {size(quantity) === '1' ? 'unit' : 'units'}
              {' · '}
            </>
          )}
          {[...new Set(parts.map(part_title))].join(' · ') || 'not bought yet'}
        </p>
      </div>
      <Amounts of={row} />
      {explained.map(({ subscription, reason, needs_attention }) => (
        <p key={subscription} className={needs_attention ? 'loss' : 'muted'}>
          {reason}
        </p>
      ))}
      {open && parts.length > 1 && (
        <nav className="tabs" aria-label={`Parts of ${product}`}>
          {parts.map((part) => (
            <a
              key={part.subscription}
              href={to('investors', investor, part.subscription)}
              aria-current={part === open || undefined}
            >
              {capitalized(part_title(part))}
            </a>
          ))}
        </nav>
      )}
      {open && holding && <HoldingDetails key={open.subscription} line={open} holding={holding} />}
    </article>
  );
}

function Actions({ of: { investor, subscriptions, unallotted: free } }: Props): JSX.Element {
  const [dialog, set_dialog] = useState<'rebalance' | 'allocate' | 'follow' | 'group'>();
  const props = { investor, free, close: (): void => set_dialog(undefined) };
  return (
    <>
      <div className="row">
        <button onClick={() => set_dialog('rebalance')}>Rebalance…</button>
        {subscriptions.length > 0 && <button onClick={() => set_dialog('allocate')}>Allocate capital…</button>}
        <button onClick={() => set_dialog('follow')}>Add subscription…</button>
        <button onClick={() => set_dialog('group')}>Add rotation…</button>
      </div>
      {dialog === 'allocate' && (
        <AllocateCapital {...props} subscriptions={subscriptions.map(({ subscription }) => subscription)} />
      )}
      {dialog === 'rebalance' && <Rebalance of={{ investor }} close={props.close} />}
      {dialog === 'follow' && <AddSubscription {...props} />}
      {dialog === 'group' && <AddGroup {...props} />}
    </>
  );
}

/** They have no row, but an operator may still need their settings or their history. */
function EmptiedParts({ of: statement }: Props): JSX.Element | null {
  const parts = emptied_parts(statement);
  return parts.length === 0 ? null : (
    <div className="emptied">
      <Disclosure title={`Subscriptions without capital (${parts.length})`}>
        <ul className="plain">
          {parts.map((part) => (
            <li key={part.subscription}>
              <a className="link" href={to('investors', statement.investor, part.subscription)}>
                {part.product}, {part_title(part)}
              </a>
            </li>
          ))}
        </ul>
      </Disclosure>
    </div>
  );
}
