// What api.ts does not tell: refusals, and the frames of /v1/stream.
import type { ConsoleStatus, Instant, Whole } from './api';

export type Problem = {
  title: string;
  status: number;
  detail: string; // one sentence: cause and mend
  rule?: string;
  kind?: 'unknown' | 'again'; // it may have been done; it was not done, and may be later
};

export type Frame =
  | { id: number; begin: true }
  | {
      id: number;
      rows?: [string, unknown][];
      gone?: string[];
      offset: Whole;
      at: Instant;
      place: string;
      next?: string;
      reached: boolean;
    }
  | { id: number; problem: Problem }
  | { node: { connected: boolean; why?: string } }
  | { status: ConsoleStatus }
  | { ping: number }
  | { bye: string };

export type Wish = { watch: { id: number; path: string; since?: string }[] } | { unwatch: number[] } | { pong: number };
