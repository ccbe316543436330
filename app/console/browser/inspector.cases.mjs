// Browser tests of the actor inspector and the list of drills.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { accessibility_problems } from './audit.mjs';
import { press, shows, visit } from './fixture.mjs';

const limit = { timeout: 300_000 };

export function inspector_tests(world) {
  test('The inspector summarizes and crashes an actor of every kind, and shows what a fill changed', limit, async () => {
    const page = await world.page('ada');
    const { rows } = await (await page.request.get(`${world.url}v1/accounts/demo/actors`)).json();
    const summary = page.getByRole('region', { name: 'Summary' });
    for (const entity of new Map(rows.map((row) => [row.kind, row.entity])).values()) {
      await visit(page, `actors?actor=${entity}`);
      await shows(summary, /Waits for .+ Last decision (–|.+ Reason .)/);
      assert.doesNotMatch(await summary.innerText(), /undefined|NaN/);
      await press(page, 'Crash this actor');
      await shows(page.getByRole('region', { name: 'Crash test' }), /Replayed [1-9][\d,]* messages? .* The state is equal/);
    }
    await visit(page, 'actors?actor=subscription/ann-btc');
    await shows(summary, /^Position .+ Capital [\d,.]+ .+ Reason ./);
    await page.getByRole('button', { name: /received FillSplit/ }).first().click();
    await shows(page.getByRole('region', { name: /^Changes/ }), /position \S+ → \S+/);
    assert.deepEqual(await accessibility_problems(page), []);
  });

  test('Five drills lead, and the others are folded away', limit, async () => {
    const page = await world.page('ada');
    await visit(page, 'drills');
    assert.equal(await page.getByRole('button', { name: /^Start / }).count(), 5);
    await page.getByText(/^All drills/).click();
    await page.getByRole('button', { name: 'Start Half open' }).waitFor();
  });
}
