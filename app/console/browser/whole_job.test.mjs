// End-to-end browser test of a manager's workflow on a new account. The command line only starts the node and its console.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { accessibility_problems, layout_problems } from './audit.mjs';
import { confirm, eventually, fill, Fixture, log_in, password, press, shows, visit } from './fixture.mjs';
import * as strategy from './strategy_steps.mjs';

const no_trading_costs = 'venue: {halfSpreadTicks: 0, takerFee: 0}\n'; // so that the expected amounts are easy to check

const equity = (page) => page.locator('[aria-label=Equity] .large');
const task = (page, code) => page.locator(`.tasks li[data-code=${code}]`);

/** Starts an empty account, and returns the page of its first operator. */
async function first_operator(fixture) {
  writeFileSync(join(fixture.folder, 'profile.yaml'), strategy.new_account_profile + no_trading_costs);
  await fixture.start('tallyd', ['--data', 'data', '--profile', 'profile.yaml'], /node\.sock/);
  const { match } = await fixture.start(
    'tally',
    ['console', '--data', 'data', '--listen', '127.0.0.1:0'],
    /(http\S+#first=\S+)\s/,
  );
  const page = await fixture.blank_page(match[1]);
  await log_in(page, 'ada');
  await page.locator('.next-step').waitFor();
  return page;
}

async function add_investor(manager) {
  await visit(manager, 'investors');
  await press(manager, 'Add investor…');
  await confirm(manager, { Name: 'Ann Smith', Amount: '10000' });
  await visit(manager, 'investors/ann-smith');
  await press(manager, 'Add subscription…');
  const dialog = manager.locator('dialog');
  await fill(dialog, { 'Signal source': 'trend', Product: 'ACME', 'Capital (': '8000' });
  await press(dialog, 'Review…');
  await press(dialog, 'Confirm subscription');
  await dialog.waitFor({ state: 'detached' });
}

/** Returns the investor's page. She lives west of the account's zone, where midnight UTC is still the day before. */
async function invite_investor(fixture, manager) {
  await visit(manager, 'people');
  await press(manager, 'Invite user…');
  await fill(manager.locator('dialog'), { Username: 'ann' });
  await manager.getByRole('combobox', { name: /^Investor/ }).selectOption('ann-smith');
  await press(manager, 'Create invitation');
  const link = await manager.getByLabel('Link', { exact: true }).inputValue();
  await manager.keyboard.press('Escape');
  const page = await fixture.blank_page(link, { timezoneId: 'America/Los_Angeles' });
  await fill(page, { 'New password': password });
  await press(page, 'Set password');
  return page;
}

async function book(manager, fields) {
  await visit(manager, 'money');
  await press(manager, 'Book…');
  await confirm(manager, fields);
}

async function withdraw(investor, manager, amount) {
  await press(investor, 'Withdraw…');
  await confirm(investor, { Amount: amount });
  await visit(manager, 'now');
  await press(task(manager, 'MONEY_TO_SEND'), 'Mark as sent…');
  await confirm(manager, {});
  await press(task(manager, 'TRANSFER_OPEN'), 'Seen at the broker…');
  await confirm(manager, {});
}

async function open_statement(investor, period) {
  await investor.getByRole('link', { name: 'My statements' }).click();
  await fill(investor, { Period: period });
  await investor.getByText('This period is closed.').waitFor();
  const link = investor.getByRole('link', { name: 'Statement', exact: true });
  const [statement] = await Promise.all([investor.waitForEvent('popup'), link.click()]);
  return statement;
}

test('A manager takes a new account from its first product to its first month end', { timeout: 600_000 }, async (context) => {
  const fixture = new Fixture();
  await fixture.open();
  context.after(() => fixture.end());
  const manager = await first_operator(fixture);

  await strategy.add_product(manager, 'ACME');
  await strategy.upload_prices(manager, 'ACME');
  await strategy.write_strategy(manager, 'ACME');
  await shows(await strategy.backtest_strategy(manager), /Total return \+?[1-9]/);
  await shows(manager.getByRole('table', { name: 'Monthly returns' }), /Dec 2024( \S+ %){4}( –){8}/);
  await strategy.deploy_strategy(manager);
  await strategy.play_prices(manager, '2024-01-10');

  await add_investor(manager);
  const investor = await invite_investor(fixture, manager);
  await shows(equity(investor), /^10,000\.00/);

  // 8,000 × 1 % ÷ 5 % buys 15 shares at 101. They are worth 103 on 26 January.
  await strategy.play_prices(manager, '2024-01-26');
  await shows(equity(investor), /^10,030\.00/);
  await shows(investor.getByRole('region', { name: 'Holdings' }), /ACME .* Weight 15\.4 % Value 1,545\.00/);
  await visit(investor, 'investors?show=performance');
  await shows(
    investor.getByRole('table', { name: 'Open positions' }),
    /ACME trend Long 15 .* 101\.00 103\.00 \+30\.00 \+1\.98 % 95\.95 no order/,
  );
  await visit(manager, 'strategies/trend');
  await manager.getByRole('img', { name: /Entry at 101\.00\. Sizing stop \(no order\) at 95\.95/ }).waitFor();
  await manager.getByRole('table', { name: 'Live result and backtest' }).waitFor();
  await shows(manager.locator('main'), /^(?!.*Net P&L.*Net P&L).*Net P&L \+30\.00/);

  await visit(investor, 'investors');
  await book(manager, { 'Ex-date': '2024-01-25', Product: 'ACME', 'Amount per share': '0.40', 'Pay date': '2024-01-29' });
  await shows(equity(investor), /^10,036\.00/);

  await book(manager, { Kind: 'Account charge', Date: '2024-01-26', 'Amount charged': '250' });
  await shows(equity(investor), /^9,786\.00/);
  await visit(manager, 'money');
  await press(manager.locator('tr', { hasText: 'charge' }), 'Undo…');
  await confirm(manager, { Reason: 'It belongs to another account' });
  await shows(equity(investor), /^10,036\.00/);

  await withdraw(investor, manager, '3000'); // 1,000 of it is idle cash in the subscription
  await shows(investor.getByRole('region', { name: 'Equity', exact: true }), /7,036\.00 USD Total return \+36\.00 \+0\.36 %/);

  await strategy.play_prices(manager, '2024-02-05');
  await visit(investor, 'investors?show=activity');
  await shows(investor.getByRole('table', { name: 'Dividends, fees and corporate actions' }), /Dividend ACME/);
  await visit(manager, 'now');
  await task(manager, 'PERIOD_TO_CLOSE').getByRole('link').click();
  await confirm(manager, {});

  // The shares ended January at 105.50.
  await shows((await open_statement(investor, 'Jan 2024 (closed)')).locator('body'), /Ann Smith.*Closing equity 7,073\.50/);
  await visit(manager, 'money');
  await press(manager, 'Reconcile now');
  await manager.getByText('Reconciliation is clean').waitFor();
  await shows(manager.locator('main'), /Broker last checked: \d Feb 2024 .* No differences/);
  await visit(manager, 'now');
  await eventually(async () => (await manager.locator('.tasks li').allInnerTexts()).join(), 'tasks remain');

  await visit(manager, 'risk');
  const dialogs = { 'Protective stop…': { 'signal source': 'trend' }, 'Close-out…': {}, 'Guarantor…': { Investor: 'ann-smith' } };
  for (const [button, fields] of Object.entries(dialogs)) {
    await press(manager, button);
    await confirm(manager, fields);
  }
  await shows(manager.locator('main'), /Protective stop, by ada.* Close-out, by ada.* The guarantor Ann Smith/);
  await visit(investor, 'investors?show=performance');
  await shows(investor.getByRole('table', { name: 'Open positions' }), /At broker ACME .* 95\.95 \S+ % 75\.75 15/);
  await visit(manager, 'now');
  await shows(manager.locator('dl.figures'), /Open orders 1/);
  await manager.getByRole('link', { name: 'ACME' }).click();
  await shows(manager.getByRole('table', { name: 'Investors in ACME' }), /Ann Smith trend Long 15/);
});

test('A manager is asked who covers a shortfall, and can withdraw the choice', { timeout: 120_000 }, async (context) => {
  const fixture = new Fixture();
  await fixture.open();
  context.after(() => fixture.end());
  const manager = await first_operator(fixture);
  const tally = (...args) => fixture.run(...args, '--data', 'data');
  const denies_shorts = () => JSON.parse(tally('protection', 'show', '--json')).denied.shorts;
  for (const name of ['bob', 'cy']) tally('investor', 'deposit', name, '10000');
  tally(...'subscription add bob --investor bob --source desk --product SPY --capital 100 --risk 1 --leverage 1'.split(' '));

  await visit(manager, 'investors/cy');
  await press(manager, 'Add subscription…');
  const dialog = manager.locator('dialog');
  await fill(dialog, { 'Signal source': 'desk', 'Capital (': '8000' });
  await dialog.getByLabel('Who covers a shortfall').selectOption('All investors');
  assert.deepEqual([...(await layout_problems(manager)), ...(await accessibility_problems(manager))], []);
  await press(dialog, 'Record this choice');
  await dialog.getByRole('group', { name: 'Who covers a shortfall?' }).waitFor({ state: 'detached' });
  assert.equal(denies_shorts(), false);
  await press(dialog, 'Review…');
  await press(dialog, 'Confirm subscription');
  await dialog.waitFor({ state: 'detached' });

  await visit(manager, 'risk');
  await press(manager, 'Shared shortfall…');
  await manager.getByLabel('Let all investors bear').uncheck();
  await confirm(manager, {});
  await manager.getByLabel('Who covers a shortfall').selectOption('Nobody: the account never sells short');
  assert.equal(denies_shorts(), true);
  await press(manager, 'Record this choice');
  await eventually(async () => (/allowShort +false/.test(tally('risk', 'show')) ? '' : 'allowed'), 'short sales');
});
