// The label on an alert whose cause has ended.
import { useLatestStatus } from '../latest_status';
import { useRoute } from '../route';
import { has_ended, type RaisedAlert } from '../tasks';

/** Returns a test of whether an alert's cause is known to have ended. */
export function useHasEnded(): (alert: RaisedAlert) => boolean {
  const { account, at } = useRoute();
  const status = useLatestStatus()?.status.accounts.find((one) => one.account === account);
  return (alert) => !at && status?.current === true && has_ended(alert, status);
}

/** If a row groups several alerts, the label appears only when all of them have ended. */
export function Ended({ of }: { of: RaisedAlert[] }): JSX.Element | null {
  const is_history = useHasEnded();
  return of.every(is_history) ? (
    <>
      <strong className="ended" title="The cause of this alert is no longer present">
        Ended
      </strong>{' '}
    </>
  ) : null;
}
