// How much room is left under each limit, what is open, and who won and lost.
import { useContext, useState, type FormEvent } from 'react';
import type { RiskRow } from '../api';
import { command, useAsk } from '../ask';
import { compare, is_number, minus, money, negative, percent, ratio, size, sum } from '../decimal';
import { operates, useMe } from '../me';
import { Dialog } from '../parts/dialog';
import { Gain, Money, MoneyPlaces, Price, Quantity } from '../parts/figures';
import { Refused, Shown } from '../parts/shown';
import { Table } from '../parts/table';
import { to, useRoute } from '../route';
import { useWatch } from '../watch';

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
                {limit === undefined ? 'no limit set, so new positions are denied' : `of ${as(limit)}`}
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

const changeable: { name: string; title: string }[] = [
  { name: 'gross_notional_max', title: 'Maximum gross exposure' },
  { name: 'order_notional_max', title: 'Maximum order notional' },
  { name: 'leverage_max', title: 'Maximum leverage' },
  { name: 'drawdown_max', title: 'Maximum drawdown (0.2 means 20 %)' },
  { name: 'daily_loss_max', title: 'Maximum daily loss' },
  { name: 'open_positions_max', title: 'Maximum open positions' },
];

type Limits = { [name: string]: string | number | boolean };

/** The whole set goes back: what is left out of it would not be set, and deny. */
function ChangeLimits(): JSX.Element | null {
  const me = useMe();
  const { account, at } = useRoute();
  const judge = useWatch(operates(me) && 'actors/{kind}/{key}', { kind: 'risk_authority', key: account }, 'now').row?.state;
  const limits = (judge as { limits?: Limits } | undefined)?.limits;
  const [wanted, want] = useState<Record<string, string>>();
  const change = useAsk((key, next: Limits) => command({ message: 'ChangeLimits', limits: next }, key));
  if (!operates(me) || at || !limits) return null;
  const right = Object.values(wanted ?? {}).every((value) => value === '' || is_number(value));
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    const next = { ...limits };
    for (const [name, value] of Object.entries(wanted ?? {})) {
      if (value === '') delete next[name];
      else next[name] = name === 'open_positions_max' ? Number(value) : value;
    }
    if (right && (await change.run(next))) want(undefined);
  };
  return (
    <>
      <button onClick={() => want(Object.fromEntries(changeable.map(({ name }) => [name, String(limits[name] ?? '')])))}>
        Edit limits…
      </button>
      {wanted && (
        <Dialog title="Account risk limits" close={() => want(undefined)}>
          <form className="fields" onSubmit={submit}>
            {changeable.map(({ name, title }) => (
              <label key={name}>
                {title}
                <input
                  inputMode="decimal"
                  value={wanted[name]}
                  onChange={(event) => want({ ...wanted, [name]: event.target.value })}
                />
              </label>
            ))}
            <p className="muted">
              New limits apply from the next entry order. An empty limit blocks all new positions. Limits never block exits.
            </p>
            {change.problem && <Refused problem={change.problem} />}
            <button className="main" disabled={!right || change.busy}>
              Save
            </button>
          </form>
        </Dialog>
      )}
    </>
  );
}
