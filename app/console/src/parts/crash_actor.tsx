// The crash test of one actor, for an operator of a paper account. The node measures every figure of the result.
import { counted } from '../actor_summary';
import type { CrashResult } from '../api';
import { is_operator, useMe } from '../me';
import { post_to_account, useRequest } from '../request';
import { useRoute } from '../route';
import { useCondition } from '../status';
import type { ActorName } from './actor_overview';
import { ErrorNotice } from './shown';

export function CrashActor({ name: { kind, key } }: { name: ActorName }): JSX.Element | null {
  const me = useMe();
  const { at } = useRoute();
  const { mode } = useCondition();
  const crash = useRequest((id) => post_to_account<CrashResult>(`/actors/${kind}/${encodeURIComponent(key)}/crash`, {}, id));
  if (!is_operator(me) || at || mode !== 'paper') return null;
  return (
    <section className="crash" aria-label="Crash test">
      <p className="muted">This is a paper account, so you can test the actor’s recovery.</p>
      {/* A disabled button would lose the keyboard focus. */}
      <button aria-disabled={crash.busy} onClick={() => crash.busy || crash.run()}>
        Crash this actor
      </button>
      {crash.problem && <ErrorNotice problem={crash.problem} />}
      <div role="status">{crash.answer && <Recovery of={crash.answer} />}</div>
    </section>
  );
}

const Recovery = ({ of: result }: { of: CrashResult }): JSX.Element => (
  <ol>
    <li className="failed">
      <strong>Crashed</strong> The actor threw an exception and lost its state.
    </li>
    <li>
      <strong>Restarted by its supervisor</strong> The new actor began with{' '}
      {Number(result.snapshot) > 0 ? `the snapshot of entry ${result.snapshot}` : 'an empty state'}.
    </li>
    <li>
      <strong>Replayed {counted(result.events_replayed, 'message')}</strong> These are the messages that it had received or
      emitted. It read {counted(result.entries_read, 'journal entry', 'journal entries')} in{' '}
      {(Number(result.duration_us) / 1000).toFixed(1)} ms.
    </li>
    {result.state_equal ? (
      <li>
        <strong>The state is equal</strong> All {counted(result.state_bytes, 'byte')} match the state before the crash.
      </li>
    ) : (
      <li className="failed">
        <strong>The state differs</strong> The actor continues with the journal’s state. This is a bug in Tallystick. Please
        report it.
      </li>
    )}
  </ol>
);
