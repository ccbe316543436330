// Browser test of the strategy editor: inline errors, the comparison with the running version, deployment and rollback.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { accessibility_problems, layout_problems } from './audit.mjs';
import { eventually, shows } from './fixture.mjs';
import {
  backtest_strategy,
  deploy_strategy,
  trend_strategy,
  type_strategy,
  upload_prices,
  write_strategy,
} from './strategy_steps.mjs';

/** These add a strategy to the account, so they run last. */
export function strategy_tests(world) {
  test('An operator corrects, compares, deploys and rolls back a strategy', { timeout: 300_000 }, async () => {
    const in_force = () => world.tally('config', 'show', 'strategies/trend.yaml');
    const page = await world.page('ada');
    await upload_prices(page, 'SPY');
    await write_strategy(page, 'SPY');
    await deploy_strategy(page);

    await page.getByRole('link', { name: 'Edit and backtest' }).click();
    await type_strategy(page, trend_strategy.replace('close <', 'clsoe <'));
    assert.match(await page.locator('.has-error').textContent(), /exit: clsoe.*Line 7: .*Did you mean 'close'/);
    assert.ok(await page.getByRole('button', { name: 'Deploy…' }).isDisabled());

    const slower = trend_strategy.replaceAll(', 5)', ', 40)');
    await type_strategy(page, slower);
    await page.reload(); // the draft survives
    assert.match(await (await backtest_strategy(page)).textContent(), /Draft\s*Running.*Total return/);
    // Both are long from the 40th bar on, so the faster average has no head start.
    await shows(page.locator('.draft-results'), /Both cover 9 Feb 2024 to .* All statistics are identical/);
    assert.equal(in_force(), trend_strategy);
    await page.setViewportSize({ width: 375, height: 800 });
    await eventually(async () => (await layout_problems(page)).join(), 'the editor at 375 px');
    assert.deepEqual(await accessibility_problems(page), []);
    await deploy_strategy(page);
    assert.equal(in_force(), slower);

    await page.getByRole('button', { name: 'Roll back…' }).click();
    assert.match(await page.locator('dialog .here').first().textContent(), /sma\(close, 5\)/);
    await page.getByRole('button', { name: 'Confirm rollback' }).click();
    await page.getByText('ada: roll trend back').waitFor();
    assert.equal(in_force(), trend_strategy);
  });
}
