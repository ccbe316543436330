// The versions of the account's configuration, and who changed what.
import type { BundleChange, ConfigHistory, ConfigVersion } from '../api';
import { account_path } from '../configuration';
import { Polled, Empty } from '../parts/shown';
import { PlainTable } from '../parts/table';
import { When } from '../parts/when';
import { useFetched } from '../request';

function change_text({ file, key, before, after }: BundleChange): string {
  if (key) return `${file}: ${key} ${before ?? '(omitted)'} → ${after ?? '(omitted)'}`;
  return `${file} ${before === undefined ? 'added' : after === undefined ? 'removed' : 'changed'}`;
}

const author_text = (row: ConfigVersion): string =>
  (row.origin === 'file' ? 'from the local files' : `by ${row.by}`) +
  (row.node && ` on ${row.node}`) +
  (row.approved_by && `, approved by ${row.approved_by}`) +
  (row.reason && `: ${row.reason}`);

export function ConfigVersions(): JSX.Element {
  const history = useFetched<ConfigHistory>(account_path('/config/history'));
  return (
    <section className="wrapping">
      <Polled of={history}>
        {({ rows }) =>
          rows.length === 0 ? (
            <Empty>No version has been recorded yet.</Empty>
          ) : (
            <PlainTable label="Configuration history">
              <thead>
                <tr>
                  <th>Time</th>
                  <th>Change</th>
                </tr>
              </thead>
              <tbody>
                {[...rows]
                  .sort((a, b) => Number(b.version) - Number(a.version))
                  .map((row) => (
                    <tr key={`${row.version} ${row.status} ${row.at}`}>
                      <td>
                        <When at={row.at} date />
                      </td>
                      <td className="grow">
                        Version {row.version}, {row.status} {author_text(row)}
                        {row.changes.map(change_text).map((text) => (
                          <div key={text} className="muted">
                            {text}
                          </div>
                        ))}
                      </td>
                    </tr>
                  ))}
              </tbody>
            </PlainTable>
          )
        }
      </Polled>
    </section>
  );
}
