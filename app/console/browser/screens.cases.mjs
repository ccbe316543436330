// Checks every screen of every role for serious accessibility violations, overflowing content and script errors.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { accessibility_problems, layout_problems } from './audit.mjs';
import { eventually, log_in, visit } from './fixture.mjs';

const widths = [375, 1100, 1440];

/**
 * `details` lists screens that the menu and its tabs do not link to. The roles share most screens, so each role covers a
 * different combination of theme and width.
 */
const visitors = [
  {
    name: 'ada',
    theme: 'light',
    axe_width: 1440,
    details: [
      'now?position=BTC-USD',
      'investors/ann/ann-btc',
      'strategies/crossing',
      'why/ann-btc%231',
      'actors?actor=subscription/ann-btc',
      'journal/900',
      'people/ada',
    ],
  },
  { name: 'ann', theme: 'dark', axe_width: 375, details: ['investors/ann/ann-btc', 'why', 'actors'] },
  { name: 'pat', theme: 'dark', axe_width: 1440, details: [] },
];

export function screen_tests(world) {
  for (const { name, theme, axe_width, details } of visitors)
    test(`Every screen of ${name} is accessible and fits the window`, { timeout: 600_000 }, async () => {
      if (name === 'pat') world.add_user(world.data, name, 'provider', 'crossing');
      const page = await world.blank_page(world.url, { colorScheme: theme });
      const problems = [];
      page.on('pageerror', (error) => problems.push(String(error)));
      await page.getByRole('button', { name: 'Log in' }).waitFor();
      problems.push(...(await accessibility_problems(page)));
      await log_in(page, name);
      const paths_of = (links) => page.locator(links).evaluateAll((all) => all.map(({ hash }) => hash.replace('#/demo/', '')));
      const menu = await paths_of('#menu li a');
      assert.ok(menu.length > 1 && menu.length <= 14);
      const paths = new Set([...menu, ...details]);
      for (const path of paths) {
        await visit(page, path);
        if (menu.includes(path)) for (const tab of await paths_of('main .tabs a')) paths.add(tab);
        for (const width of widths) {
          await page.setViewportSize({ width, height: 900 });
          await eventually(async () => (await layout_problems(page)).join(), `${path} at ${width} px`); // charts resize later
          if (width === axe_width) problems.push(...(await accessibility_problems(page)).map((line) => `${path}: ${line}`));
        }
        if (name !== 'ada') assert.doesNotMatch(await page.locator('main').innerText(), /\btallyd? |\s--\w/, path);
        problems.push(...(await page.locator('main .refused').allTextContents()).map((text) => `${path}: ${text}`));
      }
      assert.deepEqual(problems, []);
    });

  test('The checks report an unnamed button and a page that is too wide', async () => {
    const page = await world.blank_page(world.url);
    await page.getByRole('button', { name: 'Log in' }).evaluate((button) => {
      button.textContent = '';
      button.style.width = '3000px';
    });
    assert.match((await accessibility_problems(page)).join(), /button-name/);
    assert.match((await layout_problems(page)).join(), /px wide/);
  });
}
