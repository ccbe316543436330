// The trades that a first deposit or a rebalance would cause, as the server computes them.
import type { PlanPreview, PreviewedOrder } from '../api';
import { sign } from '../decimal';
import { sentence } from '../rules';
import { DatedText } from './calendar';
import { Amount, Money, Quantity } from './figures';
import { useNames } from './investor_name';
import { PlainTable } from './table';

const trades_shown_max = 200;

function Trades({ label, rows }: { label: string; rows: (PreviewedOrder & { investor?: string })[] }): JSX.Element {
  const name_of = useNames();
  return (
    <PlainTable label={label}>
      <thead>
        <tr>
          <th scope="col">{label}</th>
          <th scope="col" className="right">
            Quantity
          </th>
          <th scope="col" className="right">
            Value
          </th>
        </tr>
      </thead>
      <tbody>
        {rows.map(({ investor, product, quantity, value }, index) => (
          <tr key={index}>
            <td>
              {investor && <bdi>{name_of(investor)}: </bdi>}
              {sign(quantity) < 0 ? 'Sell' : 'Buy'} {product}
            </td>
            <td className="right">
              <Quantity of={quantity} with_sign />
            </td>
            <td className="right">
              <Money of={value} with_sign />
            </td>
          </tr>
        ))}
      </tbody>
    </PlainTable>
  );
}

export function PlannedTrades({ of: { trades, orders, estimated_cost, fees_paid, notes } }: { of: PlanPreview }): JSX.Element {
  return (
    <>
      {orders.length > 0 && <Trades label="Orders" rows={orders} />}
      {trades.length === 0 && <p>Nothing would be traded now.</p>}
      {(trades.length > orders.length || new Set(trades.map(({ investor }) => investor)).size > 1) && (
        <details>
          <summary>
            Trades by investor{trades.length > trades_shown_max && ` (the first ${trades_shown_max} of ${trades.length})`}
          </summary>
          <Trades label="Trades" rows={trades.slice(0, trades_shown_max)} />
        </details>
      )}
      {trades.length > 0 && <p>Estimated trading cost: {estimated_cost ? <Amount of={estimated_cost} /> : 'unknown'}</p>}
      {sign(fees_paid) > 0 && (
        <p>
          Unpaid fees to collect: <Amount of={fees_paid} />
        </p>
      )}
      {notes.map((note) => (
        <p key={note} className="muted">
          <DatedText of={sentence(note)} />
        </p>
      ))}
    </>
  );
}
