// The label on an alert whose cause has ended.
import { useLatestStatus } from '../latest_status';
import { useRoute } from '../route';
import { has_ended, type RaisedAlert } from '../tasks';

/** If a row groups several alerts, the label appears only when all of them have ended. */
export function Ended({ of }: { of: RaisedAlert[] }): JSX.Element | null {
  const { account, at } = useRoute();
  const status = useLatestStatus()?.status.accounts.find((one) => one.account === account);
  return !at && status?.current && of.every((alert) => has_ended(alert, status)) ? (
    <>
      <strong className="ended" title="The cause of this alert is no longer present">
        Ended
      </strong>{' '}
    </>
  ) : null;
}
