// One subscription of an investor. When it is opened, it shows its chart, P&L, terms and the record of its source.
import type { HoldingRow as Holding, SubscriptionStatement } from '../api';
import { negative, sign, size } from '../decimal';
import { fee_kinds } from '../fact_forms';
import { useMe } from '../me';
import { Gain, Money, Price, Quantity } from '../parts/figures';
import { PriceChart } from '../parts/price_chart';
import { WhenLoaded } from '../parts/shown';
import { PlainTable } from '../parts/table';
import { ClosedTrades, OpenPositions } from '../parts/trades';
import { When } from '../parts/when';
import { to, useRoute } from '../route';
import { holding_source } from '../sources';
import { useWatch } from '../watch';
import { ClosePosition } from './close_position';
import { trace_address } from './intent_timeline';
import { TermsOf } from './terms';
import { SourceRecord } from './track_record';

type Props = { line: SubscriptionStatement; pnl?: string; holding: Holding | undefined; investor: string; open: boolean };

export function HoldingRow({ line, pnl, holding, investor, open }: Props): JSX.Element {
  const direction = sign(line.position);
  const shows_reason = holding?.reason && (open || holding.needs_attention || !direction);
  return (
    <article className={`holding${open ? ' open' : ''}`}>
      <div>
        <h3>
          <a href={open ? to('investors', investor) : to('investors', investor, line.subscription)} aria-expanded={open}>
            {line.product}
          </a>
          <span className="muted">
            {' '}
            {line.source === 'delivered' ? 'was delivered' : line.source === holding_source ? 'is held' : `follows ${line.source}`}
            {holding?.group && ` in ${holding.group}`}
            {!line.active && line.source !== 'delivered' && ', disabled'}
          </span>
        </h3>
        {direction !== 0 && (
          <p className="muted">
            {direction > 0 ? 'Long' : 'Short'} <Quantity of={size(line.position)} />, market value{' '}
            <Money of={line.market_value} />
          </p>
        )}
        {shows_reason && <p className={holding.needs_attention ? 'loss' : 'muted'}>{holding.reason}</p>}
      </div>
      <div className="right">
        <Money of={line.virtual_capital} />
        <Gain of={line.result && pnl} />
      </div>
      {open && holding && <HoldingDetails line={line} holding={holding} />}
    </article>
  );
}

function HoldingDetails({ line, holding }: { line: SubscriptionStatement; holding: Holding }): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const fills = useWatch('fills', { subscription: line.subscription, limit: '12' });
  const income = line.income.filter(({ key }) => !fee_kinds.some((kind) => kind === key));
  return (
    <div className="behind">
      <section className="whole-row">
        <PriceChart product={line.product} subscription={line.subscription} />
        {sign(line.position) !== 0 && <OpenPositions investor={holding.investor} subscription={line.subscription} />}
      </section>
      <section>
        <h4>P&amp;L of this subscription, before fees</h4>
        <PlainTable label={`P&L of ${line.subscription}`} className="sum">
          <tbody>
            <tr>
              <th scope="row">Realized P&amp;L</th>
              <td className="right">
                <Gain of={line.realized} currency={line.currency} />
              </td>
            </tr>
            <tr>
              <th scope="row">Unrealized P&amp;L</th>
              <td className="right">
                <Gain of={line.unrealized} currency={line.currency} />
              </td>
            </tr>
            <tr>
              <th scope="row">Commissions</th>
              <td className="right">
                <Gain of={negative(line.fees)} currency={line.currency} />
              </td>
            </tr>
            {income.map(({ key, label, amount }) => (
              <tr key={key}>
                <th scope="row">{label}</th>
                <td className="right">
                  <Gain of={amount} />
                </td>
              </tr>
            ))}
          </tbody>
        </PlainTable>
      </section>
      <section>
        <h4>{line.lots.length ? `Open lots (${line.lots.length})` : 'No open position'}</h4>
        {line.lots.length > 0 && (
          <PlainTable label={`Open lots of ${line.subscription}`}>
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
        <h4>Recent fills, by time of booking</h4>
        <WhenLoaded watch={fills} empty="No fills yet.">
          {({ rows }) => (
            <ul className="trades">
              {rows
                .filter(({ quantity }) => sign(quantity) !== 0)
                .map((fill) => (
                  <li key={`${fill.offset}/${fill.number}`}>
                    <When at={fill.at} date seconds={false} />
                    <span>
                      {sign(fill.quantity) < 0 ? 'sold' : 'bought'} <Quantity of={size(fill.quantity)} />{' '}
                      {fill.product !== line.product && `${fill.product} `}at <Price of={fill.price} />
                    </span>
                    {fill.intent && (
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
      {!['delivered', holding_source].includes(line.source) && (
        <div className="whole-row">
          <SourceRecord source={line.source} title={`Record of ${line.source}`} />
          <ClosedTrades source={line.source} label={`Trades of ${line.source}`} />
        </div>
      )}
    </div>
  );
}
