// The fields of an actor's state: which are empty, and which differ between two states. Pure.
import { field_title } from './message_text';

export type Json = null | boolean | number | string | Json[] | Fields;
export type Fields = { [name: string]: Json };
export const is_fields = (value: Json): value is Fields => value !== null && typeof value === 'object' && !Array.isArray(value);

/** Unset, zero or false, or made only of such values. */
export const is_empty = (value: Json): boolean =>
  is_fields(value) ? Object.values(value).every(is_empty) : ['', '0', 'false', 'null', 'none'].includes(String(value));

/** `before` is null for a value that was added, and `after` for one that was removed. */
export type Change = { path: string[]; before: Json; after: Json };

/** The items of `list` that `other` does not have as often. */
function only_in(list: Json[], other: Json[]): Json[] {
  const counts = new Map<string, number>();
  const add = (item: Json, step: number): number => {
    const key = JSON.stringify(item);
    return counts.set(key, (counts.get(key) ?? 0) + step).get(key)!;
  };
  for (const item of other) add(item, 1);
  return list.filter((item) => add(item, -1) < 0);
}

/** Lists of different lengths are compared by content, so that removing the first item does not change all others. */
function list_changes(before: Json[], after: Json[], path: string[]): Change[] {
  const [removed, added] = [only_in(before, after), only_in(after, before)];
  const differing = before.filter((item, index) => JSON.stringify(item) !== JSON.stringify(after[index]));
  if (before.length === after.length && (differing.length === removed.length || removed.length === 0))
    return before.flatMap((item, index) => changes_between(item, after[index] ?? null, [...path, `#${index + 1}`]));
  return [
    ...removed.map((item) => ({ path, before: item, after: null })),
    ...added.map((item) => ({ path, before: null, after: item })),
  ];
}

/** The least nested changes come first. */
export function changes_between(before: Json, after: Json, path: string[] = []): Change[] {
  if (Array.isArray(before) && Array.isArray(after)) return list_changes(before, after, path);
  if (is_fields(before) && is_fields(after))
    return Object.keys({ ...before, ...after })
      .flatMap((name) => changes_between(before[name] ?? null, after[name] ?? null, [...path, field_title(name)]))
      .sort((a, b) => a.path.length - b.path.length);
  return before === after || (is_empty(before) && is_empty(after)) ? [] : [{ path, before, after }];
}
