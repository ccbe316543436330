// The Risk screen: the headroom under each risk limit, the exposure, and the P&L.
import { useContext } from 'react';
import type { RiskRow } from '../api';
import { money, negative, percent } from '../decimal';
import { Gain, Money, MoneyPlaces, Price, Quantity } from '../parts/figures';
import { InvestorName } from '../parts/investor_name';
import { WhenLoaded } from '../parts/shown';
import { Table } from '../parts/table';
import { to, useRoute } from '../route';
import { useWatch } from '../watch';
import { limit_of } from './budget';
import { StandingInstructions } from './instructions';
import { ChangeLimits } from './limits';
import { SourcePnl } from './source_pnl';

export function Risk(): JSX.Element {
  const risk = useWatch('risk');
  return (
    <WhenLoaded watch={risk} empty="No risk data yet.">
      {({ row }) =>
        row && (
          <>
            <header className="head">
              <h1>Risk and P&amp;L</h1>
              <ChangeLimits />
            </header>
            <LimitUsage of={row} />
            <section>
              <h2>Exposure by product</h2>
              <ExposureTable of={row} />
            </section>
            <StandingInstructions />
            <Profit />
            <SourcePnl />
          </>
        )
      }
    </WhenLoaded>
  );
}

/** For drawing only. */
const bar_length = (value: string, full: string): number | undefined => (Number(full) ? Number(value) / Number(full) : undefined);

/** The usage of each limit. A limit that is not set denies entries. It never means "unlimited". */
function LimitUsage({ of: row }: { of: RiskRow }): JSX.Element {
  const places = useContext(MoneyPlaces);
  const lines: { name: string; used: string; limit: string | undefined; format: (value: string) => string; tooltip: string }[] = [
    {
      name: 'Gross exposure',
      used: row.usage.gross_exposure,
      limit: row.usage.gross_limit,
      format: (value) => money(value, places),
      tooltip: 'Market value of long positions plus short positions. A written option counts by its potential cost',
    },
    {
      name: 'Drawdown',
      used: row.usage.drawdown,
      limit: limit_of(row, 'drawdownMax'),
      format: (value) => percent(value),
      tooltip: 'Decline from peak equity',
    },
    {
      name: 'Daily loss',
      used: row.usage.daily_loss,
      limit: row.usage.daily_loss_limit,
      format: (value) => money(value, places),
      tooltip: 'Decline in equity since midnight UTC',
    },
    {
      name: 'Open positions',
      used: String(row.open_positions),
      limit: limit_of(row, 'maxOpenPositions'),
      format: (value) => value,
      tooltip: 'Number of products with an open position',
    },
  ];
  return (
    <dl className="room-left">
      {lines.map(({ name, used, limit, format, tooltip }) => {
        const used_fraction = limit === undefined ? undefined : bar_length(used, limit);
        const full = used_fraction !== undefined && used_fraction >= 0.8;
        return (
          <div key={name} title={tooltip}>
            <dt>{name}</dt>
            <dd>
              <data className={`figure${full ? ' loss' : ''}`} value={used}>
                {format(used)}
              </data>
              <span className="muted figure">
                {' '}
                {limit === undefined ? 'no limit is set, so no position can be opened' : `of ${format(limit)}`}
              </span>
              <svg className={`meter${full ? ' full' : ''}`} viewBox="0 0 100 4" preserveAspectRatio="none" aria-hidden>
                <rect width={Math.min(100, 100 * (used_fraction ?? 1))} height={4} />
              </svg>
            </dd>
          </div>
        );
      })}
    </dl>
  );
}

const ExposureTable = ({ of: row }: { of: RiskRow }): JSX.Element => (
  <Table
    label="Exposure by product"
    rows={row.products}
    id={({ product }) => product}
    columns={[
      { head: 'Product', cell: ({ product }) => product },
      { head: 'Position', cell: ({ position }) => <Quantity of={position} with_sign />, figure: true },
      { head: 'Market value', cell: ({ value }) => <Money of={value} />, figure: true },
      { head: 'Mark price', cell: ({ mark }) => <Price of={mark} />, figure: true, wide: true },
    ]}
  />
);

function Profit(): JSX.Element {
  const { at } = useRoute();
  const investors = useWatch('investors');
  return (
    <section>
      <h2>P&amp;L by investor{!at && ', to date'}</h2>
      <WhenLoaded watch={investors} empty="No investors yet.">
        {({ rows }) => (
          <Table
            label="P&L by investor"
            rows={rows}
            id={(row) => row.investor}
            href={(row) => to('investors', row.investor)}
            columns={[
              { head: 'Investor', cell: (row) => <InvestorName of={row.investor} /> },
              { head: 'Realized', cell: (row) => <Gain of={row.realized} />, figure: true, wide: true },
              { head: 'Unrealized', cell: (row) => <Gain of={row.unrealized} />, figure: true, wide: true },
              { head: 'Commissions', cell: (row) => <Gain of={negative(row.fees)} />, figure: true, wide: true },
              { head: 'Income and fees', cell: (row) => <Gain of={row.other_pnl} />, figure: true, wide: true },
              { head: 'Net P&L', cell: (row) => <Gain of={row.result} />, figure: true },
            ]}
          />
        )}
      </WhenLoaded>
    </section>
  );
}
