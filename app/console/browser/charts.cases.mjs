// Browser tests of the charts, CSV downloads, time zones and percentages. browser.test.mjs runs them with its shared fixture.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { eventually, visit } from './fixture.mjs';

const options = { timeout: 120_000 };

async function download(page, label) {
  await page.getByText('Export', { exact: true }).click();
  const button = page.getByRole('button', { name: `${label} (CSV)`, exact: true });
  const [file] = await Promise.all([page.waitForEvent('download'), button.click()]);
  const lines = readFileSync(await file.path(), 'utf8')
    .slice(1)
    .trimEnd()
    .split('\r\n');
  return lines.map((line) => [...`${line},`.matchAll(/("(?:[^"]|"")*"|[^,]*),/g)].map(([, field]) => field));
}

/** The number of pixels that have the colour of a CSS variable. */
const painted = (canvas, variable) =>
  canvas.evaluate((element, name) => {
    const hex = getComputedStyle(element).getPropertyValue(name).trim();
    const colour = [1, 3, 5].map((at) => Number.parseInt(hex.slice(at, at + 2), 16));
    const { data } = element.getContext('2d').getImageData(0, 0, element.width, element.height);
    let count = 0;
    for (let at = 0; at < data.length; at += 4)
      if (data[at + 3] > 200 && colour.every((part, i) => Math.abs(data[at + i] - part) < 4)) ++count;
    return count;
  }, variable);

const shows = (canvas, variable) =>
  eventually(async () => ((await painted(canvas, variable)) > 100 ? '' : 'it is not drawn'), variable);

export function chart_tests(world) {
  test('An investor sees their return against a benchmark, and their entries and exits on candles', options, async () => {
    const page = await world.page('ann');
    await visit(page, 'investors/ann');
    await page.getByRole('button', { name: 'Return', exact: true }).click();
    await page.getByLabel('Benchmark').selectOption({ index: 1 });
    await shows(page.getByRole('img', { name: /^Return curve/ }), '--series-0');
    const curve = await download(page, 'Equity curve');
    const equity = world.json('statement', 'ann').investors[0].virtual_capital;
    assert.ok(Math.abs(curve.at(-1)[1] - equity) <= 0.005, `${curve.at(-1)} does not end at ${equity}`);

    await visit(page, 'charts');
    await page.getByRole('button', { name: '15m' }).click();
    const candles = page.getByRole('img', { name: /candles of .* Entries: [1-9]\d*\. Exits: \d/ });
    for (const colour of ['--gain', '--loss']) await shows(candles, colour);
  });

  test('A download has exact amounts and keeps typed text as text', options, async () => {
    world.tally('investor', 'deposit', 'mallory', '0.01');
    world.tally('investor', 'name', 'mallory', '=1+1');
    const page = await world.page('ada');
    await visit(page, 'investors');
    const fields = (await download(page, 'Investors')).flat();
    assert.ok(fields.includes(world.json('statement', 'ann').investors[0].virtual_capital));
    assert.ok(fields.some((field) => field.includes('=1+1')));
    assert.deepEqual(
      fields.filter((field) => /^"?[=+@]/.test(field)),
      [],
    );
  });

  test('Times are in the browser’s zone until the user chooses UTC, and a limit is typed as a percentage', options, async () => {
    const page = await world.page('ada', { timezoneId: 'Asia/Kolkata' });
    await visit(page, 'journal');
    const shifted_by = async (minutes) => {
      const [at, text] = await page
        .locator('main time')
        .first()
        .evaluate((time) => [time.dateTime, time.textContent]);
      const expected = new Date(Date.parse(at) + minutes * 60_000).toISOString().slice(11, 16);
      assert.ok(text.includes(expected), `${at} is shown as ${text}`);
    };
    await shifted_by(330);
    await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'UTC+5:30', exact: true }).click()]);
    await shifted_by(0);

    await visit(page, 'risk');
    await page.getByRole('button', { name: 'Edit limits…' }).click();
    await page.getByLabel('Maximum drawdown (%)').fill('2000');
    await page.getByText('Enter at most 100 %.').waitFor();
    await page.getByLabel('Maximum drawdown (%)').fill('87.5');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByText('of 87.5 %').waitFor();
  });
}
