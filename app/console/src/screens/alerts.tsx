// The Alerts screen: open alerts, the phone's setup, and the account's full alert history.
import { is_operator, useMe } from '../me';
import { Ended } from '../parts/alert_ended';
import { no_match, useHistoryFilters } from '../parts/history_filters';
import { Paged, usePaged } from '../parts/paged';
import { Table } from '../parts/table';
import { When } from '../parts/when';
import { useRoute } from '../route';
import { useWatch } from '../watch';
import { NotifierSetup } from './notifier_setup';
import { TestNotifierButton } from './notifier_test';
import { OpenAlerts } from './open_alerts';

export function Alerts(): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const recent = useWatch('alerts').rows;
  const filters = useHistoryFilters([{ name: 'rule', label: 'Rule', known: recent.map(({ rule }) => rule) }]);
  const alerts = usePaged('alerts', filters.params);
  return (
    <>
      <header className="head">
        <h1>Alerts</h1>
        {is_operator(me) && <TestNotifierButton />}
      </header>
      <OpenAlerts />
      {is_operator(me) && !at && <NotifierSetup />}
      <section className="wrapping">
        <h2>History</h2>
        {filters.form}
        <Paged of={alerts} empty={filters.active ? no_match : 'No alerts.'}>
          {({ rows, all }) => (
            <Table
              label="Alerts"
              rows={rows}
              all={all}
              id={(row) => row.cursor}
              columns={[
                { head: 'Time', cell: (row) => <When at={row.at} date entry={row.offset} /> },
                {
                  head: 'Severity',
                  cell: ({ severity }) => <span className={severity === 'info' ? 'muted' : 'loss'}>{severity}</span>,
                },
                { head: 'Rule', cell: (row) => row.rule, wide: true },
                { head: 'Subject', cell: (row) => row.subject, wide: true },
                {
                  head: 'Message',
                  cell: (row) => (
                    <>
                      <Ended of={[row]} />
                      {row.summary}
                    </>
                  ),
                  grow: true,
                },
              ]}
            />
          )}
        </Paged>
      </section>
    </>
  );
}
