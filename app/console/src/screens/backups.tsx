// The age of each node's last backup, and the button that starts one on the serving node.
import type { BackupStatus } from '../api';
import { useLatestStatus } from '../latest_status';
import { is_operator, useMe } from '../me';
import { ErrorNotice } from '../parts/shown';
import { post_to_account, useRequest } from '../request';
import { useCondition } from '../status';
import { format_duration, ms_of } from '../time';

function summary_of({ at, same_disk }: BackupStatus): string {
  if (!at) return 'No backup yet.';
  return `Last backup ${format_duration(Date.now() - ms_of(at))} ago${same_disk ? ', but not on a separate disk' : ''}.`;
}

export function Backups(): JSX.Element | null {
  const me = useMe();
  const { current, node } = useCondition();
  const status = useLatestStatus()?.status;
  const start = useRequest((key) => post_to_account('/backups', {}, key));
  if (!current || !status?.backups?.length) return null;
  return (
    <section aria-label="Backups">
      <h2>Backups</h2>
      <ul className="plain transfers">
        {status.backups.map((row) => (
          <li key={row.node}>
            <div>
              {status.clustered && <strong>{row.node}: </strong>}
              {summary_of(row)} {row.failing && <span className="loss">The last attempt failed.</span>}
            </div>
            {row.automatic && row.node === node && is_operator(me) && (
              <button disabled={start.busy || row.running} onClick={() => void start.run()}>
                {row.running ? 'Backing up…' : 'Back up now'}
              </button>
            )}
          </li>
        ))}
      </ul>
      {status.backups.some((row) => row.node === node && !row.automatic) && (
        <p className="muted">
          To back up automatically, run <code>tally backup --automatic FOLDER</code> on the node.
        </p>
      )}
      {start.problem && <ErrorNotice problem={start.problem} />}
    </section>
  );
}
