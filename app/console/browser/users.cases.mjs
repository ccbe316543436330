// Browser tests of invitations, two-factor login and a signal provider's webhook.
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { test } from 'node:test';
import { layout_problems } from './audit.mjs';
import { fill, password, shows, visit } from './fixture.mjs';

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
    await shows(page.locator('dialog'), /works only on this machine\. The Users screen explains/);
    await shows(page.locator('main'), /To get a public address, run tally proxy NAME/);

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

  test('A provider’s token needs a password and comes with a message, and an operator sends the refused signal', async () => {
    world.add_user(world.data, 'paul', 'provider', 'charts');
    const page = await world.page('ada', { viewport: { width: 375, height: 800 } });
    const dialog = page.locator('dialog');
    await visit(page, 'people/paul');
    await press(page, 'Create token…');
    await fill(dialog, { Description: 'alerts', 'Your password': 'not my password' });
    await press(dialog, 'Create token');
    await shows(dialog, /Incorrect/);
    await fill(dialog, { 'Your password': password });
    await press(dialog, 'Create token');
    await shows(dialog.locator('pre'), /tally_.*BTC-USD/);
    const [url, message] = [await dialog.getByLabel('Webhook URL').inputValue(), await dialog.locator('pre').innerText()];
    const send = async (body) => (await fetch(url, { method: 'POST', body })).status;
    const exit = message.replace('{{strategy.prev_market_position}}', 'long').replace(/{{.*?}}/g, 'flat');
    const partial_exit = message.replace(/{{.*?}}/g, 'long');
    assert.deepEqual([await send(message), await send(partial_exit), await send(exit)], [400, 200, 200]);
    await press(dialog, 'Done');
    await page.getByRole('link', { name: 'Deliveries and results of charts' }).click();
    const outcomes = /Ignored.*Partial exits.*Refused.*placeholder.*Accepted BTC-USD flat/;
    await shows(page.getByRole('table', { name: 'Deliveries' }), outcomes);
    assert.deepEqual(await layout_problems(page), []);

    await visit(page, 'people/paul');
    await press(page, 'Reset password…');
    await dialog.getByLabel('Also revoke').check();
    await press(dialog, 'Create link');
    await press(dialog, 'Done');
    assert.deepEqual(world.json('user', 'token', 'paul'), []);

    await visit(page, 'strategies');
    await press(page, 'Send signal…');
    await fill(dialog, { Source: 'charts', Product: 'SPY' });
    await press(dialog, 'Review…');
    const keys = [];
    await page.route('**/signals', (route) =>
      keys.push(route.request().headers()['idempotency-key']) === 1 ? route.fulfill({ status: 502 }) : route.continue(),
    );
    await press(dialog, 'Send signal');
    await shows(dialog, /may or may not have been applied/);
    await press(dialog, 'Send signal');
    await shows(dialog, /Signal sent/);
    assert.deepEqual(keys, [keys[0], keys[0]]);

    await visit(page, 'audit?log=configuration');
    await shows(page.locator('main table'), /applied/);
    await visit(page, 'alerts');
    await press(page, 'Set up phone…');
    await dialog.getByLabel('Topic').fill('short');
    await press(dialog, 'Review…');
    await press(dialog, 'Test and save');
    await shows(dialog, /20 to 64 random letters/);
    await page.keyboard.press('Escape');
    await press(page, 'Test notifier…');
    await press(dialog, 'Send test message');
    await shows(dialog, /no notifier/);
  });
}
