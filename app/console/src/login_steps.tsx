// The steps between an invitation and the first screen: choosing a password, a required second factor, and a missing account.
import { useEffect, useState, type FormEvent } from 'react';
import type { LinkDetails, Me } from './api';
import { LoginForm, Logo } from './login';
import { is_staff } from './me';
import { CodeField, PasswordField } from './parts/credentials';
import { Loading, ErrorNotice } from './parts/shown';
import { request, useFetched, useRequest } from './request';
import { SecondFactorSetup } from './screens/second_factor';

const link_in_address = (): string | undefined => /^#link=(.+)/.exec(location.hash)?.[1];

/** The secret of an invitation or reset link. It is in the fragment, which no server logs. */
export function usePasswordLink(): string | undefined {
  const [link, set_link] = useState(link_in_address);
  useEffect(() => {
    const update = ({ newURL }: HashChangeEvent): void => set_link((current) => newURL.split('#link=')[1] ?? current);
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  return link;
}

// A reload, so that no data of a user who was logged in before stays on the page.
function restart(): void {
  history.replaceState(null, '', '#/');
  location.reload();
}

export function PasswordLink({ link }: { link: string }): JSX.Element {
  const details = useRequest(() => request<LinkDetails>('POST', '/link', { link }));
  useEffect(() => void details.run(), [details.run]);
  const [password, set_password] = useState('');
  const [code, set_code] = useState('');
  const name = details.answer?.name;
  const save = useRequest(async () => {
    await request('POST', '/link/password', { link, password, code });
    // If the user has a second factor, this fails and the login form follows.
    return request('POST', '/login', { name, password }).then(
      () => 'logged in',
      () => 'saved',
    );
  });
  const finished = save.answer === 'saved' || details.problem !== undefined;
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (finished || (await save.run()) === 'logged in') restart();
  };
  if (finished)
    return (
      <LoginForm title={details.problem ? 'This link does not work' : 'Your password is set'} submit={submit}>
        {details.problem && <ErrorNotice problem={details.problem} />}
        <button className="main">Go to login</button>
      </LoginForm>
    );
  return (
    <LoginForm title="Choose a password" submit={submit}>
      {details.answer ? (
        <>
          <label>
            Username
            <input value={name} autoComplete="username" readOnly />
          </label>
          <PasswordField value={password} set={set_password} fresh>
            New password
          </PasswordField>
          <p className="muted">Use at least 8 characters. No operator can see your password.</p>
          {details.answer.needs_code && (
            <CodeField value={code} set={set_code}>
              Confirmation code from the second operator
            </CodeField>
          )}
          {save.problem && <ErrorNotice problem={save.problem} />}
          <button className="main" disabled={save.busy}>
            Set password
          </button>
        </>
      ) : (
        <Loading />
      )}
    </LoginForm>
  );
}

export const is_complete = (me: Me): boolean => !me.needs_second_factor && (is_staff(me) || me.account !== '');

export function IncompleteLogin({ me, on_login, leave }: { me: Me; on_login: (me: Me) => void; leave: () => void }): JSX.Element {
  return (
    <main className="door">
      <div className="login-step">
        <Logo />
        {me.needs_second_factor ? (
          <>
            <h1>Set up a second factor</h1>
            <p>Your account requires a code from an authenticator app at each login.</p>
            <SecondFactorSetup done={() => on_login({ ...me, needs_second_factor: false })} />
          </>
        ) : (
          <MissingAccount on_login={on_login} />
        )}
        <button onClick={leave}>Log out</button>
      </div>
    </main>
  );
}

function MissingAccount({ on_login }: { on_login: (me: Me) => void }): JSX.Element {
  const { answer } = useFetched<Me>('/me');
  useEffect(() => {
    if (answer?.account) on_login(answer);
  }, [answer, on_login]);
  return (
    <>
      <h1>Your login has no account yet</h1>
      <p>Ask an operator to choose your account on the Users screen. This page then continues by itself.</p>
    </>
  );
}
