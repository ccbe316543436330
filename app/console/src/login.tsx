// The login form, and the form that creates the first operator from the link printed at the first start.
import { useState, type FormEvent } from 'react';
import type { Me } from './api';
import { request, useRequest } from './request';
import { CodeField } from './parts/credentials';
import { ErrorNotice } from './parts/shown';
import type { Problem } from './wire';

export function Login({ on_login }: { on_login: (me: Me) => void }): JSX.Element {
  const [name, set_name] = useState('');
  const [password, set_password] = useState('');
  const [code, set_code] = useState<string>(); // undefined until the server requires one
  const login = useRequest(() =>
    request<Me>('POST', '/login', { name, password, code }).catch((problem: Problem) => {
      if (problem.rule === 'CODE_REQUIRED' || code !== undefined) set_code('');
      else set_password('');
      throw problem;
    }),
  );
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    const me = await login.run();
    if (me) on_login(me);
  };
  const change_user = (next: string): void => {
    set_code(undefined);
    set_name(next);
  };
  return (
    <LoginForm title="Log in" submit={submit}>
      <NameAndPassword name={name} set_name={change_user} password={password} set_password={set_password} existing_user />
      {code !== undefined && (
        <CodeField value={code} set={set_code} focus>
          Code from your app, or a recovery code
        </CodeField>
      )}
      {login.problem && login.problem.rule !== 'CODE_REQUIRED' && <ErrorNotice problem={login.problem} />}
      <button className="main" disabled={login.busy}>
        {login.busy ? 'Logging in…' : 'Log in'}
      </button>
    </LoginForm>
  );
}

export function FirstOperatorForm({ token, on_login }: { token: string; on_login: (me: Me) => void }): JSX.Element {
  const first = useRequest((_key, name: string, password: string) => request<Me>('POST', '/first', { token, name, password }));
  const [name, set_name] = useState('');
  const [password, set_password] = useState('');
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    const me = await first.run(name, password);
    if (me) on_login(me);
  };
  return (
    <LoginForm title="Create the first operator" submit={submit}>
      <p>
        No users exist yet. Choose a username and a password. You will be an operator, a user who has full access and can add
        other users.
      </p>
      <NameAndPassword name={name} set_name={set_name} password={password} set_password={set_password} />
      {first.problem && <ErrorNotice problem={first.problem} />}
      <button className="main" disabled={first.busy}>
        Create operator
      </button>
    </LoginForm>
  );
}

// If `existing_user` is set, the browser offers its saved password. Otherwise it offers to generate a new one.
const NameAndPassword = ({
  name,
  set_name,
  password,
  set_password,
  existing_user = false,
}: {
  name: string;
  set_name: (name: string) => void;
  password: string;
  set_password: (password: string) => void;
  existing_user?: boolean;
}): JSX.Element => (
  <>
    <label>
      {' '}
      Username
      <input value={name} onChange={(event) => set_name(event.target.value)} autoComplete="username" autoFocus required />
    </label>
    <label>
      Password
      <input
        type="password"
        value={password}
        onChange={(event) => set_password(event.target.value)}
        autoComplete={existing_user ? 'current-password' : 'new-password'}
        required
      />
    </label>
  </>
);

export const LoginForm = ({
  title,
  submit,
  children,
}: {
  title: string;
  submit: (event: FormEvent) => void;
  children: React.ReactNode;
}): JSX.Element => (
  <main className="door">
    <form onSubmit={submit}>
      <Logo />
      <h1>{title}</h1>
      {children}
    </form>
  </main>
);

/** The logo: a tally mark for five. */
export const Logo = (): JSX.Element => (
  <svg className="mark" viewBox="0 0 20 20" width="20" height="20" aria-hidden>
    <path d="M4 3v14M8 3v14M12 3v14M16 3v14M1.5 14.5l17-9" />
  </svg>
);
