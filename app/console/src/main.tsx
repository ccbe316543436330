// The console's entry point. It identifies the user, and then renders the frame with its screens.
import './style.css'; // first, so that the styles of the components override it
import { useEffect, useState } from 'react';
import { createRoot } from 'react-dom/client';
import type { Me } from './api';
import { request } from './request';
import { FirstOperatorForm, Login } from './login';
import { Frame } from './frame';
import { IncompleteLogin, is_complete, PasswordLink, usePasswordLink } from './login_steps';
import { MeContext } from './me';
import { ResultActions } from './parts/notice';
import { Loading, ErrorNotice } from './parts/shown';
import { SuggestedActions } from './screens/suggested_actions';
import { stream } from './stream';
import { useConnection } from './watch';
import type { Problem } from './wire';

function Page(): JSX.Element {
  const [me, set_me] = useState<Me | null>(); // null if not logged in
  const [problem, set_problem] = useState<Problem>();
  const [token, set_token] = useState(() => /^#first=(.+)/.exec(location.hash)?.[1]);
  const link = usePasswordLink();

  useEffect(() => {
    if (me || token) return undefined;
    let timer = 0;
    const load_user = (): void => {
      request<Me>('GET', '/me').then(on_login, (refused: Problem) => {
        const logged_out = refused.status === 401;
        set_problem(logged_out ? undefined : refused);
        if (logged_out) set_me(null);
        else timer = window.setTimeout(load_user, 2000); // the server may still be starting
      });
    };
    load_user();
    return () => clearTimeout(timer);
  }, []);
  useEffect(() => {
    if (me && is_complete(me)) stream.start();
    return () => stream.stop();
  }, [me]);
  // If the session ends while the page is open, the stream just disconnects. Query the server to find out whether that is the
  // cause.
  const { phase } = useConnection();
  useEffect(() => {
    if (!me || phase !== 'cut') return;
    request<Me>('GET', '/me').then(
      (current) => is_complete(current) || set_me(current),
      (refused: Problem) => refused.status === 401 && set_me(null),
    );
  }, [phase]);

  const on_login = (who: Me): void => {
    if (token) history.replaceState(null, '', '#/');
    set_token(undefined);
    set_problem(undefined);
    set_me(who);
  };
  const leave = async (): Promise<void> => {
    await request('POST', '/logout').catch(() => undefined);
    set_me(null);
  };

  if (link) return <PasswordLink key={link} link={link} />;
  if (token) return <FirstOperatorForm token={token} on_login={on_login} />;
  if (problem)
    return (
      <main className="door">
        <ErrorNotice problem={problem} />
      </main>
    );
  if (me === undefined)
    return (
      <main className="door">
        <Loading />
      </main>
    );
  if (me === null) return <Login on_login={on_login} />;
  if (!is_complete(me)) return <IncompleteLogin me={me} on_login={on_login} leave={leave} />;
  return (
    <MeContext.Provider value={me}>
      <ResultActions.Provider value={SuggestedActions}>
        <Frame leave={leave} />
      </ResultActions.Provider>
    </MeContext.Provider>
  );
}

const page = document.getElementById('page');
if (page) createRoot(page).render(<Page />);
