// The account's investment plans (model portfolios), and the dialogs that create and edit one.
import './plans.css';
import { useState } from 'react';
import type { CommandTold, PlanRow } from '../api';
import { percent } from '../decimal';
import { is_operator, useMe } from '../me';
import { CheckField, CommandDialog, ConfirmCommand, TextField } from '../parts/command_dialog';
import { useNames } from '../parts/investor_name';
import { InvestorField, SourceField } from '../parts/name_fields';
import { NumberField } from '../parts/number_field';
import {
  abridged,
  command_parts,
  draft_of,
  empty_draft,
  is_rotation,
  numbers_of,
  part_of,
  part_text,
  plan_text,
  type EditedPart,
  type PartDraft,
} from '../plan_parts';
import { post_to_account, command, useRequest } from '../request';
import { useRoute } from '../route';
import { useWatch } from '../watch';
import { Rebalance } from './investing';

const waits_label = 'New money waits for the next signal, and does not join open positions';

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
            {plan_text(plan)}.{plan.waits_for_signal && ' New money waits for the next signal.'}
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
  const create = useRequest((key, body: object) => post_to_account<CommandTold>('/plans', body, key));
  return (
    <CommandDialog
      title="New plan"
      summary={name && like && `Create the plan ${name} from the subscriptions and present weights of ${name_of(like)}?`}
      confirm="Confirm plan"
      request={create}
      send={() => void create.run({ name, like, waits_for_signal })}
      close={close}
    >
      <p className="muted">A plan is a portfolio that you offer. It invests its investors’ deposits by its weights.</p>
      <TextField value={name} set={(text) => set_name(text.trim())} hint="main">
        Name
      </TextField>
      <InvestorField value={like} set={set_like}>
        Copy the subscriptions of
      </InvestorField>
      <CheckField on={waits_for_signal} set={set_waits}>
        {waits_label}
      </CheckField>
    </CommandDialog>
  );
}

const sized_part_text = (part: EditedPart): string =>
  `${part_text(part)} (risk ${percent(part.terms.risk_fraction, 7)}, leverage ${part.terms.leverage_max}×)`;

function EditPlan({ of: plan, close }: { of: PlanRow; close: () => void }): JSX.Element {
  const [drafts, set_drafts] = useState<(PartDraft | undefined)[]>(plan.parts.map(draft_of)); // a removal keeps the indices
  const [waits_for_signal, set_waits] = useState(plan.waits_for_signal);
  const change = useRequest((key, edited: object) => command({ message: 'SetPlan', plan: edited, action: 'change' }, key));
  const kept = drafts.flatMap((draft, index) => (draft ? [{ draft, index }] : []));
  const parts = kept.flatMap(({ draft }) => part_of(draft) ?? []);
  const complete = parts.length > 0 && parts.length === kept.length;
  return (
    <CommandDialog
      title={`Edit plan ${plan.name}`}
      summary={complete && `Change the plan ${plan.name} to ${parts.map(sized_part_text).join(', ')}?`}
      confirm="Confirm plan"
      request={change}
      send={() => void change.run({ name: plan.name, parts: command_parts(parts), waits_for_signal })}
      close={close}
    >
      <p className="muted">The weights add up to at most 100 %, and the rest stays cash. An edit trades nothing.</p>
      {kept.map(({ draft, index }, place) => (
        <PartFields
          key={index}
          title={`Part ${place + 1}`}
          draft={draft}
          set={(next) => set_drafts(drafts.map((one, at) => (at === index ? next : one)))}
        />
      ))}
      <button type="button" onClick={() => set_drafts([...drafts, empty_draft])}>
        Add part
      </button>
      <CheckField on={waits_for_signal} set={set_waits}>
        {waits_label}
      </CheckField>
    </CommandDialog>
  );
}

function PartFields({ title, draft, set }: { title: string; draft: PartDraft; set: (next?: PartDraft) => void }): JSX.Element {
  const numbers = numbers_of(draft);
  const input = (name: keyof typeof numbers) => ({
    ...numbers[name],
    text: draft[name],
    set: (text: string) => set({ ...draft, [name]: text }),
  });
  return (
    <fieldset className="plan-part">
      <legend>{title}</legend>
      <SourceField value={draft.source} set={(source) => set({ ...draft, source })}>
        Signal source
      </SourceField>
      <TextField value={draft.products} set={(products) => set({ ...draft, products })} hint="SPY, or a list">
        Products
      </TextField>
      <NumberField of={input('weight')}>Weight (%)</NumberField>
      <NumberField of={input('risk')}>Risk fraction (%)</NumberField>
      <NumberField of={input('leverage')}>Maximum leverage</NumberField>
      {is_rotation(draft) && <NumberField of={input('slots')}>Slots</NumberField>}
      <button type="button" onClick={() => set()}>
        Remove part
      </button>
    </fieldset>
  );
}
