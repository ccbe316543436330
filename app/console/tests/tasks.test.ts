import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StatusProblem } from '../src/api';
import { known_actions, notice_of } from '../src/notices';
import { count_for, has_ended, trading_obstacle, pending_tasks } from '../src/tasks';

const row = (code: string, rest: Partial<StatusProblem> = {}): StatusProblem => ({
  code,
  severity: 'warning',
  text: '',
  notice: notice_of(''),
  ...rest,
});

test('The menu counts each task at its screen, including those that are not listed', () => {
  const tasks = [row('MONEY_TO_SEND', { more: 4 }), row('NODE_LOST', { is_alert: true })];
  const waiting = pending_tasks({ current: true, problems: [row('NODE_LOST')], tasks });
  const counts = ['now', 'money', 'cluster', 'alerts', 'fees'].map((screen) => count_for(screen, waiting));
  assert.deepEqual(counts, [7, 5, 1, 1, 0]);
});

test('A superseded local configuration file is not listed as a task, but a refused edit is', () => {
  const problems = [row('CONFIG_FILE_OLD')];
  assert.deepEqual(pending_tasks({ current: true, problems, tasks: [row('CONFIG_FILE_DIFFERS')] }), problems);
});

test('Every problem is an obstacle to trading, unless it is known not to be', () => {
  for (const code of ['LIMIT_MISSING', 'ENTRIES_DENIED', 'PRICES_STALE', 'DRIFT_OPEN', 'ACTOR_STOPPED', 'OF_A_LATER_RELEASE'])
    assert.ok(trading_obstacle({ problems: [row(code)], tasks: [] }), code);
  assert.equal(trading_obstacle({ problems: [row('NODE_LOST')], tasks: [row('MONEY_TO_SEND')] }), undefined);
});

test('The problem of a worker is an obstacle only if it is critical', () => {
  const obstacle = (severity: StatusProblem['severity']) =>
    trading_obstacle({ problems: [row('WORKER_FAILING', { severity })], tasks: [] });
  assert.equal(obstacle('warning'), undefined);
  assert.match(obstacle('critical') ?? '', /entries and exits/);
});

test('An alert has not ended while its subject is affected, or before it is checked', () => {
  const alert = { rule: 'NODE_LOST', subject: 'a', at: '2026-01-05T10:00:00Z' };
  const status = { ended_causes: [{ rule: 'NODE_LOST', except: ['b'] }], alerts_checked_through: alert.at };
  assert.ok(has_ended(alert, status));
  for (const change of [{ subject: 'b' }, { rule: 'MARGIN_LOW' }, { at: '2026-01-05T10:00:00.5Z' }])
    assert.ok(!has_ended({ ...alert, ...change }, status));
});

test('The alert of a payout stays ended while another payout waits', () => {
  const at = '2026-01-05T10:00:00Z';
  const alert = { rule: 'WITHDRAWAL_COLLECTED', subject: 'bob', at, transfer: '1' };
  const ended = (task: Partial<StatusProblem>) =>
    has_ended(alert, { alerts_checked_through: at, tasks: [row('MONEY_TO_SEND', task)] });
  assert.deepEqual([{ subject: '2' }, { subject: '1' }, { subject: '2', more: 3 }].map(ended), [true, false, false]);
});

test('A task that prevents every entry is an obstacle, but an unacknowledged alert is not', () => {
  const obstacle = (code: string) => trading_obstacle({ problems: [], tasks: [row(code, { severity: 'info' })] });
  for (const code of ['NO_ENTRY_POSSIBLE', 'STRATEGIES_OFF', 'PRICES_NOT_PLAYED']) assert.ok(obstacle(code), code);
  assert.equal(trading_obstacle({ problems: [], tasks: [row('MARGIN_LOW', { is_alert: true })] }), undefined);
});

test('An action of a later release is left out', () => {
  const actions = ['RECONCILE', 'OF_A_LATER_RELEASE'].map((kind) => ({ kind, arguments: [] }));
  assert.deepEqual(known_actions(actions), actions.slice(0, 1));
});

test('A missed entry is listed once, and only a pause is an obstacle to trading', () => {
  const problems = [row('ENTRY_MISSED', { severity: 'warning', subject: 'trend SPY', subscriptions: ['ann'] })];
  const tasks = ['ann', 'bob'].map((subject) => row('POSITIONS_DIFFER', { severity: 'info', subject }));
  assert.deepEqual(
    pending_tasks({ current: true, problems, tasks }).map(({ subject }) => subject),
    ['trend SPY', 'bob'],
  );
  assert.equal(trading_obstacle({ problems, tasks }), undefined);
  assert.match(trading_obstacle({ problems, tasks: [row('DAILY_LOSS_PAUSE')] }) ?? '', /midnight/);
});
