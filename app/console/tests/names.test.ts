import assert from 'node:assert/strict';
import { test } from 'node:test';
import { id_of, names_of } from '../src/names';

const name_of = names_of(Object.entries({ ann: 'Ann Smith', bob: '', cy: 'Lee', di: 'Lee', ed: 'bob' }));

test('No two investors are shown alike', () => {
  const shown = ['ann', 'bob', 'cy', 'di', 'ed', 'new'].map(name_of);
  assert.deepEqual(shown, ['Ann Smith', 'bob', 'Lee (cy)', 'Lee (di)', 'bob (ed)', 'new']);
});

test('A filter takes a name or an id, and never chooses between namesakes', () => {
  const ids = ['ann smith', 'ann', 'bob', 'Lee (di)', 'Lee', ''].map((typed) => id_of(typed, ['ed', 'ann', 'cy', 'di'], name_of));
  assert.deepEqual(ids, ['ann', 'ann', 'bob', 'di', 'Lee', '']);
});
