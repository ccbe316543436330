// Browser test that compares the figures on the page with the output of the command line and the API.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually, visit } from './fixture.mjs';

const values = (locator) => locator.locator('data').evaluateAll((all) => all.map((one) => one.value));
const unsigned = (text) => text.replace(/^-/, '');
const leaves = (value) => (value && typeof value === 'object' ? Object.values(value).flatMap(leaves) : [String(value)]);

export function figure_tests(world) {
  test('Every figure on the money screens comes from the command line or the API', { timeout: 300_000 }, async () => {
    world.tally('investor', 'deposit', 'ann', '90000');
    const statement = world.json('statement');
    const returns = world.json('returns');
    const risk = world.json('risk', 'show');
    const history = ['payments', 'bookings', 'fills'].map((list) => world.json('history', list, '--investor', 'ann', '--limit', '999'));
    const monthly = world.json('returns', 'ann', '--monthly');
    const ann = statement.investors.find(({ investor }) => investor === 'ann');
    const ann_return = returns.investors.find(({ investor }) => investor === 'ann').returns.time_weighted;
    const held = ann.subscriptions.find(({ lots }) => lots.length > 0);
    const exposures = risk.usage.sources.map(({ exposure }) => exposure);
    assert.ok(!risk.usage.budgets_on && exposures.length > 0);
    const screens = {
      now: { 'dl.figures': [statement.totals.equity, statement.totals.result, returns.account.time_weighted] },
      investors: { table: [ann.virtual_capital, ann_return] },
      [`investors/ann/${held.subscription}`]: {
        'section[aria-label=Equity]': [ann.virtual_capital, ann_return],
        '[aria-label="Open positions"]': [held.average_price, held.mark, held.unrealized],
        '.holding.open': [held.virtual_capital, held.lots[0].unrealized],
      },
      risk: {
        '.room-left': [risk.usage.gross_exposure, risk.usage.drawdown, risk.usage.daily_loss],
        '.source-pnl': statement.sources.map(({ net }) => net),
      },
      strategies: { table: [...statement.sources.map(({ net }) => net), ...exposures] },
    };
    const page = await world.page('ada');
    // The command line has no list of trades, so tests/system/python/trades_test.py checks these reads.
    const read = async (path) => {
      const url = `${world.url}v1/accounts/demo/${path}`;
      await eventually(async () => ((await page.request.get(url)).ok() ? '' : 'it is not served'), path);
      return (await page.request.get(url)).json();
    };
    const paths = ['trades/open', 'investors/ann/trades', `sources/${held.source}/trades`, `sources/${held.source}/statistics`];
    const { by_product } = (await read('investors/ann/statement')).row;
    screens[`investors/ann/${held.subscription}`]['.holding > .right'] = [by_product.cash, by_product.total.equity];
    const served = [by_product];
    for (const path of ['positions', 'investors', 'performance/sources', ...paths]) served.push(await read(path));
    const record = world.json('returns', '--source', held.source);
    const printed = new Set(leaves([statement, returns, risk, history, monthly, record, served]).map(unsigned));
    for (const [screen, places] of Object.entries(screens)) {
      await visit(page, screen);
      await eventually(async () => {
        for (const [place, expected] of Object.entries(places)) {
          const shown = await values(page.locator(`main ${place}`));
          if (!expected.every((figure) => shown.includes(figure))) return `${place} shows ${shown} instead of ${expected}`;
        }
        const unknown = (await values(page.locator('main'))).filter((figure) => !printed.has(unsigned(figure)));
        return unknown.length > 0 ? `no command prints ${unknown}` : '';
      }, screen);
    }
  });
}
