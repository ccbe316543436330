// Browser tests of a plan's page, and of the accruals in the history of its investors. Each test builds on the previous one.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { accessibility_problems, layout_problems } from './audit.mjs';
import { confirm, eventually, fill, press, shows, visit } from './fixture.mjs';
import { World } from './world.mjs';

const limit = { timeout: 300_000 };
const world = new World();
let page;
let dialog;

const play = (minutes) =>
  world.tally('play', ...['BTC-USD', 'EUR-USD', 'SPY'].flatMap((product) => ['--bars', `${product}=generate:${minutes}:1`]));
const audit = async (shown = page) => assert.deepEqual([...(await layout_problems(shown)), ...(await accessibility_problems(shown))], []);
const table = (name) => page.getByRole('table', { name, exact: true });

before(async () => {
  await world.begin('400');
  writeFileSync(`${world.folder}/saver.csv`, 'product,weight\nSPY,60%\nBTC-USD,30%\n');
  world.tally('plan', 'create', 'saver', '--file', 'saver.csv');
  world.tally('investor', 'add', 'Lea Roth', '100000', '--plan', 'saver');
  world.tally('investor', 'add', 'Max Dorn', '100000', '--plan', 'saver');
  play(405);
  world.tally('investor', 'deposit', 'max-dorn', '100000', '--keep-cash');
  page = await world.page('ada', { viewport: { width: 1440, height: 900 } });
  dialog = page.locator('dialog');
}, limit);
after(() => world.end());

test('A plan’s page shows the weights of tally plan show, and who has drifted', limit, async () => {
  await visit(page, 'investors');
  await page.getByRole('link', { name: 'Plan saver' }).click();
  const [, target, actual] = /^SPY +([\d.]+)% +([\d.]+)%/m.exec(world.tally('plan', 'show', 'saver'));
  await shows(table('Weights'), new RegExp(`SPY ${target} % ${actual} % −[12]\\d\\.\\d pp .* Cash 10.0 %`));
  await shows(page.locator('dl.figures'), /Return [+−]?\d\.\d\d % .* Idle cash [89]\d,\d{3}\.\d\d/);
  await shows(table('Investors of the plan'), /Lea Roth .* \d\.\d pp .* Max Dorn .* [23]\d\.\d pp/);
  await audit();
  await page.getByRole('link', { name: 'Max Dorn' }).click();
  await shows(dialog, /Weights of Max Dorn.* SPY 60.0 % [23]\d\.\d %/);
  await audit();
  await press(dialog, 'Rebalance…');
  await shows(dialog, /Rebalance Max Dorn.*Buy SPY/);
  await press(dialog, 'Confirm rebalance');
  await dialog.locator('[role=status] button.main').click();
  play(410);
  await shows(table('Weights'), /SPY 60.0 % (59|60)\.\d %/);
  await press(page, 'Collect fees…');
  await shows(dialog, /fees of all investors of the plan saver/);
  await page.keyboard.press('Escape');
});

test('The editor suggests products and adds up the weights', limit, async () => {
  await press(page, 'Edit…');
  const part = dialog.locator('fieldset').last();
  await part.locator('option[value="EUR-USD"]').waitFor({ state: 'attached' });
  await shows(dialog, /Total: 90 %. The other 10 % stays cash/);
  await fill(part, { Weight: '45' });
  await shows(dialog, /Total: 105 %. That is 5 % too much/);
  await audit();
  await fill(part, { Weight: '20' });
  await confirm(page, {});
  await shows(table('Weights'), /BTC-USD 20.0 % .* Cash 20.0 %/);
  await shows(page.locator('main'), /Not rebalanced to this plan yet: Lea Roth, Max Dorn/);
});

test('An auditor reads the plans on a phone, and has no buttons', limit, async () => {
  world.add_user(world.data, 'aud', 'auditor');
  const phone = await world.page('aud', { viewport: { width: 375, height: 800 }, colorScheme: 'dark' });
  const screens = { plans: /saver 2 investors Equity \d/, 'plans/saver': /Max Dorn/, 'plans/gone': /There is no plan gone/ };
  for (const [path, text] of Object.entries(screens)) {
    await visit(phone, path);
    await shows(phone.locator('main'), text);
    assert.equal(await phone.locator('main').getByRole('button', { name: /…$|Backtest/ }).count(), 0);
    await audit(phone);
  }
  await phone.context().close();
});

test('An investor’s timeline and messages leave out the daily accruals until they are switched on', limit, async () => {
  world.tally('fee', 'set', '--investor', 'lea-roth', '--management', '0.02', '--to', 'manager');
  play(3000);
  await visit(page, 'actors/lea-roth?actor=investor/lea-roth');
  for (const [scope, rows] of Object.entries({ '.timeline': 'tbody tr', '.panel': '.actor-events > li' })) {
    const list = page.locator(scope);
    await list.locator(rows).first().waitFor();
    const without = await list.locator(rows).count();
    await list.getByLabel('Show daily accruals').check();
    await eventually(async () => ((await list.locator(rows).count()) > without ? '' : 'no more rows'), scope);
  }
  await audit();
});

test('A plan without price files is backtested with the defaults, and shows no trade statistics', limit, async () => {
  await visit(page, 'plans/saver');
  await press(page, 'Backtest the plan saver');
  await press(dialog, 'Run backtest');
  await shows(table('Backtest statistics'), /Total return/);
  await shows(page.locator('h1'), /^Plan saver$/);
  assert.doesNotMatch(await table('Backtest statistics').innerText(), /Trades|Win rate|Profit factor|holding period/);
});
