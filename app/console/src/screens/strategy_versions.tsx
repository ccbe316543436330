// The versions of the configuration that changed one strategy, with a rollback to each.
import { useState } from 'react';
import type { ConfigHistory, ConfigVersion } from '../api';
import { of_account, useDeployments } from '../configuration';
import { operates, useMe } from '../me';
import { Polled } from '../parts/shown';
import { When } from '../parts/when';
import { useFetched } from '../request';
import { go } from '../route';
import { DeployDialog, type StrategyChange } from './deploy_dialog';

const deploys = (file: string | undefined, { status, changes }: ConfigVersion): boolean =>
  status === 'applied' &&
  changes.some((change) => change.file === file || change.key.startsWith(`strategies[${file}]`)) &&
  !changes.some((change) => change.file === file && !change.key && change.after === undefined);

export function StrategyVersions({ strategy }: { strategy: string }): JSX.Element {
  const changes = operates(useMe());
  const file = useDeployments().answer?.strategies.find((row) => row.strategy === strategy)?.file;
  const history = useFetched<ConfigHistory>(of_account('/config/history'), 15_000);
  const [change, propose] = useState<StrategyChange>();
  const done = (): void => {
    propose(undefined);
    if (change?.remove) go({ rest: [] });
    else history.again();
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
                  {index > 0 && changes && (
                    <button className="small" onClick={() => propose({ rollback: { strategy, version } })}>
                      Roll back…
                    </button>
                  )}
                </li>
              ))}
          </ul>
        )}
      </Polled>
      {changes && file && (
        <button className="quiet" onClick={() => propose({ remove: strategy })}>
          Remove strategy…
        </button>
      )}
      {change && <DeployDialog strategy={strategy} change={change} done={done} close={() => propose(undefined)} />}
    </section>
  );
}
