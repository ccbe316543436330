// The problems and tasks of `tally status`. Each row has a dialog that resolves it, or else a link to the relevant screen.
import { useState } from 'react';
import type { StatusProblem } from '../api';
import { label_of } from '../condition';
import { is_operator, useMe } from '../me';
import { DatedText } from '../parts/calendar';
import { Subjects } from '../parts/investor_name';
import { NoticeDetails } from '../parts/notice';
import { to } from '../route';
import { useCondition } from '../status';
import { screen_for, pending_tasks } from '../tasks';
import { useWatch } from '../watch';
import { Acknowledge } from './open_alerts';
import { OfferButtons, useOffers } from './suggested_actions';

const investor_codes = ['NEGATIVE_EQUITY', 'WITHDRAWAL_WAITING', 'RESERVE_HELD', 'DEPOSIT_IDLE', 'FEES_UNPAID', 'CASH_OVERDRAWN'];

export function TaskList(): JSX.Element {
  const me = useMe();
  const waiting = pending_tasks(useCondition());
  const [dialog, set_dialog] = useState<JSX.Element>(); // kept here, because it outlives the row that it settles
  const offers_for = useOffers(waiting.length > 0, () => set_dialog(undefined));
  const row_of = (task: StatusProblem): JSX.Element => {
    const { code, subject = '', severity, is_alert, notice } = task;
    const offers = is_alert ? [] : offers_for(notice.actions, task.subscriptions);
    return (
      <li key={`${code} ${subject} ${task.text}`} className={severity} data-code={code}>
        <div>
          <strong>{label_of(task)}</strong>
          <p>
            <DatedText of={notice.summary} /> {is_alert && <Subjects of={[subject]} />}
          </p>
          <NoticeDetails of={notice} />
        </div>
        <div className="row">
          <OfferButtons of={offers} open={set_dialog} />
          {is_alert && is_operator(me) ? (
            <Acknowledge rule={code} subject={subject} />
          ) : (
            offers.length === 0 && <TaskLink of={task} />
          )}
        </div>
      </li>
    );
  };
  return (
    <>
      {waiting.length > 0 && (
        <section className="tasks" aria-label="Waiting for an operator">
          <h2>Waiting for an operator</h2>
          <ul className="plain transfers">{waiting.map(row_of)}</ul>
        </section>
      )}
      {dialog}
    </>
  );
}

function TaskLink({ of: task }: { of: StatusProblem }): JSX.Element {
  const { code, subject = '' } = task;
  const screen = screen_for(task);
  const of_subscription = screen === 'investors' && !investor_codes.includes(code);
  const owner = useWatch(of_subscription && 'subscriptions').rows.find(({ subscription }) => subscription === subject)?.investor;
  const has_page = ['investors', 'strategies', 'statements'].includes(screen) && !of_subscription && code !== 'STRATEGY_MISSING';
  const href = owner ? to(screen, owner, subject) : has_page && subject ? to(screen, subject) : to(screen);
  return (
    <a className="button" href={href}>
      Open
    </a>
  );
}
