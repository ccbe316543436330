// Components for an investor's plan (model portfolio): choosing it, rebalancing to it, and keeping a deposit as cash instead.
import { useState } from 'react';
import type { InvestorRow, PlanRow } from '../api';
import { is_operator, useMe } from '../me';
import { CheckField, ChoiceField, CommandDialog } from '../parts/command_dialog';
import { useNames } from '../parts/investor_name';
import { plan_text } from '../plan_parts';
import { command, useRequest } from '../request';
import { useRoute } from '../route';
import { useWatch } from '../watch';

const useInvestor = (investor: string): InvestorRow | undefined =>
  useWatch('investors').rows.find((row) => row.investor === investor);

type PlanFieldProps = { plans: PlanRow[]; value: string | undefined; set: (plan: string) => void };

/** An empty `value` means no plan. It is undefined until the user chooses. */
export function PlanField({ plans, value, set }: PlanFieldProps): JSX.Element {
  const chosen = plans.find(({ name }) => name === value);
  const choices: [string, string][] = [...plans.map(({ name }): [string, string] => [name, name]), ['', 'No plan']];
  return (
    <>
      <ChoiceField value={value ?? ' '} set={set} choices={value === undefined ? [[' ', 'Select…'], ...choices] : choices}>
        Plan
      </ChoiceField>
      {chosen && <p className="muted">{plan_text(chosen)}</p>}
    </>
  );
}

export function InvestorPlan({ investor }: { investor: string }): JSX.Element | null {
  const me = useMe();
  const { at } = useRoute();
  const plans = useWatch('plans').rows;
  const [open, set_open] = useState(false);
  const plan = plans.find(({ investors }) => investors.includes(investor));
  if (plans.length === 0) return null;
  return (
    <section>
      <h2>Plan</h2>
      <p className="muted">{plan ? `${plan.name}: ${plan_text(plan)}` : 'Without a plan, deposits stay free cash.'}</p>
      {is_operator(me) && !at && (
        <div className="row">
          <button onClick={() => set_open(true)}>Set plan…</button>
        </div>
      )}
      {open && <FollowPlan investor={investor} plans={plans} present={plan?.name ?? ''} close={() => set_open(false)} />}
    </section>
  );
}

type FollowProps = { investor: string; plans: PlanRow[]; present: string; close: () => void };

function FollowPlan({ investor, plans, present, close }: FollowProps): JSX.Element {
  const name = useNames()(investor);
  const [before] = useState(present);
  const [plan, set_plan] = useState(present);
  const follow = useRequest((key, chosen: string) => command({ message: 'FollowPlan', investor, plan: chosen || undefined }, key));
  const question = plan
    ? `Invest the new deposits of ${name} in the plan ${plan}?`
    : `Take ${name} off the plan ${before}? The subscriptions and their positions stay.`;
  return (
    <CommandDialog
      title={`Plan of ${name}`}
      summary={plan !== before && question}
      confirm="Confirm plan"
      request={follow}
      send={() => void follow.run(plan)}
      close={close}
    >
      <PlanField plans={plans} value={plan} set={set_plan} />
      <p className="muted">This trades nothing. A rebalance applies the plan to the investor’s present money.</p>
    </CommandDialog>
  );
}

export type RebalanceScope = { investor: string } | { plan: string };

export function Rebalance({ of: scope, close }: { of: RebalanceScope; close: () => void }): JSX.Element {
  const name_of = useNames();
  const rebalance = useRequest((key) => command({ message: 'RebalanceInvestors', ...scope }, key));
  return (
    <CommandDialog
      title="Rebalance"
      summary={`Rebalance ${'plan' in scope ? `all investors of the plan ${scope.plan}` : name_of(scope.investor)} at market prices?`}
      preview={{ path: '/rebalances/preview', body: scope }}
      confirm="Confirm rebalance"
      request={rebalance}
      send={() => void rebalance.run()}
      close={close}
    />
  );
}

/** The option to leave a deposit uninvested. */
export function useKeepCash(investor: string) {
  const plan = useInvestor(investor)?.plan;
  const [keeps, set_keeps] = useState(false);
  return {
    plan,
    keeps,
    field: (
      <CheckField on={keeps} set={set_keeps}>
        Keep as cash
      </CheckField>
    ),
    outcome: keeps ? ` It stays free cash${plan ? ' until the next rebalance' : ''}.` : plan && ` It goes to the plan ${plan}.`,
  };
}
