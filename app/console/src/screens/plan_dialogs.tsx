// The buttons of a plan, and the dialogs that create, edit and remove one.
import { useState } from 'react';
import type { CommandTold, PlanRow } from '../api';
import { is_operator, useMe } from '../me';
import { CheckField, CommandDialog, ConfirmCommand, TextField } from '../parts/command_dialog';
import { useNames } from '../parts/investor_name';
import { InvestorField } from '../parts/name_fields';
import { PlanBacktestButton } from '../parts/plan_backtest';
import { draft_of, empty_draft } from '../plan_parts';
import { post_to_account, command, useRequest } from '../request';
import { useRoute } from '../route';
import { CollectFees, useReinvestSetting } from './income_and_fees';
import { Rebalance } from './investing';
import { usePartsEditor } from './plan_editor';

const waits_label = 'New money for a source waits for its next signal, and does not join open positions';

export type DialogSlot = { shown: JSX.Element | undefined; open: (dialog: JSX.Element) => void; close: () => void };

/** The screen keeps the dialog, because it outlives the buttons of a removed plan. */
export function useDialogSlot(): DialogSlot {
  const [shown, open] = useState<JSX.Element>();
  return { shown, open, close: () => open(undefined) };
}

export function PlanButtons({ of: plan, dialogs: { open, close } }: { of: PlanRow; dialogs: DialogSlot }): JSX.Element | null {
  const me = useMe();
  const { at } = useRoute();
  const { name, investors } = plan;
  if (!is_operator(me) || at) return null;
  return (
    <div className="row">
      <button onClick={() => open(<EditPlan of={plan} close={close} />)}>Edit…</button>
      {investors.length > 0 ? (
        <>
          <button onClick={() => open(<Rebalance of={{ plan: name }} close={close} />)}>Rebalance…</button>
          <button onClick={() => open(<CollectFees plan={name} close={close} />)}>Collect fees…</button>
        </>
      ) : (
        <button onClick={() => open(<RemovePlan name={name} close={close} />)}>Remove…</button>
      )}
      <PlanBacktestButton plan={name} />
    </div>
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
