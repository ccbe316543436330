// Test helpers that upload prices and write, backtest and deploy a strategy, as an operator of the account `demo`.
import { confirm, eventually, visit } from './fixture.mjs';

/** A paper account without a strategy. Its clock follows the prices that the page plays. */
export const new_account_profile = `account: {account: demo, currency: USD, reconcileEveryMs: 0}
clock: bars
products:
  - {product: SPY, lot: 1, tick: 0.01}
tradepicker: {maxOpenPositions: 5}
limits: {positionMax: 100000, orderQuantityMax: 100000, orderNotionalMax: 1000000, grossNotionalMax: 1000000,
         leverageMax: 2, drawdownMax: 0.5, dailyLossMax: 100000}
storage: {diskReserveMb: 1}
`;

/** On the prices of upload_prices(), it goes long on 23 January and stays long. */
export const trend_strategy = `strategy: trend
universe: [main]
timeframes: {anchor: 1d}
rules:
  main:
    long: close > sma(close, 5)
    exit: close < sma(close, 5)
    stop_loss_ratio: 0.05
`;

/** Every day from 1 January to 29 April 2024. The price falls to 100 on 20 January, and then rises by 0.50 a day. */
function daily_prices() {
  const close = (day) => 100 + Math.abs(day - 20) / 2;
  const rows = Array.from({ length: 120 }, (_, index) => {
    const [open, last] = [close(index), close(index + 1)];
    const date = new Date(Date.UTC(2024, 0, index + 1)).toISOString().slice(0, 10);
    return `${date},${open},${Math.max(open, last)},${Math.min(open, last)},${last},1000000\n`;
  });
  return `Date,Open,High,Low,Close,Volume\n${rows.join('')}`;
}

const click = (page, name) => page.getByRole('button', { name }).click();

export async function add_product(page, product) {
  await visit(page, 'products');
  await click(page, 'Add product…');
  await confirm(page, { Name: product });
}

export async function upload_prices(page, product, text = daily_prices()) {
  await visit(page, 'products');
  await click(page, `Prices of ${product}`);
  await page.locator('input[type=file]').setInputFiles({ name: 'prices.csv', mimeType: 'text/csv', buffer: Buffer.from(text) });
  await confirm(page, {});
}

/** Plays the price files to the end of a day, such as 2024-01-10. */
export async function play_prices(page, last_day) {
  await visit(page, 'products');
  await click(page, 'Play prices…');
  await confirm(page, { 'Last day': last_day });
}

/** Replaces the text in the open editor. */
export async function type_strategy(page, text) {
  await page.locator('.CodeMirror').click();
  await page.keyboard.press('Control+a');
  await page.keyboard.insertText(text);
  await eventually(async () => {
    const typed = await page.locator('.CodeMirror').evaluate((editor) => editor.CodeMirror.getValue());
    return typed === text ? '' : `it holds "${typed}"`;
  }, 'the editor');
}

export async function write_strategy(page, product, text = trend_strategy) {
  await visit(page, 'strategies');
  await page.getByRole('link', { name: 'New strategy' }).click();
  await type_strategy(page, text);
  await page.getByLabel('Product for main').selectOption(product);
}

/** Returns the table of statistics, or that of the differences from the running version. */
export async function backtest_strategy(page) {
  await click(page, 'Run backtest');
  const table = page.getByRole('table', { name: /^Backtest (statistics|comparison)/ }).first();
  await table.waitFor();
  return table;
}

/** Ends on the strategy's page. */
export async function deploy_strategy(page) {
  await click(page, 'Deploy…');
  await click(page, 'Confirm deployment');
  await page.getByRole('link', { name: 'Edit and backtest' }).waitFor();
}
