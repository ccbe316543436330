// Browser tests of the console. They compare the rendered page with the output of the command line.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { chart_tests } from './charts.cases.mjs';
import { figure_tests } from './figures.cases.mjs';
import { confirm, eventually, visit } from './fixture.mjs';
import { history_tests } from './history.cases.mjs';
import { inspector_tests } from './inspector.cases.mjs';
import { role_tests } from './roles.cases.mjs';
import { screen_tests } from './screens.cases.mjs';
import { strategy_tests } from './strategies.cases.mjs';
import { task_tests } from './tasks.cases.mjs';
import { user_tests } from './users.cases.mjs';
import { World } from './world.mjs';

const world = new World();
before(() => world.begin(), { timeout: 300_000 });
afterEach(() => world.close_pages());
after(() => world.end());

// Arguments of `tally play` for synthetic bars up to that minute. Bars that the account already has are skipped.
const bars = (minutes) => ['BTC-USD', 'EUR-USD', 'SPY'].flatMap((product) => ['--bars', `${product}=generate:${minutes}:1`]);

const figures = (page) => page.locator('main data').evaluateAll((all) => all.map((one) => one.value));

test('An investor closes one position, and every other position stays', { timeout: 300_000 }, async () => {
  const positions = () => {
    const lines = world.json('statement').investors.flatMap(({ subscriptions }) => subscriptions);
    return Object.fromEntries(lines.map(({ subscription, position }) => [subscription, Number(position)]));
  };
  const before = positions();
  assert.notEqual(before['ann-btc'], 0);
  assert.ok(Object.values(before).filter(Boolean).length > 1);
  const page = await world.page('ann');
  await visit(page, 'investors/ann/ann-btc');
  await page.getByRole('button', { name: 'Close position…' }).click();
  await page.getByRole('button', { name: 'Confirm: close at market' }).click();
  await page.getByText('being closed at the market price').waitFor();
  world.tally('play', ...bars(401));
  await page.getByText('No open position').waitFor();
  assert.deepEqual(positions(), { ...before, 'ann-btc': 0 });
});

figure_tests(world);
role_tests(world);
screen_tests(world);
user_tests(world);
history_tests(world);
chart_tests(world);

test(
  'An investor’s page matches the statement exactly after a hundred dropped connections',
  { timeout: 300_000 },
  async () => {
    const page = await world.page('ann');
    await page.goto(`${page.url().split('#')[0]}#/demo/investors/ann`);
    const playing = spawn(
      join(process.env.TALLY_BINARY_DIR, 'tally'),
      ['play', ...bars(900), '--speed', '3000', '--data', world.data],
      { stdio: 'ignore' },
    );
    world.children.push(playing);
    for (let cut = 0; cut < 100; ++cut) {
      await new Promise((later) => setTimeout(later, 60));
      world.disconnect();
    }
    if (playing.exitCode === null) await new Promise((over) => playing.once('exit', over));
    assert.equal(playing.exitCode, 0);
    await eventually(async () => {
      const summary = world.json('statement', 'ann').investors[0];
      const seen = new Set(await figures(page));
      const positions = summary.subscriptions.map((one) => one.position.replace('-', '')).filter(Number);
      const wanted = [summary.virtual_capital, summary.deposits, ...positions];
      const missing = wanted.filter((one) => !seen.has(one));
      return missing.length ? `${missing} of ${wanted} is not on the page, which shows ${[...seen]}` : '';
    }, 'ann');
  },
);

test('A withdrawal refuses a decimal comma, and moves no money before it is confirmed', { timeout: 300_000 }, async () => {
  const withdrawn = () => Number(world.json('statement', 'bob').investors[0].withdrawals);
  world.tally('investor', 'deposit', 'bob', '5000');
  const before = withdrawn();
  const page = await world.page('bob');
  await page.getByRole('button', { name: 'Withdraw…' }).click();
  const amount = page.getByLabel('Amount');
  await amount.fill('12,50');
  await amount.press('Enter');
  await page.getByText('is ambiguous').waitFor();
  await page.getByRole('button', { name: 'Use 12.50' }).click();
  await amount.press('Enter');
  await page.keyboard.press('Enter');
  await page.getByText('Withdraw 12.50 USD from the funds of bob?').waitFor();
  assert.equal(withdrawn(), before);
  await page.getByRole('button', { name: 'Confirm withdrawal' }).click();
  await page.getByText('Withdrawal requested').waitFor();
  assert.equal((withdrawn() - before).toFixed(2), '12.50');
});

test('Halt cancels an open entry order and reports it', { timeout: 300_000 }, async () => {
  const page = await world.page('ada');
  const orders = () => world.json('order', 'list', '--open');
  // An entry stays open until the next bar, and none is played after it.
  world.tally('play', ...bars(920));
  world.tally('investor', 'deposit', 'hal', '10000');
  const terms = ['--source', 'hal', '--product', 'BTC-USD', '--capital', '10000', '--risk', '0.01', '--leverage', '1'];
  world.tally('subscription', 'add', 'hal-btc', '--investor', 'hal', ...terms);
  for (let n = 921; n < 940 && orders().length > 0; ++n) world.tally('play', ...bars(n));
  world.tally('signal', 'send', '--source', 'hal', '--product', 'BTC-USD', '--direction', 'long', '--stop', '0.02');
  await eventually(() => (orders().length > 0 ? '' : 'no order is open'), 'the entry');
  await page.getByRole('button', { name: 'Halt', exact: true }).click();
  await eventually(
    async () =>
      /cancelled/.test(
        await page
          .locator('dialog, [role=dialog], [role=alert]')
          .allInnerTexts()
          .then((all) => all.join(' ')),
      )
        ? ''
        : 'the dialog lists no cancelled order',
    'Halt',
  );
  await eventually(() => (orders().length === 0 ? '' : 'an order is still open'), 'Halt');
});

test('An actor’s state at a past offset matches a replay', { timeout: 300_000 }, async () => {
  const page = await world.page('ada');
  const past = await page.evaluate(async () => (await fetch('/v1/accounts/demo/actors/subscription/ann-btc?at=900')).json());
  const replay = spawn(
    join(process.env.TALLY_BINARY_DIR, 'tally'),
    ['replay', '--play', '--paused', '--json', '--data', world.data],
    { stdio: ['pipe', 'pipe', 'pipe'] },
  );
  let out = '';
  replay.stderr.on('data', (piece) => (out += piece));
  replay.stdout.on('data', (piece) => (out += piece));
  replay.stdin.end('seek 901\nstate subscription/ann-btc\nquit\n');
  await new Promise((over) => replay.once('close', over));
  const { position } = JSON.parse(/^tally: (\{.*\})$/m.exec(out)?.[1] ?? '{}');
  assert.ok(position !== undefined, out.slice(0, 400));
  assert.equal(past.row.state.position, position);
});

test('Two investors see nothing of each other', { timeout: 300_000 }, async () => {
  for (const [name, other] of [
    ['ann', 'bob'],
    ['bob', 'ann'],
  ]) {
    const page = await world.page(name);
    const received = [];
    page.on('websocket', (socket) => socket.on('framereceived', (frame) => received.push(String(frame.payload))));
    await page.reload();
    await page.locator('nav a').first().waitFor();
    await visit(page, 'investors');
    for (const link of await page.locator('nav a, footer a').evaluateAll((all) => all.map((one) => one.href))) {
      await visit(page, link.split('#/demo/')[1]);
      assert.ok(!new RegExp(`\\b${other}\\b`).test(await page.locator('body').innerText()), `${name} sees ${other} at ${link}`);
    }
    assert.ok(received.length > 3, `${name} was sent ${received.length} messages`);
    for (const text of received)
      assert.ok(!text.includes(`"${other}`), `${name} was sent something of ${other}: ${text.slice(0, 200)}`);
  }
});

test('An operator sets a fee in percent, names an investor and confirms a deposit', { timeout: 300_000 }, async () => {
  const page = await world.page('ada');
  const open = (screen) => page.goto(`${page.url().split('#')[0]}#/demo/${screen}`);
  await open('fees');
  await page.getByRole('button', { name: 'Set a fee…' }).click();
  await confirm(page, { 'Rate (% of equity a year)': '2', Recipient: 'manager' });
  await page.getByText('2 % of equity a year, charged monthly for manager').waitFor();
  assert.match(world.tally('fee', 'list'), /2 % of equity a year/);

  await open('investors/ann');
  await page.getByRole('button', { name: 'Name…' }).click();
  await confirm(page, { 'Display name': '<i>安</i>' });
  await page.getByRole('heading', { name: '<i>安</i>' }).waitFor();

  await open('money');
  await page.getByRole('button', { name: 'Policy…' }).click();
  await page.getByLabel('Track deposits').check();
  await confirm(page, {});
  const investor = await world.page('bob');
  const deposits = () => Number(world.json('statement', 'bob').investors[0].deposits);
  const before = deposits();
  await investor.getByRole('button', { name: 'Deposit…' }).click();
  await confirm(investor, { Amount: '700', Reference: 'March' });
  await page.getByRole('button', { name: 'Seen at the broker…' }).click();
  assert.equal(deposits(), before);
  await confirm(page, { 'Amount that arrived': '690' });
  assert.equal((deposits() - before).toFixed(2), '690.00');

  const booking = page.locator('tr', { hasText: '690.00 by bob' });
  await booking.getByRole('button', { name: 'Undo…' }).click();
  await page.locator('dialog').getByLabel('Reason').fill('wrong investor');
  const unknown = (route) => route.continue({ postData: { ...route.request().postDataJSON(), number: 9999 } });
  await page.route('**/reversals/preview', unknown, { times: 1 });
  await page.getByRole('button', { name: 'Review…' }).click();
  await page.locator('dialog').getByText('no deposit 9999').first().waitFor();
  assert.ok(await page.getByRole('button', { name: 'Confirm', exact: true }).isDisabled());
  await page.getByRole('button', { name: 'Back', exact: true }).click();
  await page.getByRole('button', { name: 'Review…' }).click();
  await page.getByRole('region', { name: 'Preview' }).getByText(/^The deposit \(690\.00 by \w.*\) is undone/).waitFor();
  assert.notEqual(deposits(), before);
  await page.getByRole('button', { name: 'Confirm', exact: true }).click();
  await page.locator('dialog [role=status] > button.main').click();
  assert.equal(deposits(), before);

  await investor.getByRole('link', { name: 'My statements' }).click();
  const [statement] = await Promise.all([
    investor.waitForEvent('popup'),
    investor.getByRole('link', { name: 'Statement', exact: true }).click(),
  ]);
  await statement.getByText('Closing equity').first().waitFor();
});

inspector_tests(world);
task_tests(world);
strategy_tests(world);
