// The account's investment plans (model portfolios), and the dialogs that create and edit one.
import './plans.css';
import { useState } from 'react';
import type { CommandTold, PlanRow } from '../api';
import { is_operator, useMe } from '../me';
import { CheckField, CommandDialog, ConfirmCommand, TextField } from '../parts/command_dialog';
import { useNames } from '../parts/investor_name';
import { InvestorField } from '../parts/name_fields';
import { PlanBacktestButton } from '../parts/plan_backtest';
import { abridged, draft_of, empty_draft, is_held, plan_text } from '../plan_parts';
import { post_to_account, command, useRequest } from '../request';
import { useRoute } from '../route';
import { useWatch } from '../watch';
import { useReinvestSetting } from './income_and_fees';
import { Rebalance } from './investing';
import { usePartsEditor } from './plan_editor';

const waits_label = 'New money for a source waits for its next signal, and does not join open positions';

export function Plans(): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const name_of = useNames();
  const plans = useWatch('plans').rows;
  const [dialog, set_dialog] = useState<JSX.Element>(); // kept here, because it outlives a removed plan
  const close = (): void => set_dialog(undefined);
  const row_of = (plan: PlanRow): JSX.Element => {
    const { name, investors, differing } = plan;
    return (
      <li key={name}>
        <div>
          <strong>Plan {name}</strong>{' '}
          <span className="muted">
            {investors.length} {investors.length === 1 ? 'investor' : 'investors'}
          </span>
          <p className="muted">
            {plan_text(plan)}.{plan.reinvest && ' Income is reinvested.'}
            {plan.waits_for_signal && !plan.parts.every(is_held) && ' New money for a source waits for its next signal.'}
          </p>
          {differing.length > 0 && <p>Not rebalanced to this plan yet: {abridged(differing.map(name_of))}.</p>}
        </div>
        {is_operator(me) && !at && (
          <div className="row">
            {investors.length > 0 ? (
              <button onClick={() => set_dialog(<Rebalance of={{ plan: name }} close={close} />)}>Rebalance…</button>
            ) : (
              <button onClick={() => set_dialog(<RemovePlan name={name} close={close} />)}>Remove…</button>
            )}
            <button onClick={() => set_dialog(<EditPlan of={plan} close={close} />)}>Edit…</button>
            <PlanBacktestButton plan={name} />
          </div>
        )}
      </li>
    );
  };
  return (
    <>
      {plans.length > 0 && (
        <ul className="plain transfers plans" aria-label="Plans">
          {plans.map(row_of)}
        </ul>
      )}
      {dialog}
    </>
  );
}

const RemovePlan = ({ name, close }: { name: string; close: () => void }): JSX.Element => (
  <ConfirmCommand
    title="Remove plan"
    question={`Remove the plan ${name}?`}
    sends={{ message: 'SetPlan', plan: { name, parts: [] }, action: 'remove' }}
    close={close}
  />
);

export function NewPlan({ close }: { close: () => void }): JSX.Element {
  const name_of = useNames();
  const [name, set_name] = useState('');
  const [like, set_like] = useState('');
  const [waits_for_signal, set_waits] = useState(false);
  const editor = usePartsEditor([empty_draft]);
  const income = useReinvestSetting(true, false);
  const save = (plan: object, key: string): Promise<CommandTold> =>
    like ? post_to_account<CommandTold>('/plans', plan, key) : command({ message: 'SetPlan', plan, action: 'create' }, key);
  const create = useRequest((key, plan: object) => income.after(save(plan, key), name, key));
  const content = like ? `the subscriptions and present weights of ${name_of(like)}` : editor.summary;
  return (
    <CommandDialog
      title="New plan"
      summary={name && content && `Create the plan ${name} from ${content}?`}
      confirm="Confirm plan"
      request={create}
      send={() => void create.run({ name, waits_for_signal, ...(like ? { like } : { parts: editor.parts }) })}
      close={close}
    >
      <p className="muted">A plan is a portfolio that you offer. It invests deposits by its weights, and the rest stays cash.</p>
      <TextField value={name} set={(text) => set_name(text.trim())} hint="main">
        Name
      </TextField>
      <InvestorField value={like} set={set_like} none="Nobody: enter the parts below">
        Copy the subscriptions of
      </InvestorField>
      {!like && editor.fields}
      {income.field}
      {(like || editor.has_source) && (
        <CheckField on={waits_for_signal} set={set_waits}>
          {waits_label}
        </CheckField>
      )}
    </CommandDialog>
  );
}

function EditPlan({ of: plan, close }: { of: PlanRow; close: () => void }): JSX.Element {
  const editor = usePartsEditor(plan.parts.map(draft_of));
  const [waits_for_signal, set_waits] = useState(plan.waits_for_signal);
  const income = useReinvestSetting(plan.reinvest === true, plan.reinvest === true);
  const change = useRequest((key, edited: object) =>
    income.after(command({ message: 'SetPlan', plan: edited, action: 'change' }, key), plan.name, key),
  );
  const invests_now = income.reinvests && !plan.reinvest ? ' Any idle income is invested now.' : '';
  return (
    <CommandDialog
      title={`Edit plan ${plan.name}`}
      summary={editor.summary && `Change the plan ${plan.name} to ${editor.summary}?${invests_now}`}
      confirm="Confirm plan"
      request={change}
      send={() => void change.run({ name: plan.name, parts: editor.parts, waits_for_signal })}
      close={close}
    >
      <p className="muted">The weights add up to at most 100 %, and the rest stays cash. New weights trade nothing.</p>
      {editor.fields}
      {income.field}
      {editor.has_source && (
        <CheckField on={waits_for_signal} set={set_waits}>
          {waits_label}
        </CheckField>
      )}
    </CommandDialog>
  );
}
