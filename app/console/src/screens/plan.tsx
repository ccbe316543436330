// The page of one plan: its figures, and the target against the actual weights of the whole plan and of each investor.
import type { FollowerWeights, PlanRow, PortfolioWeights } from '../api';
import { is_operator, useMe } from '../me';
import { Dialog } from '../parts/dialog';
import { Figures, Gain, Money, Percentage } from '../parts/figures';
import { InvestorName, useNames } from '../parts/investor_name';
import { WhenLoaded } from '../parts/shown';
import { Table, type Column } from '../parts/table';
import { ActualShare, PartName, WeightRings, WeightStack, WeightTable } from '../parts/weights';
import { abridged, plan_settings_text } from '../plan_parts';
import { drift_text, weight_lines, weight_text } from '../plan_weights';
import { navigate, to, useRoute } from '../route';
import { useWatch } from '../watch';
import { Rebalance } from './investing';
import type { DialogSlot } from './plan_dialogs';

const part_columns_max = 6;

export const usePlanWeights = ({ name }: PlanRow) => useWatch('plans/{plan}/weights', { plan: name });

export const useInvestorReturns = () => new Map(useWatch('performance/investors').rows.map((row) => [row.investor, row.time_weighted]));

export function PlanFigures({ of: plan, total }: { of: PlanRow; total: PortfolioWeights | undefined }): JSX.Element {
  const performance = useWatch('plans/{plan}/performance', { plan: plan.name }).row;
  return (
    <dl className="figures">
      <div className="first">
        <dt>Equity</dt>
        <dd>
          <Money of={total?.equity} />
        </dd>
      </div>
      <div title="Time-weighted, of the plan’s present investors together since their first deposits">
        <dt>Return</dt>
        <dd>
          <Percentage of={performance?.time_weighted} />
        </dd>
      </div>
      <div title="Equity minus deposits plus withdrawals">
        <dt>P&L</dt>
        <dd>
          <Gain of={total?.pnl} />
        </dd>
      </div>
      <div title="The largest distance of a part from its target, in percentage points">
        <dt>Drift</dt>
        <dd className="figure">{drift_text(total?.drift)}</dd>
      </div>
      <div title="Cash beyond the plan’s cash weight and the unpaid fees">
        <dt>Idle cash</dt>
        <dd>
          <Money of={total?.idle_cash} />
        </dd>
      </div>
    </dl>
  );
}

export function NotRebalanced({ of: { differing } }: { of: PlanRow }): JSX.Element | null {
  const name_of = useNames();
  if (differing.length === 0) return null;
  return <p className="not-rebalanced">Not rebalanced to this plan yet: {abridged(differing.map(name_of))}.</p>;
}

export function PlanPage({ of: plan, dialogs }: { of: PlanRow; dialogs: DialogSlot }): JSX.Element {
  const [, selected] = useRoute().rest;
  const weights = usePlanWeights(plan);
  const { total, followers = [] } = weights.row ?? {};
  const lines = weight_lines(plan, total);
  const follower = followers.find(({ investor }) => investor === selected);
  return (
    <WhenLoaded watch={weights} empty="The plan has no weights yet.">
      {() => (
        <div className="plan-page">
          {followers.length > 0 && <PlanFigures of={plan} total={total} />}
          <p className="muted">{plan_settings_text(plan)}</p>
          <NotRebalanced of={plan} />
          <section>
            <h2>Weights</h2>
            <div className="plan-weights">
              <WeightRings lines={lines} />
              <WeightTable label="Weights" lines={lines} />
            </div>
          </section>
          <section>
            <h2>Investors</h2>
            {followers.length > 0 ? (
              <Followers plan={plan} rows={followers} />
            ) : (
              <p className="muted">
                Nobody follows this plan yet. An operator chooses each investor’s plan under <a href={to('investors')}>Investors</a>.
              </p>
            )}
          </section>
          {follower && <Follower plan={plan} of={follower} dialogs={dialogs} />}
        </div>
      )}
    </WhenLoaded>
  );
}

function Followers({ plan, rows }: { plan: PlanRow; rows: FollowerWeights[] }): JSX.Element {
  const returns = useInvestorReturns();
  const part_columns = weight_lines(plan).map(
    (line, index): Column<FollowerWeights> => ({
      head: (
        <>
          <PartName of={line} />
          <small className="below"> target {weight_text(line.target)}</small>
        </>
      ),
      title: line.source && `Follows ${line.source}`,
      cell: (row) => <ActualShare of={weight_lines(plan, row)[index]!} />,
      figure: true,
      wide: true,
    }),
  );
  const parts_fit = part_columns.length <= part_columns_max;
  return (
    <div className="followers">
      <Table
        label="Investors of the plan"
        rows={rows}
        id={({ investor }) => investor}
        href={({ investor }) => to('plans', plan.name, investor)}
        export_columns={parts_fit ? [] : part_columns}
        columns={[
          { head: 'Investor', cell: ({ investor }) => <InvestorName of={investor} /> },
          { head: 'Weights', cell: (row) => <WeightStack lines={weight_lines(plan, row)} />, grow: true },
          ...(parts_fit ? part_columns : []),
          {
            head: 'Drift',
            cell: ({ investor, drift }) => (
              <span className={`figure ${plan.differing.includes(investor) ? 'loss' : ''}`}>{drift_text(drift)}</span>
            ),
            figure: true,
          },
          { head: 'Idle cash', cell: (row) => <Money of={row.idle_cash} />, figure: true },
          { head: 'Equity', cell: (row) => <Money of={row.equity} />, figure: true, wide: true },
          { head: 'Return', cell: (row) => <Percentage of={returns.get(row.investor)} />, figure: true, wide: true },
        ]}
      />
      <p className="muted">Each bar shows the actual weights above the targets. Select an investor to see the figures.</p>
    </div>
  );
}

function Follower({ plan, of: follower, dialogs }: { plan: PlanRow; of: FollowerWeights; dialogs: DialogSlot }): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const { investor, equity, drift, idle_cash } = follower;
  const returns = useInvestorReturns();
  const title = `Weights of ${useNames()(investor)}`;
  const close = (): void => navigate({ rest: [plan.name] }, true);
  const rebalance = (): void => {
    close();
    dialogs.open(<Rebalance of={{ investor }} close={dialogs.close} />);
  };
  return (
    <Dialog title={title} close={close} className="follower">
      <Figures
        of={{
          Equity: <Money of={equity} />,
          Return: <Percentage of={returns.get(investor)} />,
          Drift: drift_text(drift),
          'Idle cash': <Money of={idle_cash} />,
        }}
      />
      <WeightTable label={title} lines={weight_lines(plan, follower)} />
      <div className="row">
        {is_operator(me) && !at && <button onClick={rebalance}>Rebalance…</button>}
        <a className="button" href={to('investors', investor)}>
          Investor’s page
        </a>
      </div>
    </Dialog>
  );
}
