// Tests of the page's URLs and of API paths.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse_route, format_route } from '../src/route';
import { full_path } from '../src/watch_path';

test('A route with special characters survives a round trip through the URL', () => {
  const route = {
    account: 'demo',
    screen: 'why',
    rest: ['ann-btc#2', 'a/b c?&%'],
    at: '2024-01-03T15:53:00Z',
    query: new URLSearchParams({ from: 'é&=' }),
  };
  const back = parse_route(format_route(route));
  assert.deepEqual({ ...back, query: String(back.query) }, { ...route, query: String(route.query) });
});

test('An empty, partial or malformed URL is parsed without an error', () => {
  assert.deepEqual(parse_route('').rest, []);
  assert.equal(parse_route('#/demo').account, 'demo');
  assert.equal(parse_route('#/%zz').account, '%zz');
});

test('Values fill the placeholders of a path, and the rest become query parameters', () => {
  assert.equal(full_path('demo', '', {}, undefined), '/v1/accounts/demo');
  assert.equal(
    full_path('a b', 'actors/{kind}/{key}', { kind: 'strategy', key: 'x/y' }, '12'),
    '/v1/accounts/a%20b/actors/strategy/x%2Fy?at=12',
  );
  assert.equal(
    full_path('demo', 'orders', { open: 'true', product: undefined }, undefined),
    '/v1/accounts/demo/orders?open=true',
  );
});

test('URLs of former screens redirect to the Money screen and keep their parameters', () => {
  const moved = {
    undo: 'money',
    reconciliation: 'money',
    transfers: 'money?show=transfers',
    'facts/7?at=12': 'money/7?show=facts&at=12',
  };
  for (const [old, now] of Object.entries(moved)) assert.equal(format_route(parse_route(`#/demo/${old}`)), `#/demo/${now}`);
});
