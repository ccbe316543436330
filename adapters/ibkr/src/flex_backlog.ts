// The start of the period whose payments could not be read, as after the Flex token has expired. The host moves on meanwhile, and a
// new token needs a restart, so a file in the working directory keeps that time.
import { readFileSync, writeFileSync } from "node:fs";
import { dayMs } from "./durations.js";

const file = ".ibkr-facts-backlog";

interface Backlog {
  url: string;
  since: number;
  /** The period is listed for a day after this time, because the host may use only a part of one list. */
  readAt?: number;
}

export class FlexBacklog {
  private backlog?: Backlog;

  constructor(private readonly url: string) {
    try {
      const stored: Backlog = JSON.parse(readFileSync(file, "utf8"));
      if (stored.url === url) this.backlog = stored;
    } catch {
      // There is none.
    }
  }

  /** The time from which payments must be listed. */
  extend(since: number): number {
    const { since: start = since, readAt = Date.now() } = this.backlog ?? {};
    return Date.now() - readAt < dayMs ? Math.min(start, since) : since;
  }

  /** Returns `error`. */
  noteFailure(since: number, error: unknown): unknown {
    if (this.backlog?.since !== since || this.backlog.readAt) this.store({ url: this.url, since });
    return error;
  }

  noteSuccess(): void {
    if (this.backlog && !this.backlog.readAt) this.store({ ...this.backlog, readAt: Date.now() });
  }

  private store(backlog: Backlog): void {
    this.backlog = backlog;
    try {
      writeFileSync(file, JSON.stringify(backlog));
    } catch {
      // In a read-only directory, the period lasts only until a restart.
    }
  }
}
