// Takes the screenshots for the docs, from `tally demo --year` and from a cluster: run.sh BINARY_DIR pictures.mjs FOLDER
import { join } from 'node:path';
import { Cluster } from './cluster.mjs';
import { press, visit } from './fixture.mjs';
import { World } from './world.mjs';

async function photograph(page, name, path, settle_ms = 1500) {
  await page.setViewportSize({ width: 1440, height: 900 });
  await visit(page, path);
  await page.getByText('is being computed').waitFor({ state: 'detached', timeout: 300_000 });
  await page.evaluate(() => scrollTo(0, 0));
  await page.waitForTimeout(settle_ms);
  await page.screenshot({ path: join(process.argv[2], `${name}.png`) });
}

const world = new World();
try {
  await world.begin('--year');
  const page = await world.page('ada');
  const screens = {
    now: 'now',
    plan: 'plans/growth',
    actors: 'actors/ann?actor=subscription/ann-trend-QQQ',
    why: 'why/ann-trend-QQQ%231',
    risk: 'risk',
    prices: 'charts',
  };
  for (const [name, path] of Object.entries(screens)) await photograph(page, name, path);
  world.add_user(world.data, 'fay', 'investor', 'fay');
  await photograph(await world.page('fay'), 'investor', 'investors');
  world.add_user(world.data, 'pat', 'provider', 'gold-desk');
  await photograph(await world.page('pat'), 'provider', 'signals');
} finally {
  await world.end();
}

// The year's node serves a console of its own, and only that one could start a drill.
const drills = new World();
try {
  await drills.begin();
  const page = await drills.page('ada');
  await visit(page, 'drills');
  await press(page, 'Start Leader killed');
  await page.locator('.verdict').waitFor({ timeout: 300_000 });
  await page.getByRole('button', { name: /actors run on .* unreachable/ }).last().click();
  await photograph(page, 'drill', 'drills/1');
} finally {
  await drills.end();
}

const cluster = new Cluster();
try {
  await cluster.begin();
  for (const investor of ['ann', 'bob']) cluster.add_investor(investor);
  cluster.add_user('a', 'ada', 'operator');
  const page = await cluster.page('a', 'ada');
  for (const node of cluster.others('a')) await cluster.crash(node);
  await photograph(page, 'no-leader', 'investors/ann', 12_000);
} finally {
  await cluster.end();
}
