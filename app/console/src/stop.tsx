// The Halt and Resume buttons. A halt blocks new entries and cancels open entry orders. Positions are kept and exits still run.
import { useState, type FormEvent } from 'react';
import type { RearmTold, StatusProblem, StopTold } from './api';
import { post_to_account, request, useRequest } from './request';
import { Flatten } from './flatten';
import { useLatestStatus } from './latest_status';
import { is_operator, useMe } from './me';
import { CheckField } from './parts/command_dialog';
import { Dialog } from './parts/dialog';
import { Quantity } from './parts/figures';
import { InvestorNames, useNames } from './parts/investor_name';
import { NoticeBody } from './parts/notice';
import { ErrorNotice } from './parts/shown';
import { useRoute } from './route';
import { useWatch } from './watch';
import type { Problem } from './wire';

const halt = (key: string, account: string): Promise<StopTold> =>
  request<StopTold>('POST', `/accounts/${encodeURIComponent(account)}/stop`, {}, key);

export function HaltButton(): JSX.Element | null {
  const me = useMe();
  const { account } = useRoute();
  const [open, set_open] = useState(false);
  const stop = useRequest(halt);
  const others = (useLatestStatus()?.status.accounts ?? []).map((one) => one.account).filter((name) => name !== account);
  if (!is_operator(me) || !account) return null;
  const press = (): void => {
    set_open(true);
    void stop.run(account);
  };
  return (
    <>
      <button
        className="stop"
        onClick={press}
        title={`Block new positions in ${account}, and cancel the orders that would open them. Existing positions are kept.`}
      >
        Halt{others.length > 0 && ` ${account}`}
      </button>
      {open && (
        <Dialog
          title={stop.busy ? `Halting ${account}…` : `${stop.answer ? 'Trading halted' : 'Halt not confirmed'} in ${account}`}
          close={() => set_open(false)}
        >
          <div role="status">
            {stop.problem && (
              <>
                <ErrorNotice problem={stop.problem} />
                <button className="main" onClick={press}>
                  Retry halt
                </button>
              </>
            )}
            <InvestorNames>{stop.answer && <HaltResult answer={stop.answer} />}</InvestorNames>
          </div>
          {others.length > 0 && <OtherAccounts accounts={others} />}
          {stop.answer && (
            <InvestorNames>
              <h3>Close positions in {account}</h3>
              <Flatten />
              <h3>Resume trading in {account}</h3>
              <ResumeForm />
            </InvestorNames>
          )}
        </Dialog>
      )}
    </>
  );
}

/** Each account has its own request, so that one without a leader does not delay the others. */
function OtherAccounts({ accounts }: { accounts: string[] }): JSX.Element {
  const halt_all = useRequest((key) =>
    Promise.all(
      accounts.map((account) =>
        halt(key, account).then(
          ({ working }) => ({ account, done: working === 0, text: working ? `halted, orders still open: ${working}` : 'halted' }),
          ({ detail }: Problem) => ({ account, done: false, text: `halt not confirmed. ${detail}` }),
        ),
      ),
    ),
  );
  return (
    <>
      <h3>Other accounts</h3>
      <div role="status">
        {halt_all.answer?.map(({ account, done, text }) => (
          <p key={account} className={done ? '' : 'loss'}>
            {account}: {text}
          </p>
        )) ?? <p>This halt does not apply to {accounts.join(', ')}.</p>}
      </div>
      {!halt_all.answer?.every(({ done }) => done) && (
        <button className="stop" disabled={halt_all.busy} onClick={() => void halt_all.run()}>
          Halt all accounts
        </button>
      )}
    </>
  );
}

const still_open = 'still works'; // the API's status value for an order that has not ended

function HaltResult({ answer }: { answer: StopTold }): JSX.Element {
  return (
    <>
      <p>
        New positions are blocked. Existing positions are kept and can still be closed.{' '}
        {answer.orders.length === 0 && answer.working === 0 && 'No orders needed to be cancelled.'}
        {answer.working > 0 && (
          <strong>
            {answer.working === 1 ? '1 order is' : `${answer.working} orders are`} still open. To retry the cancellation, press
            Halt again.
          </strong>
        )}
      </p>
      {answer.orders.length > 0 && (
        <ul className="plain">
          {answer.orders.map(({ order, product, side, quantity, filled, now }) => (
            <li key={order} title={order}>
              <span>
                {side} <Quantity of={quantity} /> {product}
              </span>
              <span className={now === still_open ? 'loss' : 'muted'}>
                {now === still_open ? 'still open' : now}
                {filled !== '0' && (
                  <>
                    , <Quantity of={filled} /> filled
                  </>
                )}
              </span>
            </li>
          ))}
        </ul>
      )}
      <NoticeBody of={answer.notice} />
    </>
  );
}

function ResumeForm({ scope, done }: { scope?: HaltScope; done?: () => void }): JSX.Element {
  const [reason, set_reason] = useState('');
  const [reset_peak, set_reset_peak] = useState(false);
  const in_drawdown = useWatch('', {}, 'now').row?.halts.some(({ rule }) => rule === 'DRAWDOWN_EXCEEDED');
  const rearm = useRequest((key, why: string, resets: boolean) =>
    post_to_account<RearmTold>('/rearm', { reason: why, scope, ...(resets && { reset_peak: true }) }, key),
  );
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (await rearm.run(reason, reset_peak)) done?.();
  };
  if (rearm.answer)
    return (
      <div role="status">
        <p>Trading resumed.</p>
        <NoticeBody of={rearm.answer.notice} />
      </div>
    );
  return (
    <form className={in_drawdown ? 'fields' : 'row'} onSubmit={submit}>
      <input
        aria-label="Reason"
        placeholder="Reason for resuming"
        value={reason}
        onChange={(event) => set_reason(event.target.value)}
        required
      />
      {in_drawdown && (
        <CheckField on={reset_peak} set={set_reset_peak}>
          Measure the drawdown from the present equity
        </CheckField>
      )}
      <button disabled={rearm.busy}>Resume</button>
      {rearm.problem && <ErrorNotice problem={rearm.problem} />}
    </form>
  );
}

/** The button in the banner of a halt. */
export function Resume({ of: halt }: { of: StatusProblem }): JSX.Element {
  const [kind, name] = halt.notice.actions.find((action) => action.kind === 'RESUME_SCOPE')?.arguments ?? [];
  const [open, set_open] = useState(false);
  return (
    <>
      <button onClick={() => set_open(true)}>Resume…</button>
      {open && <ResumeDialog scope={kind && name ? { kind, name } : undefined} close={() => set_open(false)} />}
    </>
  );
}

type HaltScope = { kind: string; name: string };

/** Without `scope`, it resumes the whole account. */
export function ResumeDialog({ scope, close }: { scope?: HaltScope; close: () => void }): JSX.Element {
  const { account } = useRoute();
  const name_of = useNames();
  return (
    <Dialog title={scope ? `Resume trading for the ${scope.kind} ${name_of(scope.name)}` : `Resume trading in ${account}`} close={close}>
      <p>Trading signals that arrived during the halt are not executed afterwards. Trading restarts with the next new signal.</p>
      <ResumeForm scope={scope} done={close} />
    </Dialog>
  );
}
