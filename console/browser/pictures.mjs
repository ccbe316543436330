// Takes the screenshots for docs/console-and-api.md from the demo account: run.sh BINARY_DIR pictures.mjs FOLDER
import { join } from 'node:path';
import { World } from './world.mjs';

const screens = { now: 'now', investor: 'investors/fay', why: 'why/fay-btc%232', actors: 'actors', risk: 'risk' };

const world = new World();
try {
  await world.begin('2400');
  const page = await world.page('ada');
  await page.setViewportSize({ width: 1200, height: 780 });
  const base = page.url().split('#')[0];
  for (const [name, path] of Object.entries(screens)) {
    await page.goto(`${base}#/demo/${path}`);
    await page.waitForTimeout(1500);
    await page.screenshot({ path: join(process.argv[2], `${name}.png`) });
  }
} finally {
  await world.end();
}
