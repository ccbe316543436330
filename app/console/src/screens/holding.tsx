// The details of one subscription, below its product's row: its chart, P&L, lots, settings and the record of its source.
import { fill_text, is_trade } from '../activity_text';
import type { HoldingRow, SubscriptionStatement } from '../api';
import { negative, sign } from '../decimal';
import { fee_kinds } from '../fact_forms';
import { is_staff, useMe } from '../me';
import { Gain, Price, Quantity } from '../parts/figures';
import { PriceChart } from '../parts/price_chart';
import { WhenLoaded } from '../parts/shown';
import { PlainTable } from '../parts/table';
import { ClosedTrades, OpenPositions } from '../parts/trades';
import { When } from '../parts/when';
import { useRoute } from '../route';
import { follows_signals } from '../trade_text';
import { useWatch } from '../watch';
import { ClosePosition } from './close_position';
import { trace_address } from './intent_timeline';
import { AmountLine } from './portfolio';
import { TermsOf } from './terms';
import { SourceRecord } from './track_record';

export function HoldingDetails({ line, holding }: { line: SubscriptionStatement; holding: HoldingRow }): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const fills = useWatch('fills', { subscription: line.subscription, limit: '12' });
  const trades = fills.rows.filter(is_trade);
  const follows = follows_signals(line.source);
  const income = line.income.filter(({ key }) => !fee_kinds.some((kind) => kind === key));
  return (
    <div className="behind">
      <section className="whole-row">
        <PriceChart product={line.product} subscription={line.subscription} />
        {follows && sign(line.position) !== 0 && <OpenPositions investor={holding.investor} subscription={line.subscription} />}
      </section>
      <section>
        <h4>P&amp;L before fees</h4>
        <PlainTable label={`P&L of ${line.product}`} className="sum">
          <tbody>
            <AmountLine name="Realized P&L" of={<Gain of={line.realized} currency={line.currency} />} />
            <AmountLine name="Unrealized P&L" of={<Gain of={line.unrealized} currency={line.currency} />} />
            <AmountLine name="Commissions" of={<Gain of={negative(line.fees)} currency={line.currency} />} />
            {income.map(({ key, label, amount }) => (
              <AmountLine key={key} name={label} of={<Gain of={amount} />} />
            ))}
          </tbody>
        </PlainTable>
      </section>
      <section>
        <h4>{line.lots.length ? `Open lots (${line.lots.length})` : 'No open position'}</h4>
        {line.lots.length > 0 && (
          <PlainTable label={`Open lots of ${line.product}`}>
            <thead>
              <tr>
                <th>Opened</th>
                <th className="right">Quantity</th>
                <th className="right">Entry price</th>
                <th className="right">Unrealized P&amp;L</th>
              </tr>
            </thead>
            <tbody>
              {line.lots.map((lot, index) => (
                <tr key={index}>
                  <td>
                    <When at={lot.opened_at} date seconds={false} />
                  </td>
                  <td className="right">
                    <Quantity of={lot.quantity} with_sign />
                  </td>
                  <td className="right">
                    <Price of={lot.price} />
                  </td>
                  <td className="right">
                    <Gain of={lot.unrealized} currency={line.currency} />
                  </td>
                </tr>
              ))}
            </tbody>
          </PlainTable>
        )}
      </section>
      <section>
        <h4>Recent trades</h4>
        <WhenLoaded watch={{ ...fills, rows: trades }} empty="No recent trades.">
          {({ rows }) => (
            <ul className="trades">
              {rows.map((fill) => (
                <li key={fill.cursor}>
                  <When at={fill.at} date seconds={false} />
                  <span>
                    {fill_text(fill)} at <Price of={fill.price} />
                  </span>
                  {is_staff(me) && fill.intent && (
                    <a className="link" href={trace_address(fill)}>
                      trace
                    </a>
                  )}
                </li>
              ))}
            </ul>
          )}
        </WhenLoaded>
      </section>
      <ClosePosition line={line} />
      {!at && (me.role === 'operator' || me.role === 'investor') && <TermsOf line={line} holding={holding} />}
      {follows && (
        <div className="whole-row">
          <SourceRecord source={line.source} title={`Record of ${line.source}`} />
          <ClosedTrades source={line.source} label={`Trades of ${line.source}`} />
        </div>
      )}
    </div>
  );
}
