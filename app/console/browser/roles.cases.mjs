// Browser tests of the pages for each role, and of the supervision tree that is shown during a failover drill.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { confirm, fill, press, shows, visit } from './fixture.mjs';

const limit = { timeout: 300_000 };

/** A phase in which the account runs on `node`. */
function drill_phase(at, node) {
  const counts = { entity: '', restarts: '0', mailbox: '0', version: '0', last_input: '0', lag: '0' };
  const rows = [
    { ...counts, id: node, parent: '', level: 'node', name: node, state: 'up' },
    { ...counts, id: `${node}/demo`, parent: node, level: 'account', name: 'demo', state: 'leader' },
  ];
  return { at, summary: `The actors run on ${node}`, rows };
}

export function role_tests(world) {
  test('An investor starts with their performance, and has the time bar only on the technical screens', limit, async () => {
    const page = await world.page('ann');
    const [header, bar] = [page.locator('header .status'), page.getByRole('group', { name: 'Time', exact: true })];
    await shows(page.locator('main'), /Total return .*% Change on 2 Jan 2024 .*% Deposits .* Holdings .* Statements/);
    for (const screen of ['why', 'actors']) {
      await visit(page, screen);
      await bar.waitFor();
      await shows(header, /Node .* Leader/);
    }
    await shows(page.getByRole('table', { name: 'Timeline' }), /2 Jan 2024/);

    await visit(page, 'investors');
    await bar.waitFor({ state: 'detached' });
    assert.doesNotMatch(await header.innerText(), /Node|Leader|Data age/);
    await page.getByRole('link', { name: 'Performance' }).click();
    await page.getByRole('link', { name: 'Jan', exact: true }).click();
    await shows(page.locator('main option:checked'), /Jan 2024/);
    await fill(page, { Period: 'Other dates…', 'First day': '2024-01-01', 'Last day': '2024-01-02' });
    await press(page, 'Show');
    await page.locator('a[href$="2024-01-01..2024-01-02/statement.html"]').waitFor();

    await visit(page, 'investors?at=900');
    await press(bar, 'Back to live');
    await bar.waitFor({ state: 'detached' });
  });

  test('An investor’s page fits in 1,600 px on a phone, with the payment instructions as plain text', limit, async () => {
    const text = 'Example Bank\nIBAN DE00 1234 5678\n<b>Reference:</b> your name';
    const manager = await world.page('ada');
    await visit(manager, 'transfers');
    await manager.waitForURL(/#\/demo\/money/);
    await press(manager, 'Payment instructions…');
    await confirm(manager, { 'Bank details': text });
    const page = await world.page('ann', { viewport: { width: 375, height: 800 } });
    assert.equal(await page.locator('.payment-instructions p').innerText(), text);
    await page.getByRole('img', { name: /^Equity curve/ }).waitFor();
    assert.ok((await page.evaluate(() => document.documentElement.scrollHeight)) <= 1600);
  });

  test('The list of strategies has each provider’s results, and leads to its deliveries', limit, async () => {
    const page = await world.page('ada');
    await visit(page, 'strategies');
    const row = page.getByRole('row', { name: /^crossing/ });
    await row.locator('.sparkline').waitFor();
    const listed = await row.locator('data').evaluateAll((all) => all.map(({ value }) => value));
    assert.equal(listed.length, 4);
    await row.getByRole('link').click();
    for (const figure of listed.slice(1)) await page.locator(`.figures data[value="${figure}"]`).first().waitFor();
    await shows(page.getByRole('table', { name: 'Deliveries' }), /Accepted/);
  });

  test('An operator has node names and the time bar only on the technical screens, or at a past moment', limit, async () => {
    const page = await world.page('ada', { viewport: { width: 375, height: 800 } });
    const [header, bar] = [page.locator('header .status'), page.getByRole('group', { name: 'Time', exact: true })];
    await visit(page, 'actors/ann');
    await bar.waitFor();
    await shows(header, /Node tallyd Leader tallyd/);
    const clipped = await header.locator('dd:not(.figure)').evaluateAll((names) => {
      for (const name of names) name.textContent = 'annas-thinkpad-x1.office.example.com';
      return names.map((name) => name.scrollWidth > name.clientWidth);
    });
    assert.deepEqual(clipped, [false, false]);

    await visit(page, 'cluster');
    await bar.waitFor({ state: 'detached' });
    await shows(header, /Node .* Leader/);
    await visit(page, 'orders?at=900');
    await press(bar, 'Back to live');
    await bar.waitFor({ state: 'detached' });
    assert.doesNotMatch(await header.innerText(), /Node|Leader/);
  });

  test('A provider sees their track record, their share and which signals traded', limit, async () => {
    world.add_user(world.data, 'pia', 'provider', 'crossing');
    const page = await world.page('pia');
    const { row } = await (await page.request.get(`${world.url}v1/accounts/demo/sources/crossing/performance`)).json();
    assert.notEqual(Number(row.total.time_weighted), 0);
    await page.locator(`[aria-label="Track record"] .first data[value="${row.total.time_weighted}"]`).waitFor();
    await shows(page.getByRole('region', { name: 'Your share' }), /Earned 0\.00 USD/);
    await shows(page.getByRole('table', { name: 'Signals' }), /Traded/);
  });

  // tests/system/drill/drill_test.cpp records the phases of a real drill.
  test('The page follows the tree of a running drill, and shows an earlier phase on request', limit, async () => {
    const page = await world.page('ada');
    const run = { id: '77', kind: 'drill', title: 'leader-killed', state: 'running', by: 'ada', asked_at: '2024-01-02T00:00:00Z' };
    const phases = [drill_phase('100', 'node-1')];
    await page.route('**/v1/runs/77', (route) => route.fulfill({ json: { run, asked: {}, said: [], files: [] } }));
    let delayed; // the first request, whose response arrives last
    await page.route('**/v1/runs/77/files/tree.json', async (route) => {
      if (delayed) await route.fulfill({ json: phases });
      else delayed = route;
    });
    const [link, tree] = [page.locator('.screen-tabs a[href$="/drills"]'), page.locator('.tree')];
    assert.ok(await link.isHidden());
    await visit(page, 'drills/77');
    await link.waitFor();
    await shows(tree, /node-1 up account demo leader/);
    phases.push(drill_phase('2500', 'node-2'));
    await shows(tree, /node-2 up account demo leader/);

    Object.assign(run, { state: 'done', outcome: 'Passed' });
    await page.locator('.verdict').waitFor();
    await delayed.fulfill({ json: phases.slice(0, 1) });
    await (await delayed.request().response()).finished();
    await visit(page, 'drills/77');
    assert.match(await tree.innerText(), /node-2/);
    await press(page, '0.1 s The actors run on node-1');
    await shows(tree, /node-1 up/);
  });
}
