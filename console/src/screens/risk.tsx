// How much room is left under each limit, what is open, and who won and lost.
import { useContext } from 'react';
import type { RiskRow } from '../api';
import { compare, is_number, minus, money, negative, percent, ratio, size, sum } from '../decimal';
import { Gain, Money, MoneyPlaces, Price, Quantity } from '../parts/figures';
import { Shown } from '../parts/shown';
import { Table } from '../parts/table';
import { to, useRoute } from '../route';
import { useWatch } from '../watch';
import { ChangeLimits } from './limits';
import { SourcePnl } from './source_pnl';

export function Risk(): JSX.Element {
  const risk = useWatch('risk');
  return (
    <Shown watch={risk} empty="No risk data yet.">
      {({ row }) =>
        row && (
          <>
            <header className="head">
              <h1>Risk and P&amp;L</h1>
              <ChangeLimits />
            </header>
            <Room of={row} />
            <div className="two">
              <section>
                <h2>Exposure by product</h2>
                <Open of={row} />
              </section>
              <Profit />
            </div>
            <SourcePnl />
          </>
        )
      }
    </Shown>
  );
}

/** A limit that is not set denies: there is no "unlimited". */
function Room({ of: row }: { of: RiskRow }): JSX.Element {
  const places = useContext(MoneyPlaces);
  const limit_of = (name: string): string | undefined => {
    const value = row.limits.find((limit) => limit.name === name)?.value;
    return value !== undefined && is_number(value) ? value : undefined;
  };
  const lost = (from: string): string => (compare(from, row.equity) > 0 ? minus(from, row.equity) : '0');
  const open = sum(...row.products.map(({ value }) => size(value)));
  const lines: { name: string; now: string; limit: string | undefined; as: (value: string) => string; means: string }[] = [
    {
      name: 'Gross exposure',
      now: open,
      limit: limit_of('grossNotionalMax'),
      as: (value) => money(value, places),
      means: 'Market value of long positions plus short positions',
    },
    {
      name: 'Drawdown',
      now: ratio(lost(row.peak), row.peak, 4) ?? '0',
      limit: limit_of('drawdownMax'),
      as: (value) => percent(value),
      means: 'Decline from peak equity',
    },
    {
      name: 'Daily loss',
      now: lost(row.day_start),
      limit: limit_of('dailyLossMax'),
      as: (value) => money(value, places),
      means: 'Decline in equity since midnight UTC',
    },
    {
      name: 'Open positions',
      now: String(row.open_positions),
      limit: limit_of('maxOpenPositions'),
      as: (value) => value,
      means: 'Number of products with an open position',
    },
  ];
  return (
    <dl className="room-left">
      {lines.map(({ name, now, limit, as, means }) => {
        const part = limit === undefined ? undefined : ratio(now, limit, 4);
        const full = part !== undefined && compare(part, '0.8') >= 0;
        return (
          <div key={name} title={means}>
            <dt>{name}</dt>
            <dd>
              <span className={`figure${full ? ' loss' : ''}`}>{as(now)}</span>
              <span className="muted figure">
                {' '}
                {limit === undefined ? 'no limit is set, so no position can be opened' : `of ${as(limit)}`}
              </span>
              <svg className={`meter${full ? ' full' : ''}`} viewBox="0 0 100 4" preserveAspectRatio="none" aria-hidden>
                <rect width={Math.min(100, 100 * Number(part ?? 1))} height={4} />
              </svg>
            </dd>
          </div>
        );
      })}
    </dl>
  );
}

const Open = ({ of: row }: { of: RiskRow }): JSX.Element => (
  <Table
    label="Exposure by product"
    rows={row.products}
    id={({ product }) => product}
    columns={[
      { head: 'Product', cell: ({ product }) => product },
      { head: 'Position', cell: ({ position }) => <Quantity of={position} way />, figure: true },
      { head: 'Market value', cell: ({ value }) => <Money of={value} />, figure: true },
      { head: 'Mark price', cell: ({ mark }) => <Price of={mark} />, figure: true, wide: true },
    ]}
  />
);

/** Bars beside the amounts: the longest is who won or lost most. */
function Profit(): JSX.Element {
  const { at } = useRoute();
  const investors = useWatch('investors');
  const most = investors.rows.reduce((best, { result }) => (compare(size(result), best) > 0 ? size(result) : best), '0');
  return (
    <section>
      <h2>P&amp;L by investor{!at && ', to date'}</h2>
      <Shown watch={investors} empty="No investors yet.">
        {({ rows }) => (
          <Table
            label="P&L by investor"
            rows={rows}
            id={(row) => row.investor}
            href={(row) => to('investors', row.investor)}
            columns={[
              { head: 'Investor', cell: (row) => row.investor },
              {
                head: 'Realized',
                cell: (row) => <Gain of={row.realized} />,
                figure: true,
                wide: true,
                title: 'P&L of closed trades, before fees',
              },
              { head: 'Fees', cell: (row) => <Gain of={negative(row.fees)} />, figure: true, wide: true },
              { head: 'Total', cell: (row) => <Gain of={row.result} />, figure: true },
              { head: '', cell: (row) => <Bar part={Number(ratio(row.result, most, 4) ?? 0)} />, grow: true },
            ]}
          />
        )}
      </Shown>
    </section>
  );
}

const Bar = ({ part }: { part: number }): JSX.Element => (
  <svg className="bar" viewBox="0 0 200 10" preserveAspectRatio="none" aria-hidden>
    <rect className={part < 0 ? 'lost' : 'won'} x={part < 0 ? 100 + part * 100 : 100} width={Math.abs(part) * 100} height={10} />
    <path d="M100,0V10" />
  </svg>
);
