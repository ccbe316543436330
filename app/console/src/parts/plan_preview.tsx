// The trades and moved lots that a first deposit or a rebalance would cause, as the server computes them.
import type { PlanPreview, PreviewedGain, PreviewedMove, PreviewedOrder } from '../api';
import { sign } from '../decimal';
import { source_label } from '../sources';
import { useWatch } from '../watch';
import { Amount, Gain, Money, Quantity } from './figures';
import { useNames } from './investor_name';
import { ServerLines } from './server_text';
import { PlainTable } from './table';

const trades_shown_max = 200;

const shown_of = ({ length }: unknown[]): string => (length > trades_shown_max ? ` (the first ${trades_shown_max} of ${length})` : '');

function Trades({ label, rows }: { label: string; rows: (PreviewedOrder & Partial<PreviewedMove>)[] }): JSX.Element {
  const name_of = useNames();
  const subscribed = useWatch(rows.some(({ from }) => from) && 'subscriptions', {}, 'now').rows;
  const source_of = (id?: string): string | undefined =>
    subscribed.filter(({ subscription }) => subscription === id).map(({ source }) => source_label(source))[0];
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
        {rows.slice(0, trades_shown_max).map(({ investor, from, to, product, quantity, value }, index) => (
          <tr key={index}>
            <td className="planned-trade">
              {investor && <bdi>{name_of(investor)}:</bdi>}{' '}
              {from
                ? `${product} from ${source_of(from) ?? 'another part'} to ${source_of(to) ?? 'a new part'}`
                : `${sign(quantity) < 0 ? 'Sell' : 'Buy'} ${product}`}
            </td>
            <td className="right">
              <Quantity of={quantity} with_sign={!from} />
            </td>
            <td className="right">
              <Money of={value} with_sign={!from} />
            </td>
          </tr>
        ))}
      </tbody>
    </PlainTable>
  );
}

function RealizedGains({ rows }: { rows: PreviewedGain[] }): JSX.Element {
  const name_of = useNames();
  return (
    <PlainTable label="Realized gains">
      <thead>
        <tr>
          <th scope="col">Investor{shown_of(rows)}</th>
          <th scope="col" className="right">
            Realized gain
          </th>
        </tr>
      </thead>
      <tbody>
        {rows.slice(0, trades_shown_max).map(({ investor, gain }) => (
          <tr key={investor}>
            <td>
              <bdi>{name_of(investor)}</bdi>
            </td>
            <td className="right">
              <Gain of={gain} />
            </td>
          </tr>
        ))}
      </tbody>
    </PlainTable>
  );
}

export function PlannedTrades({ of: preview }: { of: PlanPreview }): JSX.Element {
  const { trades, orders, moves, gains, estimated_cost, fees_paid, notes } = preview;
  return (
    <>
      {moves.length > 0 && (
        <>
          <Trades label={`Moved lots${shown_of(moves)}`} rows={moves} />
          <p>These lots move without a trade. They keep their date and cost, so no gain is realized.</p>
        </>
      )}
      {orders.length > 0 && <Trades label="Orders" rows={orders} />}
      {trades.length + moves.length === 0 && <p>Nothing would be traded now.</p>}
      {(trades.length > orders.length || new Set(trades.map(({ investor }) => investor)).size > 1) && (
        <details>
          <summary>Trades by investor{shown_of(trades)}</summary>
          <Trades label="Trades" rows={trades} />
        </details>
      )}
      {gains.length > 0 && <RealizedGains rows={gains} />}
      {trades.length > 0 && <p>Estimated trading cost: {estimated_cost ? <Amount of={estimated_cost} /> : 'unknown'}</p>}
      {sign(fees_paid) > 0 && (
        <p>
          Unpaid fees to collect: <Amount of={fees_paid} />
        </p>
      )}
      <ServerLines of={notes} className="muted" />
    </>
  );
}
