// The dialog that deploys, rolls back or removes a strategy. It applies exactly the change that it has shown and validated.
import { useEffect, useState } from 'react';
import type { ConfigResult, DeploymentRequest, Deployments } from '../api';
import { line_diff } from '../backtest_result';
import { account_path, reload_notice } from '../configuration';
import { TextField } from '../parts/command_dialog';
import { Dialog } from '../parts/dialog';
import { ServerLines } from '../parts/server_text';
import { Loading, ErrorNotice } from '../parts/shown';
import { post_to_account, request, useRequest } from '../request';
import { useRoute } from '../route';
import { useWatch } from '../watch';
import { TextDiff } from './backtest';

export type StrategyChange = Omit<DeploymentRequest, 'base'>;
type Preview = { body: DeploymentRequest; result: ConfigResult; before: string; after: string };

async function preview_of(key: string, strategy: string, change: StrategyChange): Promise<Preview> {
  const read = (version = '0') => request<Deployments>('GET', account_path(`/deployments?version=${version}`));
  const text_in = ({ strategies }: Deployments): string => strategies.find((row) => row.strategy === strategy)?.text ?? '';
  const in_force = await read();
  const body = { ...change, base: in_force.version };
  const result = await post_to_account<ConfigResult>('/deployments', { ...body, dry_run: true }, key);
  const after = change.rollback ? text_in(await read(change.rollback.version)) : (change.draft?.text ?? '');
  return { body, result, before: text_in(in_force), after };
}

type Props = { strategy: string; change: StrategyChange; done: () => void; close: () => void };

export function DeployDialog({ strategy, change, done, close }: Props): JSX.Element {
  const { account } = useRoute();
  const [reason, set_reason] = useState('');
  const trial = useRequest(preview_of);
  const apply = useRequest((key, body: DeploymentRequest) => post_to_account<ConfigResult>('/deployments', body, key).then(done));
  useEffect(() => void trial.run(strategy, change), []);
  const [verb, noun] = change.remove
    ? ['Remove', 'removal']
    : change.rollback
      ? ['Roll back', 'rollback']
      : ['Deploy', 'deployment'];
  const preview = trial.answer;
  return (
    <Dialog title={`${verb} ${strategy} in ${account}`} close={close} className="deploy">
      {trial.problem ? <ErrorNotice problem={trial.problem} /> : !preview && <Loading />}
      {preview?.result.outcome === 'unchanged' && <p>This version is already running.</p>}
      {preview?.result.outcome === 'valid' && (
        <div className="fields">
          <Effects strategy={strategy} of={preview} />
          <TextField value={reason} set={set_reason}>
            Reason (optional)
          </TextField>
          {apply.problem && <ErrorNotice problem={apply.problem} />}
          <button className="main" disabled={apply.busy} onClick={() => void apply.run({ ...preview.body, reason })}>
            Confirm {noun}
          </button>
        </div>
      )}
    </Dialog>
  );
}

function Effects({ strategy, of: { result, before, after } }: { strategy: string; of: Preview }): JSX.Element {
  const sources = useWatch('sources', {}, 'now');
  const followers = sources.rows.find(({ source }) => source === strategy)?.subscriptions ?? 0;
  const settings = result.changes.filter(({ file, key }) => file === 'profile.yaml' && /\]\.(?!file$)/.test(key));
  return (
    <>
      <TextDiff lines={line_diff(after, before)} />
      <ul>
        {settings.map((setting) => (
          <li key={setting.key}>
            <code>{setting.key.replace(/^.*\]\./, '')}</code>: {setting.before ?? 'none'} → {setting.after ?? 'none'}
          </li>
        ))}
      </ul>
      {sources.state === 'live' && (
        <p>
          Subscriptions that follow {strategy}: <strong>{followers || 'none'}</strong>
        </p>
      )}
      {before && after && <p>This version takes over when it has warmed up. Open positions are kept.</p>}
      {result.reloads && <p>{reload_notice}</p>}
      <ServerLines of={result.notes} className="muted" />
    </>
  );
}
