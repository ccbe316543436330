// Browser tests of the operator's task list and the back-office dialogs.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { confirm, eventually, fill, visit } from './fixture.mjs';

const limit = { timeout: 300_000 };
const workbook = join(process.env.TALLY_PROFILE, '../../tests/lib/files/workbooks/club-xlsxwriter.xlsx');
const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

async function send_from_list(page, hasText) {
  await visit(page, 'now');
  await page.locator('#menu a', { hasText: 'Money' }).locator('.task-count').waitFor();
  const row = page.locator('.tasks li', { hasText });
  for (const step of ['Mark as sent…', 'Seen at the broker…']) {
    await press(row, step);
    await confirm(page, {});
  }
  await row.waitFor({ state: 'detached' });
}

export function task_tests(world) {
  test('An operator sees the last backup, makes another, and encrypts them', limit, async () => {
    const folder = `${world.folder}/disk`;
    world.tally('backup', '--automatic', folder);
    const page = await world.page('ada');
    await page.getByText(/Last backup .* ago/).waitFor();
    const newest = () => world.json('restore', '--from', folder, '--list').at(-1).copy;
    const before = newest();
    await press(page, 'Back up now');
    await eventually(() => (newest() === before ? before : ''), 'a new copy');
    await press(page, 'Encrypt…');
    const key = await page.getByLabel('Recovery key', { exact: true }).inputValue();
    await page.getByLabel('Enter the key').fill(key.slice(1));
    await page.getByLabel('Enter the key').press('Enter');
    await page.getByText('mistyped').waitFor();
    await page.getByLabel('Enter the key').fill(key);
    await page.getByLabel('Enter the key').press('Enter');
    await page.getByText(/ago.* Encrypted\./).waitFor();
    world.tally('backup');
    assert.ok(world.json('restore', '--from', folder, '--list').every((copy) => copy.encrypted));
    world.tally('backup', '--automatic', 'none');
  });

  test('An operator imports an investor and their deposits, sends their withdrawal, and closes them', limit, async () => {
    const page = await world.page('ada');
    const equity = () => world.json('statement', 'ida').investors[0].virtual_capital;
    await page.locator('header .mode', { hasText: 'Paper' }).waitFor();
    await visit(page, 'investors');
    await press(page, 'Opening balances…');
    const buffer = Buffer.from('investor,cash\nida,700\n');
    await page.getByLabel('CSV file').setInputFiles({ name: 'opening.csv', mimeType: 'text/csv', buffer });
    await press(page, 'Confirm import');
    await page.locator('dialog [role=status] > button.main').click();

    const upload = (rows) =>
      page.getByLabel('CSV file').setInputFiles({
        name: 'deposits.csv',
        mimeType: 'text/csv',
        buffer: Buffer.from(`investor,amount,date\n${rows.map((row) => `${row},${today}\n`).join('')}`),
      });
    const today = world.json('time').now.slice(0, 10);
    await press(page, 'Deposits from a file…');
    await upload(['ida,100', 'idda,100']);
    await page.getByText("there is no investor 'idda'").waitFor();
    await upload(['ida,100', 'ida,100']);
    await page.getByLabel('These are other payments').check();
    await press(page, 'Book deposits');
    await page.getByText('The deposits are booked.').waitFor();
    await page.locator('dialog [role=status] > button.main').click();
    await press(page, 'Deposits from a file…');
    await upload(['ida,100']);
    await page.getByText('Booked before').waitFor();
    assert.ok(await page.getByRole('button', { name: 'Book deposits' }).isDisabled());
    await page.keyboard.press('Escape');

    await press(page, 'Add investor…');
    await fill(page.locator('dialog'), { Name: 'Ida', Amount: '7000' });
    await press(page, 'Review…');
    await page.getByText('ida already exists').waitFor();
    await page.keyboard.press('Escape');

    world.tally('investor', 'withdraw', 'ida', '300', '--by', 'ida');
    await send_from_list(page, '300.00 by ida');
    assert.equal(equity(), '600');

    await visit(page, 'investors');
    await press(page, 'Close an investor…');
    await confirm(page, { Investor: 'ida' });
    assert.equal(equity(), '0');
    await send_from_list(page, '600.00 by ida');
    await visit(page, 'money');
    await press(page, 'Reconcile now');
    await page.getByText('Reconciliation is clean').waitFor();
  });

  test("A bank's export is booked after one question, and a second time it books nothing", limit, async () => {
    const page = await world.page('ada');
    const equities = () => ['kim-ode', 'lou-may'].map((id) => world.json('statement', id).investors[0].virtual_capital);
    for (const name of ['Kim Ode', 'Lou May']) world.tally('investor', 'add', name, '100');
    const today = world.json('time').now.slice(0, 10);
    const rows = ['"ODE, KIM",Dues,20.00,20.00', 'J AND L MAY,Dues,15.50,35.50', 'BROKER LTD,Funding,-30.00,5.50'];
    const text = `Riverside Club\n\nDate,Counterparty,Reference,Amount,Balance\n${rows.map((row) => `${today},${row}\n`).join('')}`;
    const upload = async () => {
      await press(page, 'Deposits from a file…');
      await page.getByLabel('CSV file').setInputFiles({ name: 'export.csv', mimeType: 'text/csv', buffer: Buffer.from(text) });
    };
    const questions = page.locator('.table-questions select');
    await visit(page, 'investors');
    await upload();
    await page.getByLabel("there is no investor 'J AND L MAY'").waitFor();
    assert.equal(await questions.count(), 1);
    await questions.selectOption('lou-may');
    await page.getByText(/Line 6 .*BROKER LTD.*an outgoing payment/).waitFor();
    await page.getByText('investor from “Counterparty”').waitFor();
    await press(page, 'Book deposits');
    await page.getByText('The deposits are booked.').waitFor();
    await page.locator('dialog [role=status] > button.main').click();
    assert.deepEqual(equities(), ['120', '115.5']);

    await upload();
    await page.getByText('Booked before').nth(1).waitFor();
    assert.equal(await questions.count(), 0);
    assert.equal(await page.getByLabel('Payer J AND L MAY').inputValue(), 'lou-may');
    assert.ok(await page.getByRole('button', { name: 'Book deposits' }).isDisabled());
    assert.deepEqual(equities(), ['120', '115.5']);
    await page.keyboard.press('Escape');
  });

  test("An operator chooses a workbook's sheet and its column of amounts", limit, async () => {
    const page = await world.page('ada');
    await visit(page, 'investors');
    await press(page, 'Deposits from a file…');
    await page.getByLabel('CSV file').setInputFiles(workbook);
    await page.getByLabel('Which sheet has the table?').selectOption('April');
    await page.getByLabel('Which column has the amount?').selectOption('Net');
    await page.getByLabel("there is no investor 'Ann Lee'").selectOption({ label: 'Not a member' });
    await page.getByText('amount from “Net”').waitFor();
    await press(page, 'Remember the answers');
    await page.getByText('Your answers are remembered.').waitFor();
    await page.locator('dialog [role=status] > button.main').click();
    assert.ok(world.json('investor', 'payer').some(({ payer, investor }) => payer === 'Ann Lee' && !investor));
  });

  test('A new investor whose name resembles an existing one needs a second confirmation', limit, async () => {
    world.tally('investor', 'deposit', 'marianne', '1');
    const exists = () => world.json('investor', 'list').some(({ investor }) => investor === 'mariane');
    const page = await world.page('ada');
    await visit(page, 'investors');
    await press(page, 'Add investor…');
    await fill(page.locator('dialog'), { Name: 'Mariane', Amount: '1' });
    await press(page, 'Review…');
    await press(page, 'Confirm deposit');
    await page.getByText(/resembles the existing/).waitFor();
    assert.equal(exists(), false);
    await press(page, 'It is correct');
    await page.locator('dialog [role=status] > button.main').waitFor();
    assert.equal(exists(), true);
  });

  test('A duplicate deposit needs a second confirmation, and a later payout links to its supplement', limit, async () => {
    const page = await world.page('ada');
    const equity = () => world.json('statement', 'jo').investors[0].virtual_capital;
    world.tally('transfer', 'announce', 'jo', '400', '--by', 'jo');
    world.tally('transfer', 'confirm', String(world.json('transfer', 'list', 'jo')[0].number));
    await visit(page, 'investors/jo');
    await page.getByRole('button', { name: /deposit…$/i }).click();
    await fill(page.locator('dialog'), { Amount: '400' });
    await press(page, 'Review…');
    await press(page, 'Confirm deposit');
    await page.getByText('Is this another payment?').waitFor();
    assert.equal(equity(), '400');
    await press(page, 'It is another payment');
    await page.locator('dialog [role=status] > button.main').click();
    assert.equal(equity(), '800');

    world.tally('investor', 'close', 'jo', '--yes');
    world.tally('fact', 'charge', '-12', '--investor', 'jo', '--yes');
    const latest = page.getByRole('region', { name: 'Latest deposits and withdrawals' }).getByRole('listitem');
    await latest.getByText('12.00 by jo').waitFor();
    assert.equal(await latest.filter({ hasText: '800.00' }).count(), 1);
    const opened = page.context().waitForEvent('page');
    await page.getByRole('link', { name: 'Supplement to the final statement' }).click();
    await (await opened).getByText('a further payout of 12.00').waitFor();
    for (const amount of ['800.00', '12.00']) await send_from_list(page, `${amount} by jo`);
  });
}
