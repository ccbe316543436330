// The age of each node's last backup, and the buttons that start and encrypt those of the serving node.
import { useEffect, useState, type FormEvent } from 'react';
import type { BackupRecoveryKey, BackupStatus } from '../api';
import { useLatestStatus } from '../latest_status';
import { is_operator, useMe } from '../me';
import { Secret } from '../parts/credentials';
import { Dialog } from '../parts/dialog';
import { ErrorNotice, Loading } from '../parts/shown';
import { post_to_account, useRequest } from '../request';
import { useCondition } from '../status';
import { format_duration, ms_of } from '../time';

function summary_of({ at, same_disk }: BackupStatus): string {
  if (!at) return 'No backup yet.';
  return `Last backup ${format_duration(Date.now() - ms_of(at))} ago${same_disk ? ', but not on a separate disk' : ''}.`;
}

function EncryptionDialog({ close }: { close: () => void }): JSX.Element {
  const offer = useRequest((key) => post_to_account<BackupRecoveryKey>('/backups/key', {}, key));
  useEffect(() => void offer.run(), [offer.run]);
  const [typed, set_typed] = useState('');
  const encrypt = useRequest((key, confirmed: string) => post_to_account('/backups/encryption', { key: confirmed }, key));
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (await encrypt.run(typed)) close();
  };
  const offered = offer.answer?.key;
  return (
    <Dialog title="Encrypt the backups" close={close}>
      {offered ? (
        <form className="fields" onSubmit={(event) => void submit(event)}>
          <p>
            <strong>No backup can be restored without this recovery key, and it is shown only now.</strong> Write it down or{' '}
            <a href={`data:text/plain,${offered}`} download="tallystick-recovery-key.txt">
              save it to a file
            </a>
            , and keep it away from this machine. If you have a key already, such as another node’s, use that one.
          </p>
          <Secret label="Recovery key" text={offered} />
          <label>
            Enter the key from your note or file
            <input
              value={typed}
              onChange={(event) => set_typed(event.target.value)}
              autoComplete="off"
              spellCheck={false}
              required
            />
          </label>
          {encrypt.problem && <ErrorNotice problem={encrypt.problem} />}
          <button className="main" disabled={encrypt.busy}>
            Encrypt
          </button>
        </form>
      ) : offer.problem ? (
        <ErrorNotice problem={offer.problem} />
      ) : (
        <Loading />
      )}
    </Dialog>
  );
}

export function Backups(): JSX.Element | null {
  const me = useMe();
  const { current, node } = useCondition();
  const status = useLatestStatus()?.status;
  const start = useRequest((key) => post_to_account('/backups', {}, key));
  const [encrypting, set_encrypting] = useState(false);
  if (!current || !status?.backups?.length) return null;
  return (
    <section aria-label="Backups">
      <h2>Backups</h2>
      <ul className="plain transfers">
        {status.backups.map((row) => (
          <li key={row.node}>
            <div>
              {status.clustered && <strong>{row.node}: </strong>}
              {summary_of(row)} {row.automatic && (row.encrypted ? 'Encrypted. ' : 'Not encrypted. ')}
              {row.failing && <span className="loss">The last attempt failed.</span>}
            </div>
            {row.automatic && row.node === node && is_operator(me) && (
              <div className="row">
                {!row.encrypted && <button onClick={() => set_encrypting(true)}>Encrypt…</button>}
                <button disabled={start.busy || row.running} onClick={() => void start.run()}>
                  {row.running ? 'Backing up…' : 'Back up now'}
                </button>
              </div>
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
      {encrypting && <EncryptionDialog close={() => set_encrypting(false)} />}
    </section>
  );
}
