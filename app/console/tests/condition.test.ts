// The condition that the page shows, from the server's status and the state of the connection.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AccountStatus, ConsoleStatus, StatusProblem } from '../src/api';
import { banners_of, condition_of, with_known_nodes } from '../src/condition';
import { notice_of } from '../src/notices';

const node = (name: string, console: string, reachable = true) => ({ name, self: name === 'b', reachable, console });
const problem = (code: string, severity: StatusProblem['severity'] = 'critical'): StatusProblem => ({
  code,
  severity,
  text: code,
  notice: notice_of(code),
});

const status = (change: Partial<AccountStatus> = {}): ConsoleStatus => ({
  node: 'b',
  clustered: true,
  nodes: [node('a', 'https://a/', false), node('b', 'https://b/'), node('c', 'https://c/'), node('d', ''), node('e', 'data:x')],
  accounts: [
    {
      account: 'demo',
      leader: 'a',
      current: true,
      age_ms: 40,
      broker: 'connected',
      clock: 'live',
      halted: false,
      problems: [],
      ...change,
    },
  ],
});

const after = (ms: number, change?: Partial<AccountStatus>, cut_since?: number) =>
  condition_of('demo', { status: status(change), received_at: 0 }, cut_since, ms);

test('The page is live only while a recent status confirms it', () => {
  assert.equal(condition_of('demo', undefined, undefined, 0).label, 'Connecting');
  assert.equal(condition_of('other', { status: status(), received_at: 0 }, undefined, 0).label, 'Connecting');
  assert.equal(after(0, { current: false }).label, 'Connecting');
  assert.equal(after(2000).label, 'Up to date');
  assert.equal(after(6001).label, 'Disconnected');
});

test('A lost connection ends "Up to date" at once, and raises a banner if it does not return', () => {
  const brief = after(1100, {}, 1000);
  assert.deepEqual([brief.label, brief.current, brief.problems], ['Connecting', false, []]);
  const lasting = after(3000, {}, 1000);
  assert.deepEqual([lasting.label, lasting.leader, lasting.broker], ['Disconnected', undefined, 'unknown']);
});

test('The age of the data keeps growing while nothing arrives', () => {
  assert.equal(after(60_000).age_ms, 60_040);
  assert.equal(after(0, { age_ms: undefined }).age_ms, undefined);
});

test('The worst problem replaces "Up to date", even if the page does not know its code', () => {
  const halted = after(0, { problems: [problem('TRADING_HALTED', 'warning'), problem('PRICES_STALE', 'warning')] });
  assert.deepEqual([halted.label, halted.tone, halted.problems.length], ['Trading halted', 'warning', 2]);
  assert.equal(after(0, { problems: [problem('NEWER_CODE')] }).label, 'Needs attention');
});

test('Other consoles are offered only if they could help, the reachable ones first', () => {
  const offered = (code: string) => after(0, { problems: [problem(code)] }).alternatives.map(({ name }) => name);
  assert.deepEqual(offered('NO_LEADER'), ['c', 'a']);
  assert.deepEqual(offered('NODE_UNREACHABLE'), ['c', 'a']);
  assert.deepEqual(offered('BROKER_DISCONNECTED'), []);
});

test('The list of nodes survives a status that has none', () => {
  assert.deepEqual(with_known_nodes({ ...status(), nodes: [] }, status()).nodes, status().nodes);
});

test('problems with the same code share one banner', () => {
  const banners = banners_of([problem('PRODUCT_STUCK'), problem('ORDER_IN_DOUBT'), problem('PRODUCT_STUCK')]);
  assert.deepEqual(
    banners.map((banner) => `${banner.problem.code} ${banner.more.length}`),
    ['PRODUCT_STUCK 1', 'ORDER_IN_DOUBT 0'],
  );
});

test('Tasks are listed only while the status is current', () => {
  const tasks = [problem('APPROVAL_PENDING', 'info')];
  assert.deepEqual(after(0, { tasks }).tasks, tasks);
  assert.deepEqual(after(60_000, { tasks }).tasks, []);
});
