// Browser tests of an investment plan, from its creation to its removal. Each test builds on the state left by the previous one.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { after, before, beforeEach, test } from 'node:test';
import { accessibility_problems, layout_problems } from './audit.mjs';
import { confirm, eventually, fill, password, press, shows, visit } from './fixture.mjs';
import { upload_prices } from './strategy_steps.mjs';
import { World } from './world.mjs';

const limit = { timeout: 300_000 };
const phone = { viewport: { width: 375, height: 800 } };
const world = new World();
let minutes = 400;
let page;
let dialog;

function play() {
  minutes += 3;
  world.tally('play', ...['BTC-USD', 'EUR-USD', 'SPY'].flatMap((product) => ['--bars', `${product}=generate:${minutes}:1`]));
  world.tally('reconcile');
}

const bar_time = (minute) => new Date(Date.UTC(2024, 0, 2, 0, minute)).toISOString();
const statement = (investor) => world.json('statement', investor).investors[0];
const position = (product) => Number(statement('lea-roth').subscriptions.find((line) => line.product === product)?.position ?? 0);
const finish = () => dialog.locator('[role=status] > button.main').click();

const play_until = (done, subject) =>
  eventually(() => {
    play();
    return done() ? '' : JSON.stringify(statement('lea-roth'));
  }, subject);

async function audit(shown = page) {
  const overflows = await shown.locator('dialog').evaluateAll((all) => all.some((one) => one.scrollWidth > one.clientWidth));
  assert.deepEqual([overflows, ...(await layout_problems(shown)), ...(await accessibility_problems(shown))], [false]);
}

before(async () => {
  await world.begin(String(minutes));
  world.tally('investor', 'deposit', 'kim', '10000');
  for (const [product, capital] of Object.entries({ SPY: 6000, 'BTC-USD': 4000 })) {
    const followed = `--source desk --product ${product}`;
    world.tally(...`subscription add kim-${capital} --investor kim ${followed} --capital ${capital} --risk 0.09 --leverage 1`.split(' '));
    world.tally(...`signal send ${followed} --direction long --stop 0.1`.split(' '));
  }
  play();
  page = await world.page('ada', phone);
  dialog = page.locator('dialog');
}, limit);
beforeEach(() => page?.keyboard.press('Escape'));
after(() => world.end());

test('One dialog adds, invests and invites an investor, and a retry adds nobody twice', limit, async () => {
  await visit(page, 'investors');
  await press(page, 'New plan…');
  await confirm(page, { Name: 'main', 'Copy the': 'kim' });
  await press(page, 'Add investor…');
  await fill(dialog, { Name: 'Lea Roth', Amount: '20000' });
  await audit();
  await press(dialog, 'Review…');
  await shows(dialog, /in the plan main.*Buy SPY.*Estimated trading cost/);
  await audit();
  await page.route('**/demo/investors', (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await page.route('**/invitation', (route) => route.abort(), { times: 1 });
  await press(dialog, 'Confirm deposit');
  await shows(dialog, /did not respond/);
  await press(dialog, 'Confirm deposit');
  await fill(dialog, { Username: 'ann' });
  await press(dialog, 'Create invitation');
  await shows(dialog, /Only the invitation failed.*already/);
  await fill(dialog, { Username: 'lea' });
  await press(dialog, 'Create invitation');
  const link = await dialog.getByLabel('Link', { exact: true }).inputValue();
  await audit();
  await finish();
  await play_until(() => position('SPY') > 0, 'the first deposit is not invested');
  assert.equal(statement('lea-roth').deposits, '20000');

  const own = await world.blank_page(link, phone);
  await fill(own, { 'New password': password });
  await press(own, 'Set password');
  await shows(own.locator('.invested'), /Follows the plan main/);
  await own.getByRole('img', { name: /^Equity curve/ }).waitFor();
  assert.ok((await own.evaluate(() => document.documentElement.scrollHeight)) <= 1600);
  await audit(own);
  await visit(own, `why/${statement('lea-roth').subscriptions[0].subscription}%231`);
  await shows(own.locator('.story'), /The deposit of 20,?000\S* changed/);
  await own.context().close();
});

test('A plan is backtested with monthly deposits', limit, async () => {
  await upload_prices(page, 'SPY');
  writeFileSync(`${world.data}.plan.csv`, 'product,weight\nSPY,0.6\n');
  world.tally('plan', 'create', 'saver', '--file', `${world.data}.plan.csv`);
  await visit(page, 'investors');
  await page.getByRole('button', { name: 'Backtest the plan saver' }).click();
  await fill(dialog, { Amount: '500' });
  await audit();
  await press(dialog, 'Run backtest');
  await page.getByRole('img', { name: 'Equity and net deposits over time' }).waitFor();
  await shows(page.locator('dl.figures'), /from 11,500.00 USD/);
  await audit();
  world.tally('plan', 'remove', 'saver');
});

test('A recorded and an announced deposit can stay cash', limit, async () => {
  const free = Number(statement('lea-roth').unallotted);
  world.tally('transfer', 'policy', '--on');
  world.tally('transfer', 'announce', 'lea-roth', '700', '--by', 'lea');
  await visit(page, 'investors/lea-roth');
  for (const [button, Amount] of Object.entries({ 'Seen at the broker…': '700', 'Deposit…': '3000' })) {
    await press(page, button);
    await dialog.getByLabel('Keep as cash').check();
    await audit();
    await confirm(page, { Amount });
  }
  play();
  assert.equal(Math.round(statement('lea-roth').unallotted - free), 3700);
  world.tally('transfer', 'policy', '--off');
});

test('Editing a plan refuses bad weights, lists the affected investors, and takes effect with a rebalance', limit, async () => {
  const held = position('SPY');
  const part = (product) => dialog.locator(`fieldset:has(input[value="${product}"])`);
  await visit(page, 'investors');
  await press(page, 'Edit…');
  await fill(part('BTC-USD'), { Weight: '70' });
  await audit();
  await press(dialog, 'Review…');
  await press(dialog, 'Confirm plan');
  await shows(dialog.locator('.refused'), /weights/);
  await press(dialog, 'Back');
  await press(part('SPY'), 'Remove part');
  await press(dialog, 'Add part');
  await fill(dialog.locator('fieldset').last(), { 'Signal source': 'desk', Products: 'SPY', Weight: '20' });
  await confirm(page, {});
  await shows(page.locator('.plans'), /20 % desk on SPY, 10 % cash.*yet:.*Lea Roth/);
  await audit();
  await press(page, 'Rebalance…');
  await shows(dialog, /all investors of the plan main.*Sell SPY/);
  await audit();
  await page.keyboard.press('Escape');
  await visit(page, 'now');
  await press(page.locator('[data-code=PLAN_DIFFERS]'), 'Rebalance…');
  await press(dialog, 'Confirm rebalance');
  await shows(dialog.getByRole('status'), /^Rebalancing Lea Roth/);
  await finish();
  const bought = position('BTC-USD');
  await play_until(() => position('SPY') < held && position('BTC-USD') > bought, 'the rebalance is incomplete');
});

test('Without a plan, an idle deposit is a task, and a subscription suggests its source’s terms', limit, async () => {
  await visit(page, 'investors/lea-roth?show=terms');
  await press(page, 'Set plan…');
  await confirm(page, { Plan: 'No plan' });
  await press(page, 'Deposit…');
  await confirm(page, { Amount: '1234' });
  play();
  await visit(page, 'now');
  const task = page.locator('[data-code=DEPOSIT_IDLE]', { hasText: 'Lea Roth' });
  await shows(task, /1,234.00 USD.*allocate it/);
  await task.scrollIntoViewIfNeeded();
  await audit();
  await press(task, 'Keep as cash…');
  await press(dialog, 'Confirm');
  await finish();
  await task.waitFor({ state: 'detached' });

  await visit(page, 'investors/lea-roth');
  await press(page, 'Add subscription…');
  await fill(dialog, { 'Signal source': 'desk', 'Capital (': '100' });
  await shows(dialog, /usual terms/);
  await audit();
  await press(dialog, 'Review…');
  await shows(dialog, /a risk fraction of 9 %/);
});

test('A change of the rate keeps the hurdle', limit, async () => {
  await visit(page, 'fees');
  await press(page, 'Set a fee…');
  await confirm(page, { Kind: 'performance_fee', Rate: '20', Hurdle: '5', Recipient: 'manager' });
  await press(page, 'Set a fee…');
  await fill(dialog, { Kind: 'performance_fee', Rate: '15' });
  await audit();
  await confirm(page, {});
  await visit(page, 'investors/lea-roth?show=terms');
  await shows(page.locator('main'), /15 % of gains above the high-water mark plus a hurdle of 5 % a year/);
  await audit();
});

test('A plan without investors can be removed', limit, async () => {
  await visit(page, 'investors');
  await press(page, 'Remove…');
  await press(dialog, 'Confirm');
  await finish();
  await page.locator('.plans').waitFor({ state: 'detached' });
});

test('A plan of held products starts from a table, and can be edited', limit, async () => {
  const upload = (text) => dialog.getByLabel('CSV file').setInputFiles({ name: 'w.csv', mimeType: 'text/csv', buffer: Buffer.from(text) });
  await visit(page, 'investors');
  await press(page, 'New plan…');
  await dialog.getByText('from a table').click();
  await upload('SPY;60\nBTC-USD;30');
  await shows(dialog.locator('.refused'), /ine 1: SPY: the weight/);
  await upload('SPY;60\nBTC-USD;40');
  await shows(dialog, /Part 2/);
  await upload('Ticker;Weight;Allocation\nSPY;0,7;0,5');
  await dialog.getByLabel('Which column has the weight?').selectOption('Allocation');
  await shows(dialog, /weight from “Allocation”/);
  await upload('SPY;0,6\nBTC-USD;0,4');
  await shows(dialog, /Part 2/);
  await audit();
  await confirm(page, { Name: 'saver' });
  await press(page, 'Edit…');
  await fill(dialog.locator('fieldset').last(), { Weight: '30' });
  await confirm(page, {});
  await shows(page.locator('.plans'), /60 % SPY held, 30 % BTC-USD held, 10 % cash/);
});

test('The tasks for idle income and unpaid fees each show their trades first', limit, async () => {
  const weights = `${world.folder}/all.csv`;
  writeFileSync(weights, 'product,weight\nSPY,1\n');
  world.tally('plan', 'create', 'all', '--file', weights);
  world.tally('investor', 'add', 'Max Dorn', '50000', '--plan', 'all');
  const held = () => Number(statement('max-dorn').subscriptions[0]?.position ?? 0);
  const decide = async (action, trade, has_fields) => {
    await visit(page, '');
    await press(page, action);
    if (has_fields) await press(dialog, 'Review…');
    await shows(dialog, trade);
    await audit();
    await dialog.getByRole('button', { name: /^Confirm/ }).click();
    await finish();
  };
  await play_until(() => held() > 0, 'the first purchase');
  const bought = held();
  world.tally('fact', 'dividend', 'SPY', '20', '--yes');
  play();
  await decide('Invest now…', /Buy SPY/);
  await play_until(() => held() > bought, 'the reinvestment');
  const reinvested = held();
  world.tally('fee', 'set', '--investor', 'max-dorn', '--performance', '0.5', '--to', 'manager');
  // A price gain brings no cash for its fee, unlike a dividend.
  const bars = `${world.folder}/gain.csv`;
  writeFileSync(bars, `time,open,high,low,close,volume\n${[0, 1].map((minute) => `${bar_time(minutes + minute)},490,490,490,490,50000\n`).join('')}`);
  world.tally('play', '--bars', `SPY=${bars}`);
  world.tally('fee', 'charge');
  await decide('Collect fees…', /Sell SPY/, true);
  await play_until(() => held() < reinvested, 'the sale for the fee');
});
