// Browser tests of history paging, history filters and the audit log.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually, log_in, visit } from './fixture.mjs';

const limit = { timeout: 300_000 };

/** Waits until the table's column, counted from 1, satisfies `accept`, and returns its cells. */
async function column(page, table, number, accept) {
  const cells = page.getByRole('table', { name: table }).locator(`tbody td:nth-child(${number})`);
  let texts = [];
  await eventually(async () => {
    texts = await cells.allTextContents();
    return texts.length > 0 && accept(texts) ? '' : `[${texts}]`;
  }, table);
  return texts;
}

export function history_tests(world) {
  test('An investor pages back to their first deposit, without a gap or a repeat', limit, async () => {
    const amounts = Array.from({ length: 25 }, (_, n) => 101 + n);
    for (const amount of amounts) world.tally('investor', 'deposit', 'ivy', String(amount));
    world.add_user(world.data, 'ivy', 'investor', 'ivy');
    const page = await world.page('ivy');
    await page.getByRole('link', { name: 'Activity' }).click();
    const newest = await column(page, 'Deposits and withdrawals', 3, (cells) => cells.length === 20);
    await page.getByRole('button', { name: 'Older' }).click();
    const oldest = await column(page, 'Deposits and withdrawals', 3, (cells) => cells.length === 5);
    assert.deepEqual([...newest, ...oldest].map(Number).reverse(), amounts);
    assert.ok(await page.getByRole('button', { name: 'Older' }).isDisabled());

    await visit(page, 'actors');
    await column(page, 'Timeline', 3, (cells) => cells.filter((cell) => cell === 'InvestorLedgerUpdated').length === 25);
  });

  test('Filters and a time range in the user’s zone select the same fills as the API', limit, async () => {
    const page = await world.page('ada', { timezoneId: 'Asia/Tokyo' });
    await visit(page, 'why');
    await page.getByLabel('Investor', { exact: true }).fill('ann');
    await page.getByLabel('From', { exact: true }).and(page.locator('input')).fill('2024-01-02T11:00');
    await page.getByLabel('Before').fill('2024-01-02T14:00');
    await page.getByRole('button', { name: 'Apply' }).click();
    const fills = await (await page.request.get(`${world.url}v1/accounts/demo/fills?investor=ann&limit=1000`)).json();
    const expected = fills.rows.filter(({ at }) => at >= '2024-01-02T02' && at < '2024-01-02T05');
    assert.ok(expected.length > 0 && expected.length < fills.rows.length);
    const matches = (cells) => cells.join() === expected.map(({ investor }) => investor).join();
    await column(page, 'Fills', 2, matches);
    await page.reload();
    await column(page, 'Fills', 2, matches);
  });

  test('The trace of the first trade shows its fills, and leads to its signal and back', limit, async () => {
    const page = await world.page('ada');
    await visit(page, 'why/ann-btc%231');
    await page.getByRole('table', { name: 'Fills and cash flow' }).waitFor();
    await page.getByRole('link', { name: 'crossing', exact: true }).click();
    await column(page, 'Intents', 1, (cells) => cells.includes('ann-btc#1'));
  });

  test('Logins are in the audit log and not among the alerts', limit, async () => {
    const visitor = await world.blank_page(world.url);
    await visitor.locator('input[autocomplete=username]').fill('bob');
    await visitor.locator('input[type=password]').fill('a typing error');
    await visitor.keyboard.press('Enter');
    await visitor.getByRole('alert').waitFor();
    await log_in(visitor, 'bob');
    const page = await world.page('ada');
    await visit(page, 'audit?user=bob');
    await column(page, 'Audit log', 2, (cells) => cells[0] === 'login' && cells.at(-1) === 'user_added');
    await visit(page, 'audit?event=login_failed');
    await column(page, 'Audit log', 2, (cells) => cells.join() === 'login_failed');
    await visit(page, 'alerts');
    assert.doesNotMatch((await column(page, 'Alerts', 3, () => true)).join(), /LOGIN|PERSON/);
  });
}
