// A user's own second factor: setting it up, replacing it and turning it off.
import { useEffect, useState, type FormEvent } from 'react';
import type { PersonRow, RecoveryCodes, TotpKey, UserChange } from '../api';
import { CodeField, CopyButton, PasswordField, QrCode, Secret } from '../parts/credentials';
import { Dialog } from '../parts/dialog';
import { PendingNodes } from '../parts/pending_nodes';
import { Loading, ErrorNotice } from '../parts/shown';
import { request, useRequest } from '../request';
import { ChangeDialog } from './user_changes';

export function SecondFactor({ user, reload }: { user: PersonRow; reload: () => void }): JSX.Element {
  const [open, set_open] = useState<'setup' | 'removal'>();
  const close = (): void => {
    set_open(undefined);
    reload();
  };
  return (
    <section className="user-section">
      <h2>Second factor</h2>
      <p className="muted">
        {user.second_factor
          ? `You log in with a code from your authenticator app. Unused recovery codes: ${user.recovery_codes}. Replace the second factor to get new ones.`
          : 'With a code from an authenticator app, your password alone is not enough to log in.'}
      </p>
      <div className="row">
        <button onClick={() => set_open('setup')}>{user.second_factor ? 'Replace…' : 'Set up…'}</button>
        {user.second_factor && <button onClick={() => set_open('removal')}>Turn off…</button>}
      </div>
      {open === 'setup' && (
        <Dialog title="Set up a second factor" close={close}>
          <SecondFactorSetup replaces={user.second_factor} done={close} />
        </Dialog>
      )}
      {open === 'removal' && <Removal close={close} />}
    </section>
  );
}

export function SecondFactorSetup({ replaces, done }: { replaces?: boolean; done: () => void }): JSX.Element {
  const key = useRequest(() => request<TotpKey>('POST', '/second-factor/key'));
  useEffect(() => void key.run(), [key.run]);
  const [password, set_password] = useState('');
  const [code, set_code] = useState('');
  const [current_code, set_current_code] = useState('');
  const enable = useRequest(() =>
    request<RecoveryCodes>('POST', '/second-factor', { password, key: key.answer?.key, code, current_code }),
  );
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    void enable.run();
  };
  if (enable.answer) return <RecoveryCodeList of={enable.answer} done={done} />;
  if (!key.answer) return key.problem ? <ErrorNotice problem={key.problem} /> : <Loading />;
  return (
    <form className="fields" onSubmit={submit}>
      <p>Scan the QR code with an authenticator app, or enter the key there.</p>
      <QrCode text={key.answer.uri} />
      <Secret label="Key" text={key.answer.key} />
      <CodeField value={code} set={set_code}>
        Code from the app
      </CodeField>
      {replaces && (
        <CodeField value={current_code} set={set_current_code}>
          Code of your old second factor, or a recovery code
        </CodeField>
      )}
      <PasswordField value={password} set={set_password}>
        Your password
      </PasswordField>
      {enable.problem && <ErrorNotice problem={enable.problem} />}
      <button className="main" disabled={enable.busy}>
        Turn on
      </button>
    </form>
  );
}

const RecoveryCodeList = ({ of, done }: { of: RecoveryCodes; done: () => void }): JSX.Element => (
  <div className="fields" role="status">
    <p>
      <strong>Save these recovery codes now.</strong> They are not shown again. If you lose your device, each one replaces the
      app’s code once.
    </p>
    <ul className="recovery-codes secret">
      {of.recovery_codes.map((code) => (
        <li key={code}>{code}</li>
      ))}
    </ul>
    <PendingNodes of={of} />
    <div className="row">
      <CopyButton text={of.recovery_codes.join('\n')} />
      <button className="main" onClick={done}>
        I have saved them
      </button>
    </div>
  </div>
);

function Removal({ close }: { close: () => void }): JSX.Element {
  const [password, set_password] = useState('');
  const [current_code, set_current_code] = useState('');
  const send = () => request<UserChange>('POST', '/second-factor/removal', { password, current_code });
  return (
    <ChangeDialog title="Turn off your second factor" action="Turn off" send={send} close={close}>
      <PasswordField value={password} set={set_password}>
        Your password
      </PasswordField>
      <CodeField value={current_code} set={set_current_code}>
        Code from your app, or a recovery code
      </CodeField>
    </ChangeDialog>
  );
}
