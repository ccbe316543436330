// Browser tests of an investor's page, in the demo of a year. Fay holds SPY, and follows two sources in QQQ and GLD.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { accessibility_problems, layout_problems } from './audit.mjs';
import { eventually, press, shows, visit } from './fixture.mjs';
import { World } from './world.mjs';

const limit = { timeout: 300_000 };
const world = new World();
let fay;
let manager;

const read = async (path) => (await manager.request.get(`${world.url}v1/accounts/demo/${path}`)).json();
const cents = (figures) => figures.reduce((total, figure) => total + Math.round(Number(figure) * 100), 0);
const values = (page, selector) => page.locator(`${selector} data`).evaluateAll((all) => all.map(({ value }) => value));
const products = (page) => page.locator('article.holding h3').allInnerTexts();

async function assert_rows_add_up(page) {
  for (const column of ['value', 'pnl']) {
    const figures = await values(page, `.holding > .right > .${column}`);
    assert.equal(cents(figures.slice(0, -1)), cents(figures.slice(-1)), `${column}: ${figures}`);
  }
}

before(async () => {
  await world.begin('--year');
  world.add_user(world.data, 'fay', 'investor', 'fay');
  fay = await world.page('fay', { viewport: { width: 375, height: 800 } });
  manager = await world.page('ada');
}, limit);
after(() => world.end());

test('Each product has one row with its weight and target, and the rows add up to the equity', limit, async () => {
  const holdings = fay.getByRole('region', { name: 'Holdings' });
  await shows(holdings, /plan growth.* SPY .* held Weight 5\d\.\d % Target 55\.0 % Value [\d,.]+ P&L .* Cash .* Target 5\.0 %/);
  assert.deepEqual((await products(fay)).sort(), ['GLD', 'QQQ', 'SPY']);
  await assert_rows_add_up(fay);
  assert.equal(cents(await values(fay, '.holding.total .value')), cents(await values(fay, '.large')));
  const text = await fay.locator('main').innerText();
  assert.deepEqual([text.match(/cash/gi).length, text.match(/unpaid fees/gi).length], [1, 1]);
});

test('An investor sees no id, no trace and no data age, and the manager has the links', limit, async () => {
  const ids = (await read('subscriptions?investor=fay')).rows.map(({ subscription }) => subscription);
  const tabs = ['performance', 'activity', 'terms'].map((tab) => `investors?show=${tab}`);
  for (const path of [...tabs, ...ids.map((id) => `investors/fay/${id}`)]) {
    await visit(fay, path);
    const text = await fay.locator('body').innerText();
    assert.doesNotMatch(text, /Data age|tally[: ]|\s--\w|(transfer|booking|withdrawal) #?\d+\b(?![,.]\d| \w{3} \d{4})/i, path);
    assert.ok(!ids.some((id) => text.includes(id)), path);
    assert.equal(await fay.locator('a[href*="/why"], a[href*="actor"]').count(), 0, path);
    await eventually(async () => (await layout_problems(fay)).join(), path);
    if (path.endsWith('activity') || path.endsWith(ids[0])) assert.deepEqual(await accessibility_problems(fay), []);
  }
  await visit(manager, 'investors/fay');
  await shows(manager.locator('header .status'), /Data age/);
  for (const name of ['Trade trace', 'Actors', 'growth']) await manager.getByRole('link', { name, exact: true }).waitFor();
});

test('A held product shows no stop and no sizing, and one that follows a source does', limit, async () => {
  await visit(fay, 'investors');
  const open = fay.locator('.holding.open');
  await fay.getByRole('link', { name: 'SPY' }).click();
  await shows(open, /Open lots.*Bought \d+ SPY.*Close position/);
  assert.doesNotMatch(await open.innerText(), /stop|risk|sizing|leverage|signal/i);
  await fay.getByRole('link', { name: 'GLD' }).click();
  await shows(open, /Stop.*risk fraction.*Edit sizing/);
});

test('The equity chart can show the year to date', limit, async () => {
  await visit(fay, 'investors');
  const from = (request) => new URL(request.url()).searchParams.get('from');
  await Promise.all([fay.waitForRequest((request) => from(request) === '2024-01-01T00:00:00Z'), press(fay, 'Year to date')]);
  await shows(fay.locator('.portfolio'), /Time-weighted return since \d Jan 2024/);
});

test('A dividend is listed once, and a moved lot is no trade and leaves no emptied row', limit, async () => {
  writeFileSync(`${world.data}.plan.csv`, 'product,weight\nSPY,0.55\nQQQ,0.4\n');
  world.tally('plan', 'create', 'calm', '--file', `${world.data}.plan.csv`);
  world.tally('investor', 'plan', 'fay', 'calm');
  world.tally('investor', 'rebalance', 'fay', '--yes');
  await visit(fay, 'investors');
  await shows(fay.locator('.holdings'), /QQQ \d+ units · held Weight (39|40)\.\d % Target 40\.0 % .* Products no longer held/);
  assert.deepEqual(await products(fay), ['SPY', 'QQQ']);
  await assert_rows_add_up(fay);

  const fills = (await read('fills?investor=fay&limit=20')).rows;
  assert.ok(fills.some(({ moved }) => moved));
  await visit(fay, 'investors?show=activity');
  const amounts = fills.filter(({ moved }) => !moved).map(({ cash }) => cash);
  assert.deepEqual(await values(fay, '[aria-label=Trades] td:last-child'), amounts);
  await visit(fay, 'investors?show=activity&since=2024-12-01T00:00:00Z');
  assert.equal(await fay.getByRole('row', { name: /Dividend SPY/ }).count(), 1);

  await visit(manager, 'investors/fay');
  await manager.getByText('Subscriptions without capital (2)').click();
  await manager.getByRole('link', { name: /^GLD, follows gold-desk/ }).click();
  await manager.getByRole('button', { name: 'Release capital…' }).waitFor();
});
