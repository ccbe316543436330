// The supervision tree as the lines to display: parents first, without the branches that are collapsed or filtered out. Pure.
import type { SupervisionRow } from './api';

export type TreeLine = {
  row: SupervisionRow;
  guides: boolean[]; // one for each level below the root: whether the branch at that level has a later sibling
  children: number;
  expanded: boolean;
};

const expanded_children_max = 12;
const failures = ['stopped', 'restarting', 'failing', 'silent', 'paused', 'unreachable', 'degraded', 'no leader'];
export const is_unhealthy = ({ state }: { state: string }): boolean => failures.includes(state);

/**
 * `toggled` holds the rows that the user has expanded or collapsed, by id. By default, a large branch is collapsed unless
 * something in it has failed. A branch of workers always counts as large, and with `compact` so does every supervisor.
 * With `matches`, only the matching rows and their ancestors remain.
 */
export function tree_lines(
  rows: SupervisionRow[],
  toggled: ReadonlyMap<string, boolean>,
  matches?: (row: SupervisionRow) => boolean,
  compact = false,
): TreeLine[] {
  const by_parent = new Map<string, SupervisionRow[]>();
  for (const row of rows) {
    if (!by_parent.has(row.parent)) by_parent.set(row.parent, []);
    by_parent.get(row.parent)!.push(row);
  }
  const contains = (row: SupervisionRow, wanted: (row: SupervisionRow) => boolean): boolean =>
    wanted(row) || (by_parent.get(row.id) ?? []).some((child) => contains(child, wanted));
  const children_of = (id: string): SupervisionRow[] =>
    (by_parent.get(id) ?? [])
      .filter((child) => !matches || contains(child, matches))
      .sort((a, b) => Number(failed_actor(b)) - Number(failed_actor(a)));

  const lines: TreeLine[] = [];
  const add = (row: SupervisionRow, guides: boolean[]): void => {
    const children = children_of(row.id);
    const large =
      children.length > expanded_children_max || children[0]?.level === 'worker' || (compact && row.level === 'supervisor');
    const by_default = matches !== undefined || !large || contains(row, is_unhealthy);
    const expanded = toggled.get(row.id) ?? by_default;
    lines.push({ row, guides, children: children.length, expanded });
    if (expanded) for (const [index, child] of children.entries()) add(child, [...guides, index < children.length - 1]);
  };
  for (const root of children_of('')) add(root, []);
  return lines;
}

const failed_actor = (row: SupervisionRow): boolean => ['actor', 'worker'].includes(row.level) && is_unhealthy(row);
