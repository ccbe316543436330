// The account's investment plans (model portfolios): the Plans screen, and the short list on the Investors screen.
import './plans.css';
import { counted } from '../actor_summary';
import type { PlanRow } from '../api';
import { is_operator, useMe } from '../me';
import { Breadcrumb } from '../parts/breadcrumb';
import { Empty, WhenLoaded } from '../parts/shown';
import { PartName, WeightStack } from '../parts/weights';
import { plan_settings_text, plan_text } from '../plan_parts';
import { weight_lines, weight_text } from '../plan_weights';
import { to, useRoute } from '../route';
import { useWatch } from '../watch';
import { NotRebalanced, PlanFigures, PlanPage, usePlanWeights } from './plan';
import { NewPlan, PlanButtons, useDialogSlot } from './plan_dialogs';

export function Plans(): JSX.Element {
  const me = useMe();
  const { at, rest } = useRoute();
  const [name] = rest;
  const plans = useWatch('plans');
  const plan = plans.rows.find((row) => row.name === name);
  const dialogs = useDialogSlot();
  const missing = (
    <>
      There is no plan {name}. <a className="link" href={to('plans')}>Choose one from the list</a>.
    </>
  );
  return (
    <>
      <header className="head wrapping">
        <h1>
          {name && <Breadcrumb href={to('plans')} title="Plans" />}
          {name ?? 'Plans'}
        </h1>
        {plan && <PlanButtons of={plan} dialogs={dialogs} />}
        {!name && is_operator(me) && !at && <button onClick={() => dialogs.open(<NewPlan close={dialogs.close} />)}>New plan…</button>}
      </header>
      <WhenLoaded watch={plans} empty={name ? missing : 'No plans yet. A plan is a portfolio that invests deposits by its weights.'}>
        {({ rows }) => {
          if (name) return plan ? <PlanPage key={name} of={plan} dialogs={dialogs} /> : <Empty>{missing}</Empty>;
          return (
            <ul className="plan-cards" aria-label="Plans">
              {rows.map((row) => (
                <PlanCard key={row.name} of={row} />
              ))}
            </ul>
          );
        }}
      </WhenLoaded>
      {dialogs.shown}
    </>
  );
}

const legend_parts_max = 12;

function PlanCard({ of: plan }: { of: PlanRow }): JSX.Element {
  const total = usePlanWeights(plan).row?.total;
  const lines = weight_lines(plan, total);
  const legend = lines.filter(({ target }) => Number(target) > 0);
  return (
    <li>
      <h2>
        <a className="link" href={to('plans', plan.name)}>
          {plan.name}
        </a>{' '}
        <span className="muted">{counted(plan.investors.length, 'investor')}</span>
      </h2>
      {plan.investors.length > 0 && <PlanFigures of={plan} total={total} />}
      <WeightStack lines={lines} />
      <p className="plan-legend">
        <span className="muted">Targets</span>
        {legend.slice(0, legend_parts_max).map((line, index) => (
          <span key={index}>
            <PartName of={line} /> {weight_text(line.target)}
          </span>
        ))}
        {legend.length > legend_parts_max && `and ${legend.length - legend_parts_max} more`}
      </p>
      <NotRebalanced of={plan} />
    </li>
  );
}

export function PlanList(): JSX.Element {
  const plans = useWatch('plans').rows;
  const dialogs = useDialogSlot();
  return (
    <>
      {plans.length > 0 && (
        <ul className="plain transfers plans" aria-label="Plans">
          {plans.map((plan) => (
            <li key={plan.name}>
              <div>
                <a className="link" href={to('plans', plan.name)}>
                  <strong>Plan {plan.name}</strong>
                </a>{' '}
                <span className="muted">{counted(plan.investors.length, 'investor')}</span>
                <p className="muted">
                  {plan_text(plan)}. {plan_settings_text(plan)}
                </p>
                <NotRebalanced of={plan} />
              </div>
              <PlanButtons of={plan} dialogs={dialogs} />
            </li>
          ))}
        </ul>
      )}
      {dialogs.shown}
    </>
  );
}
