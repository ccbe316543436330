// Invitations and the second factor.
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { test } from 'node:test';
import { layout_problems } from './audit.mjs';
import { fill, password, visit } from './fixture.mjs';

function totp(key) {
  const bits = [...key].reduce((sum, digit) => sum * 32n + BigInt('ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(digit)), 0n);
  const counter = Buffer.alloc(8);
  counter.writeUInt32BE(Math.floor(Date.now() / 30_000), 4);
  const secret = Buffer.from(bits.toString(16).padStart(40, '0'), 'hex');
  const mac = createHmac('sha1', secret).update(counter).digest();
  return String((mac.readUInt32BE(mac[19] & 15) & 0x7fffffff) % 1e6).padStart(6, '0');
}

const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

export function user_tests(world) {
  test('An invited investor chooses a password, adds a second factor and logs in with a recovery code', async () => {
    const page = await world.page('ada', { viewport: { width: 375, height: 800 } });
    await visit(page, 'people');
    await press(page, 'Invite user…');
    await page.getByLabel('Username').fill('anna');
    await page.getByLabel(/^Investor/).selectOption('ann');
    await press(page, 'Create invitation');
    const link = await page.getByLabel('Link', { exact: true }).inputValue();

    await page.goto(link);
    await fill(page, { 'New password': password });
    await press(page, 'Set password');
    await page.waitForURL(/#\/demo/);
    await visit(page, 'people');
    await press(page, 'Set up…');
    const key = await page.getByLabel('Key', { exact: true }).inputValue();
    await fill(page, { 'Your password': password, 'Code from the app': totp(key) });
    await press(page, 'Turn on');
    const recovery = await page.locator('.recovery-codes li').first().innerText();
    assert.deepEqual(await layout_problems(page), []);

    await page.context().clearCookies();
    await page.goto(link);
    await page.getByText('already used').waitFor();
    await press(page, 'Go to login');
    await fill(page, { Username: 'anna', Password: password });
    await press(page, 'Log in');
    await fill(page, { 'recovery code': recovery });
    await press(page, 'Log in');
    await page.waitForURL(/#\/demo/);
    const anna = world.json('user', 'list').people.find(({ name }) => name === 'anna');
    assert.deepEqual([anna.of, anna.account, anna.second_factor], ['ann', 'demo', true]);
  });
}
