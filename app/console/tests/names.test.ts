import assert from 'node:assert/strict';
import { test } from 'node:test';
import { id_of, names_of, with_names } from '../src/names';

const name_of = names_of(Object.entries({ ann: 'Ann Smith', bob: '', cy: 'Lee', di: 'Lee', ed: 'bob' }));

test('No two investors are shown alike', () => {
  const shown = ['ann', 'bob', 'cy', 'di', 'ed', 'new'].map(name_of);
  assert.deepEqual(shown, ['Ann Smith', 'bob', 'Lee (cy)', 'Lee (di)', 'bob (ed)', 'new']);
});

test('A filter takes a name or an id, and never chooses between namesakes', () => {
  const ids = ['ann smith', 'ann', 'bob', 'Lee (di)', 'Lee', ''].map((typed) => id_of(typed, ['ed', 'ann', 'cy', 'di'], name_of));
  assert.deepEqual(ids, ['ann', 'ann', 'bob', 'di', 'Lee', '']);
});

test('The title of a payment names its investor, and leaves user names alone', () => {
  assert.equal(with_names('5.00 by ann', name_of), '5.00 by Ann Smith');
  assert.equal(with_names('A deposit of 1,000 by ann. Noted by ann', name_of), 'A deposit of 1,000 by Ann Smith. Noted by ann');
  assert.equal(with_names('5.00 by ann.b', name_of), '5.00 by ann.b');
  assert.equal(with_names('ann was closed and follows a plan again', name_of), 'Ann Smith was closed and follows a plan again');
});
