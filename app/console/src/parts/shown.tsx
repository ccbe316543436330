// The shared placeholders of a screen without data: loading, error, disconnected and empty.
import type { ReactNode } from 'react';
import { action_rows } from '../codes';
import { known_actions, notice_of } from '../notices';
import { to, useRoute } from '../route';
import type { Watch } from '../watch';
import type { Problem } from '../wire';
import { DatedText } from './calendar';
import { NoticeDetails } from './notice';

const no_data = 'The connection to the server is down. The data will load as soon as the page reconnects.';

/** <WhenLoaded watch={orders} empty="No open orders.">{() => <Table .../>}</WhenLoaded> */
export function WhenLoaded<Row>({
  watch,
  empty,
  children,
}: {
  watch: Watch<Row>;
  empty: ReactNode; // shown if there are no rows. It should explain why, and what to do next.
  children: (watch: Watch<Row>) => ReactNode;
}): JSX.Element {
  if (watch.problem) return <ErrorNotice problem={watch.problem} />;
  if (watch.rows.length) return <>{children(watch)}</>;
  if (watch.state === 'loading') return <Loading />;
  if (watch.state === 'disconnected' && !watch.at) return <Empty>{no_data}</Empty>;
  return <Empty>{empty}</Empty>;
}

/** Like WhenLoaded, for a polled resource (useFetched). The last response stays visible while the server does not respond. */
export function Polled<Answer>({
  of: { answer, problem },
  children,
}: {
  of: { answer: Answer | undefined; problem: Problem | undefined };
  children: (answer: Answer) => ReactNode;
}): JSX.Element {
  const unanswered = problem?.status === 502 || problem?.status === 504;
  return (
    <>
      {problem && !unanswered && <ErrorNotice problem={problem} />}
      {unanswered && (
        <Empty>{answer ? 'The connection to the server is down. The data shown may be out of date.' : no_data}</Empty>
      )}
      {answer ? children(answer) : !problem && <Loading />}
    </>
  );
}

export const Empty = ({ children }: { children: ReactNode }): JSX.Element => <div className="empty">{children}</div>;

export const Loading = (): JSX.Element => (
  <div className="loading" role="status">
    <span className="unseen">Loading</span>
    <i />
    <i />
    <i />
  </div>
);

export function ErrorNotice({ problem }: { problem: Problem }): JSX.Element {
  const notice = problem.notice ?? notice_of(problem.detail);
  const shown = useRoute().screen || 'now';
  const links = known_actions(notice.actions).map(({ kind }) => action_rows[kind]);
  return (
    <div className="refused" role="alert">
      {problem.status === 503 && problem.kind === 'again' && <strong>Temporarily unavailable. </strong>}
      <DatedText of={notice.summary} />
      <NoticeDetails of={notice} />
      {links
        .filter(({ screen }) => screen && screen !== shown)
        .map(({ label, screen }) => (
          <div key={screen} className="row">
            <a className="button" href={to(screen)}>
              {label}
            </a>
          </div>
        ))}
    </div>
  );
}
