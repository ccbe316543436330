// A program that uses only the client that oazapfts generates from /v1/openapi.json. Arguments: the base URL and a token.
import * as api from './client.js';

declare const process: { argv: string[] };
const [baseUrl, token] = process.argv.slice(2);
api.defaults.baseUrl = baseUrl;
api.defaults.headers = { Authorization: `Bearer ${token}` };

const account = 'demo';
for (const investor of ['ann', 'bob', 'cyd']) {
  await api.submitCommand(account, { message: 'DepositFunds', investor, amount: '1000' }, { idempotencyKey: investor });
}
const retry = await api.submitCommand(account, { message: 'DepositFunds', investor: 'ann', amount: '1000' }, { idempotencyKey: 'ann' });
await api.submitAccountCommand({
  message: 'AddSubscription',
  account,
  subscription: 'ann-spy',
  investor: 'ann',
  source: 'trend',
  product: 'SPY',
  capital: '500',
  terms: { risk_fraction: '0.01', leverage_max: '1', stop_required: false, active: true },
});
const signal = await api.sendSignal(account, { key: 'first', source: 'trend', product: 'SPY', direction: 1, stop_loss_ratio: '0.02' });
const made = await api.createToken('ada', { what: 'generated', days: 1 });

const pages: string[][] = [];
let cursor: string | undefined;
do {
  const page = await api.listInvestors(account, { limit: 2, cursor });
  pages.push(page.rows.map((row) => row.investor));
  cursor = page.next;
} while (cursor);

console.log(JSON.stringify({ repeated: retry.repeated, signal: signal.key, token: made.token.what, pages }));

export function mistakesThatMustNotCompile(): void {
  // @ts-expect-error: the amount is missing
  void api.submitCommand(account, { message: 'DepositFunds', investor: 'ann' });
  // @ts-expect-error: an event is not a command
  void api.submitCommand(account, { message: 'OrderFilled' });
  // @ts-expect-error: a direction is -1, 0 or 1
  void api.sendSignal(account, { product: 'SPY', direction: 'long' });
}
