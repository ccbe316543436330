// Browser tests of the console during node failures in a three-node cluster.
import assert from 'node:assert/strict';
import { after, afterEach, before, beforeEach, test } from 'node:test';
import { accessibility_problems, layout_problems } from './audit.mjs';
import { Cluster, free_addresses } from './cluster.mjs';
import { eventually, press, shows, visit } from './fixture.mjs';

const cluster = new Cluster();
const limit = { timeout: 300_000 };

before(async () => {
  await cluster.begin();
  cluster.add_investor('ann');
  cluster.add_user('a', 'ada', 'operator');
  cluster.add_user('b', 'ann', 'investor', 'ann');
  cluster.add_user('c', 'pat', 'provider', 'tips');
  for (const node of cluster.nodes.keys())
    await eventually(
      () => (cluster.run('user', 'list', '--data', node).match(/^(ada|ann|pat) /gm)?.length === 3 ? '' : node),
      'users',
    );
}, limit);
beforeEach(() => cluster.healthy(), limit);
afterEach(() => cluster.close_pages());
after(() => cluster.end());

const header_shows = (page, pattern) => shows(page.locator('header .status'), pattern);

const banner = (page, text) => page.getByRole('region', { name: 'Status' }).getByText(text, { exact: true }).waitFor();

/** Waits until the tree lists ann's subscription once, below the given node. */
const actor_runs_on = (page, node) =>
  eventually(async () => {
    const names = await page.locator('.tree .branch > span').allTextContents();
    const host = names.slice(0, names.indexOf('ann-btc') + 1).findLast((name) => name.startsWith('node '));
    return host === `node ${node}` && names.filter((name) => name === 'ann-btc').length === 1 ? '' : names.join(', ');
  }, `the actor is not below node ${node}`);

test('When the leader dies, an investor sees their actors move, and can continue on another node', limit, async () => {
  const old_leader = cluster.leader();
  const [follower] = cluster.others(old_leader);
  const at_leader = await cluster.page(old_leader, 'ann');
  const at_follower = await cluster.page(follower, 'ann');
  await visit(at_leader, 'investors/ann');
  await visit(at_follower, 'actors');
  await header_shows(at_follower, new RegExp(`^Up to date Node ${follower} Leader ${old_leader}$`));
  await header_shows(at_leader, /^Up to date$/);
  await actor_runs_on(at_follower, old_leader);
  const offer = at_leader.getByRole('link', { name: `Continue on node ${follower}` });

  await cluster.crash(old_leader, ['node']);
  await banner(at_leader, 'Node down.');
  await shows(at_leader.locator('header .mode'), /^paper$/i);
  await offer.waitFor();
  await header_shows(at_follower, new RegExp(`^Up to date Node ${follower} Leader [${cluster.others(old_leader).join('')}]$`));
  await actor_runs_on(at_follower, cluster.leader(follower));

  await cluster.crash(old_leader, ['console']);
  await banner(at_leader, 'Disconnected.');
  cluster.run('investor', 'deposit', 'ann', '777', '--data', follower);
  await offer.click();
  await at_leader.waitForURL(`${cluster.url(follower)}#/demo/investors/ann`);
  await header_shows(at_leader, /^Up to date$/);
  await at_leader.locator('.large', { hasText: '10,777.00' }).waitFor();
});

test('A standby node draws the leader and each lag, and forwards a crash test', limit, async () => {
  const leader = cluster.leader();
  const page = await cluster.page(cluster.others(leader)[0], 'ada');
  await visit(page, 'cluster');
  await shows(page.getByRole('figure'), new RegExp(`^${leader} Leader At entry \\S+( \\w Standby Lag: 0 entries){2}`));
  await visit(page, 'actors?actor=investor/ann');
  await press(page, 'Crash this actor');
  await page.getByText('The state is equal').waitFor();
});

test('Without a quorum no role sees a healthy account, and an operator can still log in', limit, async () => {
  const survivor = cluster.leader();
  const pages = [await cluster.page(survivor, 'ann'), await cluster.page(survivor, 'pat')];
  for (const page of pages) await header_shows(page, /^Up to date$/);

  for (const node of cluster.others(survivor)) await cluster.crash(node);
  const operator = await cluster.page(survivor, 'ada');
  pages.push(operator);
  for (const page of pages) {
    await banner(page, 'No leader.');
    await header_shows(page, page === operator ? /^No leader .*Data age \d+ s$/ : /^No leader$/);
    await shows(page.locator('header .mode'), /^paper$/i);
  }
  await operator.locator('.open-alerts [data-code=NO_LEADER]').waitFor();
  assert.doesNotMatch(await operator.locator('body').innerText(), /\blive\b|Up to date|Trading is enabled|actors are running/i);
  await visit(operator, 'cluster');
  await shows(operator.getByRole('figure'), /^No leader (.*Unreachable Lag unknown){2}/);
  await visit(operator, 'actors');
  await header_shows(operator, /Node \w Leader none/);
  const running = operator.locator('.tree tr', { hasText: 'running' });
  for (const row of await running.allInnerTexts()) assert.match(row, /supervisor workers/); // only the surviving node's workers
  await pages[0].setViewportSize({ width: 375, height: 740 });
  await eventually(async () => (await layout_problems(pages[0])).join(), 'the banner on a phone');
  assert.deepEqual(await accessibility_problems(pages[0]), []);
  await visit(operator, 'statements');
  await shows(operator.locator('main'), /Temporarily unavailable/);

  await cluster.healthy();
  await shows(operator.locator('main'), /has seen no price/); // the report was requested again
  for (const page of pages) await header_shows(page, /^Up to date/);
});

test('A lost broker connection is shown to an investor, and raises an alert that an operator acknowledges', limit, async () => {
  const [follower] = cluster.others(cluster.leader());
  const [investor, operator] = [await cluster.page(follower, 'ann'), await cluster.page(follower, 'ada')];
  await operator.getByText('Broker connected').waitFor();

  await cluster.kill(cluster.venue);
  await banner(investor, 'Broker disconnected.');
  await operator.getByLabel('Health').getByText('The broker is disconnected, so no order is sent').waitFor();
  await operator.locator('.banner').getByText('For the server’s administrator').click();
  await shows(operator.locator('.banner'), /the keys with tally broker check/);
  assert.equal(await investor.locator('.banner details').count(), 0);
  await visit(operator, 'alerts');
  const alert = operator.locator('.open-alerts [data-code=BROKER_DISCONNECTED]');
  await alert.getByRole('button', { name: 'Acknowledge' }).click();
  await alert.waitFor({ state: 'detached' });
  await header_shows(operator, /^Broker disconnected /);

  await cluster.start_venue();
  await header_shows(investor, /^Up to date$/);
});

test('An investor sees a halt that an operator ordered on another node, until trading resumes', limit, async () => {
  const [operator, investor] = [await cluster.page('b', 'ada'), await cluster.page('c', 'ann')];
  await operator.getByRole('button', { name: 'Halt', exact: true }).click();
  await banner(investor, 'Trading halted.');
  assert.equal(await investor.getByRole('button', { name: 'Resume…' }).count(), 0);
  await operator.getByRole('dialog', { name: 'Trading halted' }).getByRole('button', { name: 'Close', exact: true }).click();
  await operator.getByRole('button', { name: 'Resume…' }).click();
  await operator.getByLabel('Reason').fill('test over');
  await operator.keyboard.press('Enter');
  await header_shows(investor, /^Up to date$/);
});

// This test is last, because the fourth node never starts.
test('A node that is joining is neither a member nor lost', limit, async () => {
  const [address] = await free_addresses(1);
  const [token] = /tally1-\S+/.exec(cluster.run('cluster', 'invite', '--data', 'a'));
  cluster.run('cluster', 'join', token, '--data', 'd', '--name', 'd', '--listen', address);
  const page = await cluster.page('a', 'ada');
  await visit(page, 'cluster');
  await shows(page.getByRole('list', { name: 'Cluster health' }), /^All members are reachable Trading continues if 1 node fails Joining: d\./);
  await shows(page.getByRole('figure'), /d Joining Not connected yet/);
  assert.doesNotMatch(await page.locator('body').innerText(), /unreachable/i);
});
