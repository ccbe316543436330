// The dialog that adds an investor, invests their first deposit and invites them. The server derives the id, and refuses a name
// that exists.
import { useState, type FormEvent } from 'react';
import type { TransferRow, UserChange } from '../api';
import type { Outcome } from '../notices';
import { post_to_account, request, useRequest } from '../request';
import type { Previewed } from '../parts/booking_preview';
import { CheckField, CommandDialog, TextField } from '../parts/command_dialog';
import { Amount } from '../parts/figures';
import { NumberField, useAmount } from '../parts/number_field';
import { ErrorNotice } from '../parts/shown';
import { useWatch } from '../watch';
import { FundDeposit, FundingOffer } from './fund_deposit';
import { PlanField } from './investing';
import { ChangeDetails, scope_of, user_path } from './user_changes';

/** The invitation is a request of its own, so repeating it cannot repeat the deposit. */
function useInvitation(): { start: (investor: string) => void; view: JSX.Element } {
  const [login, set_login] = useState({ user: '', investor: '' });
  const invite = useRequest((_key, { user, investor }: typeof login) =>
    request<UserChange>('POST', `${user_path(user)}/invitation`, scope_of('investor', investor)),
  );
  const start = (investor: string): void => {
    set_login({ user: investor, investor });
    void invite.run({ user: investor, investor });
  };
  const retry = (event: FormEvent): void => {
    event.preventDefault();
    void invite.run(login);
  };
  const view = (
    <>
      {invite.busy && <p className="muted">Creating the invitation…</p>}
      {invite.answer && (
        <>
          <h3>Invitation for the user {login.user}</h3>
          <ChangeDetails of={invite.answer} />
        </>
      )}
      {invite.problem && (
        <form className="fields" onSubmit={retry}>
          <h3>Only the invitation failed</h3>
          <ErrorNotice problem={invite.problem} />
          <TextField value={login.user} set={(user) => set_login({ ...login, user: user.trim() })}>
            Username
          </TextField>
          <button disabled={!login.user}>Create invitation</button>
        </form>
      )}
    </>
  );
  return { start, view };
}

export function NewInvestor({ close }: { close: () => void }): JSX.Element {
  const [name, set_name] = useState('');
  const [id, set_id] = useState('');
  const amount = useAmount();
  const plans = useWatch('plans');
  const [chosen, choose] = useState<string>();
  const plan = chosen ?? (plans.offset !== undefined && plans.rows.length <= 1 ? (plans.row?.name ?? '') : undefined);
  const [invites, set_invites] = useState(true);
  const invitation = useInvitation();
  const [added, set_added] = useState('');
  const [funded, fund] = useState<TransferRow>();
  const add = useRequest((key, sent: object) => post_to_account<Outcome>('/investors', sent, key));
  const body = { name: name.trim(), amount: amount.value, investor: id.trim() || undefined, plan: plan || undefined };
  const send = async (preview?: Previewed): Promise<void> => {
    if (preview && 'investor' in preview) set_added(preview.investor);
    if ((await add.run(body)) && invites && preview && 'investor' in preview) invitation.start(preview.investor);
  };
  const summary = body.name && amount.value && plan !== undefined && (
    <>
      Add investor <bdi>{body.name}</bdi> with a first deposit of <Amount of={amount.value} />
      {plan ? `, and invest it in the plan ${plan}?` : '? Without a plan, it stays free cash.'}
    </>
  );
  if (funded) return <FundDeposit of={funded} close={() => fund(undefined)} />;
  return (
    <CommandDialog
      title="Add investor"
      summary={summary}
      preview={{ path: '/investors/preview', body }}
      confirm="Confirm deposit"
      afterwards={
        <>
          <FundingOffer investor={added} accept={fund} />
          {invitation.view}
        </>
      }
      request={add}
      send={(preview) => void send(preview)}
      close={close}
    >
      <TextField value={name} set={set_name} hint="Ann Smith">
        Name
      </TextField>
      <NumberField of={amount}>Amount</NumberField>
      {plans.rows.length > 0 && <PlanField plans={plans.rows} value={plan} set={choose} />}
      <TextField value={id} set={set_id} hint="derived from the name">
        Id (optional)
      </TextField>
      <CheckField on={invites} set={set_invites}>
        Create an invitation to the console
      </CheckField>
      <p className="muted">If your broker reports no cash balance, record the deposit only after it has arrived.</p>
    </CommandDialog>
  );
}
