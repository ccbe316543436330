// Notices that the console writes itself, and the catalogue's row for an action. Pure.
import type { Notice, SuggestedAction } from './api';
import { action_rows } from './codes';

export type ActionKind = keyof typeof action_rows;
export type Outcome = { notice: Notice };

export const notice_of = (summary: string, warnings: string[] = []): Notice => ({ summary, warnings, details: [], actions: [] });
export const outcome_of = (summary = '', warnings: string[] = []): Outcome => ({ notice: notice_of(summary, warnings) });

/** Leaves out the actions that this page does not know. A page can stay open while its console is upgraded. */
export const known_actions = (actions: SuggestedAction[] = []): { kind: ActionKind; arguments: string[] }[] =>
  actions.flatMap((action) => (action.kind in action_rows ? [{ ...action, kind: action.kind as ActionKind }] : []));
