// Wire types that the generated api.ts lacks: error responses, and the frames of /v1/stream.
import type { ConsoleStatus, Instant, Whole } from './api';

export type Problem = {
  title: string;
  status: number;
  detail: string; // one sentence with the cause and the remedy
  rule?: string;
  kind?: 'unknown' | 'again'; // unknown: the request may have been applied. again: it was not, and can be retried.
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

export type ClientFrame = { watch: { id: number; path: string; since?: string }[] } | { unwatch: number[] } | { pong: number };
