// The button that sends a test notification, and the result for each destination.
import { useState } from 'react';
import type { NotifierTest } from '../api';
import { Dialog } from '../parts/dialog';
import { ErrorNotice } from '../parts/shown';
import { post_to_account, useRequest } from '../request';

export function TestNotifierButton(): JSX.Element {
  const [open, set_open] = useState(false);
  const test = useRequest((key) => post_to_account<NotifierTest>('/notifier/test', {}, key));
  const close = (): void => {
    set_open(false);
    test.forget();
  };
  return (
    <>
      <button onClick={() => set_open(true)}>Test notifier…</button>
      {open && (
        <Dialog title="Test the notifier" close={close}>
          <p>This node sends a test message to every destination, including those of investors.</p>
          {test.answer && (
            <ul className="plain" aria-label="Results">
              {test.answer.rows.map(({ destination, delivered, error }) => (
                <li key={destination}>
                  <strong>{destination}</strong>
                  <span className={delivered ? '' : 'loss'}>{delivered ? 'Sent. Check that it arrived.' : `Failed: ${error}`}</span>
                </li>
              ))}
            </ul>
          )}
          {test.problem && <ErrorNotice problem={test.problem} />}
          <button className="main" disabled={test.busy} onClick={() => void test.run()}>
            Send test message
          </button>
        </Dialog>
      )}
    </>
  );
}
