import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StatusProblem } from '../src/api';
import { count_for, has_ended, trading_obstacle, waiting_in } from '../src/tasks';

const row = (code: string, rest: Partial<StatusProblem> = {}): StatusProblem => ({ code, severity: 'warning', text: '', ...rest });

test('The menu counts each task at its screen, including those that are not listed', () => {
  const tasks = [row('MONEY_TO_SEND', { more: 4 }), row('NODE_LOST', { is_alert: true })];
  const waiting = waiting_in({ current: true, problems: [row('NODE_LOST')], tasks });
  const counts = ['now', 'transfers', 'cluster', 'alerts', 'fees'].map((screen) => count_for(screen, waiting));
  assert.deepEqual(counts, [7, 5, 1, 1, 0]);
});

test('Every problem is an obstacle to trading, unless it is known not to be', () => {
  for (const code of ['LIMIT_MISSING', 'ENTRIES_DENIED', 'PRICES_STALE', 'DRIFT_OPEN', 'ACTOR_STOPPED', 'OF_A_LATER_RELEASE'])
    assert.ok(trading_obstacle({ problems: [row(code)], tasks: [] }), code);
  assert.equal(trading_obstacle({ problems: [row('NODE_LOST')], tasks: [row('MONEY_TO_SEND')] }), undefined);
});

test('An alert has not ended while its subject is affected, or before it is checked', () => {
  const alert = { rule: 'NODE_LOST', subject: 'a', at: '2026-01-05T10:00:00Z' };
  const status = { ended_causes: [{ rule: 'NODE_LOST', except: ['b'] }], alerts_checked_through: alert.at };
  assert.ok(has_ended(alert, status));
  for (const change of [{ subject: 'b' }, { rule: 'MARGIN_LOW' }, { at: '2026-01-05T10:00:00.5Z' }])
    assert.ok(!has_ended({ ...alert, ...change }, status));
});
