// The versions of the configuration that changed one strategy, with a rollback to each.
import { useState } from 'react';
import type { ConfigHistory, ConfigVersion } from '../api';
import { account_path, useDeployments } from '../configuration';
import { is_operator, useMe } from '../me';
import { Polled } from '../parts/shown';
import { When } from '../parts/when';
import { useFetched } from '../request';
import { navigate } from '../route';
import { DeployDialog, type StrategyChange } from './deploy_dialog';

const deploys = (file: string | undefined, { status, changes }: ConfigVersion): boolean =>
  status === 'applied' &&
  changes.some((change) => change.file === file || change.key.startsWith(`strategies[${file}]`)) &&
  !changes.some((change) => change.file === file && !change.key && change.after === undefined);

export function StrategyVersions({ strategy }: { strategy: string }): JSX.Element {
  const can_edit = is_operator(useMe());
  const file = useDeployments().answer?.strategies.find((row) => row.strategy === strategy)?.file;
  const history = useFetched<ConfigHistory>(account_path('/config/history'), 15_000);
  const [change, propose] = useState<StrategyChange>();
  const done = (): void => {
    propose(undefined);
    if (change?.remove) navigate({ rest: [] });
    else history.reload();
  };
  return (
    <section className="deployments" aria-label="Deployments">
      <h2>Deployments</h2>
      <Polled of={history}>
        {({ rows }) => (
          <ul className="plain">
            {rows
              .filter((row) => deploys(file, row))
              .map(({ version, at, by, reason }, index) => (
                <li key={version}>
                  <div>
                    Configuration {version}, <When at={at} date seconds={false} />
                    <p className="muted">{reason ? `${by}: ${reason}` : by}</p>
                  </div>
                  {index === 0 && <strong>Current</strong>}
                  {index > 0 && can_edit && (
                    <button className="small" onClick={() => propose({ rollback: { strategy, version } })}>
                      Roll back…
                    </button>
                  )}
                </li>
              ))}
          </ul>
        )}
      </Polled>
      {can_edit && file && (
        <button className="quiet" onClick={() => propose({ remove: strategy })}>
          Remove strategy…
        </button>
      )}
      {change && <DeployDialog strategy={strategy} change={change} done={done} close={() => propose(undefined)} />}
    </section>
  );
}
