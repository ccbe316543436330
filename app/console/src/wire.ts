// Wire types that the generated api.ts lacks: error responses, and the frames of /v1/stream.
import type { ConsoleStatus, Instant, Notice, Whole } from './api';

export type TableQuestion = { text: string; name: string; choices: string[]; about_payer: boolean };

export type Problem = {
  title: string;
  status: number;
  detail: string; // the cause and the remedy. The server writes it for the terminal.
  notice?: Notice; // the same for a person. Absent if the console made the problem itself.
  line?: number; // of the text that was sent
  rule?: string;
  questions?: TableQuestion[]; // about an uploaded table
  kind?: 'unknown' | 'again'; // unknown: the request may have been applied. again: it was not, and can be retried.
};

export const summary_of = ({ notice, detail }: Problem): string => notice?.summary ?? detail;

export type Frame =
  | { id: number; begin: true }
  | {
      id: number;
      rows?: [string, unknown][];
      gone?: string[]; // the keys of deleted rows
      offset: Whole;
      at: Instant;
      place: string; // the position from which to resume after a reconnect
      next?: string; // the cursor of the next page
      reached: boolean; // true on the last frame of a snapshot or update
    }
  | { id: number; problem: Problem }
  | { node: { connected: boolean; why?: string } }
  | { status: ConsoleStatus }
  | { ping: number }
  | { bye: string };

export type ClientFrame = { watch: { id: number; path: string; since?: string }[] } | { unwatch: number[] } | { pong: number };
